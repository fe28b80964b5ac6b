// Knex and Kysely as an application sets them up. The root does not install them, so their types are described here.
import { createPool } from 'mysql2';
import { join } from 'node:path';
import pg from 'pg';
import { knexAdapter, kyselyAdapter, kyselyDialect, type DatabaseDialect } from '../../../src/index.js';
import { installed } from './installed.js';
import type { Library } from './libraries.js';
import { nodeRequire } from '../../kit/node-require.js';
import { insert, savepointByHand, type Begin, type Run } from './ordinary-code.js';
import { usesOldestBuilders } from './versions.js';

type Work = Parameters<Begin>[0];
type Calls<Name extends string> = Record<Name, (...args: unknown[]) => Promise<unknown>>;

interface KnexQuery extends PromiseLike<unknown> {
  transacting(transaction: KnexTransaction): PromiseLike<unknown>;
  connection(connection: unknown): PromiseLike<unknown>;
}

export interface Knex extends Calls<'destroy' | 'batchInsert'> {
  (table: string): { insert(row: object): KnexQuery };
  readonly client: Calls<'acquireConnection' | 'releaseConnection'>;
  raw(text: string, values?: unknown[]): KnexQuery;
  transaction(): Promise<KnexTransaction>;
  transaction(work: (transaction: KnexTransaction) => unknown, options?: object): Promise<unknown>;
  transactionProvider(): () => Promise<KnexTransaction>;
  withUserParams(params: object): Knex;
}

export interface KnexTransaction extends Knex, Calls<'commit' | 'rollback'> {
  readonly executionPromise: Promise<unknown>;
}

interface Command<T = unknown> {
  execute(): Promise<T>;
}

interface Scoped {
  execute<T>(work: (db: Kysely) => Promise<T>): Promise<T>;
  setIsolationLevel(level: string): Scoped;
}

export interface Kysely extends Calls<'destroy' | 'executeQuery'> {
  insertInto(table: string): { values(row: object): Command };
  selectFrom(table: string): { selectAll(): { stream(): AsyncIterable<unknown> } };
  withSchema(schema: string): Kysely;
  withoutPlugins(): Kysely;
  transaction(): Scoped;
  connection(): Scoped;
  startTransaction(): Command<Controlled>;
}

export interface Controlled extends Kysely {
  commit(): Command;
  rollback(): Command;
  savepoint(name: string): Command<Controlled>;
  rollbackToSavepoint(name: string): Command;
  releaseSavepoint(name: string): Command;
}

interface KyselyPackage extends Record<'PostgresDialect' | 'MysqlDialect', new (config: object) => Parameters<typeof kyselyDialect>[0]> {
  readonly Kysely: new (config: object) => Kysely;
  readonly CamelCasePlugin: new () => object;
  readonly CompiledQuery: { raw(text: string, values?: unknown[]): object };
}

const requireBuilders = async () =>
  nodeRequire(join(await installed(usesOldestBuilders ? 'oldest-query-builders' : 'query-builders'), 'package.json'));

export async function createKnex(dialect: DatabaseDialect, options: object): Promise<Knex> {
  const create = (await requireBuilders())('knex') as (options: object) => Knex;
  const log = { warn: () => undefined };
  return create({ client: dialect === 'mysql' ? 'mysql2' : 'pg', log, ...options });
}

export function knexCode(dialect: DatabaseDialect, client: Knex): Omit<Library, 'adapter'> {
  const statement = (on: Knex, text: string, values: unknown[] = []) => on.raw(text.replace(/\$\d/g, '?'), values);
  const runIn =
    (on: unknown): Run =>
    async (text, values) => {
      const result = await statement(on as Knex, text, values);
      return dialect === 'mysql' ? (result as unknown[])[0] : result;
    };
  const withCallback =
    (on: Knex, options?: object): Begin =>
    (work) =>
      on.transaction((trx) => work(runIn(trx), withCallback(trx)), options);
  const byHand: Begin = async (work) => {
    const trx = await client.transaction();
    try {
      await work(runIn(trx), withCallback(trx));
    } catch (error) {
      await trx.rollback();
      throw error;
    }
    await trx.commit();
    // Knex reports a failed COMMIT only here.
    await trx.executionPromise;
  };
  const session: Begin = async (work) => {
    const connection = await client.client.acquireConnection();
    const run: Run = (text, values) => statement(client, text, values).connection(connection);
    await work(run).finally(() => client.client.releaseConnection(connection));
  };
  return {
    client,
    write: (trx, text) => runIn(trx)(text),
    read: () => runIn(client)('SELECT 1'),
    ordinary: {
      run: runIn(client),
      runIn,
      session,
      inserts: [(id) => client('writes').insert({ id }), (id) => client.batchInsert('writes', [{ id }]), (id) => client.raw(insert(id))],
      transactions: [withCallback(client), byHand],
      isByHand: (begin) => begin === byHand,
      queuesSavepoints: true,
      withObject: (work) => client.transaction(work),
      serializable: withCallback(client, { isolationLevel: 'serializable' }),
      savepoint: (outer, work) => (outer as Knex).transaction((trx) => work(runIn(trx))),
    },
    close: async () => {
      await client.destroy();
    },
  };
}

