/** The HTTP status of each error code. The page has a text for each code. */
export const errorStatus = {
  'invalid-input': 400,
  /** There is no session, or it has ended. */
  'login-required': 401,
  'login-failed': 401,
  /** The cluster denies this to the user. */
  'no-permission': 403,
  'read-only': 403,
  /** The guard of the application has refused. The application writes that response, so the page derives this code from the status. */
  forbidden: 403,
  /** Neither a guard nor a login protects the console. The message has the lines to add. */
  unprotected: 403,
  'host-not-allowed': 403,
  'cross-site': 403,
  'not-found': 404,
  'already-exists': 409,
  'already-running': 409,
  'too-large': 413,
  /** A server has refused for another reason, which the message gives. */
  refused: 422,
  'too-many-requests': 429,
  internal: 500,
  /** The cluster lacks the feature, or has it switched off. */
  unsupported: 501,
  'namesrv-unreachable': 503,
  'broker-unreachable': 503,
  /** The brokers are running, but accept no messages. The message has the cause and its remedy. */
  'not-accepting': 503,
  'outbox-unreachable': 503,
  'shutting-down': 503,
} as const;

export type ErrorCode = keyof typeof errorStatus;

export interface Failure {
  readonly code: ErrorCode;
  /** The cause, in English. May quote a server. */
  readonly message: string;
  /** The input field that is not valid. */
  readonly field?: string;
}

/** The body of every API response with a status of 400 or more. */
export interface ErrorBody {
  readonly error: Failure;
}

/** A part of a response that is missing or uncertain. */
export interface Problem extends Omit<Failure, 'code'> {
  /** With `truncated`, a limit has ended the search. With `assumed`, the lists are complete, but a value in them is unknown or a guess. */
  readonly code: ErrorCode | 'truncated' | 'assumed';
  /** The broker, topic or group that could not be read. */
  readonly source: string;
}

/** A response that has what the reachable brokers know. */
export interface PartialResult {
  readonly problems: readonly Problem[];
}
