// `test/services` runs these contracts, and more, on databases and Redis.
import 'reflect-metadata';
import { Ctx, Payload } from '@nestjs/microservices';
import { eventually } from 'rocketmq-core/internal/testing';
import type { BatchStore } from '../../src/receiving/idempotency/batch-store.js';
import {
  Ack,
  Idempotent,
  MemoryIdempotencyStore,
  Reject,
  RocketMQContext,
  RocketMQListener,
  RocketMQListenerRegistry,
} from '../../src/index.js';
import { batchFailures, batchKeys, batchLeases, batchListener } from './idempotent-batches.suite.js';
import { Arrivals, Cluster, signal } from '../kit/listening.js';
import { useMemoryScenes } from '../kit/stand-in-application.js';

describe('an idempotent batch listener with its keys in memory', () => {
  const sceneWith = useMemoryScenes();
  for (const contract of [batchKeys, batchFailures, batchLeases]) contract(sceneWith);

  it('lets no more messages wait for the store than the rate limit allows at once', async () => {
    const [freed, waiting, unhindered] = [signal(), new Array<number>(), new Arrivals<unknown>()];
    const wait = (count: number) => (waiting.push(count), freed.fired);
    const store: BatchStore = {
      run: (_entry, work) =>
        wait(1)
          .then(() => work())
          .then(() => 'ran'),
      claimBatch: async (entries, work) => void (await wait(entries.length).then(() => work(() => 'claimed'))),
    };
    const { register, template, topic, writeAll, effects, app } = await batchListener(await sceneWith(store));
    const values = [1, 2, 3, 4, 5, 6, 7, 8, 9];
    const rateLimit = { messages: 5, perMs: 20 };
    await template.sendBatch(topic, values);
    await register(writeAll, { batch: { size: 3 }, rateLimit });
    await eventually(() => waiting.length > 0);
    // A later listener with the same limit shows that there was time for all messages.
    const free = { id: 'free', topic, group: 'free', consumeFrom: 'first', rateLimit } as const;
    await app.get(RocketMQListenerRegistry).register({ ...free, handler: (value) => unhindered.add(value) });
    await unhindered.atLeast(values.length);
    const waitingCount = waiting.reduce((sum, count) => sum + count);
    freed.fire();
    await eventually(async () => (await effects()).length === values.length);
    expect(waitingCount).toBe(5);
  });
});

describe('an idempotent batch listener on a controller', () => {
  let cluster: Cluster;
  beforeAll(async () => void (cluster = await Cluster.start()));
  afterAll(() => cluster.stop());

  it('leaves known keys out, splits a batch that throws, and stores only the keys of consumed messages', async () => {
    const calls = new Arrivals<string>();
    class Listener {
      @Idempotent({ store: new MemoryIdempotencyStore(), key: String })
      @RocketMQListener({ topic: 'bulk', group: 'bulk', consumeFrom: 'first', batch: { size: 4 }, concurrency: 1, maxReconsumeTimes: 0 })
      take(@Payload() values: number[], @Ctx() context: RocketMQContext) {
        calls.add(
          `${values.join('')} ${context
            .getMessages()
            .map(({ body }) => body.toString())
            .join('')}`,
        );
        if (values.includes(5)) throw new Error('failed');
        return values.map((value) => (value === 3 ? Reject() : Ack));
      }
    }
    await cluster.createTopic('bulk', 1);
    await cluster.send('bulk', [...'121324564367']);
    const app = await cluster.microservice(Listener);
    await calls.atLeast(6);
    await app.close();
    expect(calls.items).toEqual(['123 123', '456 456', '4 4', '5 5', '6 6', '37 37']);
  });
});
