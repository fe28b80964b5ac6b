// Sequelize and MikroORM as an application sets them up, with their default pools. The root does not install them, so their types are described here.
import { join } from 'node:path';
import { mikroOrmAdapter, sequelizeAdapter, type DatabaseDialect } from '../../../src/index.js';
import type { TransactionObjects } from './transaction-objects.js';
import { installed } from './installed.js';
import type { Library } from './libraries.js';
import { nodeRequire } from '../../kit/node-require.js';
import { insert, type Begin, type Run } from './ordinary-code.js';

type Calls<Name extends string> = Record<Name, (...args: unknown[]) => Promise<unknown>>;
type Transaction = Calls<'commit' | 'rollback'> & { afterCommit(hook: () => unknown): void };
export type SequelizeModel = Calls<'create' | 'bulkCreate' | 'findOrCreate' | 'count'>;

export interface Sequelize extends Calls<'sync'> {
  getDialect(): string;
  define(name: string, columns: object, options: object): SequelizeModel;
  model(name: string): SequelizeModel;
  query(text: string, options: object): Promise<unknown[]>;
  transaction(options: object, work: (transaction: Transaction) => unknown): Promise<unknown>;
  transaction(): Promise<Transaction>;
  close(): Promise<void>;
}

export interface Manager extends Calls<'execute' | 'insert' | 'flush' | 'count' | 'begin' | 'commit' | 'rollback'> {
  fork(): Manager;
  create(entity: unknown, data: object): object;
  transactional(work: (manager: Manager) => unknown, options?: object): Promise<unknown>;
}

export interface MikroOrm {
  readonly em: Manager;
  readonly config: object;
  readonly schema: Calls<'getUpdateSchemaSQL'>;
  readonly migrator: Partial<Calls<'create' | 'createMigration'>> & Calls<'up'>;
  close(): Promise<void>;
}

export interface MikroOrmPackage {
  readonly MikroORM: { init(options: object): Promise<MikroOrm> };
  readonly EntitySchema: new (options: object) => object;
}

/** The folders of `tools/`. */
export type OrmFolder = 'orms' | 'mikro-orm-7';
export const requireIn = async (folder: OrmFolder) => nodeRequire(join(await installed(folder), 'package.json'));

const byHand =
  <Tx extends Calls<'commit' | 'rollback'>>(
    begin: () => Promise<Tx>,
    workIn: (work: Parameters<Begin>[0]) => (tx: Tx) => Promise<void>,
  ): Begin =>
  async (work) => {
    const transaction = await begin();
    try {
      await workIn(work)(transaction);
    } catch (error) {
      // After a deadlock, Sequelize has rolled back by itself.
      await Promise.allSettled([transaction.rollback()]);
      throw error;
    }
    await transaction.commit();
  };

export async function sequelize(dialect: DatabaseDialect, url: string, options: object = {}) {
  const client = new ((await requireIn('orms'))('sequelize') as new (url: string, options: object) => Sequelize)(url, {
    logging: false,
    ...options,
  });
  const writes = client.define('writes', { id: { type: 'varchar(100)', primaryKey: true } }, { timestamps: false });
  const runIn =
    (transaction?: unknown): Run =>
    async (text, values = []) =>
      (await client.query(text, { transaction, ...(values.length > 0 && { [dialect === 'mysql' ? 'replacements' : 'bind']: values }) }))[0];
  // Sequelize 6 gives the savepoints of different depths the same name, so only one level of nesting works, even without the module.
  const savepoint = (transaction: unknown, work: (run: Run) => Promise<void>) =>
    client.transaction({ transaction }, (tx) => work(runIn(tx)));
  const workIn = (work: Parameters<Begin>[0]) => (tx: Transaction) => work(runIn(tx), (nested) => savepoint(tx, nested));
  const managed: Begin = (work) => client.transaction({}, workIn(work));
  const unmanaged = byHand(() => client.transaction(), workIn);
  const library: Library = {
    adapter: sequelizeAdapter(client),
    write: (tx, text) => runIn(tx)(text),
    read: () => runIn()('SELECT 1'),
    afterInnerCommit: (hook) => client.transaction({}, (tx) => Promise.resolve(void tx.afterCommit(hook))),
    ordinary: {
      run: runIn(),
      runIn,
      session: managed,
      inserts: [(id) => writes.create({ id }), (id) => writes.bulkCreate([{ id }]), (id) => runIn()(insert(id))],
      transactions: [managed, unmanaged],
      isByHand: (begin) => begin === unmanaged,
      serializable: (work) => client.transaction({ isolationLevel: 'SERIALIZABLE' }, workIn(work)),
    },
    close: () => client.close(),
  };
  return { ...library, client };
}

export const sequelizeObjects = (client: Sequelize): TransactionObjects => ({
  withCallback: (work) => client.transaction({}, work),
  begin: () => client.transaction(),
  end: (transaction, isCommit) => (transaction as Transaction)[isCommit ? 'commit' : 'rollback'](),
  write: (transaction, id) => client.model('writes').create({ id }, { transaction }),
});

export async function mikroOrm(folder: OrmFolder, dialect: DatabaseDialect, clientUrl: string, options: object = {}) {
  const { MikroORM, EntitySchema } = (await requireIn(folder))(
    `@mikro-orm/${dialect === 'mysql' ? dialect : 'postgresql'}`,
  ) as MikroOrmPackage;
  const entity = new EntitySchema({
    name: 'Write',
    tableName: 'writes',
    properties: { id: { type: 'string', length: 100, primary: true } },
  });
  const client = await MikroORM.init({ clientUrl, entities: [entity], logger: () => undefined, ...options });
  const adapter = await mikroOrmAdapter(client).catch((error: Error) => client.close().then(() => Promise.reject(error)));
  const runOn =
    (manager: Manager): Run =>
    (text, values) =>
      manager.execute(text.replace(/\$\d/g, '?'), values);
  const workIn =
    (work: Parameters<Begin>[0]) =>
    (manager: Manager): Promise<void> =>
      work(runOn(manager), (nested) => manager.transactional(workIn(nested)));
  const managed: Begin = (work) => client.em.fork().transactional(workIn(work));
  const unmanaged = byHand((manager = client.em.fork()) => manager.begin().then(() => manager), workIn);
  const run: Run = (text, values) => runOn(client.em.fork())(text, values);
  const flush = (id: string, manager = client.em.fork()) => (manager.create(entity, { id }), manager.flush());
  const library: Library = {
    adapter,
    write: (tx, text) => adapter.query(tx as object, text, []),
    read: () => run('SELECT 1'),
    suspend: (work) => client.em.transactional(async () => void (await work()), { propagation: 'not_supported' }),
    ordinary: {
      run,
      runIn:
        (tx) =>
        (text, values = []) =>
          adapter.query(tx as object, text, values),
      session: managed,
      inserts: [flush, (id) => client.em.fork().insert(entity, { id })],
      transactions: [managed, unmanaged],
      isByHand: (begin) => begin === unmanaged,
      isByHandUnseen: true,
      serializable: (work) => client.em.fork().transactional(workIn(work), { isolationLevel: 'serializable' }),
    },
    close: () => client.close(),
  };
  return { ...library, client, entity };
}

export const orms = {
  sequelize,
  mikroOrm6: (dialect: DatabaseDialect, url: string) => mikroOrm('orms', dialect, url),
  mikroOrm7: (dialect: DatabaseDialect, url: string) => mikroOrm('mikro-orm-7', dialect, url),
};
