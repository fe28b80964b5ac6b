import { Counter, Gauge, Registry } from 'prom-client';
import { controllerMetrics, type NameServerFigures } from 'rocketmq-core/namesrv';
import type { NamesrvHost } from './namesrv.host.js';

/** Apache's name server has no metrics. These names follow those of its broker. */
const GAUGES: readonly (readonly [name: string, help: string, figure: keyof NameServerFigures])[] = [
  ['rocketmq_namesrv_connections', 'Connections of brokers and clients', 'connections'],
  ['rocketmq_namesrv_broker_number', 'Registered brokers, masters and slaves', 'brokers'],
  ['rocketmq_namesrv_topic_number', 'Topics with a route', 'topics'],
];

/** Reads the figures for each answer. */
export class NamesrvMetrics {
  constructor(private readonly host: NamesrvHost) {}

  text(): Promise<string> {
    // Each answer has its own registry, because replica sets come and go.
    const registry = new Registry();
    registry.setDefaultLabels({ node_type: 'nameserver' });
    const [figures, controller] = [this.host.figures(), this.host.controllerStatus()];
    for (const [name, help, figure] of GAUGES) new Gauge({ name, help, registers: [registry] }).set(figures[figure]);
    for (const { name, help, type, samples } of controller === undefined ? [] : controllerMetrics(controller)) {
      const options = { name, help, labelNames: [...(samples[0]?.labels.keys() ?? [])], registers: [registry] };
      const metric = type === 'gauge' ? new Gauge(options) : new Counter(options);
      for (const { labels, value } of samples) metric.labels(Object.fromEntries(labels)).inc(value);
    }
    return registry.metrics();
  }
}
