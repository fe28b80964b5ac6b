export const CODES = {
  unauthorized: 13,
  authenticationFailed: 18,
  namespaceNotFound: 26,
  noSuchTransaction: 251,
  notSupportedInTransaction: 263,
  lifetimeExceeded: 290,
  duplicateKey: 11000,
  interrupted: 11601,
};

/** The codes that the specification of retryable writes lists, followed by a missing majority, an interruption and a full disk. */
const OUTAGE_CODES = [6, 7, 89, 91, 189, 262, 9001, 10107, 11600, 11602, 13435, 13436, 64, 134, 11601, 14031];
const OUTAGE_NAMES =
  /^(Mongo(Network|ServerSelection|OperationTimeout|WaitQueueTimeout|NotConnected|(Topology|Server|Client|Pool)Closed)|(Mongo)?PoolCleared|DatabaseUnavailable)/;

interface MongoError {
  readonly name?: string;
  readonly message?: string;
  readonly code?: unknown;
  readonly syscall?: string;
  readonly address?: string;
  readonly errorResponse?: MongoError;
  readonly cause?: unknown;
  hasErrorLabel?(label: string): boolean;
}

/**
 * A bulk write wraps every failure, including that of its connection. That of a collection keeps the failure in `errorResponse`, and that of a client
 * in `cause`. Driver 5 only copies its fields, which include its own `cause`.
 */
function linksOf(error: unknown): MongoError[] {
  const { name, errorResponse, cause } = Object(error) as MongoError;
  return [error, errorResponse, String(name).endsWith('BulkWriteError') ? cause : undefined].map((link) => Object(link) as MongoError);
}

export const hasCode = (error: unknown, ...codes: unknown[]): boolean => linksOf(error).some(({ code }) => codes.includes(code));

export const hasLabel = (error: unknown, label: 'TransientTransactionError' | 'UnknownTransactionCommitResult'): boolean =>
  linksOf(error).some((link) => link.hasErrorLabel?.(label) === true);

/**
 * The driver passes on Node's own error if a socket fails during a write. After the server has ended the connection, Node refuses the write without
 * a system call (`writeAfterFIN` in `net.js`). The errors of a pool have the `address` of their server, even in a copy that has lost their name.
 */
const isConnectionError = ({ syscall, code, address }: MongoError) => syscall !== undefined || code === 'EPIPE' || address !== undefined;

/** Labels do not suffice, because the driver adds none to the errors of a pool that it has already cleared. */
export const isMongoOutage = (error: unknown): boolean =>
  hasCode(error, ...OUTAGE_CODES) || linksOf(error).some((link) => isConnectionError(link) || OUTAGE_NAMES.test(String(link.name)));

/** Whether `timeoutMS`, `socketTimeoutMS` or `killOp` has ended an operation that had its connection. That also happens on a healthy server. */
export const mayBeSlowQuery = (error: unknown): boolean =>
  hasCode(error, CODES.interrupted) ||
  linksOf(error).some(
    ({ name, message }) =>
      /^Mongo(Operation|Network)Timeout/.test(String(name)) && !/server selection|connection checkout/.test(String(message)),
  );

/** The transaction may succeed if it runs again. `isConflict` recognizes the code, but only in an error that has no `cause`. */
export class TransactionConflictError extends Error {
  override readonly name = 'TransactionConflictError';
  readonly code = 'TransactionWriteConflict';
}
