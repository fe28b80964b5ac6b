import type { NextDelivery, ReceivedMessage } from 'rocketmq-core/client';
import { attemptOf } from 'rocketmq-core/internal/client';
import { errorText, errorTypeOf } from '../../common/errors.js';
import type { DeliveryEnd } from '../../listener/outcome-table.js';
import type { LimitedLog } from '../../telemetry/limited-log.js';
import { shownError } from '../../common/query-errors.js';

/**
 * What becomes of a message whose delivery failed. `consumed`: its requester gets the error, or a retry policy accepts it. `afterMs` is undefined
 * when the consumer does not know the time. `paused`: the message waits for the end of an outage.
 */
export type Consequence =
  | Exclude<NextDelivery, { kind: 'retry' }>
  | { readonly kind: 'retry'; readonly afterMs: number | undefined; readonly isAssumed?: true }
  | { readonly kind: 'consumed' }
  | { readonly kind: 'paused' };

export interface DeliveryFailure {
  readonly message: ReceivedMessage;
  readonly group: string;
  /** `Class.method`. */
  readonly listener: string;
  readonly end: DeliveryEnd;
  readonly error?: Error | undefined;
  /** Given by a handler that rejects a message without an error, or the cause of an outage. */
  readonly reason?: string | undefined;
  readonly hint?: string | undefined;
  readonly next: Consequence;
}

const CAUSES_MAX = 5;

/** The stack of an error with those of its causes. */
function stackOf(error: Error): string {
  const stacks: string[] = [];
  for (let one: unknown = error; one instanceof Error && stacks.length < CAUSES_MAX; one = one.cause)
    stacks.push(shownError(one).stack ?? String(one));
  return stacks.join('\ncaused by ');
}

const units = [
  [3_600_000, 'h'],
  [60_000, 'min'],
  [1000, 's'],
] as const;

function durationText(ms: number): string {
  const [unitMs, unit] = units.find(([size]) => ms >= size) ?? [1, 'ms'];
  return `${Math.round((10 * ms) / unitMs) / 10} ${unit}`;
}

const UNKNOWN_LIMIT = "unless it has reached the group's retry limit, which could not be read";

function consequenceText(next: Consequence): string {
  if (next.kind === 'retry') {
    const retry = `will be redelivered${next.afterMs === undefined ? '' : ` in ${durationText(next.afterMs)}`}`;
    return next.isAssumed === true ? `${retry}, ${UNKNOWN_LIMIT}` : retry;
  }
  if (next.kind === 'paused') return 'will be retried without using up an attempt, and the listener is paused';
  if (next.kind === 'dead letter') return 'becomes a dead letter';
  return next.kind === 'dropped' ? 'is dropped, because broadcast messages are not retried' : 'is treated as consumed';
}

const causeOf = ({ error, reason, next }: DeliveryFailure) => (error === undefined || next.kind === 'paused' ? reason : errorText(error));

const hintOf = ({ hint }: DeliveryFailure) => (hint === undefined ? '' : `. ${hint}`);

/** Turns failed deliveries into log entries, one for each. No other code does. */
export class FailureLog {
  constructor(private readonly log: LimitedLog) {}

  write(failure: DeliveryFailure): void {
    const { message, group, listener, end, error, next } = failure;
    const { topic, messageId, keys, tags: tag } = message;
    const attempt = attemptOf(message);
    const why = causeOf(failure);
    const isLost = next.kind === 'dead letter' || next.kind === 'dropped';
    const fate = consequenceText(next);
    this.log.write({
      context: listener,
      level: isLost ? 'error' : 'warn',
      text: `${end}${why === undefined ? '' : `: ${why}`}; the message ${fate} (attempt ${attempt})${hintOf(failure)}`,
      fields: {
        topic,
        messageId,
        keys,
        tag,
        group,
        listener,
        attempt,
        end,
        fate: next.kind,
        isFateAssumed: next.kind === 'retry' ? next.isAssumed : undefined,
        retryInMs: next.kind === 'retry' ? next.afterMs : undefined,
        // A handler that asks for another delivery, and one that was too slow, are known by their text.
        stack: error && (isLost || end === 'threw' || error.cause !== undefined) ? stackOf(error) : undefined,
      },
      kind: `${end}${error === undefined ? '' : ` ${errorTypeOf(error)}`}; the message ${next.kind === 'retry' ? 'will be redelivered' : fate}`,
    });
  }
}
