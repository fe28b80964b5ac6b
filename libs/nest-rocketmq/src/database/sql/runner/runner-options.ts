import type { ListenerShare } from '../../../receiving/idempotency/conflict-limiter.js';
import type { IsolationLevel } from '../../../receiving/idempotency/isolation-level.js';
import type { DatabaseTransactionOptions } from '../../unit-of-work/unit-of-work.js';
import type { TransactionOwner } from './managed-transaction.js';

export interface RunnerOptions extends Partial<Pick<TransactionOwner<unknown>, 'onBypass' | 'onError'>> {
  /** Reports a write that should be part of a transaction, but got the ordinary client outside of one. */
  readonly onMissingTransaction?: () => void;
  /** Receives the database's error, if there is one, when a transaction of the application has failed. */
  readonly onFailure?: (cause: unknown) => void;
  /** Wraps the application's work in each transaction, so that its sends can find the transaction. */
  readonly aroundWork?: <T>(work: () => T) => T;
  readonly transactionsMax?: number | undefined;
  readonly connectionTimeoutMs?: number | undefined;
  readonly transactionTimeoutMs?: number | undefined;
  readonly isolationLevel?: IsolationLevel | undefined;
  readonly joinTransactions?: boolean | undefined;
  readonly watchdog?: boolean | undefined;
}

export interface RunOptions extends DatabaseTransactionOptions {
  /** Rolls the transaction back when it fires. */
  readonly signal?: AbortSignal | undefined;
  readonly isListener?: boolean;
  /** Whether the transaction begins by claiming an idempotency key. */
  readonly hasKey?: boolean | undefined;
  readonly share?: ListenerShare | undefined;
}

export interface UpkeepOptions {
  readonly isolationLevel?: IsolationLevel | undefined;
  /** Whether the database has just confirmed a commit. */
  readonly followsCommit?: boolean;
  /** Whether other processes may have to wait for its locks, which must then expire. */
  readonly locksRows?: boolean;
}
