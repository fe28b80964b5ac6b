import { types } from 'node:util';
import { queryErrorText, withQueryCause } from './query-errors.js';

/** The body of a message that its codec cannot read. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError';
}

/** A handler did not end within its `handlerTimeoutMs`. */
export class HandlerTimeoutError extends Error {
  override readonly name = 'HandlerTimeoutError';
  constructor(name: string, timeoutMs: number) {
    super(`${name} timed out after ${timeoutMs} ms`);
  }
}

/** The work of a request is done, but there is no reply: it could not be sent, or it was not stored for this duplicate. */
export class AlreadyHandledError extends Error {
  override readonly name = 'AlreadyHandledError';
}

/** A request has not run, because an earlier one with another topic, tag, pattern or payload has used its idempotency key. */
export class RequestConflictError extends Error {
  override readonly name = 'RequestConflictError';
}

/** A listener lacks a setting or has an invalid one. Thrown at start, before any listener consumes. */
export class ListenerConfigurationError extends Error {
  override readonly name = 'ListenerConfigurationError';
}

/** Two listeners of one group contradict each other. Thrown at start, before any listener consumes. */
export class ListenerConflictError extends Error {
  override readonly name = 'ListenerConflictError';
}

/** A store cannot work, for example because its table is missing. It is usually thrown at startup, before any listener consumes. */
export class StoreConfigurationError extends Error {
  override readonly name = 'StoreConfigurationError';
}

/** A database transaction has failed, timed out or committed, so that it accepts no further statement. After a failure, `cause` is the reason. */
export class TransactionEndedError extends Error {
  override readonly name = 'TransactionEndedError';
}

/** A send with the transaction log failed although its work did not. */
export class TransactionFailedError extends Error {
  override readonly name = 'TransactionFailedError';
  /** @param transactionState `rollback`: the work has not run. `unknown`: it may have committed, and then the message is delivered. */
  constructor(
    readonly transactionState: 'rollback' | 'unknown',
    message: string,
    options?: { readonly cause?: unknown },
  ) {
    super(message, options);
  }
}

const missingTopics = Symbol.for('nest-rocketmq.missing-topics');

/** With `ensureTopics`: topics or consumer groups that the cluster does not have, and that the application may not create. */
export class MissingTopicsError extends Error {
  override readonly name = 'MissingTopicsError';
  readonly [missingTopics] = true;
  constructor(
    readonly topics: readonly string[],
    connection: string,
    readonly groups: readonly string[] = [],
  ) {
    const missing = Object.entries({ topics, groups }).flatMap(([kind, names]) =>
      names.length > 0 ? `the ${kind} ${names.join(', ')}` : [],
    );
    const remedy =
      "Create the missing topics and groups with the cluster's administration tools; clusterPlan(app) lists everything the application needs";
    super(`the cluster for connection ${connection} does not have ${missing.join(' and ')}. ${remedy}`);
  }
}

export function isMissingTopics(error: unknown): error is MissingTopicsError {
  return typeof error === 'object' && error !== null && missingTopics in error;
}

/**
 * Code that joined a transaction did something that cannot keep its meaning there. The message names the remedy. The transaction is rolled
 * back, and this error is the `cause` of the resulting TransactionEndedError.
 */
export class JoinRefusedError extends Error {
  override readonly name = 'JoinRefusedError';
}

/** Ends each refusal of joined code, because the first remedy may need a change in a library. */
export const OR_WITHOUT_TRANSACTION =
  '. In a listener, you can instead set @Idempotent({ transaction: false }), which runs the code unchanged, but repeats the writes and sends of a call that fails or crashes';

export const joinRefusal = (text: string): JoinRefusedError => new JoinRefusedError(text + OR_WITHOUT_TRANSACTION);

/** An error from another realm, as under Jest, is not an instance of Error. */
export const isError = (value: unknown): value is Error =>
  typeof value === 'object' && (value instanceof Error || types.isNativeError(value));

/** Any thrown value as an Error. */
export function asError(thrown: unknown): Error {
  return thrown instanceof Error
    ? thrown
    : new Error(`a value that is not an Error was thrown: ${queryErrorText(thrown) ?? JSON.stringify(thrown)}`, { cause: thrown });
}

/** The errors in an AggregateError, which is recognized by its name because it may come from another realm, as it does under Jest. */
export function membersOf(error: Error): Error[] {
  const { name, errors } = error as Partial<AggregateError>;
  return name === 'AggregateError' && Array.isArray(errors) ? errors.filter(isErrorLike) : [];
}

export const isErrorLike = (value: unknown): value is Error => typeof value === 'object' && value !== null;

/** The exceptions of Nest, recognized by their method: another copy of Nest has other classes. */
interface HttpExceptionLike {
  getResponse?(): unknown;
}

/**
 * The text of an error in one line. Nest's validation pipes list what is wrong only in the response of their exception, whose message is just
 * "Bad Request Exception". Node reports a failed connection to a host with several addresses as an AggregateError without a message.
 */
function ownText(error: Error): string {
  const members = membersOf(error);
  if (error.message === '' && members.length > 0) return members.map((member) => member.message).join(', ');
  const exception = error as HttpExceptionLike;
  const response = typeof exception.getResponse === 'function' ? exception.getResponse() : undefined;
  const details = (response as { readonly message?: unknown } | null | undefined)?.message;
  return Array.isArray(details) && details.length > 0 ? details.map(String).join('; ') : error.message;
}

/** The reason of a failure, as it is stored and shown. */
export const errorText = (error: Error): string =>
  typeof error.message === 'string' ? withQueryCause(ownText(error), error) : ownText(error);

/** The value of `error.type` in metrics and traces: the name of the error, or of its class when the name is just "Error". Few distinct values. */
export function errorTypeOf({ name, constructor }: Error): string {
  return name === 'Error' ? constructor.name : name;
}

/** Drizzle and TypeORM wrap the error of a statement. */
export function isRolledBack(error: unknown): boolean {
  const { cause, driverError } = Object(error) as { readonly cause?: unknown; readonly driverError?: unknown };
  return [error, cause, driverError].some((one) => one instanceof TransactionEndedError);
}
