import { messageOf } from 'rocketmq-core/internal/base';
import { isInvalidInput, isSendFailed, type Clock, type Logger } from 'rocketmq-core/client';
import type { OutboxFailure, OutboxMessage } from './outbox-store.js';

/** Beyond this many failed messages, their pauses begin again at `backoffMs`. */
const FAILURES_MAX = 100_000;
const PARKED_MAX_MS = 30 * 86_400_000;
/** The response code of a broker for a message that it will never store, such as one that is too large. */
const MESSAGE_ILLEGAL = 13;

/**
 * What happens to a message whose send has failed. With `retry` it blocks its key. A message that is `early` for the broker's timer, or that has
 * failed and is `delayed` anyway, leaves the order of its key.
 */
export type Verdict = OutboxFailure & { readonly cause: unknown } & (
    | { readonly kind: 'rejected'; readonly retryInMs: undefined }
    | { readonly kind: 'retry' | 'early' | 'delayed'; readonly retryInMs: number }
  );

/** Apache's broker and proxy have no response code of their own for a delay that they cannot keep. */
export const isDelayRefused = (error: unknown) =>
  isSendFailed(error) && error.reason === 'refused' && /timer message|has no timer|max delay/.test(error.message);

/** Apache's proxy uses the same code while it cannot read the type of a topic, because the topic is missing or its brokers are away. */
const isRefusedForGood = (error: unknown) =>
  isInvalidInput(error) ||
  (isSendFailed(error) && error.responseCode === MESSAGE_ILLEGAL && !error.message.includes('the expected type is UNSPECIFIED'));

/**
 * Clients do not know the longest delay of a broker. Offering the message whenever a power of two in seconds remains finds it in a few attempts. These
 * times depend only on the delivery time, so messages that are due one after the other are offered in that order.
 */
function parkingTime(leftMs: number): number {
  if (leftMs <= 0) return 1000;
  const remainsMs = leftMs <= 1000 ? 0 : 1000 * 2 ** (Math.ceil(Math.log2(leftMs / 1000)) - 1);
  return Math.min(leftMs - remainsMs, PARKED_MAX_MS);
}

/** Decides whether and when a message is sent again. */
export class RetryPolicy {
  private readonly failures = new Map<string, number>();
  /** The times of the next attempts, which not every store can report. Only a clock that can skip ahead asks for them. */
  private times: number[] = [];

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
    private readonly options: { readonly backoffMs: number; readonly backoffMaxMs: number },
  ) {}

  failuresOf(id: string): number {
    return this.failures.get(id) ?? 0;
  }

  forget(id: string): void {
    this.failures.delete(id);
  }

  judge({ id, topic, orderingKey, attributes }: OutboxMessage, cause: unknown): Verdict {
    const error = messageOf(cause);
    const leftMs = (attributes.deliverAt ?? 0) - this.clock.now();
    if (isDelayRefused(cause)) return { kind: 'early', id, error, cause, retryInMs: this.plan(parkingTime(leftMs)) };
    if (isRefusedForGood(cause)) {
      const text = 'an outbox message was permanently rejected; it stays in the table until it is retried or discarded';
      this.logger.log('error', text, { id, topic, key: orderingKey, error });
      this.forget(id);
      return { kind: 'rejected', id, error, cause, retryInMs: undefined };
    }
    // The relay of another process may have sent the messages that failed here.
    if (this.failures.size > FAILURES_MAX) this.failures.clear();
    this.failures.set(id, this.failuresOf(id) + 1);
    const kind = leftMs > 0 || attributes.delayTimeLevel !== undefined ? 'delayed' : 'retry';
    return { kind, id, error, cause, retryInMs: this.pauseAfter(this.failuresOf(id)) };
  }

  /** Logs a failure that is not attributed to a route. @param count how many messages have failed with this one */
  warn({ id, topic, orderingKey: key }: OutboxMessage, { error, retryInMs }: Verdict, count: number): void {
    this.logger.log('warn', 'failed to send an outbox message; it will be retried', { id, topic, key, error, retryInMs, count });
  }

  pauseAfter(failures: number): number {
    const { backoffMs, backoffMaxMs } = this.options;
    return this.plan(Math.min(backoffMs * 2 ** Math.min(failures - 1, 64), backoffMaxMs));
  }

  /** Tells the clock of a test when the first attempt from `sinceMs` on is due. */
  firstAttemptAt(sinceMs: number): number {
    this.times = this.times.filter((at) => at >= sinceMs);
    return this.times.reduce((first, at) => Math.min(first, at), Infinity);
  }

  private plan(delayMs: number): number {
    if (this.clock.timeline !== undefined) this.times.push(this.clock.now() + delayMs);
    return delayMs;
  }
}
