/**
 * An adapter reports here the transactions that the application opens with its library alone, so that a send inside one logs a warning. The watch
 * ignores the transactions of the module, and those that join them.
 */
export interface TransactionWatch {
  /** Whether a transaction that the calling code opens now would be watched. */
  readonly isActive: boolean;
  /** Wraps the callback of a transaction. Call it when the application calls the library's method. */
  around<Args extends unknown[], T>(work: (...args: Args) => T): (...args: Args) => T | Promise<Awaited<T>>;
  /**
   * Reports a transaction that is begun by hand, and that covers the rest of the calling function. That function must have resumed from an `await`.
   * Otherwise, its callers would appear to be in the transaction too.
   */
  enter(isOpen: () => boolean): void;
}

/** Returns a function that tells whether the synchronous code that is running now has ended, as `TransactionWatch.enter` requires. */
export function watchResumption(): () => boolean {
  let hasResumed = false;
  void Promise.resolve().then(() => (hasResumed = true));
  return () => hasResumed;
}
