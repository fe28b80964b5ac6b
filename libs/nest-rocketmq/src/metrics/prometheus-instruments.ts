import type { Instruments, MeasuredCall, MeasuredDelivery, MeasuredSend } from '../telemetry/measurement.js';
import type { WithdrawalReport } from '../telemetry/send-hooks.js';

export interface Metric<Registry> {
  readonly name: string;
  readonly help: string;
  readonly labelNames: string[];
  readonly registers?: Registry[];
}

export type Labels = Record<string, string>;

interface Gauge {
  set(labels: Labels, value: number): void;
  reset(): void;
}

/** The registry that metrics are read from. */
export interface MetricRegistry {
  removeSingleMetric(name: string): void;
}

/** The part of `prom-client` that is used here. Pass the package itself. */
export interface PrometheusClient<Registry> {
  /** The global registry. */
  readonly register: MetricRegistry;
  readonly Counter: new (metric: Metric<Registry>) => { inc(labels: Labels, value?: number): void };
  readonly Histogram: new (metric: Metric<Registry> & { readonly buckets: number[] }) => { observe(labels: Labels, value: number): void };
  readonly Gauge: new (metric: Metric<Registry> & { readonly collect: () => Promise<void> }) => Gauge;
}

/** Records measurements with metrics of `prom-client`. */
export class PrometheusInstruments<Registry> implements Instruments {
  private readonly deliveries: { inc(labels: Labels): void };
  private readonly duplicates: { inc(labels: Labels): void };
  private readonly calls: { observe(labels: Labels, value: number): void };
  private readonly messages: { inc(labels: Labels, value: number): void };
  private readonly withdrawals: { inc(labels: Labels, value: number): void };
  private readonly sends: { observe(labels: Labels, value: number): void };

  /** @param metric describes a metric of the registry in use */
  constructor(
    { Counter, Histogram }: PrometheusClient<Registry>,
    metric: (name: string, help: string, labelNames: string[]) => Metric<Registry>,
    buckets: readonly number[],
  ) {
    const listener = ['connection', 'group', 'listener'];
    const send = ['connection', 'topic', 'kind', 'result'];
    this.deliveries = new Counter(
      metric('rocketmq_listener_messages_total', 'Delivered messages, by outcome', [...listener, 'topic', 'fate', 'end']),
    );
    this.duplicates = new Counter(
      metric('rocketmq_listener_duplicates_total', 'Messages skipped by idempotent listeners', [...listener, 'topic', 'differs']),
    );
    this.calls = new Histogram({
      ...metric('rocketmq_listener_duration_seconds', 'Duration of listener calls', listener),
      buckets: [...buckets],
    });
    this.messages = new Counter(metric('rocketmq_sent_messages_total', 'Messages submitted for sending, by result', send));
    this.withdrawals = new Counter(
      metric('rocketmq_outbox_withdrawn_messages_total', 'Messages withdrawn by a rollback', ['connection', 'topic']),
    );
    this.sends = new Histogram({
      ...metric('rocketmq_send_duration_seconds', 'Duration of send calls; for requests, the time until the reply', send),
      buckets: [...buckets],
    });
  }

  delivered({ connection, group, listener, topic, fate, end }: MeasuredDelivery): void {
    this.deliveries.inc({ connection, group, listener, topic, fate, end });
  }

  skipped({ connection, group, listener, topic }: MeasuredCall, differs: boolean): void {
    this.duplicates.inc({ connection, group, listener, topic, differs: String(differs) });
  }

  called({ connection, group, listener }: MeasuredCall, durationSec: number): void {
    this.calls.observe({ connection, group, listener }, durationSec);
  }

  sent(send: MeasuredSend, messageCount: number): void {
    this.messages.inc(labelsOf(send), messageCount);
  }

  /** @internal */
  withdrawn({ connection, topic, count }: WithdrawalReport): void {
    this.withdrawals.inc({ connection, topic }, count);
  }

  sending(send: MeasuredSend, durationSec: number): void {
    this.sends.observe(labelsOf(send), durationSec);
  }
}

const labelsOf = ({ connection, topic, kind, failure = 'sent' }: MeasuredSend): Labels => ({ connection, topic, kind, result: failure });
