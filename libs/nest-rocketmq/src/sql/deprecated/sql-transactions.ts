import { splitStatement, type DatabaseAdapter } from '../base/database-adapter.js';
import type { DatabaseTransactionOptions } from '../../unit-of-work/unit-of-work.js';

/** A statement, split at its values. */
export interface SqlStatement {
  readonly texts: readonly string[];
  /** The values between the texts, so one less than texts. */
  readonly values: readonly (string | number)[];
}

/** How the store runs transactions. `Tx` is the type that handlers work with. */
export interface SqlTransactions<Tx> {
  /** Runs the work in a transaction: commits when it resolves, rolls back when it rejects, and settles with the same result. */
  runInTransaction<T>(work: (transaction: Tx) => Promise<T>, options?: DatabaseTransactionOptions): Promise<T>;
  /** @returns the rows, as an array or under `rows` */
  execute(transaction: Tx, statement: SqlStatement): Promise<unknown>;
}

/** The adapters of this package also pass on what they know about the database. */
type Described<Tx> = SqlTransactions<Tx> & {
  readonly about?: Pick<DatabaseAdapter<Tx>, 'dialect' | 'pool' | 'poolSize' | 'guard' | 'warning' | 'isUnsafe'>;
};

export function transactionsOf<Tx>(adapter: DatabaseAdapter<Tx>): Described<Tx> {
  const { pool, poolSize, guard, warning, isUnsafe } = adapter;
  // TypeORM has further types that understand the statements of PostgreSQL.
  const dialect = adapter.dialect === 'mysql' ? 'mysql' : 'postgres';
  const joined = (texts: readonly string[]) => texts.reduce((text, part, at) => text + (dialect === 'mysql' ? '?' : `$${at}`) + part);
  return {
    about: { dialect, pool, poolSize, guard, warning, isUnsafe },
    runInTransaction: (work, options) => adapter.transaction(work, options),
    execute: async (transaction, { texts, values }) => adapter.query(transaction, joined(texts), [...values]),
  };
}

export function adapterOf<Tx>(transactions: Described<Tx>): DatabaseAdapter<Tx> {
  const { dialect = 'postgres', pool = transactions, poolSize, guard, warning, isUnsafe } = transactions.about ?? {};
  return {
    dialect,
    pool,
    poolSize,
    guard,
    warning,
    isUnsafe,
    transaction: (work, options) => transactions.runInTransaction(work, options),
    query: (transaction, text, values) => transactions.execute(transaction, splitStatement(dialect, text, values) as SqlStatement),
  };
}
