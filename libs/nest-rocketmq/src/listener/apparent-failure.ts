import { types } from 'node:util';
import { Logger } from '@nestjs/common';
import { isObservable } from 'rxjs';
import { errorText } from '../common/errors.js';
import { isPromise } from 'rocketmq-core/internal/base';
import type { ListenerSettings } from './listener-options.js';
import { isRefusal } from './outcome.js';

/** An error from another realm, as under Jest, is not an instance of Error. */
const isError = (value: unknown): boolean => value instanceof Error || types.isNativeError(value);

/** Recognizes a failed result of `Promise.allSettled`. */
const isRejection = (value: unknown): boolean => typeof value === 'object' && value !== null && 'reason' in value && isError(value.reason);

const isPending = (value: unknown): boolean => isPromise(value) || isObservable(value);

/** Recognizes a `Retry` or `Reject` among the results of `Promise.allSettled`. */
const wrapsRefusal = (value: unknown): boolean => typeof value === 'object' && value !== null && 'value' in value && isRefusal(value.value);

/** Recognizes a flag of the client's results among other fields. It calls no getter, which could throw or load a lazy relation. */
function failureFlag(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const flag = ['retry', 'deadLetter'].find((name) => Object.getOwnPropertyDescriptor(value, name)?.value === true);
  return flag && `an object with ${flag}: true and other fields`;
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
  const flagged = failureFlag(value) ?? (isBatch ? items.map(failureFlag).find(Boolean) : undefined);
  if (flagged !== undefined) return flagged;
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
