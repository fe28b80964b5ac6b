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
const judged = (ratio, isMet) => (Number.isNaN(ratio) ? '' : `${fixed(ratio)} ${isMet ? '✓' : '✗'}`);

/** @param results for each round the runs of one mode and of the single brokers */
export function report(results, { names, modes, senders, size, seconds, rounds, flush }) {
  const valueIn = (round, [name, mode], key) => round.find((run) => run.name === name && run.mode === mode)?.[key];
  const values = (name, mode, key) => results.flatMap((round) => valueIn(round, [name, mode], key) ?? []);
  const figure = (name, mode, key) => median(values(name, mode, key));
  const ratio = (set, peer, key) =>
    median(results.map((round) => valueIn(round, set, key) / valueIn(round, peer, key)).filter(Number.isFinite));
  const toSingle = (name, mode, key) => ratio([name, mode], [name, 'single'], key);
  const row = (name, mode) => [
    `${name === 'ours' ? name : contestants[name].title}, ${mode}`,
    ...measures.map(([key, , show]) =>
      mode === 'single' ? ranged(values(name, mode, key), show) : `${show(figure(name, mode, key))} (${fixed(toSingle(name, mode, key))})`,
    ),
    whole(values(name, mode, 'errors').reduce((sum, count) => sum + count)),
  ];
  const goals = (mode) => {
    const rate = ratio(['ours', mode], ['apache', mode], 'rate');
    return [mode, judged(rate, rate >= rateRatioMin)];
  };
  return [
    '# Replication',
    '',
    `${machine()}. ${senders} senders, ${size} bytes, ${flush}, median of ${rounds} × ${seconds} s.`,
    'Each set has two brokers, which share the machine with the load. CPU is that of both. In brackets: the range of the single broker, or the median ratio to it.',
    '',
    ...table(
      ['Set', ...measures.map(([, title]) => title), 'Failed'],
      names.flatMap((name) => modes.map((mode) => row(name, mode))),
    ),
    '',
    ...table(['Ours', `Sends/s to Apache (goal ≥ ${rateRatioMin})`], modes.slice(1).map(goals)),
  ].join('\n');
}
