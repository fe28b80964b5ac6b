import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type { Connection, Mongoose } from 'mongoose';
import { errorText } from '../../../src/common/errors.js';
import { JoinRefusedError, mongooseAdapter } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import { installed } from '../database/installed.js';
import type { MongoWorld } from './mongo-world.js';

const declined = new Error('declined');
const decline = () => Promise.reject(declined);
const ignore = () => undefined;
const ADD = [{ _id: 1 }, { $inc: { n: 1 } }] as const;

const locked = (name: string) => async () => createRequire(resolve(await installed(name), 'package.json'))('mongoose') as Mongoose;
export const mongoose7 = locked('mongoose-7');
export const mongoose8 = locked('mongoose-8');

const counterOf = (connection: Connection) =>
  connection.model(
    'Counter',
    new connection.base.Schema({ _id: Number, n: { type: Number, max: 1000 } }, { read: 'secondaryPreferred', writeConcern: { w: 1 } }),
  );

/** Ordinary Mongoose code in the module's transactions. */
export function mongooseCode(world: MongoWorld, load: () => Promise<Mongoose>): void {
  let connection: Connection;
  let Counter: ReturnType<typeof counterOf>;
  let service: Awaited<ReturnType<MongoWorld['start']>>;
  const add = (session?: Awaited<ReturnType<Connection['startSession']>>) => Counter.updateOne(...ADD, session && { session });
  const value = async () => (await Counter.findById(1).orFail()).n;
  const transact = <T>(work: () => PromiseLike<T>) => service.database.transaction(work);

  beforeAll(async () => {
    connection = await (await load()).createConnection(world.server.url).asPromise();
    Counter = counterOf(connection);
    await Counter.init();
  });
  beforeEach(async () => {
    await Counter.create({ _id: 1, n: 0 });
    service = await world.start({ adapter: mongooseAdapter(connection) });
  });
  afterAll(() => connection.close());

  async function byHand(end: 'commitTransaction' | 'abortTransaction'): Promise<void> {
    const session = await connection.startSession();
    session.startTransaction();
    await add(session);
    await session[end]().finally(() => session.endSession());
  }

  it('rolls back and commits every form of write, and reads its own writes', async () => {
    const writes = [
      () => add(),
      async () => (await Counter.findById(1).orFail()).$inc('n', 1).save(),
      async () => Counter.bulkSave([(await Counter.findById(1).orFail()).$inc('n', 1)]),
      () =>
        connection
          .useDb('app')
          .collection<{ _id: number; n: number }>('counters')
          .updateOne(...ADD),
      () =>
        Counter.find()
          .batchSize(1)
          .cursor()
          .eachAsync(() => add()),
      () => connection.transaction(add),
      () => byHand('commitTransaction'),
    ];
    const writeAll = async () => {
      for (const write of writes) await write();
      await Promise.all([add(), add(), add()]);
      expect([await value(), await Counter.aggregate().project({ _id: 0, n: 1 }), await service.database.outside(value)]).toEqual([
        10,
        [{ n: 10 }],
        0,
      ]);
    };
    await expect(transact(() => writeAll().then(decline))).rejects.toBe(declined);
    await transact(writeAll);
    expect([await value(), service.warnings]).toEqual([10, []]);
  });

  it('commits a write that is not awaited, and refuses a late write after a rollback', async () => {
    await transact(() => Promise.resolve(void Counter.create({ _id: 2 })));
    const [ended, late] = [signal(), [] as Promise<unknown>[]];
    await transact(() => (late.push(ended.fired.then(() => add())), decline())).catch(() => ended.fire());
    await expect(late[0]).rejects.toThrow('rolled back');
    expect([await Counter.countDocuments(), await value()]).toEqual([2, 0]);
  });

  it('runs concurrent inner transactions one after the other', async () => {
    const raise = async () => Counter.updateOne({ _id: 1 }, { n: Number(await value()) + 1 });
    await transact(() => Promise.all([transact(raise), connection.transaction(raise), transact(raise)]));
    expect(await value()).toBe(3);
  });

  it('continues after a failure or an inner rollback that has lost nothing else', async () => {
    await transact(async () => {
      await expect(Counter.create({ _id: 1 })).rejects.toMatchObject({ code: 11000 });
      await byHand('abortTransaction');
      await add();
      await transact(() => Counter.updateOne({ _id: 7 }, { n: 1 }).then(decline)).catch(ignore);
      await transact(() => Counter.findByIdAndUpdate(7, { n: 1 }).then(decline)).catch(ignore);
    });
    expect(await value()).toBe(1);
  });

  it('refuses by name what MongoDB cannot do, even if the error is caught', async () => {
    const foreign = await connection.startSession();
    foreign.startTransaction();
    const refusals: [string, () => PromiseLike<unknown>][] = [
      ['Use an upsert', () => Counter.create({ _id: 1 })],
      ['cannot undo a part', () => transact(() => add().then(decline))],
      ['cannot undo a part', () => connection.transaction((session) => add(session).then(decline))],
      ['Await one after the other', () => Promise.all([byHand('commitTransaction'), byHand('commitTransaction')])],
      ['does not allow this operation', () => Counter.aggregate([{ $merge: { into: 'report' } }])],
      ['drop cannot join', () => Counter.collection.drop()],
      ['began outside this one', () => add(foreign)],
      ['Return to commit', () => service.database.current().commitTransaction()],
      ['SERIALIZABLE', () => service.database.transaction(value, { isolationLevel: 'SERIALIZABLE' })],
    ];
    for (const [remedy, refused] of refusals) {
      const ended = transact(() => add().then(refused).catch(ignore));
      await expect(ended).rejects.toThrow(remedy);
      await expect(ended).rejects.toHaveProperty('cause', expect.any(JoinRefusedError));
    }
    await foreign.endSession();
    expect(await value()).toBe(0);
  });

  it('discards what an inner transaction has added to the outbox if its session is aborted', async () => {
    const { outbox, template, topic } = service;
    await transact(() =>
      connection.transaction(async (session) => {
        await add(session);
        await outbox.add(session, topic, 'added');
        await template.send(topic, 'declined');
        await session.abortTransaction();
      }),
    );
    expect([await value(), await world.published()]).toEqual([0, ['declined']]);
  });

  describe('when the callback of an inner session fails', () => {
    const send = () => service.template.send(world.topic, 1);
    const failAfter = (work: Parameters<Connection['transaction']>[0]) =>
      transact(() => connection.transaction((session) => work(session).then(decline)).catch(ignore));

    it('refuses to separate the write of a transaction that has committed in it from its send or hook', async () => {
      await expect(failAfter(() => connection.transaction((other) => add(other).then(send)))).rejects.toThrow('Pass its session');
      await expect(failAfter(() => transact(() => add().then(() => service.database.afterCommit(ignore))))).rejects.toThrow(
        'Pass its session',
      );
      expect([await value(), await world.published()]).toEqual([0, []]);
    });

    it('keeps a write without the session, and warns only if a send is discarded beside it', async () => {
      await failAfter((session) => add(session).then(send));
      await failAfter(() => add().exec());
      expect(service.warnings).toEqual([]);
      await failAfter(() => add().then(send));
      expect([await value(), await world.published(), service.warnings]).toEqual([2, [], [expect.stringContaining('Pass its session')]]);
    });
  });

  it('ends the transaction of a session only after an outbox.add that is still running', async () => {
    const session = await connection.startSession();
    const added: Promise<unknown>[] = [];
    for (const end of ['abortTransaction', 'commitTransaction'] as const) {
      session.startTransaction();
      added.push(service.outbox.add(session, world.topic, end).catch(ignore));
      await session[end]();
    }
    await Promise.all(added).finally(() => session.endSession());
    expect(await world.published()).toEqual(['commitTransaction']);
  });

  it('commits the writes of a second connection separately, as in SQL', async () => {
    const second = await connection.base.createConnection(world.server.url).asPromise();
    const audit = await counterOf(second).create({ _id: 2, n: 0 });
    const write = () => add().then(() => audit.set({ n: Number(audit.n) + 1 }).save());
    await expect(transact(() => write().then(decline))).rejects.toBe(declined);
    await transact(write).finally(() => second.close());
    expect(await Counter.find().sort('_id').lean()).toMatchObject([{ n: 1 }, { n: 2 }]);
  });

  it('repeats a transaction that has read a stream before its conflict', async () => {
    await Counter.insertMany([2, 3, 4].map((_id) => ({ _id, n: 0 })));
    await transact(async () => {
      const rows = (await connection.getClient().db().collection('counters').find().batchSize(2).stream().toArray()) as [{ n: number }];
      if (rows[0].n === 0) await service.database.outside(add);
      await Counter.updateOne({ _id: 1 }, { n: rows[0].n + rows.length });
    });
    expect(await value()).toBe(5);
  });

  it('transforms the stream of a cursor that has already been read, as versions 5 and 6 of the driver do', async () => {
    await transact(async () => {
      const cursor = connection.getClient().db().collection('counters').find();
      await cursor.hasNext();
      const stream: (options: object) => ReturnType<typeof cursor.stream> = cursor.stream.bind(cursor);
      expect(await stream({ transform: ({ n }: { n: number }) => `n=${n}` }).toArray()).toEqual(['n=0']);
    });
  });

  it('refuses transactions after the connection has been opened again, because its new client would not join', async () => {
    const reopened = connection.base.createConnection(world.server.url);
    const { app, database } = await world.start({ adapter: mongooseAdapter(reopened), relay: false });
    const first = reopened.getClient();
    await reopened.close();
    await reopened.openUri(world.server.url);
    await first.connect();
    await expect(database.transaction(decline)).rejects.toThrow('opened again');
    await app.close();
    await Promise.all([first.close(), reopened.close()]);
  });

  it('refuses to save a document again whose changes a rollback has lost', async () => {
    const counter = await Counter.findById(1).orFail();
    const save = () => counter.set({ n: 5 }).save();
    await transact(() => save().then(decline)).catch(ignore);
    await expect(transact(save)).rejects.toThrow('Load or create the document inside');
  });

  it('refuses to delete a document again that Mongoose believes to be deleted', async () => {
    const counter = await Counter.findById(1).orFail();
    await transact(() => counter.deleteOne().then(decline)).catch(ignore);
    await expect(transact(() => counter.deleteOne()).then(value)).rejects.toThrow('Load or create the document inside');
  });

  it('repeats a failed save only if the document has kept its changes', async () => {
    const failures = [declined];
    const schema = new connection.base.Schema({ _id: Number, n: { type: Number, max: 1000 } });
    schema.post('save', () => (failures.pop() === undefined ? Promise.resolve() : decline()));
    const counter = await connection.model('Audited', schema, 'counters').findById(1).orFail();
    const save = (n: number) => transact(() => counter.set({ n }).save());
    await expect(save(1001)).rejects.toThrow('validation failed');
    await expect(save(5)).rejects.toBe(declined);
    await expect(save(5).then(value)).rejects.toThrow('Load or create the document inside');
  });

  it.each([
    ['is the first work', () => Promise.resolve()],
    ['follows a write', () => add()],
  ])('names the remedy if an inner transaction that %s catches a duplicate key', async (_, before) => {
    const ended = transact(async () => {
      await before();
      await connection.transaction((session) => Counter.insertMany([{ _id: 2 }, { _id: 1 }], { session }).catch(ignore));
      await add();
    });
    await expect(ended).rejects.toThrow('Use an upsert');
  });

  it('repeats the calls that compete for one document, without using an attempt', async () => {
    await service.listen(async () => Counter.updateOne({ _id: 1 }, { n: Number(await value()) + 1 }).catch(ignore));
    await service.template.sendBatch(world.nextTopic, [1, 2, 3, 4, 5]);
    await world.published();
    expect(await value()).toBe(5);
  });

  it('shows no values in the reason of a failed operation', async () => {
    await Counter.create({ _id: 4711 });
    const failures: Promise<unknown>[] = [
      Counter.create({ _id: 4711 }),
      Counter.create({ _id: 2, n: 4711 }),
      Counter.findById('x4711').exec(),
      Counter.findOne({ n: 4711 }).orFail().exec(),
    ];
    expect(await Promise.all(failures.map((failure) => failure.catch(errorText)))).toEqual([
      'E11000 duplicate key error collection: app.counters index: _id_ dup key: ***',
      'validation failed: n is not valid (max)',
      '_id is not valid (Number)',
      'No document found for query ***',
    ]);
  });
}
