import { DatabaseScope } from '../../../common/async-storages.js';
import type { InnerTransaction } from './inner-transaction.js';

/** What the calling code runs in. A frame without a transaction marks code that has left all transactions on purpose. */
export interface Frame<Transaction = unknown> {
  readonly transaction?: Transaction;
  readonly parent?: Frame<Transaction> | undefined;
  /** The inner transaction in whose callback the code runs. */
  readonly inner?: InnerTransaction | undefined;
  /** Whether the frame is the callback of a savepoint. */
  readonly isSavepoint?: boolean;
  /** Whether the code has left a transaction that still holds its slot. */
  readonly isSuspended?: boolean;
  /** Whether the code is a hook, which must be able to open a transaction even after its listener has timed out. */
  readonly isHook?: boolean;
  /** Set for the statement of a send or hook, which it submits again. */
  readonly redo?: () => void;
  /** Set for the placeholder of a send. The `StatementGate` of the transaction with this state calls `record` instead of running the statement. */
  readonly placeholder?: { readonly state: object; readonly record: () => Promise<undefined> };
  /** Set for the inserts at the commit. The subscribers that a library calls for them are awaited, although the work has returned. */
  readonly isAwaited?: boolean;
  /** Defined while a library opens a transaction for the module, and true if its BEGIN may wait for the first statement. */
  readonly mayDeferBegin?: boolean;
}

export type TransactionScope<Transaction = unknown> = DatabaseScope<Frame<Transaction>>;

const key = Symbol.for('nest-rocketmq.transaction-scope');

/**
 * The scope is kept on the pool, whose methods are intercepted only once, however many applications and stores use it.
 * @param onCreated is called for the first user of the pool
 */
export function scopeOf<Transaction>(
  pool: { readonly [key]?: TransactionScope<Transaction> },
  onCreated: (scope: TransactionScope<Transaction>) => void,
): TransactionScope<Transaction> {
  if (pool[key] !== undefined) return pool[key];
  const scope: TransactionScope<Transaction> = new DatabaseScope();
  Reflect.defineProperty(pool, key, { value: scope, configurable: true });
  onCreated(scope);
  return scope;
}
