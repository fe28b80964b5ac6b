/** The command line is wrong. Nothing was changed. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** The cluster does not have what the command line names. */
export class NotFound extends Error {
  override readonly name = 'NotFound';
}
