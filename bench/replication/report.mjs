// The modes as tables: each beside the single broker of the same contestant, and ours beside Apache's same mode.
import { contestants } from '../kit/contestants.mjs';
import { machine, median, ranged, table, whole } from '../kit/report.mjs';

const rateRatioMin = 1.2;
const fixed = (value) => value.toFixed(2);
const measures = [
  ['rate', 'Sends/s', whole],
  ['p50', 'p50 ms', fixed],
  ['p99', 'p99 ms', fixed],
  ['cpuPerMillion', 'CPU s per million', fixed],
];

/** @param results for each round the runs of one mode and of the single brokers */
export function report(results, { names, modes, senders, size, seconds, rounds, flush }) {
  const valueIn = (round, [name, mode], key) => round.find((run) => run.name === name && run.mode === mode)?.[key];
  const values = (name, mode, key) => results.flatMap((round) => valueIn(round, [name, mode], key) ?? []);
  const ratios = (set, peer, key) => results.map((round) => valueIn(round, set, key) / valueIn(round, peer, key)).filter(Number.isFinite);
  const titleOf = (name, mode) => `${name === 'ours' ? name : contestants[name].title}, ${mode}`;
  const row = (name, mode) => [
    titleOf(name, mode),
    ...measures.map(([key, , show]) => ranged(values(name, mode, key), show)),
    whole(values(name, mode, 'errors').reduce((sum, count) => sum + count)),
  ];
  const toSingle = (name, mode) => [
    titleOf(name, mode),
    ...measures.map(([key]) => ranged(ratios([name, mode], [name, 'single'], key), fixed)),
  ];
  const goals = (mode) => {
    const rates = ratios(['ours', mode], ['apache', mode], 'rate');
    return [mode, rates.length === 0 ? '' : `${ranged(rates, fixed)} ${median(rates) >= rateRatioMin ? '✓' : '✗'}`];
  };
  return [
    '# Replication',
    '',
    `${machine()}. ${senders} senders, ${size} bytes, ${flush}, median of ${rounds} × ${seconds} s.`,
    'Each set has two brokers, which share the machine with the load. CPU is that of both.',
    '',
    ...table(
      ['Set', ...measures.map(([, title]) => title), 'Failed'],
      names.flatMap((name) => modes.map((mode) => row(name, mode))),
    ),
    '',
    ...table(
      ['Ratio to the single broker', ...measures.map(([, title]) => title)],
      names.flatMap((name) => modes.slice(1).map((mode) => toSingle(name, mode))),
    ),
    '',
    ...table(['Ours', `Sends/s to Apache (goal ≥ ${rateRatioMin})`], modes.slice(1).map(goals)),
  ].join('\n');
}
