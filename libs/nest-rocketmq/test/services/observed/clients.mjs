// Each database library as an application provides it: through its Nest module if it has one. Observe puts each provider behind a proxy, so the
// adapter and the queries get their client from Nest. `tokens` names the providers, and `transaction` opens one of the library's own transactions.
import { AsyncLocalStorage } from 'node:async_hooks';
import * as rocketmq from 'nest-rocketmq';

const { DATABASE_URL: url } = process.env;
/** Most of these packages are installed only in the folder of `tools/` from which this file is run. */
const load = (name) => import(name);

function provided(clients) {
  const providers = Object.entries(clients).map(([provide, client]) => ({ provide, useFactory: () => client }));
  const tokens = Object.keys(clients);
  return { tokens, imports: [{ module: class Clients {}, global: true, providers, exports: tokens }] };
}

async function newPool() {
  const { Pool } = await load('pg');
  return new Pool({ connectionString: url });
}

async function byHand(connection, work) {
  await connection.query('BEGIN');
  try {
    await work(connection);
    await connection.query('COMMIT');
  } catch (error) {
    await connection.query('ROLLBACK');
    throw error;
  } finally {
    connection.release();
  }
}

export const pg = async () => ({
  ...provided({ pool: await newPool() }),
  beginsByHand: true,
  use: (pool) => ({
    adapter: () => rocketmq.pgAdapter(pool),
    insert: (id, tx = pool) => tx.query('INSERT INTO writes VALUES ($1)', [id]),
    transaction: async (work) => byHand(await pool.connect(), work),
  }),
});

export const mysql2 = async () => ({
  ...provided({ pool: (await load('mysql2/promise')).createPool(url) }),
  options: { isolationLevel: 'READ COMMITTED' },
  // Even without our module, a proxied pool fails in a request, because Observe wraps the constructor in `pool.Promise` as a method.
  observeOptions: { skipInstrumentation: (instance) => instance.Promise === Promise },
  beginsByHand: true,
  use: (pool) => ({
    adapter: () => rocketmq.mysql2Adapter(pool),
    insert: (id, tx = pool) => tx.execute('INSERT INTO writes VALUES (?)', [id]),
    transaction: async (work) => byHand(await pool.getConnection(), work),
  }),
});

export async function typeOrm(asyncOptions = {}) {
  const { DataSource, EntitySchema } = await load('typeorm');
  const { TypeOrmModule } = await load('@nestjs/typeorm');
  const Write = new EntitySchema({ name: 'writes', columns: { id: { type: 'varchar', primary: true } } });
  return {
    tokens: [DataSource],
    imports: [TypeOrmModule.forRootAsync({ useFactory: () => ({ type: 'postgres', url, entities: [Write] }), ...asyncOptions })],
    use: (source) => ({
      adapter: () => rocketmq.typeOrmAdapter(source),
      insert: (id, manager = source) => manager.getRepository(Write).insert({ id }),
      transaction: (work) => source.transaction(work),
    }),
  };
}

export async function nestjsCls() {
  const { ClsModule } = await load('nestjs-cls');
  const { ClsPluginTransactional, TransactionHost } = await load('@nestjs-cls/transactional');
  const { TransactionalAdapterTypeOrm } = await load('@nestjs-cls/transactional-adapter-typeorm');
  const { tokens, imports, use } = await typeOrm();
  const plugin = new ClsPluginTransactional({ adapter: new TransactionalAdapterTypeOrm({ dataSourceToken: tokens[0] }) });
  return {
    tokens: [...tokens, TransactionHost],
    imports: [...imports, ClsModule.forRoot({ global: true, middleware: { mount: true }, plugins: [plugin] })],
    use: (source, host) => ({
      adapter: () => rocketmq.nestjsClsAdapter(use(source).adapter(), host),
      insert: (id) => use(source).insert(id, host.tx),
      transaction: (work) => host.withTransaction(work),
    }),
  };
}

export async function typeOrmTransactional() {
  const { DataSource } = await load('typeorm');
  const { addTransactionalDataSource, initializeTransactionalContext, runInTransaction } = await load('typeorm-transactional');
  initializeTransactionalContext({ storageDriver: 'AUTO' });
  const library = await typeOrm({ dataSourceFactory: (options) => addTransactionalDataSource(new DataSource(options)) });
  return {
    ...library,
    use: (source) => ({
      adapter: () => rocketmq.typeOrmTransactionalAdapter(source, runInTransaction),
      insert: (id) => library.use(source).insert(id),
      transaction: (work) => runInTransaction(work),
    }),
  };
}

export async function drizzle() {
  const { sql } = await load('drizzle-orm');
  const { pgTable, text } = await load('drizzle-orm/pg-core');
  const writes = pgTable('writes', { id: text() });
  return {
    ...provided({ db: (await load('drizzle-orm/node-postgres')).drizzle(url) }),
    use: (db) => ({
      adapter: () => rocketmq.drizzleAdapter(db, sql),
      insert: (id, tx = db) => tx.insert(writes).values({ id }),
      transaction: (work) => db.transaction(work),
    }),
  };
}

