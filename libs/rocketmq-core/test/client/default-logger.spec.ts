import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { format } from 'node:util';
import { jest } from '@jest/globals';
import { Cluster } from './cluster.js';

it('writes a dropped broadcast to stderr if the client has no logger', async () => {
  const line = Promise.withResolvers<string>();
  const error = jest.spyOn(console, 'error').mockImplementation((...args: unknown[]) => line.resolve(format(...args)));
  const localOffsetStoreDir = mkdtempSync(join(tmpdir(), 'offsets-'));
  const cluster = await Cluster.start();
  try {
    const client = await cluster.client({ logger: undefined });
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    const { messageId } = await producer.send({ topic: 'prices', body: 'secret' });
    const consumer = client.pushConsumer({
      group: 'caches',
      messageModel: 'BROADCASTING',
      localOffsetStoreDir,
      subscriptions: new Map([['prices', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: () => ({ retry: true }),
    });
    await consumer.start();
    expect(await line.promise).toBe(`RocketMQ: a broadcast message failed and was dropped {"group":"caches","messageId":"${messageId}"}`);
  } finally {
    await cluster.stop();
    error.mockRestore();
    rmSync(localOffsetStoreDir, { recursive: true });
  }
});
