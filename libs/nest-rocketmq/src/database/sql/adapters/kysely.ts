import { InvalidInput } from 'rocketmq-core/client';
import { unproxied } from '../../../common/proxies.js';
import { ADAPTED_POOL } from '../../unit-of-work/unjoined-clients.js';
import type { DatabaseAdapter, DatabaseDialect } from '../base/database-adapter.js';
import type { Guard } from '../base/interception.js';
import { queryInBuilder, queryInKysely } from './builder-queries.js';
import { KyselyPool, LentConnection, type DriverConnection, type KyselyDriver } from './kysely-pool.js';
import { followKysely, isKysely, type Kysely } from './kysely-transactions.js';
import { lendingAdapter, type Connection } from './library-pool.js';
import { interceptMySqlPool } from './mysql2.js';
import { interceptPgPool, surviveLostConnections } from './pg.js';
import { hasMethods, ignore, poolOf, wrapMethod, type Methods } from './pools.js';
import { isPostgresJs } from './postgres-js.js';
import { watchPoolStatements } from './statement-watch.js';
import { closeDriverConnection, watchedPool } from './watched-pools.js';

/** The part of a Kysely dialect that is used here. */
export interface KyselyDialect {
  createDriver(): object;
  createAdapter(): object;
}

/** What `kyselyAdapter` finds through an instance. */
interface Seam {
  readonly pool: KyselyPool;
  readonly dialect: object;
  /** While it is set, the driver lends this connection, whose transaction is already open. */
  opened?: LentConnection | undefined;
}

type Driver = KyselyDriver & Methods<'init' | 'destroy' | 'beginTransaction' | 'rollbackTransaction'>;

const SEAM = Symbol.for('nest-rocketmq.kysely-seam');

/** Kysely shares the object of `createAdapter` among all copies and transactions of an instance. */
const seamOf = (db: Kysely) => (db.getExecutor().adapter as { [SEAM]?: Seam })[SEAM];

/** @throws InvalidInput */
function dialectOf(pool: unknown): DatabaseDialect {
  if (isPostgresJs(pool) || hasMethods(pool, 'connect', 'newClient')) return 'postgres';
  if (hasMethods(pool, 'getConnection', 'promise')) return 'mysql';
  throw new InvalidInput('pool', 'kyselyDialect requires the pool of its dialect: a pg Pool, a mysql2 pool with callbacks, or postgres.js');
}

function wrapDriver(driver: Driver, seam: Seam): Driver {
  const { pool } = seam;
  const original = { acquireConnection: driver.acquireConnection.bind(driver), releaseConnection: driver.releaseConnection.bind(driver) };
  const methods = driver as unknown as Methods<keyof Driver>;
  const opened = new WeakSet<object>();
  wrapMethod(methods, 'init', async (init, ...args) => {
    await init(...args);
    pool.driver = original;
  });
  wrapMethod(methods, 'destroy', async (destroy, ...args) => {
    await destroy(...args);
    pool.driver = undefined;
  });
  wrapMethod(methods, 'acquireConnection', async (_, options) => {
    if (seam.opened === undefined) return new LentConnection(await pool.acquireConnection(options));
    opened.add(seam.opened);
    return seam.opened;
  });
  wrapMethod(methods, 'releaseConnection', (_, lent: LentConnection) => pool.releaseConnection(lent.connection));
  wrapMethod(methods, 'beginTransaction', (begin, lent: LentConnection, settings) =>
    opened.has(lent) ? Promise.resolve() : begin(lent, settings),
  );
  wrapMethod(methods, 'rollbackTransaction', (_, lent: LentConnection) => lent.rollBack());
  return driver;
}

/**
 * Prepares a dialect for `kyselyAdapter`. Pass the result to one call of `new Kysely`.
 * @param pool what the dialect connects with: a `Pool` of `pg`, a pool of `mysql2`, or an instance of postgres.js
 */
export function kyselyDialect<Dialect extends KyselyDialect>(dialect: Dialect, pool: object): Dialect {
  if (!hasMethods(dialect, 'createDriver', 'createAdapter'))
    throw new InvalidInput('dialect', 'kyselyDialect requires a dialect of Kysely');
  const name = dialectOf(pool);
  // The constructor of Kysely creates the driver first.
  let seam: Seam;
  const createDriver = () => {
    seam = { dialect, pool: new KyselyPool(name, unproxied(pool)) };
    return wrapDriver(dialect.createDriver() as Driver, seam);
  };
  const createAdapter = () => Object.defineProperty(dialect.createAdapter(), SEAM, { value: seam });
  const given = dialect as unknown as Methods<'createQueryCompiler' | 'createIntrospector'>;
  const createQueryCompiler = () => given.createQueryCompiler();
  const createIntrospector = (db: unknown) => given.createIntrospector(db);
  return { createDriver, createAdapter, createQueryCompiler, createIntrospector } as unknown as Dialect;
}