export async function knex(dialect: DatabaseDialect, connection: string, options: object = {}) {
  const client = await createKnex(dialect, { connection, ...options });
  return { ...knexCode(dialect, client), adapter: knexAdapter(client) as Library['adapter'], client };
}

export type KyselyDriver = 'native' | 'postgres.js';

/** @param config the options of the dialect, or those of postgres.js. A `pool` among them replaces the new one */
export async function kyselyParts(dialect: DatabaseDialect, url: string, driver: KyselyDriver, config: { pool?: object | undefined } = {}) {
  const load = await requireBuilders();
  const library = load('kysely') as KyselyPackage;
  if (driver === 'native') {
    const pool = config.pool ?? (dialect === 'mysql' ? createPool(url) : new pg.Pool({ connectionString: url }));
    return { library, pool, inner: new library[dialect === 'mysql' ? 'MysqlDialect' : 'PostgresDialect']({ ...config, pool }) };
  }
  const loaded = load('postgres') as { default?: unknown };
  const connect = (loaded.default ?? loaded) as ((url: string, options: object) => object) & { readonly camel: object };
  const pool = connect(url, { onnotice: () => undefined, ...config });
  const { PostgresJSDialect } = load('kysely-postgres-js') as { PostgresJSDialect: KyselyPackage['PostgresDialect'] };
  return { library, pool, inner: new PostgresJSDialect({ postgres: pool }) };
}

function kyselyCode({ CompiledQuery }: KyselyPackage, client: Kysely): Omit<Library, 'adapter'> {
  const runIn =
    (on: unknown): Run =>
    (text, values) =>
      (on as Kysely).withoutPlugins().executeQuery(CompiledQuery.raw(text, values));
  const workIn = (work: Work) => (trx: Kysely) => work(runIn(trx), savepointByHand(runIn(trx)));
  const withCallback: Begin = (work) => client.transaction().execute(workIn(work));
  const savepointIn =
    (trx: Controlled, depth: number): Begin =>
    async (work) => {
      const name = `level${depth}`;
      const nested = await trx.savepoint(name).execute();
      try {
        await work(runIn(nested), savepointIn(nested, depth + 1));
        await nested.releaseSavepoint(name).execute();
      } catch (error) {
        await nested.rollbackToSavepoint(name).execute();
        throw error;
      }
    };
  const controlled: Begin = async (work) => {
    const trx = await client.startTransaction().execute();
    try {
      await work(runIn(trx), savepointIn(trx, 1));
      await trx.commit().execute();
    } catch (error) {
      await Promise.allSettled([trx.rollback().execute()]);
      throw error;
    }
  };
  return {
    client,
    write: (trx, text) => runIn(trx)(text),
    read: () => runIn(client)('SELECT 1'),
    ordinary: {
      run: runIn(client),
      runIn,
      session: (work) => client.connection().execute((bound) => work(runIn(bound))),
      inserts: [(id) => client.insertInto('writes').values({ id }).execute(), (id) => runIn(client)(insert(id))],
      // Controlled transactions exist from version 0.28 on.
      transactions: 'startTransaction' in client ? [withCallback, controlled] : [withCallback],
      isByHand: (begin) => begin !== withCallback,
      setsSavepointsByHand: true,
      withObject: (work) => client.transaction().execute(work),
      serializable: (work) => client.transaction().setIsolationLevel('serializable').execute(workIn(work)),
    },
    close: async () => {
      await client.destroy();
    },
  };
}

export async function kysely(dialect: DatabaseDialect, url: string, driver: KyselyDriver = 'native', config: object = {}) {
  const { library, pool, inner } = await kyselyParts(dialect, url, driver, config);
  const client = new library.Kysely({ dialect: kyselyDialect(inner, pool), plugins: [new library.CamelCasePlugin()] });
  return { ...kyselyCode(library, client), adapter: kyselyAdapter(client) as Library['adapter'], client, pool };
}

export const builders = {
  knex: (dialect: DatabaseDialect, url: string) => knex(dialect, url),
  kysely: (dialect: DatabaseDialect, url: string) => kysely(dialect, url),
  kyselyOnPostgresJs: (dialect: DatabaseDialect, url: string) => kysely(dialect, url, 'postgres.js'),
};
