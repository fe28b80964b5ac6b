import { MongoClient, type MongoClientOptions } from 'mongodb';
import { itInLongSet } from '../../../../rocketmq-core/test/kit/sizes.js';
import { mongodbAdapter } from '../../../src/index.js';
import type { MongoBackend } from '../../../src/database/mongodb/mongo-backend.js';
import { BACKEND_TOKEN } from '../../../src/rocketmq.tokens.js';
import type { MongoWorld } from './mongo-world.js';

const STRICT = { serverApi: { version: '1', strict: true, deprecationErrors: true } } as const;

/** The module shares the application's client, whose options must not change what it promises. */
export function clientOptions(world: MongoWorld): void {
  const clients: MongoClient[] = [];
  afterAll(() => Promise.all(clients.map((client) => client.close())));

  async function start(options: MongoClientOptions) {
    const client = new MongoClient(world.server.url, options);
    clients.push(client);
    return { rows: client.db().collection('effects'), ...(await world.start({ adapter: mongodbAdapter(client), keepSentMs: 60_000 })) };
  }

  const handlesOnce = (options: MongoClientOptions) => async () => {
    const { rows, template, listen, health, warnings } = await start(options);
    const handler = async (value: number) => {
      await rows.insertMany([{ value }]);
      await rows.find().toArray();
      await template.send(world.topic, value);
    };
    await listen(handler, { idempotent: { key: String } });
    await template.sendBatch(world.nextTopic, [1, 1]);
    expect([await world.published(), await world.db.collection('effects').countDocuments(), warnings]).toEqual([[1], 1, []]);
    expect(await health()).toMatchObject({ status: 'up' });
  };

  it('handles a message once with the strict Stable API', handlesOnce({ ...STRICT, readPreference: 'nearest', useBigInt64: true }));
  itInLongSet('handles a message once with unacknowledged writes', handlesOnce({ w: 0, retryWrites: false, maxPoolSize: 1 }));
  itInLongSet(
    'handles a message once with other forms of values',
    handlesOnce({ raw: true, promoteValues: false, ignoreUndefined: true, pkFactory: { createPk: () => 'own' } }),
  );

  itInLongSet('repeats a transaction whose connection is silent, although the strict Stable API hides the running operations', async () => {
    const { app, rows, database } = await start(STRICT);
    const { server } = app.get<MongoBackend>(BACKEND_TOKEN).transactions;
    server.lifetimeMs = 1000;
    await world.failCommands({ times: 1 }, { failCommands: ['insert'], blockConnection: true, blockTimeMS: 600_000 });
    const sessions: unknown[] = [];
    const ended = database.transaction(({ id }) => (sessions.push(id), rows.insertOne({})), { timeoutMs: 45_000 });
    // The fail point cannot be turned off while it blocks an operation.
    await ended.finally(() => world.server.command({ killSessions: sessions }));
    expect(await rows.countDocuments()).toBe(1);
  });

  it('reads a write that only the primary has acknowledged, while an earlier write is still running', async () => {
    const { rows, database } = await start({ w: 1 });
    const [admin, failPoint] = [world.db.admin(), 'hangAfterCollectionInserts'];
    await database.transaction(() => rows.findOne());
    const { count } = await admin.command({ configureFailPoint: failPoint, mode: 'alwaysOn', data: { collectionNS: 'app.tests' } });
    const earlier = world.db.collection('tests').insertOne({});
    await admin.command({ waitForFailPoint: failPoint, timesEntered: Number(count) + 1, maxTimeMS: 60_000 });
    await rows.insertOne({});
    const resume = () => admin.command({ configureFailPoint: failPoint, mode: 'off' });
    const [found] = await Promise.all([database.transaction(() => rows.countDocuments().finally(resume)), earlier]);
    expect(found).toBe(1);
  });
}
