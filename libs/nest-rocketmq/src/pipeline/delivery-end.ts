import { isPromise } from 'node:util/types';
import { EmptyError, isObservable, lastValueFrom, type Observable } from 'rxjs';
import { DecodeError, HandlerTimeoutError } from '../errors.js';
import type { DeliveryEnd } from '../listener/outcome-table.js';
import { Ack, isOutcome, outcomeIn, type Outcome } from '../listener/outcome.js';
import type { CallState } from '../listener/call-state.js';
import { withAddedRefusals } from './added-refusals.js';

/** @returns undefined for an empty stream, which is a success */
export const lastValueOf = (stream: Observable<unknown>): Promise<unknown> => lastValueFrom(stream, { defaultValue: undefined });

/** Lets the response to a request see the values of a stream. */
export const observed = (stream: Observable<unknown>, { response }: CallState): Observable<unknown> => response?.observe(stream) ?? stream;

/** The same for what a method returns without Nest's pipeline: a value, a stream, or the promise of either. */
export function observedResult(result: unknown, state: CallState): unknown {
  if (state.response === undefined) return result;
  state.response.returned?.(result);
  return Promise.resolve(result).then((value) => (isObservable(value) ? observed(value, state) : value));
}

/** Calls back if the result of a method is a stream, or resolves to one. */
export function whenStream(result: unknown, onStream: () => void): void {
  // Only native promises are followed, because a second `then` would run a lazy query twice. The pipeline reports a rejection.
  if (isPromise(result))
    result.then(
      (value) => whenStream(value, onStream),
      () => undefined,
    );
  else if (isObservable(result)) onStream();
}

/** Calls a Nest handler and awaits its promise, or subscribes to its stream until it completes. @returns the last value */
export async function runToEnd(call: () => unknown): Promise<unknown> {
  const result = await call();
  return isObservable(result) ? lastValueOf(result) : result;
}

const NO_VALUE = Symbol('no value');

/** On a provider, later releases of Nest 12 await the stream of a filter themselves, and fail if it has no value. */
const isEmptyFilterStream = async (error: unknown, { caught, filterResult }: CallState): Promise<boolean> =>
  error instanceof EmptyError && error !== caught?.error && isObservable(await filterResult);

/**
 * Awaits the end of a call through Nest's pipeline. Nest takes whatever an exception filter returns for the result of the call, even the empty promise
 * of an `async` filter that only logs. Here a filter ends a failure only with an outcome, a stream that completes, or the reply to a request.
 * @returns the last value
 * @throws the error that reached the filters, when none of them ended it
 */
export async function pipelineEnd(called: unknown, state: CallState, isRequest: () => boolean): Promise<unknown> {
  let value: unknown;
  try {
    value = await called;
  } catch (error) {
    if (await isEmptyFilterStream(error, state)) return undefined;
    if (state.caught !== undefined && error !== state.caught.error) state.mappedError = { error, isEmitted: false };
    throw error;
  }
  try {
    // On a controller, the stream that an `async` filter returns arrives as a value of the outer stream.
    while (isObservable(value)) value = await lastValueFrom(observed(value, state), { defaultValue: NO_VALUE });
  } catch (error) {
    state.mappedError = { error, isEmitted: true };
    throw error;
  }
  if (value === NO_VALUE) return undefined;
  if (state.caught !== undefined) return resultAfterFilters(value, state, isRequest);
  if (value !== state.methodValue) noteWrappedRefusal([value], state);
  return value;
}

/** Bounds the search, because a wrapper may refer to a large or cyclic graph of objects. */
const WRAPPER_DEPTH_MAX = 4;

/** Calls no getter, which could throw or load a lazy relation. */
function membersOf(wrapper: unknown): unknown[] {
  if (typeof wrapper !== 'object' || wrapper === null || Symbol.iterator in wrapper) return [];
  return Object.keys(wrapper).map((key): unknown => Object.getOwnPropertyDescriptor(wrapper, key)?.value);
}

/** Interceptors that wrap every result, as in `{ data }`, must not hide the `Retry` or `Reject` of an inner interceptor. */
function noteWrappedRefusal(wrappers: readonly unknown[], state: CallState, depth = 1): void {
  const members = wrappers.filter((one) => one !== state.methodValue).flatMap(membersOf);
  if (members.length === 0) return;
  const outcomes = members.map((member) => withAddedRefusals(state.outcome, [member].flat())).find((list) => list !== undefined);
  if (outcomes !== undefined) state.outcome = outcomes.length === 1 ? outcomes.find(isOutcome) : outcomes;
  else if (depth < WRAPPER_DEPTH_MAX) noteWrappedRefusal(members, state, depth + 1);
}

async function resultAfterFilters(value: unknown, state: CallState, isRequest: () => boolean): Promise<unknown> {
  if ([value].flat().some(isOutcome)) return value;
  if (value instanceof Error) {
    state.mappedError = { error: value, isEmitted: false };
    throw value;
  }
  if (value !== undefined && (isObservable(await state.filterResult) || isRequest())) return value;
  throw state.caught?.error;
}

/**
 * The outcome of each message of a batch.
 * @param returned one outcome for all messages, an array of outcomes, or any other value, which means `Ack`
 * @throws Error when an array of outcomes has another length than the batch
 */
export function batchOutcomes(returned: unknown, messageCount: number): readonly Outcome[] {
  if (isOutcome(returned)) return Array.from({ length: messageCount }, () => returned);
  if (Array.isArray(returned) && returned.some(isOutcome)) {
    if (returned.length !== messageCount) throw new Error(`the handler returned ${returned.length} outcomes for ${messageCount} messages`);
    return returned.map((one: unknown) => (isOutcome(one) ? one : Ack));
  }
  return Array.from({ length: messageCount }, () => Ack);
}

interface HttpExceptionLike {
  readonly message?: unknown;
  readonly getStatus?: () => unknown;
}

// The message of Nest's error when a guard returns false: an RpcException on controllers, a ForbiddenException on providers.
const FORBIDDEN = 'Forbidden resource';
const FORBIDDEN_STATUS = 403;
const SERVER_ERROR_STATUS = 500;

const statusOf = (error: HttpExceptionLike): unknown => (typeof error.getStatus === 'function' ? error.getStatus() : undefined);

function isDenial(error: Error): boolean {
  return error.message === FORBIDDEN || statusOf(error) === FORBIDDEN_STATUS;
}

/** An HttpException of 500 and above: the payload is not the cause. */
function isServerError(error: Error): boolean {
  const status = statusOf(error);
  return typeof status === 'number' && status >= SERVER_ERROR_STATUS;
}

/** Which end a failed delivery had. */
export function failureEnd(state: CallState, error: Error): DeliveryEnd {
  const outcome = outcomeIn(error);
  if (outcome !== undefined) return outcome.kind === 'retry' ? 'threw RetryException' : 'threw RejectException';
  if (error instanceof DecodeError) return 'decode failed';
  if (error instanceof HandlerTimeoutError) return 'timed out';
  if (state.entered) return 'threw';
  // The method was not called. Our innermost interceptor records errors of pipes as `failure`, and does not see those of guards.
  if (state.failure !== undefined) return isServerError(error) ? 'threw' : 'validation failed';
  return isDenial(error) ? 'guard denied' : 'threw';
}
