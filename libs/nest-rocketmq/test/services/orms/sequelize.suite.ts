import { AsyncLocalStorage } from 'node:async_hooks';
import { eventually } from 'rocketmq-core/internal/testing';
import { lastValueFrom } from 'rxjs';
import { rawCodec, RocketMQClient, RocketMQConnection, sequelizeAdapter, TransactionEndedError } from '../../../src/index.js';
import { instrumented } from '../../kit/instrumented.js';
import { refusal } from '../atomicity/joining.suite.js';
import { sequelize, type Sequelize } from '../database/orms.js';
import { numbers } from '../database/service.js';
import type { World } from '../database/world.js';

const READ_COMMITTED = { isolationLevel: 'READ COMMITTED' } as const;
type Transaction = Awaited<ReturnType<Sequelize['transaction']>>;

/** The interface of `cls-hooked`, whose own hooks would stay enabled for the rest of the process. */
function contextNamespace() {
  const storage = new AsyncLocalStorage<Record<string, unknown>>();
  return {
    bind: <Work extends () => unknown>(work: Work) => AsyncLocalStorage.bind(work),
    run: (work: () => unknown) => storage.run(Object.create(storage.getStore() ?? null) as Record<string, unknown>, work),
    get: (name: string) => storage.getStore()?.[name],
    set: (name: string, value: unknown) => Object.assign(storage.getStore() ?? {}, { [name]: value }),
  };
}