export async function prisma() {
  const { PrismaPg } = await load('@prisma/adapter-pg');
  const { PrismaClient } = await load('../postgres/index.js');
  class PrismaService extends PrismaClient {}
  return {
    ...provided({ client: new PrismaService({ adapter: new PrismaPg({ connectionString: url }) }) }),
    use: (client) => ({
      adapter: () => rocketmq.prismaAdapter(client, { dialect: 'postgres' }),
      insert: (id, tx = client) => tx.writes.create({ data: { id } }),
      transaction: (work) => client.$transaction(work, { maxWait: 120_000, timeout: 120_000 }),
    }),
  };
}

export async function prisma8() {
  const { default: postgres } = await load('@prisma/orm-postgres/runtime');
  const { defineContract, postgres15, postgresDriver } = await load('@prisma/orm-postgres/contract-builder');
  const contract = defineContract({ requiredCapabilities: [...postgres15, ...postgresDriver] }, ({ field, model, type }) => ({
    models: { Write: model('Write', { fields: { id: field.column(type.String()).id() } }).sql({ table: 'writes' }) },
  }));
  const shared = await newPool();
  return {
    ...provided({ db: postgres({ contract, pg: shared }), pool: shared }),
    use: (db, pool) => ({
      adapter: () => rocketmq.prisma8Adapter(db, pool),
      insert: (id, tx = db) => tx.orm.public.Write.create({ id }),
      transaction: (work) => db.transaction(work),
    }),
  };
}

export async function sequelize() {
  const { DataType, Sequelize } = await load('sequelize-typescript');
  const { SequelizeModule } = await load('@nestjs/sequelize');
  return {
    tokens: [Sequelize],
    imports: [SequelizeModule.forRoot({ dialect: 'postgres', uri: url, logging: false })],
    use(client) {
      const writes =
        client.models.writes ?? client.define('writes', { id: { type: DataType.TEXT, primaryKey: true } }, { timestamps: false });
      return {
        adapter: () => rocketmq.sequelizeAdapter(client),
        insert: (id, transaction) => writes.create({ id }, { transaction }),
        transaction: (work) => client.transaction(work),
      };
    },
  };
}

/** With `useCLS`, the sends of a request follow Sequelize's own transaction. */
export async function sequelizeCls() {
  const storage = new AsyncLocalStorage();
  (await load('sequelize')).Sequelize.useCLS({
    bind: (work) => AsyncLocalStorage.bind(work),
    run: (work) => storage.run(new Map(storage.getStore()), work),
    get: (name) => storage.getStore()?.get(name),
    set: (name, value) => storage.getStore().set(name, value),
  });
  return { ...(await sequelize()), sendsFollowApplicationTransaction: true };
}

export async function mikroOrm() {
  const { defineConfig, EntitySchema, MikroORM } = await load('@mikro-orm/postgresql');
  const { MikroOrmModule } = await load('@mikro-orm/nestjs');
  const Write = new EntitySchema({ name: 'Write', tableName: 'writes', properties: { id: { type: 'string', primary: true } } });
  return {
    tokens: [MikroORM],
    imports: [MikroOrmModule.forRoot(defineConfig({ clientUrl: url, entities: [Write], logger: () => undefined }))],
    use: (orm) => ({
      adapter: () => rocketmq.mikroOrmAdapter(orm),
      insert(id, manager = orm.em.fork()) {
        manager.create(Write, { id });
        return manager.flush();
      },
      transaction: (work) => orm.em.fork().transactional(work),
    }),
  };
}

export async function mongoose() {
  const { Schema } = await load('mongoose');
  const { getConnectionToken, getModelToken, MongooseModule } = await load('@nestjs/mongoose');
  const models = MongooseModule.forFeature([{ name: 'Write', schema: new Schema({ id: String }) }]);
  return {
    tokens: [getConnectionToken(), getModelToken('Write')],
    imports: [MongooseModule.forRoot(url), { ...models, global: true }],
    hasNoSavepoints: true,
    use: (connection, writes) => ({
      adapter: () => rocketmq.mongooseAdapter(connection),
      insert: (id) => writes.create({ id }),
      transaction: (work) => connection.transaction(work),
    }),
  };
}

export async function mongodb() {
  const { MongoClient } = await load('mongodb');
  return {
    ...provided({ client: new MongoClient(url) }),
    // The driver refuses the sessions of a client that is behind a proxy.
    observeOptions: { skipInstrumentation: (instance) => instance instanceof MongoClient },
    hasNoSavepoints: true,
    use: (client) => ({
      adapter: () => rocketmq.mongodbAdapter(client),
      insert: (id) => client.db().collection('writes').insertOne({ id }),
      transaction: (work) => client.withSession((session) => session.withTransaction(work)),
    }),
  };
}
