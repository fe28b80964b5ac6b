import mongoose from 'mongoose';
import { eventually } from 'rocketmq-core/internal/testing';
import { mongooseAdapter } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import { MongoWorld } from '../mongodb/mongo-world.js';

const ORDERS = Array.from({ length: 120 }, (_, order) => order);

describe('an election among three MongoDB servers', () => {
  const world = new MongoWorld(3);

  // When a connection closes, the driver clears its pool, and fails the operations that were waiting for a connection.
  it.each([
    [
      'closes connections',
      () => world.failCommands({ times: 12 }, { failCommands: ['commitTransaction', 'insert'], closeConnection: true }),
    ],
    ['steps down', () => world.server.stepDown()],
    ['is killed', () => world.server.killPrimary()],
  ])('uses no attempt of a running or a waiting message when the primary %s', async (_, fail: () => Promise<unknown>) => {
    const connection = await mongoose.createConnection(world.server.url).asPromise();
    const charges = connection.model('Charge', new mongoose.Schema({ order: Number, isPaid: Boolean }));
    await charges.init();
    const { app, template, listen, testing, topic, nextTopic } = await world.start({ adapter: mongooseAdapter(connection) });
    const [busy, failed] = [signal(), signal()];
    let calls = 0;
    try {
      await template.sendBatch(nextTopic, ORDERS);
      await listen(async (order) => {
        const call = (calls += 1);
        await charges.insertMany([{ order }]);
        // Some calls wait with an open transaction, and the fault meets the others wherever they are.
        if (call === 20) busy.fire();
        if (call >= 20 && call % 4 === 0) await failed.fired;
        for (const charge of await charges.find({ order })) await charge.set({ isPaid: true }).save();
        await template.send(topic, order);
      });
      await busy.fired.then(fail).finally(failed.fire);
      const payloads = async (of: string) => new Set((await testing.published(of)).map(({ payload }) => payload));
      const count = async () => (await payloads(topic)).size + (await payloads(`%DLQ%${nextTopic}`)).size;
      await eventually('the end of all orders', count, (ended) => ended >= ORDERS.length, { pauseMs: 500 });
      expect(await testing.published(`%DLQ%${nextTopic}`)).toEqual([]);
      expect(await charges.find().sort('order').lean()).toMatchObject(ORDERS.map((order) => ({ order, isPaid: true })));
      expect(calls).toBeGreaterThan(ORDERS.length);
    } finally {
      await app.close();
      await connection.close();
    }
  });
});
