import { TransactionEndedError } from '../../../common/errors.js';
import { TRANSACTION_TIMEOUT_MS } from '../../unit-of-work/unit-of-work.js';
import type { Opening, TransactionOwner } from './managed-transaction.js';
import type { RunnerOptions, RunOptions, UpkeepOptions } from './runner-options.js';

export type Settings = Omit<Opening, 'opener' | 'onAbandoned' | 'isSuspended'> & RunOptions & UpkeepOptions;

/**
 * The level of a listener that states none. Joined code expects single statements to see the latest commits, and its transactions may rely on gap
 * locks. Inside one long transaction of MySQL, only SERIALIZABLE provides both. A level that the application has set in its library is kept,
 * unless it is MySQL's default.
 */
const levelOfListeners = <Tx>({ joins, adapter }: TransactionOwner<Tx>) =>
  joins && adapter.dialect === 'mysql' && (adapter.guard?.isolationLevel ?? 'REPEATABLE READ') === 'REPEATABLE READ'
    ? 'SERIALIZABLE'
    : undefined;

/** The settings of a transaction that runs application code. */
export function settingsOf<Tx>(options: RunOptions, defaults: RunnerOptions, owner: TransactionOwner<Tx>): Settings {
  const { transactionTimeoutMs = TRANSACTION_TIMEOUT_MS } = defaults;
  const { timeoutMs = transactionTimeoutMs, isolationLevel = defaults.isolationLevel } = options;
  const timeoutError = () =>
    new TransactionEndedError(`the transaction did not finish within ${timeoutMs} ms. Raise transactionTimeoutMs if it needs more time`);
  return {
    signal: options.signal,
    isListener: options.isListener === true,
    hasKey: options.hasKey,
    share: options.share,
    isApplication: true,
    isolationLevel: isolationLevel ?? (options.isListener === true ? levelOfListeners(owner) : undefined),
    timeoutMs,
    timeoutError,
  };
}
