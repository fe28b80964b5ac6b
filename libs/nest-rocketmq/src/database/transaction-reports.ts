import { Logger } from '@nestjs/common';
import { listenerWarnings } from '../listener/listener-warnings.js';
import type { DatabaseAdapter } from '../stores/database-adapter.js';
import { causeText } from '../stores/outage.js';
import { UNGUARDED } from '../stores/transaction/guard.js';

const BYPASS =
  'ran a statement on a second connection while its transaction was open, so a rollback will not undo that statement. ' +
  'Set joinTransactions: true in RocketMQDatabaseModule, or wrap the statement in database.outside() if it has to commit separately';
const NO_TRANSACTION =
  'passed a non-transactional database client to outbox.add, so the message is sent whether or not other writes commit. ' +
  'Pass your transaction object, or use database.transaction() with joinTransactions: true';

/** Logs the weaknesses of a set-up, and returns the functions that log what happens in its transactions. */
export function transactionReports(adapter: DatabaseAdapter<unknown>) {
  const logger = new Logger('RocketMQDatabaseModule');
  if (adapter.guard === undefined) logger.warn(UNGUARDED);
  if (adapter.warning !== undefined) logger.warn(adapter.warning);
  const warnOnce = listenerWarnings('RocketMQDatabaseModule');
  return {
    onBypass: () => warnOnce(BYPASS),
    onMissingTransaction: () => warnOnce(NO_TRANSACTION),
    onError: (text: string, error: unknown): void => logger.error(`${text}: ${causeText(error)}`),
  };
}
