import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { mikroOrmAdapter, rawCodec } from '../../../src/index.js';
import { refusal } from '../atomicity/joining.suite.js';
import { installed } from '../database/installed.js';
import { mikroOrm, requireIn, type Manager, type MikroOrmPackage, type OrmFolder } from '../database/orms.js';
import { numbers } from '../database/service.js';
import type { World } from '../database/world.js';

const READ_COMMITTED = { isolationLevel: 'READ COMMITTED' } as const;

export function mikroOrmDetails(world: World, tools: OrmFolder, url: () => string): void {
  const ends: (() => Promise<unknown>)[] = [];
  const start = async (options: object = {}) => {
    const library = await mikroOrm(tools, world.dialect, url(), options);
    ends.push(() => library.close());
    const { database, outbox, template } = await world.start(READ_COMMITTED, library);
    return { database, outbox, template, orm: library.client, em: library.client.em.fork(), entity: library.entity };
  };
  afterAll(() => Promise.all(ends.map((end) => end())));

  it('does not flush, and keeps the changes that were made before the transaction', async () => {
    const { database, em, entity } = await start();
    em.create(entity, { id: 'a' });
    await database.transaction(() => Promise.resolve(em.create(entity, { id: 'b' })));
    expect(await world.count('writes')).toBe(0);
    await database.transaction(() => em.flush());
    expect(await world.count('writes')).toBe(2);
  });

  it('tells subscribers the result of the real transaction, after a flush and after transactional', async () => {
    const seen: string[] = [];
    const subscriber = { afterTransactionCommit: () => seen.push('commit'), afterTransactionRollback: () => seen.push('rollback') };
    const { database, em, entity } = await start({ subscribers: [subscriber] });
    const work = async (manager: Manager) => {
      manager.create(entity, { id: 'a' });
      await manager.flush();
      await manager.transactional((inner) => inner.create(entity, { id: 'b' }));
    };
    await expect(database.transaction(() => work(em.fork()).then(() => Promise.reject(refusal)))).rejects.toBe(refusal);
    await database.transaction(() => work(em.fork()));
    await eventually(() => seen.length >= 4);
    expect(seen).toEqual(['rollback', 'rollback', 'commit', 'commit']);
  });

  it("keeps the write and the send of REQUIRES_NEW when the module's transaction rolls back", async () => {
    const { database, template, em, entity } = await start();
    const audit = (id: string) => (manager: Manager) => manager.insert(entity, { id }).then(() => template.send(world.topic, id));
    const work = async () => {
      await em.transactional(audit('undone'));
      await em.transactional(audit('kept'), { propagation: 'requires_new' });
      await em.transactional((outer) => outer.transactional(audit('kept inside'), { propagation: 'requires_new' }));
      throw refusal;
    };
    await expect(database.transaction(work)).rejects.toBe(refusal);
    await eventually(async () => (await world.count('rocketmq_outbox')) === 0);
    expect([(await world.published()).sort(), await world.count('writes')]).toEqual([['kept', 'kept inside'], 2]);
  });

  it("adds to the outbox in MikroORM's own transaction", async () => {
    const { outbox, em } = await start();
    const [body, text] = [Buffer.from(numbers(256)), `订单😀'"\\?$1??`];
    const add = (tx: unknown, payload = body) => outbox.add(tx, world.topic, payload, { codec: rawCodec, keys: text, shardingKey: text });
    await expect(em.transactional((tx) => add(tx, Buffer.from('undone')).then(() => Promise.reject(refusal)))).rejects.toBe(refusal);
    await em.transactional(add);
    expect(await world.testing.waitFor(world.topic)).toMatchObject({ body, keys: [text] });
  });

  it('reads from the primary inside a transaction, and from a replica outside it', async () => {
    const log: string[] = [];
    const { database, em, entity } = await start({
      replicas: [{ name: 'standby' }],
      debug: ['query'],
      logger: (line: string) => log.push(line),
    });
    const work = () =>
      em.insert(entity, { id: 'a' }).then(async () => [await em.count(entity), await database.outside(() => em.count(entity))]);
    expect(await database.transaction(work)).toEqual([1, 0]);
    expect(log.filter((line) => /count.*standby/.test(line))).toHaveLength(1);
  });

  it("leaves the module's tables out of schema updates and migrations with skipTables, and would drop them without it", async () => {
    expect(await (await start()).orm.schema.getUpdateSchemaSQL()).toMatch(/drop table.*rocketmq_outbox/);
    // A migration imports its base class, so it must be below the installed packages.
    const path = await mkdtemp(join(await installed(tools), 'migrations-'));
    ends.push(() => rm(path, { recursive: true }));
    await world.execute('DROP TABLE writes');
    const { orm } = await start({
      schemaGenerator: { skipTables: [/^rocketmq_/, 'effects', 'locks'] },
      extensions: [((await requireIn(tools))('@mikro-orm/migrations') as { Migrator: unknown }).Migrator],
      // MikroORM 6 ignores skipTables when it writes the snapshot after a migration, so the next migration would drop the tables.
      migrations: { path, pathTs: path, emit: 'cjs', snapshot: tools !== 'orms' },
    });
    const create = async () => JSON.stringify(await (orm.migrator.create?.() ?? orm.migrator.createMigration?.()));
    expect(await orm.schema.getUpdateSchemaSQL()).not.toContain('rocketmq_');
    const first = await create();
    await orm.migrator.up();
    expect(first + (await create())).not.toContain('rocketmq_');
    expect([await world.count('writes'), await world.count('rocketmq_outbox')]).toEqual([0, 0]);
  });

  it('refuses allowGlobalContext, and an entity manager in place of the ORM', async () => {
    await expect(start({ allowGlobalContext: true })).rejects.toThrow(/allowGlobalContext.*@CreateRequestContext/);
    await expect(mikroOrmAdapter((await start()).em as never)).rejects.toThrow('Pass the instance of MikroORM');
  });

  if (tools === 'orms')
    it('refuses the mariadb connector by its name', async () => {
      const { MikroORM } = (await requireIn(tools))('@mikro-orm/mariadb') as MikroOrmPackage;
      const orm = await MikroORM.init({ clientUrl: url(), connect: false, discovery: { warnWhenNoEntities: false } });
      await expect(mikroOrmAdapter(orm).finally(() => orm.close())).rejects.toThrow(/MariaDbDriver.*@mikro-orm\/mysql/);
    });
  else
    it('refuses an option that works above the pool', async () => {
      const options = world.dialect === 'mysql' ? { password: () => '' } : { sessionContext: 'connection' };
      await expect(start(options)).rejects.toThrow(/mikroOrmAdapter does not support (a password function|sessionContext)/);
    });
}
