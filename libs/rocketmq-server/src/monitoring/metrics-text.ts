import { Counter, Gauge, Registry } from 'prom-client';
import type { Metric } from 'rocketmq-core/broker';

/** Prints metrics in the text format of Prometheus. */
export function metricsText(metrics: readonly Metric[]): Promise<string> {
  // Each answer has its own registry, because topics, groups and replica sets come and go.
  const registry = new Registry();
  for (const { name, help, type, samples } of metrics) {
    const labelNames = [...new Set(samples.flatMap(({ labels }) => [...labels.keys()]))];
    const options = { name, help, labelNames, registers: [registry] };
    const set = type === 'gauge' ? setterOf(new Gauge(options)) : adderOf(new Counter(options));
    for (const { labels, value } of samples) set(Object.fromEntries(labels), value);
  }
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
