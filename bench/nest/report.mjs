// Prints the contestants as a table, and the ratios between their turns of the same round.
import { machine, median, ranged, table, whole } from '../report.mjs';

const sum = (values) => values.reduce((total, value) => total + value);
const fixed = (digits) => (value) => value.toFixed(digits);

const rate = { title: 'messages/s', of: (turn) => turn.perSecond, show: whole };
const cpu = { title: 'CPU µs per message', of: (turn) => sum(turn.cpuUs), show: fixed(1), parts: 'cpuUs' };
const consumerCpu = { title: 'CPU of the consumer', of: (turn) => turn.cpuUs[1] };
const p50 = { title: 'p50 ms', of: (turn) => turn.p50Ms, show: fixed(2) };
const p99 = { title: 'p99 ms', of: (turn) => turn.p99Ms, show: fixed(2) };
const memory = { title: 'memory MiB', of: (turn) => sum(turn.memoryMib), show: whole, parts: 'memoryMib' };
const columns = [rate, cpu, p50, p99, memory];

function cell(turns, { of, show, parts }) {
  const terms = turns[0][parts]?.map((_, at) => show(median(turns.map((turn) => turn[parts][at]))));
  return ranged(turns.map(of), show) + (terms === undefined ? '' : `: ${terms.join(' + ')}`);
}

function ratios(contestants) {
  const { rocketmq, autoBatch, interceptor, other, golevelup } = Object.fromEntries(contestants.map((one) => [one.name, one]));
  const speed = ({ turns }) => median(turns.map(rate.of));
  const [fastest] = contestants.filter(({ durable }) => durable).sort((a, b) => speed(b) - speed(a));
  const pairs = [
    ...[rocketmq, autoBatch].flatMap((ours) => [cpu, p50].map((measure) => [measure, ours, other])),
    [consumerCpu, interceptor, rocketmq, '≤', 2],
    [rate, rocketmq, fastest, '≥', 1.5],
    [cpu, rocketmq, fastest, '≤', 0.7],
    [p99, rocketmq, fastest, '≤', 1],
    [memory, rocketmq, golevelup, '≤', 1],
  ];
  return pairs.flatMap(([{ title, of }, ours, peer, sign, goal]) => {
    if (ours === undefined || peer === undefined) return [];
    const values = ours.turns.map((turn, round) => of(turn) / of(peer.turns[round]));
    const isMet = sign === '≤' ? median(values) <= goal : median(values) >= goal;
    return [[`${title}: ${ours.title} to ${peer.title}`, ranged(values, fixed(2)), sign ? `${sign} ${goal} ${isMet ? '✓' : '✗'}` : '']];
  });
}

export function report(contestants, method) {
  const rows = contestants.map(({ title, turns }) => [title, ...columns.map((column) => cell(turns, column))]);
  const tables = [table(['', ...columns.map(({ title }) => title)], rows), table(['', 'ratio', 'goal'], ratios(contestants))];
  return ['# Nest applications', machine(), method, ...tables.map((lines) => lines.join('\n'))].join('\n\n');
}
