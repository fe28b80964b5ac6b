import type { DeliveryEnd, Fate, RequestEnd } from '../listener/outcome-table.js';
import type { RocketMQContext } from '../listener/rocketmq.context.js';
import { failureOf, isLastOfCall, type DeliveryObserver, type DeliveryReport, type DuplicateReport } from './delivery-observer.js';
import { errorTypeOf } from '../common/errors.js';
import type { SendKind, SendObserver, SendReport, WithdrawalReport } from './send-hooks.js';

/** One call of a listener. For a batch the topic is that of the first message. */
export interface MeasuredCall {
  readonly connection: string;
  readonly group: string;
  /** `Class.method`. */
  readonly listener: string;
  readonly topic: string;
  /** The `error.type` of the first message that failed. */
  readonly failure: string | undefined;
}

/** One delivered message. */
export interface MeasuredDelivery extends MeasuredCall {
  readonly fate: Fate;
  readonly end: DeliveryEnd | RequestEnd;
}

/** One call that sends, or those of its messages that ended with the same result. */
export interface MeasuredSend {
  readonly connection: string;
  readonly kind: SendKind;
  readonly topic: string;
  /** The `error.type` of the first message that failed. */
  readonly failure: string | undefined;
}

/** Records measurements. The values of all string fields are limited to the topics, groups, listeners and error classes of the application. */
export interface Instruments {
  /** Counts a delivered message. */
  delivered(delivery: MeasuredDelivery): void;
  /** Counts a message that an idempotent listener has skipped. */
  skipped(call: MeasuredCall, differs: boolean): void;
  /** Records the duration of a listener call in seconds. */
  called(call: MeasuredCall, durationSec: number): void;
  /** Counts messages that were sent, or that failed. */
  sent(send: MeasuredSend, messageCount: number): void;
  /** Records the duration of a sending call in seconds. */
  sending(send: MeasuredSend, durationSec: number): void;
  /** Counts messages that a rollback has withdrawn. @internal */
  withdrawn(report: WithdrawalReport): void;
}

const listenerOf = (context: RocketMQContext) => ({
  connection: context.getConnection(),
  group: context.getGroup(),
  listener: context.getListener(),
});

/** Turns reports about sends and deliveries into measurements, for OpenTelemetry and Prometheus alike. */
export class Measurement implements DeliveryObserver, SendObserver {
  /** The first failure of each call whose messages have not all been reported. */
  private readonly failures = new WeakMap<RocketMQContext, string>();

  constructor(private readonly instruments: Instruments) {}

  ended(report: DeliveryReport): void {
    const { context, index, end, fate, durationMs } = report;
    const listener = listenerOf(context);
    const topic = context.getMessages()[index]?.topic ?? context.getTopic();
    const failure = failureOf(report);
    this.instruments.delivered({ ...listener, topic, end: report.requestEnd ?? end, fate, failure });
    if (failure !== undefined && !this.failures.has(context)) this.failures.set(context, failure);
    if (!isLastOfCall(report)) return;
    const call = { ...listener, topic: context.getTopic(), failure: this.failures.get(context) };
    this.instruments.called(call, durationMs / 1000);
  }

  duplicateSkipped({ context, differs }: DuplicateReport): void {
    this.instruments.skipped({ ...listenerOf(context), topic: context.getTopic(), failure: undefined }, differs);
  }

  /** @internal */
  withdrawn(report: WithdrawalReport): void {
    this.instruments.withdrawn(report);
  }

  sent({ connection, kind, topic, errors, durationMs }: SendReport): void {
    const about = { connection, kind, topic };
    const failures = errors.map((error) => (error === undefined ? undefined : errorTypeOf(error)));
    for (const failure of new Set(failures)) {
      this.instruments.sent({ ...about, failure }, failures.filter((one) => one === failure).length);
    }
    const failure = failures.find((one) => one !== undefined);
    this.instruments.sending({ ...about, failure }, durationMs / 1000);
  }
}
