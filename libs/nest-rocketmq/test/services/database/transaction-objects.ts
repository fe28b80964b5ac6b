/** How a library begins, uses and ends its own transactions. */
export interface TransactionObjects {
  withCallback(work: (transaction: unknown) => Promise<unknown>): Promise<unknown>;
  /** Returns the promise of the library itself. */
  readonly begin: () => Promise<unknown>;
  readonly end: (transaction: unknown, isCommit: boolean) => Promise<unknown>;
  /** Inserts a row into `writes`, and returns what the library returns. */
  readonly write: (transaction: unknown, id: string) => PromiseLike<unknown>;
}
