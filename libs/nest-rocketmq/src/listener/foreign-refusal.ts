// A method can refuse a message in a form that is no outcome: as a listener of the client or of Java does, or with a `Retry` or `Reject` that has
// lost its brand in a worker thread, in `@TransformInstanceToPlain()` or in JSON. Taking that for an ordinary result would acknowledge the message.
import type { CallRecord } from './call-record.js';
import { withNestedRefusals } from './nested-refusal.js';
import { Ack, CLONE_MARK, isOutcome, isReturnedError, Reject, Retry, type Outcome, type RetryOptions } from './outcome.js';

type Fields = RetryOptions & { readonly reason?: string } & Readonly<Record<string, unknown>>;

const JAVA_RETRIES: readonly unknown[] = ['RECONSUME_LATER', 'SUSPEND_CURRENT_QUEUE_A_MOMENT'];
const MARKS = ['kind', 'retry', 'deadLetter', 'ackIndex'];
const FIELDS = [...MARKS, 'delayMs', 'delayLevel', 'reason'];

const isRecord = (value: unknown): value is Fields => typeof value === 'object' && value !== null && !isOutcome(value);

const isClone = (value: unknown): value is Fields => isRecord(value) && CLONE_MARK in value && value[CLONE_MARK] === undefined;

/** A record with any other field is the application's data, such as a saved job whose column `retry` is true. */
const hasFormOfResult = (value: unknown): value is Fields =>
  isRecord(value) && MARKS.some((mark) => Object.hasOwn(value, mark)) && Object.keys(value).every((key) => FIELDS.includes(key));

const retryOf = ({ delayMs, delayLevel }: Fields): Outcome =>
  Retry({ ...(delayMs !== undefined && { delayMs }), ...(delayLevel !== undefined && { delayLevel }) });

const foreignFailure = Symbol.for('nest-rocketmq.foreign-failure');

/** These results are how the client's and Java's listeners report an error, so they get the `backoff` of the retry policy, as a thrown error does. */
const failureOf = (fields: Fields, error?: Error): Outcome => Object.assign({ [foreignFailure]: error }, retryOf(fields));

export const isForeignFailure = (outcome: Outcome): boolean => foreignFailure in outcome;

/** The error that a batch has returned in the place of one message. */
export const listedErrorOf = (outcome: Outcome): Error | undefined => (outcome as { readonly [foreignFailure]?: Error })[foreignFailure];

const listedRefusal = (one: unknown): Outcome | undefined => (isReturnedError(one) ? failureOf({}, one) : refusalIn(one, false));

function refusalIn(value: unknown, isReply: boolean): Outcome | undefined {
  if (!isReply && JAVA_RETRIES.includes(value)) return failureOf({});
  if (!isClone(value) && (isReply || !hasFormOfResult(value))) return undefined;
  if (value.kind === 'reject' || value.deadLetter === true) return Reject(value.reason);
  if (value.kind === 'retry') return retryOf(value);
  return value.retry === true || value.ackIndex === -1 ? failureOf(value) : undefined;
}

/**
 * Turns such refusals into outcomes. The reply to a request may have any form, so there only a clone counts.
 * @param returned the result of a method, which for a batch may be a list
 */
export function withForeignRefusals(returned: unknown, { response, payloads }: Pick<CallRecord, 'response' | 'payloads'>): unknown {
  if (returned === undefined) return returned;
  const result = withNestedRefusals(returned, payloads !== undefined);
  const refusal = refusalIn(result, response !== undefined);
  if (refusal !== undefined || payloads === undefined) return refusal ?? result;
  if (Array.isArray(result)) return result.some(listedRefusal) ? result.map((one: unknown) => listedRefusal(one) ?? one) : result;
  if (!hasFormOfResult(result)) return result;
  const { ackIndex } = result;
  return typeof ackIndex === 'number' ? payloads.map((_, at) => (at <= ackIndex ? Ack : failureOf(result))) : result;
}
