import type { ApplicationTransaction } from '../../unit-of-work/application-transaction.js';
import type { TransactionWatch } from '../../unit-of-work/transaction-watch.js';
import type { FindTransaction, GuardedConnection, Participant } from '../base/interception.js';
import { overlay, override, withPlaceholders } from './pools.js';
import { runStatement } from './statement-watch.js';

/** What a PGlite database and its transactions have in common. */
export interface PgliteQueries {
  query: (text: string, ...args: unknown[]) => Promise<unknown>;
  exec: (text: string, ...args: unknown[]) => Promise<unknown>;
  sql: (texts: readonly string[], ...args: unknown[]) => Promise<unknown>;
}

interface PgliteDatabase extends PgliteQueries {
  transaction: (work: (transaction: unknown) => Promise<unknown>) => Promise<unknown>;
}

const NO_RESULT = { rows: [], fields: [], affectedRows: 0 };

function viewOf(opened: PgliteQueries, participant: Participant): PgliteQueries {
  const query: PgliteQueries['query'] = async (text, ...args) =>
    (await participant.run(text, () => opened.query(text, ...args), { values: args[0] })) ?? NO_RESULT;
  const guarded: PgliteQueries & { rollback(): Promise<unknown> } = {
    query,
    exec: async (text, ...args) => (await participant.run(text, () => opened.exec(text, ...args))) ?? [NO_RESULT],
    sql: async (texts, ...args) =>
      (await participant.run(withPlaceholders(texts), () => opened.sql(texts, ...args), { values: args })) ?? NO_RESULT,
    rollback: () => query('ROLLBACK'),
  };
  return { ...opened, ...guarded };
}

/** PGlite runs in this thread, so there is no statement to interrupt and no connection to discard. */
export const pgliteConnection = (opened: PgliteQueries): GuardedConnection => ({ view: (participant) => viewOf(opened, participant) });

/** drizzle sends all statements of a transaction through `query`, including those that end it or make it read-only. */
function watched(opened: PgliteQueries, followed: ApplicationTransaction | undefined): PgliteQueries {
  const query: PgliteQueries['query'] = (text, ...args) => runStatement(followed, 'postgres', text, () => opened.query(text, ...args));
  return followed === undefined ? opened : overlay(opened, { query });
}

export function interceptPglite(target: object, find: FindTransaction, watch: TransactionWatch): void {
  const database = target as PgliteDatabase;
  for (const name of ['query', 'exec'] as const) {
    const original = database[name].bind(database);
    override(database, name, async (...args) => {
      const transaction = find();
      const alone = () => original(...args);
      return transaction?.route(() => (transaction.joinedView() as PgliteQueries)[name](...args), alone) ?? alone();
    });
  }
  const begin = database.transaction.bind(database);
  override(database, 'transaction', async (work) => {
    const transaction = find();
    const { opening } = watch;
    const alone = () => begin((opened) => work(watched(opened as PgliteQueries, opening)));
    return transaction?.route(() => transaction.joinOnView(work), alone) ?? alone();
  });
}
