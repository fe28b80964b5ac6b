// The ways in which existing services write and open transactions with each library, none of which knows of RocketMQDatabaseModule.
import type { DatabaseDialect } from '../../../src/index.js';

type Value = string | number;
export type Run = (text: string, values?: Value[]) => PromiseLike<unknown>;
/** The work also gets the way to open a nested transaction, if the library has one. */
export type Begin = (work: (run: Run, nested?: Begin) => Promise<void>) => Promise<unknown>;

export interface OrdinaryCode<Tx = unknown> {
  /** Runs a statement on the ordinary client. */
  readonly run: Run;
  readonly runIn: (transaction: Tx) => Run;
  /** Keeps one connection for the work, as a session lock requires. */
  readonly session: Begin;
  /** Runs the work as a `@Transactional()` method, if the library has them. */
  readonly transactional?: Begin;
  /** Runs a list of statements in one transaction, if the library has a call for that. */
  readonly batch?: (statements: readonly Parameters<Run>[]) => Promise<unknown[]>;
  /** Each inserts a row into `writes`. */
  readonly inserts: readonly ((id: string) => PromiseLike<unknown>)[];
  /** Each runs the work in a transaction of the library. */
  readonly transactions: readonly Begin[];
  /** Whether a transaction or savepoint is begun by hand, so that no callback shows which code runs in it. */
  readonly isByHand?: (begin: Begin | undefined) => boolean;
  /** Whether the adapter cannot see such a transaction, so that a send in it leaves at once. The manual lists these. */
  readonly isByHandUnseen?: boolean;
  /** Runs the work in a transaction with the level SERIALIZABLE. */
  readonly serializable: Begin;
  /** Runs the work behind a savepoint of the given transaction, if the library can. */
  readonly savepoint?: (transaction: Tx, work: (run: Run) => Promise<void>) => Promise<unknown>;
  /** Whether the library itself rejects any use of a transaction object while a savepoint of it is open. */
  readonly suspendsParent?: boolean;
  /** Gives the work the library's own transaction object, if the adapter's transactions begin with another one. */
  readonly withObject?: (work: (transaction: unknown) => Promise<unknown>) => Promise<unknown>;
  /** Whether the library has no savepoints with a callback, so that even a transaction with one sets them by hand. */
  readonly setsSavepointsByHand?: boolean;
  /** Whether a savepoint waits for the earlier ones of its parent, and cannot be rolled back once its release has failed. Knex does both by itself. */
  readonly queuesSavepoints?: boolean;
  /** The client of `pg` behind a transaction, if the library reveals it. */
  readonly pgClient?: (transaction: Tx) => unknown;
}

export const insert = (id: string) => `INSERT INTO writes (id) VALUES ('${id}')`;

interface ManualConnection {
  query(text: string, values?: Value[]): Promise<unknown>;
  release(): unknown;
}

export const runOn =
  (client: Pick<ManualConnection, 'query'>): Run =>
  (text, values) =>
    client.query(text, values);

export const sessionOf =
  (connect: () => ManualConnection | Promise<ManualConnection>): Begin =>
  async (work) => {
    const connection = await connect();
    await work(runOn(connection)).finally(() => connection.release());
  };

export const savepointByHand =
  (run: Run, depth = 1): Begin =>
  async (work) => {
    await run(`SAVEPOINT level${depth}`);
    try {
      await work(run, savepointByHand(run, depth + 1));
      await run(`RELEASE SAVEPOINT level${depth}`);
    } catch (error) {
      await run(`ROLLBACK TO SAVEPOINT level${depth}`);
      throw error;
    }
  };

interface Nesting<Tx> {
  transaction(work: (transaction: Tx) => Promise<void>): Promise<unknown>;
}

/** The method `transaction` of TypeORM and drizzle, which their transaction objects have too. */
export const withCallback =
  <Tx>(client: Nesting<Tx>, runIn: (transaction: Tx) => Run): Begin =>
  (work) =>
    client.transaction((tx) => work(runIn(tx), withCallback(tx as Nesting<Tx>, runIn)));

/** BEGIN, COMMIT and ROLLBACK by hand, as the manuals of both drivers show. */
export const byHand =
  (connect: () => Promise<ManualConnection>, begin = ['BEGIN']): Begin =>
  async (work) => {
    const connection = await connect();
    try {
      for (const text of begin) await connection.query(text);
      await work(runOn(connection), savepointByHand(runOn(connection)));
      await connection.query('COMMIT');
    } catch (error) {
      await connection.query('ROLLBACK');
      throw error;
    } finally {
      connection.release();
    }
  };

export const beginSerializable: Readonly<Record<DatabaseDialect, string[]>> = {
  postgres: ['BEGIN ISOLATION LEVEL SERIALIZABLE'],
  mysql: ['SET TRANSACTION ISOLATION LEVEL SERIALIZABLE', 'START TRANSACTION'],
};