export function sequelizeDetails(world: World, url: () => string): void {
  const client = () => world.library.client as Sequelize;
  const writes = () => client().model('writes');
  const withCls = (request: () => Promise<unknown>) => {
    const library = client().constructor as unknown as { useCLS(namespace: object): void; _cls?: object };
    library.useCLS(contextNamespace());
    return client()
      .transaction({}, request)
      .catch((error: unknown) => error)
      .finally(() => delete library._cls);
  };

  it('rolls back findOrCreate, and continues after a duplicate key and a failed nested transaction', async () => {
    const { database } = await world.start(READ_COMMITTED);
    const work = async (transaction: unknown) => {
      await writes().findOrCreate({ where: { id: 'a' } });
      await expect(writes().create({ id: 'a' })).rejects.toMatchObject({ name: 'SequelizeUniqueConstraintError' });
      const failing = (nested: Transaction) =>
        writes()
          .create({ id: 'b' }, { transaction: nested })
          .then(() => Promise.reject(refusal));
      await expect(client().transaction({ transaction }, failing)).rejects.toBe(refusal);
      await writes().findOrCreate({ where: { id: 'c' }, transaction });
    };
    await expect(database.transaction((tx) => work(tx).then(() => Promise.reject(refusal)))).rejects.toBe(refusal);
    expect(await world.count('writes')).toBe(0);
    await database.transaction(work);
    expect(await world.count('writes')).toBe(2);
  });

  it('runs afterCommit hooks only after the real commit, and drops those of an inner transaction that has failed', async () => {
    const { database } = await world.start(READ_COMMITTED);
    const seen: string[] = [];
    const note = (transaction: Transaction, text: string) => transaction.afterCommit(() => seen.push(text));
    const work = async (own: unknown) => {
      note(own as Transaction, 'own');
      await client().transaction({}, (tx) => note(tx, 'managed'));
      await client()
        .transaction({}, (tx) => (note(tx, 'failed'), Promise.reject(refusal)))
        .catch(String);
      const unmanaged = await client().transaction();
      note(unmanaged, 'unmanaged');
      await unmanaged.commit();
      expect(seen).toEqual([]);
    };
    await expect(database.transaction((tx) => work(tx).then(() => Promise.reject(refusal)))).rejects.toBe(refusal);
    await database.transaction(work);
    await eventually(() => seen.length >= 3);
    expect(seen).toEqual(['own', 'managed', 'unmanaged']);
  });

  it("adds to the outbox in Sequelize's own transaction, and refuses one that has ended", async () => {
    const { outbox } = await world.start(READ_COMMITTED);
    const body = Buffer.from(numbers(256));
    const add = (tx: unknown, payload = body) => outbox.add(tx, world.topic, payload, { codec: rawCodec, shardingKey: 'key' });
    const undone = await client().transaction();
    await add(undone, Buffer.from('undone')).finally(() => undone.rollback());
    await expect(add(undone)).rejects.toThrow(TransactionEndedError);
    await client().transaction({}, add);
    expect(await world.testing.waitFor(world.topic)).toMatchObject({ body });
  });

  it.each([
    { end: 'commit', kept: ['outside', 'plain', 'service'] },
    { end: 'rollback', kept: ['outside'] },
  ])('lets writes, sends and hooks follow the $end of a transaction of useCLS', async ({ end, kept }) => {
    const service = await world.start(READ_COMMITTED);
    const { database, template } = service;
    const hooks: string[] = [];
    const place = async (id: string) => {
      await writes().create({ id });
      await template.send(world.topic, id, { shardingKey: 'k' });
      await database.afterCommit(() => hooks.push(id));
    };
    const failing = async () => {
      await place('undone');
      await database.transaction(() => place('undone too'));
      throw refusal;
    };
    const request = async () => {
      await place('plain');
      await Promise.allSettled([database.transaction(failing), database.transaction(() => place('service'))]);
      const stricter = () => database.transaction(failing, { isolationLevel: 'SERIALIZABLE' });
      await expect(database.transaction(stricter)).rejects.toThrow('sequelize.transaction');
      await database.outside(() => place('outside'));
      if (end === 'rollback') throw refusal;
    };
    expect(await withCls(request)).toBe(end === 'rollback' ? refusal : undefined);
    await service.outboxSent();
    expect([await world.count('writes'), await world.published(), hooks]).toEqual([kept.length, kept, kept]);
  });

  it('wraps the methods of a transaction of useCLS once, however many sends and hooks wait for its end', async () => {
    const service = await world.start(READ_COMMITTED);
    const hooks: number[] = [];
    const wrappers = new Set<unknown>();
    const request = async (transaction?: object) => {
      for (const value of [1, 2]) {
        await service.database.transaction(() => service.database.afterCommit(() => hooks.push(value)));
        for (const name of ['commit', 'rollback', 'cleanup']) wrappers.add(Reflect.get(transaction!, name));
        await service.template.send(world.topic, value, { shardingKey: 'k' });
      }
    };
    expect(await withCls(request)).toBeUndefined();
    await service.outboxSent();
    expect([wrappers.size, hooks, await world.published()]).toEqual([3, [1, 2], [1, 2]]);
  });

  it('lets sends follow a transaction of useCLS, without a warning, when @nestjs/observe has put Sequelize behind a proxy', async () => {
    const { proxyOf, inRequest } = instrumented();
    const library = await sequelize(world.dialect, url());
    const observed = proxyOf(library.client);
    const service = await world.start(READ_COMMITTED, { ...library, adapter: sequelizeAdapter(observed) });
    const send = (payload: number) => service.template.send(world.topic, payload);
    // `withCls` enables CLS for every instance.
    await withCls(() =>
      service.database.outside(async () => {
        const failing = () => observed.transaction({}, () => send(1).then(() => Promise.reject(refusal)));
        await failing().catch(String);
        await inRequest(failing).catch(String);
        await inRequest(() => observed.transaction({}, () => send(2)));
      }),
    );
    await service.outboxSent();
    await service.app.close();
    await library.close();
    expect([await world.published(), service.warnings]).toEqual([[2], []]);
  });

  it('refuses work that cannot join a transaction of useCLS, unless it is in database.outside', async () => {
    const { database, template, warnings } = await world.start({ rocketmq: { producer: { group: world.topic } } });
    const write = (id: string) => (transaction: unknown) => writes().create({ id }, { transaction });
    const options = { selector: <Queue>(queues: readonly Queue[]) => queues[0] as Queue };
    const calls: (() => Promise<unknown>)[] = [
      () => database.sendInTransaction({ destination: world.topic, payload: 'half' }, write('half')),
      () => template.send(world.topic, 'one', options),
      () => template.sendBatch(world.topic, ['batch'], options),
      () => database.transaction(write('strict'), { isolationLevel: 'SERIALIZABLE' }),
    ];
    for (const call of calls) expect(String(await withCls(call))).toMatch(/cannot join|pass isolationLevel/);
    expect([await world.count('writes'), await world.published()]).toEqual([0, []]);
    for (const call of calls) expect(await withCls(() => database.outside(call).then(() => Promise.reject(refusal)))).toBe(refusal);
    await eventually(async () => (await world.published()).length >= 3);
    expect([await world.count('writes'), (await world.published<string>()).sort(), warnings]).toEqual([2, ['batch', 'half', 'one'], []]);
  });

  it('sees a write without hooks as a use of an unmanaged transaction', async () => {
    const { database } = await world.start();
    const hooks: string[] = [];
    const transaction = await client().transaction();
    await writes().create({ id: 'undone' }, { transaction, hooks: false });
    await database.afterCommit(() => hooks.push('undone'));
    await transaction.rollback();
    expect(hooks).toEqual([]);
  });

  it('lets a send in the hook of a model follow the transaction that findOrCreate opens, or an unmanaged one', async () => {
    const service = await world.start();
    const afterCreate = async ({ id }: { id: string }) => {
      await service.template.send(world.topic, id);
      if (id === 'refused') throw refusal;
    };
    const columns = { id: { type: 'varchar(100)', primaryKey: true } };
    const model = client().define('hooked', columns, { tableName: 'writes', timestamps: false, hooks: { afterCreate } });
    await model.findOrCreate({ where: { id: 'kept' } });
    const transaction = await client().transaction();
    await model.create({ id: 'undone' }, { transaction });
    await expect(model.findOrCreate({ where: { id: 'refused' }, transaction })).rejects.toBe(refusal);
    await transaction.rollback();
    await service.outboxSent();
    expect([await world.count('writes'), await world.published()]).toEqual([1, ['kept']]);
  });

  it.each([
    { end: 'commit', sent: ['hook', 'late', 'late'] },
    { end: 'rollback', sent: ['hook'] },
  ])('lets a late send follow the $end of a transaction of useCLS', async ({ end, sent }) => {
    const { database, template, outbox } = await world.start(READ_COMMITTED);
    const sends: (() => Promise<unknown>)[] = [];
    const sendLater = () => Promise.resolve(sends.push(AsyncLocalStorage.bind(() => template.send(world.topic, 'late'))));
    await withCls(async () => {
      await sendLater();
      await database.transaction(sendLater);
      await database.afterCompletion(() => template.send(world.topic, 'hook'));
      if (end === 'rollback') throw refusal;
    });
    await Promise.all(sends.map((send) => send()));
    expect((await outbox.listFailed()).messages).toHaveLength(3 - sent.length);
    expect((await world.published<string>()).sort()).toEqual(sent);
  });

  it.each(['directly', 'in a savepoint'])('reports the true end of a transaction of useCLS once, after a fatal error %s', async (place) => {
    const { database } = await world.start(READ_COMMITTED);
    const ends: boolean[] = [];
    // InnoDB rolls the whole transaction back before it reports a deadlock.
    const statements = world.dialect === 'mysql' ? ['ROLLBACK', `SIGNAL SQLSTATE '40001' SET MYSQL_ERRNO = 1213`] : ['SELECT 1 / 0'];
    const fail = async () => {
      for (const text of statements) await client().query(text, {}).catch(String);
    };
    await withCls(async () => {
      await writes().create({ id: 'a' });
      await database.afterCompletion((isCommitted) => ends.push(isCommitted));
      await (place === 'directly' ? fail() : database.transaction(fail).catch(() => writes().create({ id: 'b' })));
    });
    const survives = world.dialect === 'postgres' && place !== 'directly';
    expect([await world.count('writes'), ends]).toEqual([survives ? 2 : 0, [survives]]);
  });

  describe.each(['send', 'emit'])('when a transaction of useCLS cannot store the message of %s', (method) => {
    async function placeOrder(catchesError: boolean) {
      const { app, template } = await world.start({ ...READ_COMMITTED, relay: false });
      const events = new RocketMQClient({ connection: app.get(RocketMQConnection) });
      await world.execute('ALTER TABLE rocketmq_outbox ADD CONSTRAINT no_room CHECK (length(body) < 2)');
      const result = await withCls(async () => {
        await writes().create({ id: 'a' });
        const sent = method === 'send' ? template.send(world.topic, 'placed') : events.emit(world.topic, 'placed');
        if (catchesError) await (sent instanceof Promise ? sent : lastValueFrom(sent)).catch(String);
        return 'committed';
      });
      await world.execute('ALTER TABLE rocketmq_outbox DROP CONSTRAINT no_room');
      return [await world.count('writes'), String(result)];
    }
    const rolledBack: unknown[] = [0, expect.stringContaining('no_room')];

    it('rolls back if the application ignores the result', async () => {
      expect(await placeOrder(false)).toEqual(rolledBack);
    });

    it('rolls back if the application catches the error', async () => {
      expect(await placeOrder(true)).toEqual(rolledBack);
    });
  });

  it('reads from the primary inside a transaction, and from a replica outside it', async () => {
    const pools: unknown[] = [];
    const hooks = { afterPoolAcquire: ({ queryType }: { queryType: string }) => pools.push(queryType) };
    const library = await sequelize(world.dialect, url(), { replication: { write: {}, read: [{}] }, hooks });
    const { app, database } = await world.start(READ_COMMITTED, library);
    const model = library.client.model('writes');
    const work = () => model.create({ id: 'a' }).then(async () => [await model.count(), await database.outside(() => model.count())]);
    expect(await database.transaction(work).finally(() => app.close().then(() => library.close()))).toEqual([1, 0]);
    expect(pools.filter((pool) => pool === 'read')).toHaveLength(1);
  });

  it("keeps the module's tables when it synchronizes its models", async () => {
    const { database, outbox } = await world.start({ relay: false });
    await database.transaction((tx) => outbox.add(tx, world.topic, 1));
    for (const options of [{ alter: true }, { force: true }]) await client().sync(options);
    expect(await world.count('rocketmq_outbox')).toBe(1);
    await world.start();
  });

  it('refuses another dialect by its name, and an object that is not Sequelize', async () => {
    await expect(sequelize('mysql', url().replace(/^\w+/, 'mariadb'))).rejects.toThrow('does not support mariadb. Use the dialect');
    expect(() => sequelizeAdapter(undefined as never)).toThrow('requires an instance of Sequelize 6');
  });
}
