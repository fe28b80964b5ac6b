import { isDeepStrictEqual } from 'node:util';
import { RpcException } from '../compat/microservices.js';
import type { ReplyMessage } from 'rocketmq-core/client';
import { AlreadyHandledError, isError, RequestConflictError } from '../common/errors.js';
import type { CallState } from '../listener/call-state.js';
import { isOfHttpClient, plainErrorOf, type NestException } from '../topics/json-errors.js';
import { queryErrorText, withoutQuotedValues } from '../common/query-errors.js';

/** This property marks a reply with an error instead of a result. Clients in other languages see an ordinary reply. */
export const ERROR_PROPERTY = 'NEST_REPLY_ERROR';

/** The body of a reply when the handler failed. Always JSON, whatever the codec. */
export interface ReplyError {
  readonly status: 'error';
  readonly message: string;
  readonly code?: string | number;
  readonly data?: unknown;
}

/** What Nest's own filter makes of every error that is not an RpcException. */
export const INTERNAL_ERROR: ReplyError = { status: 'error', message: 'Internal server error' };

const ALREADY_HANDLED = {
  status: 'error',
  code: 'ROCKETMQ_ALREADY_HANDLED',
  message: 'the request has already been handled and its work is done, but its reply was not stored',
} satisfies ReplyError;

const CONFLICT = {
  status: 'error',
  code: 'ROCKETMQ_REQUEST_CONFLICT',
  message: 'the request has not run, because a request with another topic, tag, pattern or payload has used its idempotency key',
} satisfies ReplyError;

export const alreadyHandledException = (): Error => new RpcException({ ...ALREADY_HANDLED });

export const conflictException = (): Error => new RpcException({ ...CONFLICT });

/** What the caller gets instead of a reply that cannot be sent. It must not look like a failure whose work was rolled back. */
export const unsentReplyError = ({ hasFailed, isResultPending }: CallState): ReplyError =>
  hasFailed || isResultPending === true
    ? INTERNAL_ERROR
    : { ...ALREADY_HANDLED, message: 'the request has been handled and its work is done, but its reply could not be sent' };

/** These errors have no code and are no RpcExceptions. A handler that passes one on would otherwise tell its caller the same about its own work. */
function typedErrorIn(error: unknown): Error | undefined {
  const { code, message } = Object(error) as Partial<ReplyError>;
  if (code === CONFLICT.code) return new RequestConflictError(message);
  return code === ALREADY_HANDLED.code ? new AlreadyHandledError(message) : undefined;
}

/** The error in a reply; undefined for a reply with a result. */
export function errorOfReply({ body, properties }: Pick<ReplyMessage, 'body' | 'properties'>): Error | undefined {
  if (!properties.has(ERROR_PROPERTY)) return undefined;
  const error = parsed(body);
  return typedErrorIn(error) ?? new RpcException(error);
}

/** The error in a reply, as a client of Nest's own transports gets it; undefined for a reply with a result. */
export function nestErrorOfReply({ body, properties }: Pick<ReplyMessage, 'body' | 'properties'>): { readonly error: unknown } | undefined {
  if (!properties.has(ERROR_PROPERTY)) return undefined;
  const error: unknown = JSON.parse(body.toString('utf8'));
  return { error: typedErrorIn(error) ?? error };
}

function parsed(body: Buffer): object | string {
  const text = body.toString('utf8');
  try {
    const error = JSON.parse(text) as unknown;
    return typeof error === 'object' && error !== null ? error : text;
  } catch {
    return text;
  }
}

/**
 * What the requester learns about an error: the content of an RpcException or HttpException. Details of other errors stay in the log of this process,
 * as with Nest's own transports.
 */
export function replyErrorOf(error: Error): ReplyError {
  const exception = error as NestException;
  if (exception.getError !== undefined) return fromException(error, exception.getError());
  if (exception.getStatus !== undefined && exception.getResponse !== undefined) {
    return { code: exception.getStatus(), ...fromException(error, exception.getResponse()) };
  }
  if (error.name === 'DecodeError') return { status: 'error', message: error.message };
  return INTERNAL_ERROR;
}

type FailedCall = Pick<CallState, 'caught' | 'mappedError'>;

/** The error after the interceptors. */
const caughtError = ({ caught }: FailedCall, original: Error): Error => (caught?.error instanceof Error ? caught.error : original);

/** Like `replyErrorOf`, for the error that interceptors and filters have made of the original. */
export function replyErrorOfCall(call: FailedCall, original: Error): ReplyError {
  const caught = caughtError(call, original);
  const mapped = call.mappedError?.error;
  // Nest's own filter has unwrapped the exception, or has dropped the content of an HttpException.
  const isUnmapped = mapped === (caught as NestException).getError?.() || isDeepStrictEqual(jsonSafe(mapped), jsonSafe(INTERNAL_ERROR));
  if (mapped === undefined || mapped === null || isUnmapped) return replyErrorOf(caught);
  if (mapped instanceof Error) return replyErrorOf(mapped);
  const { data, ...reply } = fromException(new Error('the handler failed'), mapped);
  return data === undefined || isDeepStrictEqual(data, jsonSafe(reply)) ? reply : { ...reply, data };
}

/** The error that Nest's own transports would send. It is never falsy, because a ClientProxy would take that for a success. */
export function nestErrorOfCall(call: FailedCall, original: Error): unknown {
  const { mappedError: mapped } = call;
  const error = mapped === undefined ? caughtError(call, original) : mapped.error;
  if (mapped?.isEmitted === true || !(error instanceof Error)) return jsonSafe(error) || INTERNAL_ERROR;
  return filteredError(error);
}

/** What Nest's own filter makes of an error. Listeners on providers do not pass through that filter. */
function filteredError(error: Error): unknown {
  if (error.name === 'DecodeError') return replyErrorOf(error);
  const content = (error as NestException).getError?.();
  if (content === undefined || content instanceof Error) return INTERNAL_ERROR;
  return jsonSafe(typeof content === 'object' && content !== null ? content : { status: 'error', message: content }) ?? INTERNAL_ERROR;
}

function fromException(error: Error, said: unknown): ReplyError {
  if (typeof said !== 'object' || said === null || said === error)
    return { status: 'error', message: withoutQuotedValues(String(said === error ? error.message : said)) };
  const { message, code } = said as { readonly message?: unknown; readonly code?: unknown };
  return {
    status: 'error',
    message: queryErrorText(said) ?? withoutQuotedValues(typeof message === 'string' ? message : error.message),
    ...(typeof code === 'string' || typeof code === 'number' ? { code } : {}),
    data: jsonSafe(said),
  };
}

/** The error of a query has the statement and its parameters among its fields, and that of an HTTP client has the request. */
function withoutQueries(this: Readonly<Record<string, unknown>>, name: string, value: unknown): unknown {
  const original = this[name];
  if (isError(original) && isOfHttpClient(original)) return plainErrorOf(original);
  if (typeof value === 'string') return withoutQuotedValues(value);
  const message = isError(value) ? queryErrorText(value) : undefined;
  return message === undefined ? value : { message, code: (value as Partial<ReplyError>).code };
}

function jsonSafe(value: unknown): unknown {
  try {
    return JSON.parse(JSON.stringify(value, withoutQueries)) as unknown;
  } catch {
    return undefined;
  }
}
