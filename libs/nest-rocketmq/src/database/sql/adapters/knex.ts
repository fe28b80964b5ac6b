import { InvalidInput } from 'rocketmq-core/client';
import { unproxied } from '../../../common/proxies.js';
import type { TransactionWatch } from '../../unit-of-work/transaction-watch.js';
import { ADAPTED_POOL } from '../../unit-of-work/unjoined-clients.js';
import type { DatabaseAdapter, DatabaseDialect } from '../base/database-adapter.js';
import type { FindTransaction, Guard } from '../base/interception.js';
import { queryInBuilder } from './builder-queries.js';
import { followKnex, isKnex, transactorOn, type Client, type Knex } from './knex-transactions.js';
import { interceptLending, libraryPoolAdapter, ownerOf } from './library-pool.js';
import { mysql2Adapter } from './mysql2.js';
import { pgAdapter } from './pg.js';
import { called, hasMethods, poolOf, type Methods } from './pools.js';
import { knexPoolState } from './watched-library-pools.js';

type Base = DatabaseAdapter<object> & { readonly guard: Guard<object> };

const METHODS = ['acquireConnection', 'releaseConnection'] as const;
const DIALECTS: Readonly<Record<string, DatabaseDialect>> = { pg: 'postgres', mysql2: 'mysql' };

/** The pool of `pg` or `mysql2` that Knex has been given, from version 3.3 on. */
export function sharedPoolOf({ client }: Knex): object | undefined {
  const { pool } = poolOf(client.config.connectionPool);
  return hasMethods(pool, 'query') ? pool : undefined;
}

/** For the pool that Knex has created itself. */
export const knexPoolAdapter = (client: Client, dialect: DatabaseDialect) => ({
  ...libraryPoolAdapter({ ...knexPoolState(client), dialect, holder: client, methods: METHODS }),
  pool: client,
  poolSize: client.pool?.max,
});

function baseOf(knex: Knex, dialect: DatabaseDialect): unknown {
  const pool = sharedPoolOf(knex);
  if (pool === undefined) return knexPoolAdapter(knex.client, dialect);
  return dialect === 'postgres' ? pgAdapter(pool as never) : mysql2Adapter((pool as Methods<'promise'>).promise() as never);
}

/** Follows an instance that has the same pool of Knex as the adapted client. */
export function followSibling(knex: Knex, adapted: Client, find: FindTransaction, watch: TransactionWatch): void {
  const joinPool = ({ client }: Knex) => {
    if (client === adapted || ADAPTED_POOL in client) return;
    Reflect.defineProperty(client, ADAPTED_POOL, { value: adapted });
    interceptLending({ holder: client, methods: METHODS }, find, watch);
  };
  joinPool(knex);
  followKnex(knex, find, watch, joinPool);
}

/** @throws InvalidInput */
function dialectOf(knex: unknown): DatabaseDialect {
  if (!isKnex(knex) || knex.client.transacting === true)
    throw new InvalidInput('knex', 'knexAdapter requires an instance of Knex 3.1 or later, and not a transaction');
  const { driverName, pool } = knex.client;
  const dialect = DIALECTS[driverName];
  if (dialect === undefined)
    throw new InvalidInput('knex', `knexAdapter does not support the client ${driverName}. Use pg, or mysql2 for MySQL and MariaDB`);
  if (pool === undefined) throw new InvalidInput('knex', 'knexAdapter requires an instance that has a connection pool');
  return dialect;
}

/** For Knex 3.1 or later with the client `pg` or `mysql2`. The transaction is a `Knex.Transaction`. */
export function knexAdapter<Tx>(knex: { transactionProvider(): () => Promise<Tx> }): DatabaseAdapter<Tx> {
  const dialect = dialectOf(knex);
  const given = unproxied(knex) as unknown as Knex;
  const base = baseOf(given, dialect) as Base;
  const isShared = sharedPoolOf(given) !== undefined;
  const isOrdinaryClient = (client: object) => isKnex(client) && client.client.pool === given.client.pool;
  const queryOrdinary = async (text: string, values?: unknown[]) => {
    const connection = (await given.client.acquireConnection()) as Methods<'query'>;
    return called((done) => connection.query(text, values, done)).finally(() => given.client.releaseConnection(connection));
  };
  const views = new WeakMap<object, object>();
  const query = (client: object, text: string, values: unknown[]) => {
    if (isOrdinaryClient(client)) return queryOrdinary(text, values);
    const view = views.get(client);
    return view === undefined
      ? (queryInBuilder(dialect, client, text, values) ?? base.query(client, text, values))
      : base.query(view, text, values);
  };
  const guard: Guard<object> = {
    ...base.guard,
    isOrdinaryClient,
    queryOrdinary,
    async protect(opened, owner) {
      const guarded = await base.guard.protect(opened, owner);
      // The module's background work needs no object of Knex.
      if (guarded === undefined || !owner.hasSavepoints) return guarded;
      const view = ownerOf(guarded.client) === undefined ? guarded.connection.view(owner.root) : guarded.client;
      const client = await transactorOn(given, view, owner);
      views.set(client, guarded.client);
      return { client, connection: guarded.connection };
    },
    intercept(find, watch) {
      base.guard.intercept(find, watch);
      if (isShared) followKnex(given, find, watch);
      else followSibling(given, given.client, find, watch);
    },
  };
  return { ...base, query, guard } as unknown as DatabaseAdapter<Tx>;
}
