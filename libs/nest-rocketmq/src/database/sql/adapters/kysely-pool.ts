// Kysely keeps the pool and its connections in private fields. But its drivers call both before they await anything, so a method that is replaced for
// the length of such a call reveals a connection, or sends a statement through a view of it.
import type { DatabaseDialect } from '../base/database-adapter.js';
import { compiled, type CompiledQuery, type QueryResult } from './builder-queries.js';
import { ownerOf } from './library-pool.js';
import { hasMethods, ignore, type Callback, type Method, type Methods } from './pools.js';
import { isPostgresJs, PostgresJsClient, type ForwardedStatement, type Reserved } from './postgres-js.js';
import { closeDriverConnection } from './watched-pools.js';
import { InvalidInput } from 'rocketmq-core/client';

interface KyselyConnection {
  executeQuery(query: CompiledQuery, ...options: unknown[]): Promise<QueryResult>;
  streamQuery(query: CompiledQuery, ...options: unknown[]): AsyncIterableIterator<unknown>;
  cancelQuery?: Method | undefined;
  killSession?: Method | undefined;
  collectSessionInfo?: Method | undefined;
}

export interface KyselyDriver {
  acquireConnection(options?: unknown): Promise<KyselyConnection>;
  releaseConnection(connection: KyselyConnection, options?: unknown): Promise<void>;
}

/** A connection of the driver, or a view of one. */
export type DriverConnection = Methods<'query'>;

/** The two objects for one connection. */
interface Lease {
  readonly kysely: KyselyConnection;
  readonly driver: DriverConnection;
}

const LEASE = Symbol('lease');
const OTHER_POOL = 'the second argument of kyselyDialect must be the pool that its dialect uses';

const leaseOf = (connection: object) => Reflect.get(connection, LEASE) as Lease;

/** The first call of the method during the work goes to the replacement. The method is an own property, or becomes one. */
function diverted<T>(target: Methods<string>, name: string, replacement: Method, work: () => T): T {
  const original = target[name] as Method;
  const restore = () => {
    target[name] = original;
  };
  target[name] = (...args) => {
    restore();
    return replacement(...args);
  };
  try {
    return work();
  } finally {
    restore();
  }
}

/** Lends the connections of Kysely's driver as those of the driver below it. It has the methods of a Knex client, which `lendingAdapter` intercepts. */
export class KyselyPool {
  readonly driverName: 'pg' | 'mysql2';
  driver: KyselyDriver | undefined;
  private readonly lendingMethod: string;

  constructor(
    readonly dialect: DatabaseDialect,
    readonly pool: object,
  ) {
    this.driverName = dialect === 'mysql' ? 'mysql2' : 'pg';
    this.lendingMethod = ['reserve', 'getConnection'].find((name) => hasMethods(pool, name)) ?? 'connect';
  }

  async acquireConnection(options?: unknown): Promise<DriverConnection> {
    const { driver, lendingMethod } = this;
    if (driver === undefined) throw new Error('the Kysely instance has been destroyed');
    const pool = this.pool as Methods<string>;
    let lent: unknown;
    const lend: Method = (callback) => {
      if (this.dialect === 'postgres') {
        lent = pool[lendingMethod]?.();
        return lent;
      }
      return pool[lendingMethod]?.((error: Error | null, connection: unknown) => {
        lent = connection;
        (callback as Callback)(error, connection);
      });
    };
    const kysely = await diverted(pool, lendingMethod, lend, () => driver.acquireConnection(options));
    if (lent === undefined) {
      await driver.releaseConnection(kysely);
      throw new InvalidInput('pool', OTHER_POOL);
    }
    const own: unknown = await Promise.resolve(lent);
    const connection = (isPostgresJs(pool) ? new PostgresJsClient(own as Reserved, pool) : own) as DriverConnection;
    Reflect.defineProperty(connection, LEASE, { value: { kysely, driver: connection }, configurable: true });
    return connection;
  }

  async releaseConnection(connection: DriverConnection): Promise<void> {
    // postgres.js has already taken a lost connection back, and version 3 would now count it as open.
    if (connection instanceof PostgresJsClient && connection.lostWith !== undefined) return;
    await this.driver?.releaseConnection(leaseOf(connection).kysely);
  }

  /** postgres.js can only cancel the running statement, and only through Kysely 0.29 or later. */
  async cancel(connection: DriverConnection): Promise<void> {
    await leaseOf(connection).kysely.cancelQuery?.();
  }
}

/** What Kysely gets in place of its driver's connection. */
export class LentConnection implements KyselyConnection {
  readonly cancelQuery: Method | undefined;
  readonly killSession: Method | undefined;
  readonly collectSessionInfo: Method | undefined;
  private readonly lease: Lease;

  constructor(readonly connection: DriverConnection) {
    this.lease = leaseOf(connection);
    const { kysely } = this.lease;
    this.cancelQuery = kysely.cancelQuery?.bind(kysely);
    this.killSession = kysely.killSession?.bind(kysely);
    this.collectSessionInfo = kysely.collectSessionInfo?.bind(kysely);
  }

  async executeQuery(query: CompiledQuery, ...options: unknown[]): Promise<QueryResult> {
    const { kysely, driver } = this.lease;
    if (!(driver instanceof PostgresJsClient)) return this.throughView(() => kysely.executeQuery(query, ...options));
    const send = (client: object) => leaseOf(client).kysely.executeQuery(query, ...options);
    const statement: ForwardedStatement = { text: query.sql, values: query.parameters, send };
    return (await this.connection.query(statement)) as QueryResult;
  }

  async *streamQuery(query: CompiledQuery, ...options: unknown[]): AsyncIterableIterator<unknown> {
    const { kysely, driver } = this.lease;
    const stream = kysely.streamQuery(query, ...options);
    const start = () => stream.next();
    const statement = { text: query.sql, values: query.parameters, send: start, submit: ignore };
    try {
      const first = await (driver instanceof PostgresJsClient
        ? (this.connection.query(statement) as ReturnType<typeof start>)
        : this.throughView(start));
      if (first.done === true) return;
      yield first.value;
      yield* stream;
    } finally {
      await stream.return?.();
    }
  }

  /** Version 2 of the dialect for postgres.js leaves this and the commit to its connection. */
  async beginTransaction({ isolationLevel }: { readonly isolationLevel?: string }): Promise<void> {
    await this.executeQuery(compiled(isolationLevel === undefined ? 'begin' : `start transaction isolation level ${isolationLevel}`));
  }

  async commitTransaction(): Promise<void> {
    await this.executeQuery(compiled('commit'));
  }

  /** Kysely's driver would mark its own class of connection after a failure, so that the pool does not reuse it. */
  async rollBack(): Promise<void> {
    try {
      await this.executeQuery(compiled('rollback'));
    } catch (error) {
      const { driver } = this.lease;
      if (ownerOf(this.connection) === undefined && !(driver instanceof PostgresJsClient)) closeDriverConnection(driver);
      throw error;
    }
  }

  private throughView<T>(work: () => T): T {
    const { connection } = this;
    const { driver } = this.lease;
    return connection === driver ? work() : diverted(driver, 'query', (...args) => connection.query(...args), work);
  }
}
