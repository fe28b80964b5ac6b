import type { ClientSession } from 'mongodb';
import mongoose, { type Connection } from 'mongoose';
import { seedsOf } from '../../../../rocketmq-core/test/kit/seeds.js';
import { SEARCH_TIMEOUT_MS, searches } from '../../../../rocketmq-core/test/kit/sizes.js';
import { mongodbAdapter, mongooseAdapter, rawCodec } from '../../../src/index.js';
import { applicationTransactions, type ApplicationTransaction } from '../../database/backend/application-transactions.suite.js';
import { inHelper, searchOwnership, type Way } from '../../database/backend/ownership-search.js';
import { instrumented } from '../../kit/instrumented.js';
import { signal } from '../../kit/listening.js';
import type { MongoWorld } from './mongo-world.js';

const declined = new Error('declined');

/** A transaction that is begun by hand is noticed once its code has used it after an await. */
const byHand = (connection: Connection, write: (session: ClientSession) => Promise<unknown>): ApplicationTransaction => ({
  isManual: true,
  async begin(work) {
    const session = await connection.startSession();
    session.startTransaction();
    try {
      await write(session);
      await write(session);
      await work();
      await session.commitTransaction();
    } finally {
      await session.endSession();
    }
  },
});

export function applicationSessions(world: MongoWorld): void {
  let connection: Connection;
  let Note: mongoose.Model<{ text?: string }>;
  beforeAll(async () => {
    connection = await mongoose.createConnection(world.server.url).asPromise();
    Note = connection.model('Note', new mongoose.Schema<{ text?: string }>({ text: String }));
    await Note.init();
  });
  afterAll(() => connection.close());

  applicationTransactions(async () => {
    const service = await world.start({ adapter: mongooseAdapter(connection) });
    const ways: ApplicationTransaction[] = [
      { isManual: false, begin: (work) => connection.transaction(work) },
      { isManual: false, begin: (work) => connection.getClient().withSession((session) => session.withTransaction(work)) },
      byHand(connection, (session) => new Note().save({ session })),
    ];
    return { ...service, ways, isFlat: true, published: () => world.published() };
  });

  it('refuses a transaction whose messages would fill the memory, whoever has opened it', async () => {
    const { database, template } = await world.start({ adapter: mongooseAdapter(connection) });
    const body = Buffer.alloc(1 << 20);
    const stream = async () => {
      for (let count = 0; count < 128; count += 1) await template.send(world.topic, body, { codec: rawCodec });
    };
    await expect(connection.transaction(stream)).rejects.toThrow(/128 MiB.*several transactions/);
    await expect(database.transaction(stream)).rejects.toThrow(/128 MiB.*several transactions/);
    expect(await world.published()).toEqual([]);
  });

  it.each([...seedsOf(searches.atomicity)])(
    'delivers the message of a generated program only if its write has committed, and loses none (seed %d)',
    async (seed) => {
      const { client, topic } = world;
      const writes = world.db.collection<{ id: string }>('writes');
      const writeIn = (session?: ClientSession) => (id: string) => writes.insertOne({ id }, session && { session });
      await writeIn()('first');
      const first = await world.start();
      // In a test, nothing waits for another instance to notice that the topic uses the outbox.
      await first.database.transaction(() => first.template.send(topic, 'first', { shardingKey: 'first' }));
      await world.published();
      const second = await world.start({ adapter: mongooseAdapter(connection) });
      const ways: Way[] = [
        { open: (work) => client.withSession((session) => session.withTransaction(() => work(writeIn(session)))), kind: 'callback' },
        inHelper(() => {
          const session = client.startSession();
          session.startTransaction();
          const end = (isCommit: boolean) =>
            (isCommit ? session.commitTransaction() : session.abortTransaction()).then(() => session.endSession());
          return Promise.resolve({ write: writeIn(session), end });
        }),
      ];
      const results = { written: () => writes.distinct('id'), published: () => world.published<string>() };
      const templates = [first.template, second.template] as const;
      expect(await searchOwnership({ topic, templates, outbox: first.outbox, ways, writeElsewhere: writeIn(), ...results }, seed)).toEqual(
        [],
      );
    },
    SEARCH_TIMEOUT_MS,
  );

  it('lets a send leave after the callback of withTransaction has ended its transaction', async () => {
    const { template, warnings } = await world.start();
    for (const end of ['commitTransaction', 'abortTransaction'] as const)
      await world.client.withSession((session) =>
        session.withTransaction(async () => {
          await world.client.db().collection('orders').findOne({}, { session });
          await session[end]();
          await template.send(world.topic, 1);
        }),
      );
    expect([await world.published(), warnings]).toEqual([[1, 1], []]);
  });

  it('does not withdraw a send that starts beside a transaction on a session that its caller holds', async () => {
    const { template, warnings } = await world.start();
    const [used, sent] = [signal(), signal()];
    const save = async (session: ClientSession) => {
      session.startTransaction();
      for (const n of [1, 2]) await world.client.db().collection('orders').findOne({ n }, { session });
      used.fire();
      await sent.fired;
      await session.abortTransaction();
    };
    const send = () => template.send(world.topic, 1);
    await world.client.withSession((session) => Promise.all([save(session), send(), used.fired.then(send).then(() => sent.fire())]));
    expect([await world.published(), warnings]).toEqual([[1, 1], []]);
  });

  it('sends once, and runs the hooks of each attempt, when withTransaction repeats its callback or its commit', async () => {
    const { database, template, warnings } = await world.start({ relay: { pollIntervalMs: 86_400_000 } });
    const ends: boolean[] = [];
    const work = async () => {
      await template.send(world.topic, 1);
      await database.afterCompletion((isCommitted) => ends.push(isCommitted));
    };
    const failures = [
      { failCommands: ['insert'], errorCode: 112, errorLabels: ['TransientTransactionError'] },
      { failCommands: ['commitTransaction'], errorCode: 64, errorLabels: ['UnknownTransactionCommitResult'] },
    ];
    for (const failure of failures) {
      await world.failCommands({ times: 1 }, failure);
      await world.client.withSession((session) => session.withTransaction(work));
    }
    expect([await world.published(), ends, warnings]).toEqual([[1, 1], [false, true, true], []]);
  });

  it('sends through outbox.add only after the commit of the session, and logs no warning', async () => {
    const { outbox, warnings } = await world.start();
    const inSession = (work: (session: ClientSession) => Promise<unknown>) =>
      world.client.withSession((session) => session.withTransaction(work));
    await expect(inSession((session) => outbox.add(session, world.topic, 1).then(() => Promise.reject(declined)))).rejects.toBe(declined);
    await inSession((session) => outbox.add(session, world.topic, 2));
    expect([await world.published(), warnings]).toEqual([[2], []]);
  });

  it('joins the operations of a client that @nestjs/observe has put behind a proxy', async () => {
    const { proxyOf, inRequest } = instrumented();
    const client = proxyOf(world.client);
    const { database, warnings } = await world.start({ adapter: mongodbAdapter(client) });
    const insert = (n: number) => inRequest(() => client.db().collection('orders').insertOne({ n }));
    await expect(database.transaction(() => insert(1).then(() => Promise.reject(declined)))).rejects.toBe(declined);
    await database.transaction(() => insert(2));
    expect([await world.db.collection('orders').distinct('n'), warnings]).toEqual([[2], []]);
  });
}
