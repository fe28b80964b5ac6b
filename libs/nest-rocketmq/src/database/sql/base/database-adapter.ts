import { TransactionEndedError } from '../../../common/errors.js';
import type { WatchedPool } from './driver-pool.js';
import type { DeferredStatement, Guard } from './interception.js';
import type { DatabaseTransactionOptions } from '../../unit-of-work/unit-of-work.js';

/** `postgres`: PostgreSQL 13 or later, and PGlite. `mysql`: MySQL 8, and MariaDB 10.6 or later. */
export type DatabaseDialect = 'postgres' | 'mysql';

/** Connects idempotency, outbox and transaction log to a database library. `Tx` is the library's type for a transaction. */
export interface DatabaseAdapter<Tx> {
  readonly dialect: DatabaseDialect;
  /** Runs the work in a new transaction: commits when it resolves, rolls back when it rejects, and settles with the same result. */
  transaction<T>(work: (transaction: Tx) => Promise<T>, options?: DatabaseTransactionOptions): Promise<T>;
  /**
   * Runs one statement.
   * @param text with the placeholders of the dialect: `$1` or `?`
   * @param values strings, numbers, Buffers and nulls
   * @returns the rows, as an array or under `rows`; anything for a statement without rows
   */
  query(transaction: Tx, text: string, values: unknown[]): PromiseLike<unknown>;
  /** For libraries with ambient transactions: the one that the calling code runs in. */
  current?(): Tx | undefined;
  /** The schema in which the library keeps the application's tables, if its options name one. */
  readonly schema?: string | undefined;
  /** The size of the connection pool. Default 10. */
  readonly poolSize?: number | undefined;
  /** Identifies the pool. Adapters with the same one share the limit on open transactions. Default: the adapter itself. */
  readonly pool?: object | undefined;
  /** @internal Gives access to the statements of the application. */
  readonly guard?: Guard<Tx> | undefined;
  /**
   * @internal For a library with ambient transactions: an adapter that opens transactions without that library's knowledge. Its
   * `@Transactional()` methods then open inner transactions of their own, with the same propagation as they have elsewhere.
   */
  readonly transparent?: DatabaseAdapter<Tx> | undefined;
  /** @internal Returns the driver's current pool. An adapter for a database without sessions, such as PGlite, lacks this member. */
  readonly watchedPool?: (() => WatchedPool | undefined) | undefined;
  /** @internal A weakness of this set-up, which is logged at startup. */
  readonly warning?: string | undefined;
}

export interface KeyLock {
  readonly keys: readonly string[];
  /** Returns a value for each key that changes when its lock passes to the next transaction, or null if the server shows none. */
  readonly turnsOf: (query: Query, keys: readonly string[]) => Promise<readonly (string | null)[]>;
}

/** Runs a statement in one transaction. */
export interface Query {
  (text: string, values?: unknown[]): PromiseLike<unknown>;
  /** Collects statements that restore the session when the transaction has ended. It is missing if that end cannot be observed. */
  readonly resets?: Set<string> | undefined;
  /** Only in the module's own transactions. @returns false if the caller has to run the statement itself */
  readonly defer?: ((statement: DeferredStatement) => boolean) | undefined;
  /** Runs the step of a commit that waits for the locks on these sharding keys. */
  readonly awaitKeys?: (keys: KeyLock, lock: () => Promise<void>) => Promise<void>;
}

/** @param columns those that a decision depends on. A missing one must not be taken for an answer */
export function rowsOf<Row = unknown>(result: unknown, ...columns: (keyof Row & string)[]): readonly Row[] {
  const rows = typeof result === 'object' && result !== null && 'rows' in result ? result.rows : result;
  if (!Array.isArray(rows))
    throw new TypeError('the database adapter must return query results as an array, or as an object with a `rows` array');
  const isRow = (row: object) => Object(row) === row && !Array.isArray(row) && columns.every((name) => name in row);
  if (rows.every(isRow)) return rows as Row[];
  throw new TypeError('the database adapter must return each row as an object, and must not rename its columns');
}

/** PostgreSQL responds to the COMMIT of an aborted transaction with the tag ROLLBACK instead of an error. */
export function assertCommitted(result: unknown): void {
  if ((Object(result) as { command?: unknown }).command === 'ROLLBACK')
    throw new TransactionEndedError('the database rolled the transaction back at its commit, because a statement in it had failed');
}

/** Splits a statement at its placeholders, as a template literal does. */
export function splitStatement(dialect: DatabaseDialect, text: string, values: readonly unknown[]) {
  const asTemplate = (texts: string[]) => Object.assign(texts, { raw: [...texts] });
  if (dialect === 'mysql') return { texts: asTemplate(text.split('?')), values };
  // The parts alternate between text and the number of a value. The name of a table may contain `$1` too.
  const parts = text.split(/(?<![\w$])\$(\d+)/);
  return {
    texts: asTemplate(parts.filter((_, at) => at % 2 === 0)),
    values: parts.filter((_, at) => at % 2 === 1).map((number) => values[Number(number) - 1]),
  };
}
