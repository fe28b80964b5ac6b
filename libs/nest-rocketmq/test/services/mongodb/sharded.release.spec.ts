import { MongoClient } from 'mongodb';
import { mongodbAdapter } from '../../../src/index.js';
import { backendContract } from '../../database/backend/backend.suite.js';
import { MongoWorld } from './mongo-world.js';

describe('the MongoDB backend on two shards behind two routers', () => {
  let clients: MongoClient[] = [];
  afterAll(() => Promise.all(clients.map((client) => client.close())));
  const world = new MongoWorld('sharded');
  const ordersOf = (client: MongoClient) => client.db().collection<{ _id: number }>('orders');
  beforeAll(async () => {
    clients = world.server.ports.map((port) => new MongoClient(`mongodb://127.0.0.1:${port}/app?w=majority`));
    await world.server.command({ shardCollection: 'app.orders', key: { _id: 'hashed' } });
  });

  backendContract((rocketmq) => world.start({ rocketmq }));

  it('shows a listener each order that another router has confirmed before the message was sent', async () => {
    const [writer, reader] = clients as [MongoClient, MongoClient];
    const { template, listen } = await world.start({ adapter: mongodbAdapter(reader), relay: false });
    const ids = Array.from({ length: 20 }, (_, id) => id);
    const found: unknown[] = [];
    await listen(async (_id) => (found[_id] = (await ordersOf(reader).findOne({ _id }))?._id));
    for (const _id of ids) {
      await ordersOf(writer).insertOne({ _id });
      await template.send(world.nextTopic, _id);
      await world.published();
    }
    expect(found).toEqual(ids);
  });

  it('lets slow queries finish, whichever router the watchdog asks', async () => {
    const { database } = await world.start({ relay: false });
    let calls = 0;
    const report = () => ((calls += 1), world.db.collection('tests').findOne({ $where: 'sleep(18000) || true' }));
    await Promise.all(Array.from({ length: 6 }, () => database.transaction(report)));
    expect(calls).toBe(6);
  });
});
