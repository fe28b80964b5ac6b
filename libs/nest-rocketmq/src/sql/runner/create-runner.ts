import { Logger } from '@nestjs/common';
import { InvalidInput, switchOption } from 'rocketmq-core/client';
import { listenerWarnings } from '../../listener/listener-warnings.js';
import type { DatabaseAdapter } from '../base/database-adapter.js';
import { causeText } from '../../supervision/driver-errors.js';
import { TransactionRunner, type RunnerOptions } from './transaction-runner.js';
import { SUPPORTED_LIBRARIES, UNGUARDED } from '../base/interception.js';

const BYPASS = 'ran a statement on a second connection while its transaction was open, so a rollback will not undo that statement';
const BYPASS_REMEDY = {
  RocketMQDatabaseModule: 'wrap the statement in database.outside() if it has to commit separately',
  SqlIdempotencyStore: 'run the statement on store.transaction()',
};
const WRITE_SKEW =
  'wrote to a table and then searched it, so it cannot see what its concurrent calls have written there. If it decides from the result, for example whether ' +
  "it has handled the last part of an order, set isolationLevel: 'SERIALIZABLE' in @Idempotent. Otherwise, set 'READ COMMITTED' to remove this warning";
const NO_TRANSACTION =
  'passed a non-transactional database client to outbox.add, so the message is sent whether or not other writes commit. ' +
  'Pass your transaction object, or use database.transaction()';

type Owner = keyof typeof BYPASS_REMEDY;

/** The option `defaults` does not override an explicit `joinTransactions`. */
const joiningRemedy = (owner: Owner, { joinTransactions }: RunnerOptions): string =>
  joinTransactions === undefined ? "defaults: '0.6' in RocketMQModule" : `joinTransactions: true in ${owner}`;

/** Builds the runner of the module or of a store, so that an adapter behaves alike in both. @throws InvalidInput */
export function createRunner<Tx>(owner: Owner, adapter: DatabaseAdapter<Tx>, options: RunnerOptions): TransactionRunner<Tx> {
  const { isRecommended = false } = options;
  const joinTransactions = switchOption('joinTransactions', options.joinTransactions, isRecommended);
  // The runner refuses an unsafe adapter with a more specific reason.
  if (joinTransactions && adapter.guard === undefined && !(isRecommended && adapter.isUnsafe === true))
    throw new InvalidInput(
      'joinTransactions',
      `joinTransactions${isRecommended ? ', which the option defaults turns on,' : ''} requires a built-in adapter for one of these libraries: ` +
        `${SUPPORTED_LIBRARIES}. To keep this adapter, set joinTransactions: false in ${owner}, and write through the transaction object`,
    );
  const remedy = joiningRemedy(owner, options);
  const warnOnce = listenerWarnings(owner);
  return new TransactionRunner((isRecommended && joinTransactions ? adapter.transparent : undefined) ?? adapter, {
    ...options,
    joinTransactions,
    onWriteSkew: () => warnOnce(WRITE_SKEW),
    onBypass: () => warnOnce(`${BYPASS}. Set ${remedy}, or ${BYPASS_REMEDY[owner]}`),
    onMissingTransaction: () => warnOnce(joinTransactions ? NO_TRANSACTION : `${NO_TRANSACTION} with ${remedy}`),
    onError: (text, error) => new Logger(owner).error(`${text}: ${causeText(error)}`),
  });
}

export function logWeaknesses<Tx>(owner: Owner, { guard, warning }: DatabaseAdapter<Tx>): void {
  const logger = new Logger(owner);
  if (guard === undefined) logger.warn(UNGUARDED);
  if (warning !== undefined) logger.warn(warning);
}
