/**
 * The error families. A family says what the receiver can do, not where the error happened:
 *
 * | family     | handled by                          | consequence                                    |
 * | ---------- | ----------------------------------- | ---------------------------------------------- |
 * | rejected   | the dispatcher                      | code and remark become the response            |
 * | protocol   | the owner of the connection         | the connection closes, the reason is logged    |
 * | corruption | recovery, never a request handler   | repair, or an error that names file and offset |
 * | operation  | the caller                          | `retriable` says whether a retry may succeed   |
 */
type ErrorFamily = 'rejected' | 'protocol' | 'corruption' | 'operation';

// A process may hold two copies of this package (ESM and CommonJS), so this brand identifies errors, not instanceof.
const family = Symbol.for('rocketmq-core.error-family');

abstract class BrandedError extends Error {
  abstract readonly [family]: ErrorFamily;
}

function isOfFamily(error: unknown, wanted: ErrorFamily): boolean {
  return typeof error === 'object' && error !== null && (error as Partial<BrandedError>)[family] === wanted;
}

/** Refuses a request. `code` and `remark` become the response. */
export class RequestRejected extends BrandedError {
  override readonly name = 'RequestRejected';
  readonly [family] = 'rejected';
  constructor(
    readonly code: number,
    readonly remark: string,
  ) {
    super(`${code}: ${remark}`);
  }
}
export const isRequestRejected = (error: unknown): error is RequestRejected => isOfFamily(error, 'rejected');

/** A peer sent bytes that violate the protocol. */
export class ProtocolViolation extends BrandedError {
  override readonly name = 'ProtocolViolation';
  readonly [family] = 'protocol';
}
export const isProtocolViolation = (error: unknown): error is ProtocolViolation => isOfFamily(error, 'protocol');

/** A file contains bytes that cannot have been written that way. */
export class Corruption extends BrandedError {
  override readonly name = 'Corruption';
  readonly [family] = 'corruption';
  /** @param offset byte position inside `file` */
  constructor(
    readonly file: string,
    readonly offset: number,
    readonly reason: string,
  ) {
    super(`${file} at ${offset}: ${reason}`);
  }
}
export const isCorruption = (error: unknown): error is Corruption => isOfFamily(error, 'corruption');

export type OperationReason = 'timeout' | 'connection' | 'io' | 'closed' | 'aborted' | 'overload' | 'unavailable' | 'refused';

/** An operation on a socket, a disk or a peer did not succeed. */
export class OperationFailed extends BrandedError {
  override readonly name: string = 'OperationFailed';
  readonly [family] = 'operation';
  constructor(
    readonly reason: OperationReason,
    message: string,
    options: { cause?: unknown; retriable?: boolean; sent?: boolean } = {},
  ) {
    super(message, { cause: options.cause });
    this.retriable = options.retriable ?? (reason === 'timeout' || reason === 'connection' || reason === 'overload');
    this.sent = options.sent ?? false;
  }
  /** Whether the same call may succeed later. */
  readonly retriable: boolean;
  /** Whether the socket had received the request, so that the peer may have processed it. */
  readonly sent: boolean;
}
export const isOperationFailed = (error: unknown): error is OperationFailed => isOfFamily(error, 'operation');

/** Never empty for an AggregateError: Node gives it no message when a host name has several addresses and none of them answers. */
export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if (error.message !== '' || !(error instanceof AggregateError)) return error.message;
  return error.errors.map(messageOf).join(', ');
}

/** The code of an error of Node or of the system, such as `ENOENT`. */
export const codeOf = (error: unknown): string | undefined => (error as NodeJS.ErrnoException).code;

/** Hides the passwords in a text. The error of a database driver can quote its whole connection string. */
export const withoutPasswords = (text: string): string =>
  text.replace(/:\/\/[^\s/]*@/g, '://***@').replace(/(password|pwd)=[^\s&;]+/gi, '$1=***');
