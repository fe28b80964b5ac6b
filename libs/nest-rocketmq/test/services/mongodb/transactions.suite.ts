import { jest } from '@jest/globals';
import { Injectable } from '@nestjs/common';
import { getConnectionToken, InjectModel, MongooseModule } from '@nestjs/mongoose';
import { Collection } from 'mongodb';
import mongoose, { type Connection, type Model } from 'mongoose';
import { eventually } from 'rocketmq-core/internal/testing';
import { itInLongSet } from '../../../../rocketmq-core/test/kit/sizes.js';
import type { DatabaseBackend } from '../../../src/database/backend/database-backend.js';
import {
  Idempotent,
  mongodbAdapter,
  mongooseAdapter,
  RocketMQDatabaseModule,
  RocketMQListener,
  RocketMQTemplate,
} from '../../../src/index.js';
import type { MongoBackend } from '../../../src/database/mongodb/mongo-backend.js';
import { BACKEND_TOKEN } from '../../../src/rocketmq.tokens.js';
import { entryOf, hold, succeed } from '../../database/backend/keys.suite.js';
import { signal } from '../../kit/listening.js';
import type { MongoWorld } from './mongo-world.js';

export function mongoTransactions(world: MongoWorld): void {
  const rows = () => world.db.collection<{ value: number }>('effects');
  const write = (value: number) => rows().insertOne({ value });
  const effects = async () => (await rows().find().sort('value').toArray()).map(({ value }) => value);
  const openTransactions = async () =>
    (
      await world.client
        .db('admin')
        .aggregate([{ $currentOp: {} }, { $match: { 'transaction.parameters.autocommit': false } }])
        .toArray()
    ).length;
  beforeAll(() => world.db.createCollection('effects'));

  it('joins a model of @nestjs/mongoose, so that a failed call and a duplicate have no effect', async () => {
    @Injectable()
    class Billing {
      constructor(
        @InjectModel('Effect') private readonly model: Model<{ value: number }>,
        private readonly template: RocketMQTemplate,
      ) {}

      @Idempotent({ key: (value: number) => value })
      @RocketMQListener({ topic: world.nextTopic, group: world.nextTopic, consumeFrom: 'first', maxReconsumeTimes: 0 })
      async charge(value: number): Promise<void> {
        await this.model.create({ value });
        await this.template.send(world.topic, value);
        if (value === 2) throw new Error('declined');
      }
    }
    const { template, warnings } = await world.start({
      imports: [
        MongooseModule.forRoot(world.server.url),
        MongooseModule.forFeature([{ name: 'Effect', schema: new mongoose.Schema({ value: Number }) }]),
      ],
      module: RocketMQDatabaseModule.forRootAsync({
        inject: [getConnectionToken()],
        useFactory: (connection: Connection) => ({ adapter: mongooseAdapter(connection), createTables: true }),
      }),
      providers: [Billing],
    });
    expect(warnings).toEqual([]);
    await template.sendBatch(world.nextTopic, [1, 1, 2]);
    expect([await world.published(), await effects()]).toEqual([[1], [1]]);
  });

  it('writes each healthy message of a batch once, although another one fails', async () => {
    const { template, listen } = await world.start();
    await template.sendBatch(world.nextTopic, [1, 2, 1, 3]);
    const handler = async (values: number[]) => {
      await rows().insertMany(values.map((value) => ({ value })));
      if (values.includes(2)) throw new Error('declined');
    };
    await listen(handler, { batch: { size: 4 }, idempotent: { key: String } });
    await world.published();
    expect(await effects()).toEqual([1, 3]);
  });

  it('commits only one of two copies that run in different applications', async () => {
    const keysOf = async () => (await world.start()).app.get<DatabaseBackend>(BACKEND_TOKEN).keys;
    const [first, second, entry] = [await keysOf(), await keysOf(), { ...entryOf('7'), ttlMs: Infinity }];
    const end = await hold(first, entry);
    await second.run(entry, () => write(1).then(succeed));
    await expect(end(() => write(2).then(succeed))).rejects.toThrow('another process');
    expect([await first.run(entry, succeed), await effects()]).toEqual(['done', [1]]);
  });

  it('repeats a transaction after a conflict, with the sends and hooks of only its last run', async () => {
    const { database, template } = await world.start();
    const ends: boolean[] = [];
    await write(0);
    await database.transaction(async () => {
      await database.afterCompletion((isCommitted) => ends.push(isCommitted));
      await template.send(world.topic, (await effects())[0]);
      if (ends.length === 0) await database.outside(() => rows().updateOne({}, { $inc: { value: 10 } }));
      await rows().updateOne({}, { $inc: { value: 1 } });
    });
    expect([ends, await world.published(), await effects()]).toEqual([[false, true], [10], [11]]);
  });

  it('repeats a listener after a conflict, and logs no warning', async () => {
    const { database, template, listen, warnings } = await world.start();
    await write(0);
    await listen(async () => {
      const [value] = await effects();
      if (value === 0) await database.outside(() => rows().updateOne({}, { $inc: { value: 10 } }));
      await rows().updateOne({}, { $inc: { value: 1 } });
      await template.send(world.topic, value);
    });
    await template.send(world.nextTopic, 1);
    expect([await world.published(), await effects(), warnings]).toEqual([[10], [11], []]);
  });

  it.each([
    ['throws a business error with the code of a conflict', { failCommands: ['count'], errorCode: 11601 }, 1],
    ['has its query killed on a healthy server', { failCommands: ['distinct'], errorCode: 11601 }, 1],
    ['has its query killed on a server that fails the next read too', { failCommands: ['distinct', 'find'], errorCode: 11601 }, 2],
  ])('repeats only for an outage when a listener %s', async (_, fault, expected) => {
    const { template, listen } = await world.start({ relay: false });
    let calls = 0;
    await listen(async () => {
      if ((calls += 1) > 1) return;
      await world.failCommands({ times: fault.failCommands.length }, fault);
      await rows().distinct('value');
      throw Object.assign(new Error('declined'), { code: 40001 });
    });
    await template.send(world.nextTopic, 1);
    await world.published();
    expect(calls).toBe(expected);
  });

  it('takes no unknown result of the driver for a handled key, a decision or a position', async () => {
    const { app, database, template, topic } = await world.start({ relay: false });
    const { keys, decisions } = app.get<MongoBackend>(BACKEND_TOKEN);
    for (const result of [null, {}, { ok: 1, value: null }, { ok: 1, value: {} }]) {
      const spy = jest.spyOn(Collection.prototype, 'findOneAndUpdate').mockResolvedValue(result);
      const steps: Promise<unknown>[] = [
        keys.withoutTransaction().run(entryOf('7'), succeed),
        decisions.settle({ id: 'A', topic }, 0),
        database.transaction(() => template.send(topic, 1)),
      ];
      await Promise.all(steps.map((step) => expect(step).rejects.toThrow('unknown result'))).finally(() => spy.mockRestore());
    }
  });

  it('lets other transactions pass one that waits for a locked document, and reports a long wait', async () => {
    const { app, database } = await world.start({ transactionsMax: 2 });
    const backend = app.get<MongoBackend>(BACKEND_TOKEN);
    const { clock } = backend.transactions.server;
    const [locked, released] = [signal<unknown>(), signal()];
    const raise = () => rows().updateOne({ value: 0 }, { $set: { value: 1 } });
    await write(0);
    const holder = database.transaction(() =>
      raise()
        .then(locked.fire)
        .then(() => released.fired),
    );
    await locked.fired;
    const waiter = database.transaction(raise);
    await database.transaction(() => write(2));
    await eventually(() => {
      const spy = jest.spyOn(clock, 'monotonic').mockReturnValue(Infinity);
      const problem = backend.problem();
      spy.mockRestore();
      return problem?.includes('locked document') === true;
    });
    released.fire();
    await Promise.all([holder, waiter]);
    expect([await effects(), backend.transactions.server.lockWaits.size]).toEqual([[1, 2], 0]);
  });

  it('names a driver whose collections do not reveal their client, and refuses its transactions', async () => {
    const wrapped = new Proxy(world.client, {
      get: (client, name): unknown => (name === 'db' ? client.db.bind(client) : Reflect.get(client, name)),
    });
    const { warnings, listen } = await world.start({ adapter: mongodbAdapter(wrapped), relay: false });
    expect(warnings).toEqual([expect.stringContaining('cannot join a transaction')]);
    await expect(listen(write)).rejects.toThrow('needs a transaction');
  });

  it('runs SERIALIZABLE transactions one at a time, without repeating their work', async () => {
    const { database } = await world.start({ isolationLevel: 'SERIALIZABLE' });
    let calls = 0;
    const append = async () => {
      calls += 1;
      await write((await effects()).length);
    };
    await Promise.all([1, 2, 3].map(() => database.transaction(append)));
    expect([await effects(), calls]).toEqual([[0, 1, 2], 3]);
  });

  it('lets the function of a mapped cursor run operations', async () => {
    const { database } = await world.start();
    await write(1);
    await database.transaction(() =>
      rows()
        .find()
        .map(({ value }): unknown => write(value + 1))
        .toArray(),
    );
    expect(await effects()).toEqual([1, 2]);
  });

  it('rolls back a transaction that is aborted while it stores its messages', async () => {
    const { app, template } = await world.start({ relay: false });
    const stop = new AbortController();
    const work = async () => {
      await write(1);
      await template.send(world.topic, 1);
      world.client.once('commandStarted', () => stop.abort(new Error('too late')));
    };
    await expect(app.get<DatabaseBackend>(BACKEND_TOKEN).transactions.runOrJoin(work, stop)).rejects.toThrow('too late');
    expect(await effects()).toEqual([]);
  });

  it('refuses to clone a cursor, because the clone would read outside the transaction', async () => {
    const { database } = await world.start();
    await expect(database.transaction(() => write(1).then(() => rows().find().clone().toArray()))).rejects.toThrow('clone cannot join');
  });

  const UNCONFIRMED = { failCommands: ['commitTransaction'], writeConcernError: { code: 64, errmsg: 'waiting for replication timed out' } };

  it.each([
    ['its confirmation is lost', UNCONFIRMED],
    ['its connection is closed', { failCommands: ['commitTransaction'], closeConnection: true }],
    ['a login is refused, which can hide an earlier attempt of the driver', { failCommands: ['commitTransaction'], errorCode: 18 }],
    ['the server is overloaded', { failCommands: ['commitTransaction'], errorCode: 462 }],
  ])('repeats only the commit if %s', async (_, fault) => {
    const { database } = await world.start();
    let calls = 0;
    await world.failCommands({ times: 2 }, fault);
    await database.transaction(() => write((calls += 1)));
    expect(await effects()).toEqual([1]);
  });

  it('reports a commit that stays unknown, unless a key or the transaction log can decide it', async () => {
    const { database, template, listen, warnings } = await world.start({ connectionTimeoutMs: 3000 });
    await listen(write);
    await world.failCommands('alwaysOn', UNCONFIRMED);
    await Promise.all([
      expect(database.transaction(() => write(1))).rejects.toMatchObject({ transactionState: 'unknown' }),
      database.sendInTransaction({ destination: world.topic, payload: 2 }, () => write(2)),
      template.send(world.nextTopic, 3),
    ]);
    await eventually(async () => (await world.published()).length === 1);
    expect([await effects(), warnings.filter((text) => /dead.letter/.test(text))]).toEqual([[1, 2, 3], []]);
  });

  it('makes a check of the broker wait for an open transaction, and prevents one that has not begun', async () => {
    const { app, topic } = await world.start();
    const { decisions } = app.get<DatabaseBackend>(BACKEND_TOKEN);
    let check: Promise<string> | undefined;
    await decisions.execute({ id: 'A', topic }, async () => {
      check = decisions.settle({ id: 'A', topic }, 0);
      await write(1);
    });
    expect([await check, await decisions.settle({ id: 'B', topic }, 0)]).toEqual(['commit', 'rollback']);
    expect(await decisions.execute({ id: 'B', topic }, () => write(2).then(succeed))).toMatchObject({ state: 'rollback' });
    await expect(decisions.settle({ id: 'C', topic }, Infinity)).rejects.toThrow('too old');
    expect([await effects(), await decisions.recentTopics()]).toEqual([[1], [topic]]);
  });

  it('rolls back a listener that outlasts the shutdown in a slow operation, and releases its locks', async () => {
    const { app, template, listen } = await world.start({ rocketmq: { drainTimeoutMs: 100 } });
    const written = signal<unknown>();
    await world.failCommands('alwaysOn', { failCommands: ['distinct'], blockConnection: true, blockTimeMS: 600_000 });
    await listen((value) =>
      write(value)
        .then(written.fire)
        .then(() => rows().distinct('value')),
    );
    await template.send(world.nextTopic, 1);
    await written.fired;
    await app.close();
    await eventually(async () => (await openTransactions()) === 0);
    expect(await effects()).toEqual([]);
  });

  itInLongSet("names the server's time limit instead of repeating the work", async () => {
    await world.server.command({ setParameter: 1, transactionLifetimeLimitSeconds: 1 });
    const { database } = await world.start();
    const ended = database.transaction(async () => {
      await write(1);
      await eventually(async () => (await openTransactions()) === 0);
    });
    const restore = () => world.server.command({ setParameter: 1, transactionLifetimeLimitSeconds: 60 });
    await expect(ended.finally(restore)).rejects.toThrow('transactionLifetimeLimitSeconds');
  });
}
