// A send is reported only while its code certainly belongs to a transaction that is open and can write. In any doubt, the watch says nothing.
import { enterSendScope, inSendScope, outsideUnjoined, unjoinedTransactions, type UnjoinedTransaction } from '../connection/send-scope.js';

const WATCH = Symbol.for('nest-rocketmq.transaction-watch');

type Work<Args extends unknown[]> = (...args: Args) => unknown;

/** A module that uses the pool. */
export interface WatchUser {
  /** Whether a transaction that opens now is one of the module's own, or lies inside one. */
  isManaged(): boolean;
  /** Whether `database.transaction` has adopted the application's transaction, so that sends join it. */
  isAdopted(): boolean;
  /** @param callback undefined for a transaction that was begun by hand */
  report(destination: unknown, callback: object | undefined): void;
}

/**
 * An adapter reports here the transactions that the application opens with its library alone, so that a send inside one logs a warning. The watch
 * ignores the transactions of the module, and those that join them.
 */
export class TransactionWatch {
  /** The application that has started last reports. */
  readonly users: WatchUser[] = [];

  /** Whether a transaction that the calling code opens now would be watched. */
  get isActive(): boolean {
    return this.users.at(-1)?.isManaged() === false;
  }

  /**
   * Runs a library's method that opens an independent transaction. Its hooks do not belong to a transaction around the call.
   * @param canRollBack asks the library, at each send, whether a rollback can still undo the writes of the calling code
   */
  open<Args extends unknown[], T>(work: Work<Args>, begin: (work: Work<Args>) => T, canRollBack?: (...args: Args) => boolean): T {
    if (typeof work !== 'function' || !this.isActive) return begin(work);
    const watched = async (...args: Args) => {
      const entry = this.entryOf(() => canRollBack?.(...args) !== false, work);
      try {
        // Prisma and drizzle start a query only when it is awaited.
        return await outsideUnjoined(() => inSendScope(entry, async () => await work(...args)));
      } finally {
        entry.dismiss();
      }
    };
    return outsideUnjoined(() => begin(watched));
  }

  /**
   * Notes a transaction that is begun by hand. Until the function that begins it has awaited something, it shares its context with its callers, and
   * with whatever they start beside it. So only the code that uses the transaction after that counts as belonging to it.
   * @returns the function to call whenever code uses the transaction
   */
  begin(isOpen: () => boolean): () => void {
    const entry = this.entryOf(isOpen, undefined);
    const candidate = Object.assign(() => undefined, { isOpen, dismiss: () => undefined });
    let hasResumed = false;
    void Promise.resolve().then(() => (hasResumed = true));
    enterSendScope(candidate);
    return () => {
      const known = unjoinedTransactions();
      if (hasResumed && known.includes(candidate) && !known.includes(entry)) enterSendScope(entry);
    };
  }

  /** Stops watching the transactions of the calling code, which has ended one, made it read-only, or begun another that a send may be about. */
  dismiss(): void {
    if (this.isActive) for (const transaction of unjoinedTransactions()) transaction.dismiss();
  }

  /** Only the first send of a transaction is examined. */
  private entryOf(isWatched: () => boolean, callback: object | undefined): UnjoinedTransaction {
    let isDismissed = false;
    const dismiss = () => void (isDismissed = true);
    const isOpen = () => !isDismissed && isWatched();
    const onSend = (destination: unknown) => {
      const user = this.users.at(-1);
      if (user === undefined || !isOpen() || user.isAdopted()) return;
      dismiss();
      user.report(destination, callback);
    };
    return Object.assign(onSend, { isOpen, dismiss });
  }
}

/** The watch is kept on the pool, whose methods are wrapped only once, however many applications use it. */
export function watchOf(pool: object & { readonly [WATCH]?: TransactionWatch }): TransactionWatch {
  const watch = pool[WATCH] ?? new TransactionWatch();
  if (pool[WATCH] === undefined) Reflect.defineProperty(pool, WATCH, { value: watch, configurable: true });
  return watch;
}
