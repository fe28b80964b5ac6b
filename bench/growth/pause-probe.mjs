// Loaded into a broker with --import. It measures the CPU time of the main thread between two runs of a timer, so other processes do not count.
import { openSync, readSync } from 'node:fs';
import { PerformanceObserver } from 'node:perf_hooks';

const PERIOD_MS = 2;
const file = openSync('/proc/thread-self/schedstat', 'r');
const bytes = Buffer.alloc(80);
const threadCpuMs = () => parseInt(bytes.toString('latin1', 0, readSync(file, bytes, 0, bytes.length, 0))) / 1e6;

const pauses = [];
const collections = [];
let last = { atMs: performance.now(), cpuMs: threadCpuMs() };

function note() {
  const now = { atMs: performance.now(), cpuMs: threadCpuMs() };
  if (now.cpuMs - last.cpuMs > PERIOD_MS) pauses.push({ fromMs: last.atMs, toMs: now.atMs, cpuMs: now.cpuMs - last.cpuMs });
  last = now;
}

/** Node reports only the elapsed time of a collection, so its share of the CPU time is taken to be its share of the elapsed time. */
function withoutCollections({ fromMs, toMs, cpuMs }) {
  const within = collections.filter(({ startTime }) => startTime >= fromMs && startTime < toMs);
  return cpuMs * (1 - within.reduce((sum, { duration }) => sum + duration, 0) / (toMs - fromMs));
}

new PerformanceObserver((list) => collections.push(...list.getEntries())).observe({ entryTypes: ['gc'] });
setInterval(note, PERIOD_MS).unref();

// Each message asks for the longest pause since the previous one.
process.on('message', () => {
  note();
  const longest = (of) => pauses.reduce((most, pause) => Math.max(most, of(pause)), 0);
  process.send({ ms: longest(({ cpuMs }) => cpuMs), withoutGcMs: longest(withoutCollections) });
  pauses.length = collections.length = 0;
  last = { atMs: performance.now(), cpuMs: threadCpuMs() };
});
process.channel.unref();
