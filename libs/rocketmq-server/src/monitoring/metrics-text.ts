import { setImmediate as nextTurn } from 'node:timers/promises';
import { Counter, Gauge, Registry } from 'prom-client';
import type { Metric } from 'rocketmq-core/broker';

const SAMPLES_PER_TURN = 200;

/** Prints metrics in the text format of Prometheus, in slices: one turn for the samples of thousands of groups would block a broker for a second. */
export async function metricsText(metrics: readonly Metric[]): Promise<Buffer> {
  const slices: Buffer[] = [];
  for (const { samples, ...metric } of metrics) {
    const textFrom = (start: number) => metricText({ ...metric, samples: samples.slice(start, start + SAMPLES_PER_TURN) });
    slices.push(Buffer.from(`${slices.length === 0 ? '' : '\n'}${await textFrom(0)}`));
    for (let start = SAMPLES_PER_TURN; start < samples.length; start += SAMPLES_PER_TURN) {
      await nextTurn();
      slices.push(Buffer.from((await textFrom(start)).replace(/^# HELP .*\n# TYPE .*\n/, '')));
    }
  }
  return Buffer.concat(slices);
}

// No registry is kept, because topics, groups and replica sets come and go.
function metricText({ name, help, type, samples }: Metric): Promise<string> {
  const registry = new Registry();
  const labelNames = new Set<string>();
  for (const { labels } of samples) for (const label of labels.keys()) labelNames.add(label);
  const options = { name, help, labelNames: [...labelNames], registers: [registry] };
  const set = type === 'gauge' ? setterOf(new Gauge(options)) : adderOf(new Counter(options));
  for (const { labels, value } of samples) set(Object.fromEntries(labels), value);
  return registry.metrics();
}

type SetSample = (labels: Record<string, string>, value: number) => void;

const setterOf =
  (gauge: Gauge): SetSample =>
  (labels, value) =>
    gauge.set(labels, value);
const adderOf =
  (counter: Counter): SetSample =>
  (labels, value) =>
    counter.inc(labels, value);
