import { types } from 'node:util';
import { Logger } from '@nestjs/common';
import { isObservable } from 'rxjs';
import { errorText } from '../common/errors.js';
import { isPromise } from 'rocketmq-core/internal/base';
import type { ListenerSettings } from './listener-options.js';
import { isOutcome, isRefusal } from './outcome.js';

/** An error from another realm, as under Jest, is not an instance of Error. */
const isError = (value: unknown): boolean => value instanceof Error || types.isNativeError(value);

/** Recognizes a failed result of `Promise.allSettled`. */
const isRejection = (value: unknown): boolean => typeof value === 'object' && value !== null && 'reason' in value && isError(value.reason);

const isPending = (value: unknown): boolean => isPromise(value) || isObservable(value);

/** Recognizes a `Retry` or `Reject` among the results of `Promise.allSettled`. */
const wrapsRefusal = (value: unknown): boolean => typeof value === 'object' && value !== null && 'value' in value && isRefusal(value.value);

/** The results with which listeners of Apache's clients ask for a redelivery. */
const RETRY_STATUSES: readonly unknown[] = ['RECONSUME_LATER', 'SUSPEND_CURRENT_QUEUE_A_MOMENT'];
const OUTCOME_FIELDS = ['kind', 'delayMs', 'delayLevel', 'reason'];

/** Recognizes what a listener of the client returns for a failure, and a refusal that has lost its brand in a copy. */
function foreignRefusal(value: unknown): string | undefined {
  if (RETRY_STATUSES.includes(value)) return `'${String(value)}'`;
  if (typeof value !== 'object' || value === null || isOutcome(value)) return undefined;
  // A getter could throw, or load a lazy relation.
  const field = (name: string): unknown => Object.getOwnPropertyDescriptor(value, name)?.value;
  const flag = ['retry', 'deadLetter'].find((name) => field(name) === true);
  if (flag !== undefined) return `{ ${flag}: true }`;
  if (typeof field('ackIndex') === 'number') return '{ ackIndex }';
  const isCopy =
    (field('kind') === 'retry' || field('kind') === 'reject') && Object.keys(value).every((key) => OUTCOME_FIELDS.includes(key));
  return isCopy ? 'a copy of Retry or Reject' : undefined;
}

/**
 * Describes a return value that seems to report a failure, although it consumes the message.
 * @param isReply whether the value answers a request, in which case `false` or a list of results is ordinary data
 */
function apparentFailure(value: unknown, isReply: boolean, isBatch: boolean): string | undefined {
  if (isError(value)) return 'an error';
  const items: readonly unknown[] = Array.isArray(value) ? value : [];
  if (items.some(isPending)) return 'an array of promises or streams without awaiting them (use Promise.all or forkJoin)';
  if (items.some((one) => wrapsRefusal(one) || (!isBatch && isRefusal(one)))) return 'Retry or Reject inside another value';
  if (isReply) return undefined;
  if (value === false) return 'false';
  const foreign = foreignRefusal(value) ?? (isBatch ? items.map(foreignRefusal).find(Boolean) : undefined);
  if (foreign !== undefined) return foreign;
  const hasFailure = items.some((one) => one === false || isError(one) || isRejection(one));
  return hasFailure ? 'an array that contains an error or false' : undefined;
}

/** Warns of successes that look like failures. A correct listener may have them in passing, so each warning appears only once. */
export class ApparentFailures {
  private readonly warned = new Set<string>();

  constructor(private readonly settings: Pick<ListenerSettings, 'name' | 'batch'>) {}

  checkValue(value: unknown, isReply: boolean): void {
    const what = value === undefined ? undefined : apparentFailure(value, isReply, this.settings.batch !== undefined);
    if (what === undefined) return;
    const remedy = 'to report a failure, throw an error, or return Retry() or Reject(). Otherwise, return nothing';
    this.warnOnce(what, `returned ${what}, which counts as a success and consumes the message: ${remedy}`);
  }

  noteHiddenError(error: unknown): void {
    const cause = isError(error) ? errorText(error as Error) : 'a value that is not an Error was thrown';
    this.warnOnce(
      'hidden error',
      `has failed (${cause}), but an interceptor has turned the error into a success, which consumes the message. ` +
        'Make the interceptor rethrow the error to have such a message redelivered, or emit Ack to skip it',
    );
  }

  private warnOnce(kind: string, text: string): void {
    const { name } = this.settings;
    if (!this.warned.has(kind)) new Logger(name).warn(`${name} ${text}`);
    this.warned.add(kind);
  }
}
