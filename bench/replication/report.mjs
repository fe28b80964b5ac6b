// The modes as tables: each beside the single broker of the same contestant, and ours beside Apache's same mode.
import { contestants } from '../contestants.mjs';
import { machine, median, table, whole } from '../report.mjs';

const cpuRatioMax = 1.7;
const rateRatioMin = 1.2;
const fixed = (value) => value.toFixed(2);
const measures = [
  ['rate', 'Sends/s', whole],
  ['p50', 'p50 ms', fixed],
  ['p99', 'p99 ms', fixed],
  ['cpuPerMillion', 'CPU s per million', fixed],
];
const judged = (ratio, isMet) => (Number.isNaN(ratio) ? '' : `${fixed(ratio)} ${isMet ? '✓' : '✗'}`);

/** @param runs one for each round, contestant and mode */
export function report(runs, { names, modes, senders, size, seconds, rounds, flush }) {
  const values = (name, mode, key) => runs.filter((run) => run.name === name && run.mode === mode).map((run) => run[key]);
  const figure = (name, mode, key) => median(values(name, mode, key));
  const toSingle = (name, mode, key) => figure(name, mode, key) / figure(name, 'single', key);
  const row = (name, mode) => [
    `${name === 'ours' ? name : contestants[name].title}, ${mode}`,
    ...measures.map(([key, , show]) => show(figure(name, mode, key)) + (mode === 'single' ? '' : ` (${fixed(toSingle(name, mode, key))})`)),
    whole(values(name, mode, 'errors').reduce((sum, count) => sum + count)),
  ];
  const goals = (mode) => {
    const cpu = toSingle('ours', mode, 'cpuPerMillion');
    const rate = figure('ours', mode, 'rate') / figure('apache', mode, 'rate');
    return [mode, judged(cpu, cpu <= cpuRatioMax), judged(rate, rate >= rateRatioMin)];
  };
  return [
    '# Replication',
    '',
    `${machine()}. ${senders} senders, ${size} bytes, ${flush}, median of ${rounds} × ${seconds} s.`,
    'Each set has two brokers, which share the machine with the load. CPU is that of both. In brackets: the ratio to the single broker.',
    '',
    ...table(
      ['Set', ...measures.map(([, title]) => title), 'Failed'],
      names.flatMap((name) => modes.map((mode) => row(name, mode))),
    ),
    '',
    ...table(['Ours', `CPU to single, ≤ ${cpuRatioMax}`, `Sends/s to Apache, ≥ ${rateRatioMin}`], modes.slice(1).map(goals)),
  ].join('\n');
}