/** The pool that `kyselyAdapter` calls its own, or undefined if the dialect of the instance is not wrapped. */
export const kyselyPoolOf = (db: Kysely): object | undefined => seamOf(db)?.pool;

/** Returns Kysely's object for a transaction that the module has opened. Its callback never returns, so Kysely neither commits nor releases. */
function transactionOn(db: Kysely, seam: Seam, view: unknown): Promise<object> {
  const { transaction } = Object.getPrototypeOf(db) as Kysely;
  return new Promise((resolve, reject) => {
    const lent = new LentConnection(view as DriverConnection);
    const keep = (opened: object) => {
      // Kysely's own object queues its statements, so one that waits in the gate for an inner transaction would hold back those of that transaction.
      const executor = db.getExecutor().withConnectionProvider({ provideConnection: (use: (connection: object) => unknown) => use(lent) });
      resolve(Reflect.construct(opened.constructor, [{ config: {}, driver: {}, dialect: seam.dialect, executor }]) as object);
      return new Promise(ignore);
    };
    seam.opened = lent;
    const running = (transaction.call(db) as Methods<'execute'>).execute(keep) as Promise<unknown>;
    seam.opened = undefined;
    running.catch(reject);
  });
}

function baseOf(holder: KyselyPool) {
  const { dialect, pool } = holder;
  const lending = { dialect, holder: holder as never, methods: ['acquireConnection', 'releaseConnection'] as const };
  if (isPostgresJs(pool)) {
    const interrupt = (connection: object) => holder.cancel(connection as DriverConnection);
    return { ...lendingAdapter(lending, { interrupt }), poolSize: pool.options.max };
  }
  if (dialect === 'postgres') surviveLostConnections(pool);
  const base = lendingAdapter(lending, { discard: closeDriverConnection });
  return { ...base, poolSize: poolOf(pool).poolSize, watchedPool: () => watchedPool(pool) };
}

/** For a Kysely instance whose dialect comes from `kyselyDialect`. The transaction is a `Transaction`. */
export function kyselyAdapter<Tx>(db: {
  transaction(): { execute<T>(work: (transaction: Tx) => Promise<T>): Promise<T> };
}): DatabaseAdapter<Tx> {
  const given = unproxied(db) as unknown as Kysely;
  const seam = isKysely(given) && !given.isTransaction ? seamOf(given) : undefined;
  if (seam === undefined)
    throw new InvalidInput(
      'db',
      'kyselyAdapter requires an instance that was created as new Kysely({ dialect: kyselyDialect(dialect, pool) })',
    );
  const holder = seam.pool;
  const { dialect, pool } = holder;
  const base = baseOf(holder);
  const views = new WeakMap<object, Connection>();
  const isOrdinaryClient = (client: object) => isKysely(client) && !client.isTransaction && seamOf(client) === seam;
  // Kysely initializes its driver for the first connection, and only then asks it for further ones without a delay.
  let isReady = false;
  const transaction: typeof base.transaction = async (work, options) => {
    if (!isReady) await given.connection().execute(() => Promise.resolve());
    isReady = true;
    return base.transaction(work, options);
  };
  const query = (client: object, text: string, values: unknown[]) => {
    const view = views.get(client);
    if (view !== undefined) return base.query(view, text, values);
    if (isOrdinaryClient(client)) return queryInKysely(dialect, client, text, values);
    return queryInBuilder(dialect, client, text, values) ?? base.query(client as Connection, text, values);
  };
  const guard: Guard<object> = {
    isOrdinaryClient,
    queryOrdinary: (text) => queryInKysely(dialect, given, text, []),
    async protect(opened, owner) {
      const guarded = base.guard.protect(opened as Connection, owner);
      // The module's background work needs no object of Kysely.
      if (!owner.hasSavepoints) return guarded;
      const client = await transactionOn(given, seam, guarded.client);
      views.set(client, guarded.client);
      return { client, connection: guarded.connection };
    },
    intercept(find, watch) {
      base.guard.intercept(find, watch);
      followKysely(given, find, watch);
      if (isPostgresJs(pool)) return;
      Reflect.defineProperty(pool, ADAPTED_POOL, { value: holder, configurable: true });
      (dialect === 'mysql' ? interceptMySqlPool : interceptPgPool)(pool, find);
      watchPoolStatements(pool, watch, true);
    },
  };
  return { ...base, pool: holder, transaction, query, guard } as unknown as DatabaseAdapter<Tx>;
}
