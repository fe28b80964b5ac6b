import { RpcException } from '../compat/microservices.js';
import type { ReplyMessage } from 'rocketmq-core/client';

/** This property marks a reply with an error instead of a result. Clients in other languages see an ordinary reply. */
export const ERROR_PROPERTY = 'NEST_REPLY_ERROR';

/** The body of a reply when the handler failed. Always JSON, whatever the codec. */
export interface ReplyError {
  readonly status: 'error';
  readonly message: string;
  readonly code?: string | number;
  readonly data?: unknown;
}

/** The error in a reply; undefined for a reply with a result. */
export function errorOfReply({ body, properties }: Pick<ReplyMessage, 'body' | 'properties'>): RpcException | undefined {
  if (!properties.has(ERROR_PROPERTY)) return undefined;
  return new RpcException(parsed(body));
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

/** The exceptions of Nest, recognized by their methods: another copy of Nest has other classes. */
interface NestException {
  getError?(): unknown;
  getStatus?(): number;
  getResponse?(): unknown;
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
  return { status: 'error', message: 'Internal server error' };
}

function fromException(error: Error, said: unknown): ReplyError {
  if (typeof said !== 'object' || said === null || said === error)
    return { status: 'error', message: String(said === error ? error.message : said) };
  const { message, code } = said as { readonly message?: unknown; readonly code?: unknown };
  return {
    status: 'error',
    message: typeof message === 'string' ? message : error.message,
    ...(typeof code === 'string' || typeof code === 'number' ? { code } : {}),
    data: jsonSafe(said),
  };
}

function jsonSafe(value: object): unknown {
  try {
    return JSON.parse(JSON.stringify(value)) as unknown;
  } catch {
    return undefined;
  }
}
