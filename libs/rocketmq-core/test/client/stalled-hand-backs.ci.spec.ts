import { Broker } from '../../src/broker/index.js';
import type { ConsumeResult } from '../../src/client/index.js';
import { sleep, SystemClock } from '../../src/runtime/index.js';
import { eventually, MemoryFileSystem } from '../../testing/index.js';
import { Cluster } from './cluster.js';

/** Longer than the broker's `syncFlushTimeout` and the consumer's timeout. */
const STALL_MS = 6500;
const RESULTS: Readonly<Record<string, ConsumeResult>> = {
  rejected: { deadLetter: true },
  explained: { deadLetter: true, reason: 'no card' },
  retried: { retry: true, delayLevel: 1 },
  timed: { retry: true, delayMs: 1234 },
};

it('makes one retry or dead letter of each message that fails while the disk stalls', async () => {
  const [cluster, files] = [await Cluster.start([]), new MemoryFileSystem()];
  const place = { listenPort: 0, namesrvAddr: cluster.namesrvAddr, storePathRootDir: '/store', mappedFileSizeCommitLog: 8 << 20 };
  const broker = new Broker({ config: { ...place, flushDiskType: 'SYNC_FLUSH' }, files });
  await broker.start();
  try {
    const client = await cluster.client();
    const admin = client.admin();
    for (const topic of ['orders', '%RETRY%billing', '%DLQ%billing'])
      await admin.topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    for (const body of Object.keys(RESULTS)) await producer.send({ topic: 'orders', body });
    const [calls, stalled] = [[] as string[], Promise.withResolvers<void>()];
    const consumer = client.pushConsumer({
      group: 'billing',
      subscriptions: new Map([['orders', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: async ({ body, reconsumeTimes }) => {
        calls.push(String(body));
        await stalled.promise;
        return reconsumeTimes === 0 ? RESULTS[String(body)] : undefined;
      },
    });
    await consumer.start();
    await eventually(() => calls.length === 4);
    const release = files.holdSyncs();
    stalled.resolve();
    await sleep(new SystemClock(), STALL_MS).then(release);
    await eventually(async () => calls.length >= 6 && (await admin.groups.lag('billing')) === 0);
    const [letters] = await client.deadLetters().list(['billing']);
    expect([letters?.pending, calls.slice(4).sort()]).toEqual([2, ['retried', 'timed']]);
  } finally {
    await cluster.stop();
    await broker.stop(1000);
  }
}, 60_000);
