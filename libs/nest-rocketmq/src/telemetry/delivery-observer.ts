import { expectsReply } from 'rocketmq-core/client';
import type { RocketMQContext } from '../listener/rocketmq.context.js';
import type { DeliveryEnd, Fate, RequestEnd } from '../listener/outcome-table.js';
import { errorTypeOf } from '../common/errors.js';

/** How the delivery of one message ended. */
export interface DeliveryReport {
  readonly context: RocketMQContext;
  /** The index of the message in its batch; otherwise 0. */
  readonly index: number;
  /** How the delivery ended. */
  readonly end: DeliveryEnd;
  /** Set for a request that was skipped or ended early. Metrics show it instead of `end`. */
  readonly requestEnd?: RequestEnd | undefined;
  /** What happened to the message. */
  readonly fate: Fate;
  /** Set for a `retry` if the retry limit of the group could not be read, so that the broker may make a dead letter instead. */
  readonly isFateAssumed?: true | undefined;
  /** The original error of a failed delivery. */
  readonly error: Error | undefined;
  /** Duration of the call in milliseconds. */
  readonly durationMs: number;
}

/** A message that an idempotent listener has skipped. */
export interface DuplicateReport {
  readonly context: RocketMQContext;
  /** Whether the message is known to differ from the one that was handled, for example in a timestamp. */
  readonly differs: boolean;
}

/** Observes the calls of listeners, for metrics and traces. */
export interface DeliveryObserver {
  /** Wraps a call. It must call `run` once and return its result. `run` never rejects. */
  around?<T>(context: RocketMQContext, run: () => Promise<T>): Promise<T>;
  /** Called once for each message. An error is only logged. */
  ended?(report: DeliveryReport): void;
  /** Called for each duplicate, before `ended`. An error is only logged. */
  duplicateSkipped?(report: DuplicateReport): void;
  /** Called instead of `ended` when a call was postponed, or when an `around` hook has thrown. @internal */
  endedWithoutReport?(context: RocketMQContext): void;
}

/** Whether this is the last report of a call. */
export function isLastOfCall({ context, index }: DeliveryReport): boolean {
  return index === context.getMessages().length - 1;
}

/**
 * The `error.type` of a delivery: the class of its error, or the end that the handler chose. Undefined for a success. An error after which a policy
 * counts the message as consumed is a success, unless a requester got the error as its reply.
 */
export function failureOf({ context, index, end, fate, error }: DeliveryReport): string | undefined {
  if (fate !== 'consumed') return error === undefined ? end : errorTypeOf(error);
  const message = context.getMessages()[index];
  return error !== undefined && message !== undefined && expectsReply(message) ? errorTypeOf(error) : undefined;
}
