import { Logger } from '@nestjs/common';
import { InvalidInput } from 'rocketmq-core/client';
import { parseSwitch, switchOption } from 'rocketmq-core/internal/client';
import { listenerWarnings } from '../../../listener/listener-warnings.js';
import type { DatabaseAdapter } from '../base/database-adapter.js';
import { causeText, mayBeIdleTimeout } from '../../../supervision/driver-errors.js';
import type { RunnerOptions } from './runner-options.js';
import { TransactionRunner } from './transaction-runner.js';
import { SUPPORTED_LIBRARIES, UNGUARDED } from '../base/interception.js';
import { logText } from '../../../common/log-text.js';

const BYPASS = 'ran a statement on a second connection while its transaction was open, so a rollback will not undo that statement';
const BYPASS_REMEDY = {
  RocketMQDatabaseModule: 'wrap the statement in database.outside() if it has to commit separately',
  SqlIdempotencyStore: 'run the statement on store.transaction()',
};
const IDLE_TIMEOUTS = {
  postgres: 'idle_in_transaction_session_timeout, or idle_transaction_timeout in PgBouncer',
  mysql: 'wait_timeout, or idle_transaction_timeout and idle_write_transaction_timeout in MariaDB',
};
const lostConnection = (dialect: keyof typeof IDLE_TIMEOUTS) =>
  `lost its database connection during a transaction. If it was waiting for something else at the time, check the server's ${IDLE_TIMEOUTS[dialect]}. ` +
  'Raise that limit, or run slow work without a transaction, as @Idempotent({ transaction: false }) does';
const NO_TRANSACTION =
  'passed a non-transactional database client to outbox.add, so the message is sent whether or not other writes commit. ' +
  'Pass your transaction object, or use database.transaction()';

type Owner = keyof typeof BYPASS_REMEDY;

/** Builds the runner of the module or of a store, so that an adapter behaves alike in both. @throws InvalidInput */
export function createRunner<Tx>(owner: Owner, adapter: DatabaseAdapter<Tx>, options: RunnerOptions): TransactionRunner<Tx> {
  const joinTransactions = switchOption('joinTransactions', options.joinTransactions, true);
  if (joinTransactions && adapter.guard === undefined)
    throw new InvalidInput(
      'joinTransactions',
      `ordinary queries can join a transaction only with a built-in adapter for one of these libraries: ${SUPPORTED_LIBRARIES}. ` +
        `To keep this adapter, set joinTransactions: false in ${owner}, and write through the transaction object`,
    );
  const remedy = `joinTransactions: true in ${owner}`;
  const warnOnce = listenerWarnings(owner);
  return new TransactionRunner((joinTransactions ? adapter.transparent : undefined) ?? adapter, {
    ...options,
    joinTransactions,
    watchdog: parseSwitch(options.watchdog),
    onFailure: (cause) => (mayBeIdleTimeout(cause) ? warnOnce(lostConnection(adapter.dialect)) : undefined),
    onBypass: () => warnOnce(`${BYPASS}. Set ${remedy}, or ${BYPASS_REMEDY[owner]}`),
    onMissingTransaction: () => warnOnce(joinTransactions ? NO_TRANSACTION : `${NO_TRANSACTION} with ${remedy}`),
    onError: (text, error) => new Logger(owner).error(`${text}: ${logText(causeText(error))}`),
  });
}

export function logWeaknesses<Tx>(owner: Owner, { guard, warning }: DatabaseAdapter<Tx>): void {
  const logger = new Logger(owner);
  if (guard === undefined) logger.warn(UNGUARDED);
  if (warning !== undefined) logger.warn(warning);
}
