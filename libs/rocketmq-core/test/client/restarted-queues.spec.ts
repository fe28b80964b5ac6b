import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from '../../testing/eventually.js';
import { Cluster } from './cluster.js';

it.each([3, 5])('readers go back to 0 when a broker that had 3 messages returns with %i others', async (count) => {
  const cluster = await Cluster.withFixedPort();
  const storePathRootDir = mkdtempSync(join(tmpdir(), 'rocketmq-empty-'));
  const fill = async (name: string, length: number) => {
    const sender = await cluster.client();
    await sender.admin().topics.createOrUpdate({ topic: 'orders', readQueueNums: 1, writeQueueNums: 1 }, 'all');
    const producer = sender.producer({ group: 'shop' });
    await producer.start();
    const bodies = Array.from({ length }, (_, at) => `${name}-${at}`);
    for (const body of bodies) await producer.send({ topic: 'orders', body });
    return bodies;
  };
  try {
    const before = await fill('old', 3);
    const client = await cluster.client();
    const [pushed, polled]: [string[], string[]] = [[], []];
    await client
      .pushConsumer({
        group: 'push',
        subscriptions: new Map([['orders', '*']]),
        onMessage: ({ body }) => void pushed.push(body.toString()),
      })
      .start();
    const lite = client.litePullConsumer({ group: 'lite' });
    await lite.subscribe('orders');
    await lite.start();
    const haveAll = (length: number) =>
      eventually(async () => {
        polled.push(...(await lite.poll(100)).map(({ body }) => body.toString()));
        return pushed.length >= length && polled.length >= length;
      });
    await haveAll(3);
    // Lets the clock move, so that the next messages are younger.
    await lite.poll(10);
    const listenPort = Number(cluster.broker().address.split(':').at(-1));
    await cluster.stopBroker();
    await cluster.startBroker({ brokerName: 'broker-a', listenPort, storePathRootDir });
    const all = [...before, ...(await fill('new', count))];
    await haveAll(all.length);
    expect({ pushed, polled }).toEqual({ pushed: all, polled: all });
  } finally {
    await cluster.stop();
    rmSync(storePathRootDir, { recursive: true, force: true });
  }
});
