import type { Connection } from 'mongoose';
import { mongooseAdapter } from '../../../src/index.js';
import { backendContract } from '../../database/backend/backend.suite.js';
import { MongoWorld } from './mongo-world.js';
import { mongoose7, mongooseCode } from './mongoose.suite.js';

describe('the MongoDB backend on Mongoose 7', () => {
  let connection: Connection;
  afterAll(() => connection.close());
  const world = new MongoWorld();
  beforeAll(async () => void (connection = (await mongoose7()).createConnection(world.server.url)));
  backendContract((rocketmq) => world.start({ rocketmq, adapter: mongooseAdapter(connection) }));
  describe('with ordinary models', () => mongooseCode(world, mongoose7));

  it('sends the rows that were stored without a position, once they have been repaired as the manual describes', async () => {
    const { database, template } = await world.start({ adapter: mongooseAdapter(connection), relay: false });
    await database.transaction(() => template.sendBatch(world.topic, [1, 2]));
    const outbox = world.db.collection('rocketmq_outbox');
    await outbox.updateMany({}, { $set: { position: NaN }, $unset: { addedAt: 1 } });
    const rows = await outbox.find({ position: NaN }).hint({ $natural: 1 }).toArray();
    for (const [at, { _id }] of rows.entries()) await outbox.updateOne({ _id }, { $set: { position: at + 1, addedAt: new Date() } });
    await world.start({ adapter: mongooseAdapter(connection) });
    expect((await world.published()).sort()).toEqual([1, 2]);
  });

  it('repeats a transaction whose bulk write is waiting for a connection when the pool is cleared', async () => {
    const narrow = await connection.base.createConnection(world.server.url, { maxPoolSize: 1 }).asPromise();
    const { app, database } = await world.start({ adapter: mongooseAdapter(narrow), relay: false });
    const deposits = narrow.collection('deposits');
    await world.failCommands({ times: 1 }, { failCommands: ['distinct'], closeConnection: true });
    await database.transaction(async () => {
      await deposits.insertOne({});
      await Promise.all([database.outside(() => deposits.distinct('_id')), deposits.insertMany([{}])]);
    });
    expect(await deposits.countDocuments()).toBe(2);
    await app.close();
    await narrow.close();
  });

  it('fails a transaction once if its query exceeds socketTimeoutMS, and releases its locks', async () => {
    const impatient = connection.base.createConnection(world.server.url, { socketTimeoutMS: 5000 });
    const { app, database } = await world.start({ adapter: mongooseAdapter(impatient), relay: false });
    const tests = impatient.collection('tests');
    const count = () => tests.updateOne({}, { $inc: { calls: 1 } });
    await world.failCommands({ times: 1 }, { failCommands: ['distinct'], blockConnection: true, blockTimeMS: 600_000 });
    await expect(database.transaction(() => count().then(() => tests.distinct('_id')))).rejects.toMatchObject({
      name: 'MongoNetworkTimeoutError',
    });
    await count();
    expect(await tests.findOne({})).toMatchObject({ calls: 1 });
    await app.close();
    await impatient.close();
  });
});
