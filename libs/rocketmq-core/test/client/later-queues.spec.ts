import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClientInstance, ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster } from './cluster.js';

type Start = (client: ClientInstance, topic: string) => Promise<() => Promise<readonly ReceivedMessage[]>>;

let cluster: Cluster;
let own: ClientInstance;
let localOffsetStoreDir: string;

beforeAll(async () => {
  // With this ratio no queue counts as young, so the brokers do not choose the start themselves.
  cluster = await Cluster.start(['broker-a', 'broker-b'], { accessMessageInMemoryMaxRatio: 0 });
  own = await cluster.client();
  localOffsetStoreDir = mkdtempSync(join(tmpdir(), 'offsets-'));
});
afterAll(async () => {
  await cluster.stop();
  rmSync(localOffsetStoreDir, { recursive: true });
});

const AT_END = { consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET' } as const;
const subscriber = (topic: string) => ({ ...AT_END, group: topic, subscriptions: new Map([[topic, '*']]) });

const push =
  (options: object): Start =>
  async (client, topic) => {
    const got: ReceivedMessage[] = [];
    await client.pushConsumer({ ...subscriber(topic), ...options, localOffsetStoreDir, onMessage: (one) => void got.push(one) }).start();
    return () => Promise.resolve(got.splice(0));
  };

const litePull =
  (options: object): Start =>
  async (client, topic) => {
    const consumer = client.litePullConsumer({ ...AT_END, group: topic, ...options, localOffsetStoreDir });
    await consumer.subscribe(topic, '*');
    await consumer.start();
    return () => consumer.poll(100);
  };

const modes: Readonly<Record<string, Start>> = {
  push: push({}),
  orderly: push({ orderly: true }),
  broadcasting: push({ messageModel: 'BROADCASTING' }),
  shared: push({ loadBalancing: 'message' }),
  pull: litePull({}),
  'broadcasting-pull': litePull({ messageModel: 'BROADCASTING' }),
  async simple(client, topic) {
    const consumer = client.simpleConsumer({ ...subscriber(topic), invisibleTimeMs: 600_000 });
    await consumer.start();
    return () => consumer.receive({ timeoutMs: 100 });
  },
};

/** Fills a queue while consumers cannot see it, as happens until their next look at the route. */
async function fill(topic: string, brokerName: string, queueId: number, bodies: readonly string[]): Promise<void> {
  const { topics } = own.admin();
  const hidden = queueId === 0 ? { readQueueNums: 1, perm: 2 } : { readQueueNums: queueId };
  await topics.createOrUpdate({ topic, writeQueueNums: queueId + 1, ...hidden }, { brokerName });
  const sender = await cluster.client();
  const producer = sender.producer({ group: 'P' });
  await producer.start();
  for (const body of bodies) await producer.send({ topic, body }, { queue: { topic, brokerName, queueId } });
  await sender.shutdown();
  await topics.createOrUpdate({ topic, writeQueueNums: queueId + 1, readQueueNums: queueId + 1, perm: 6 }, { brokerName });
}

describe.each(Object.entries(modes))('a running consumer (%s)', (mode, start) => {
  async function run(topic: string) {
    const client = await cluster.client({ pollNameServerIntervalMs: 100 });
    const [take, bodies] = [await start(client, topic), [] as string[]];
    return async (last: readonly string[]) => {
      await eventually(async () => {
        bodies.push(...(await take()).map(({ body }) => body.toString()));
        return last.every((body) => bodies.includes(body));
      });
      await client.shutdown(0);
      return bodies.sort();
    };
  }

  it('reads a new queue and the queue of a new broker from their start, but not what it found at its own start', async () => {
    const topic = `grows-${mode}`;
    await fill(topic, 'broker-a', 0, ['old-1', 'old-2']);
    const received = await run(topic);
    await fill(topic, 'broker-a', 1, ['a-1', 'a-2']);
    await fill(topic, 'broker-b', 0, ['b-1', 'b-2']);
    expect(await received(['a-2', 'b-2'])).toEqual(['a-1', 'a-2', 'b-1', 'b-2']);
  });

  it('reads a new topic from its start', async () => {
    const topic = `appears-${mode}`;
    const received = await run(topic);
    await fill(topic, 'broker-a', 0, ['1', '2']);
    expect(await received(['2'])).toEqual(['1', '2']);
  });
});

it('lets a broadcasting consumer read a queue from its start that was added while the consumer was stopped', async () => {
  const topic = 'grows-meanwhile';
  const receiveUntil = async (last: string, send: () => Promise<void>) => {
    const client = await cluster.client({ pollNameServerIntervalMs: 100 });
    const [take, bodies] = [await push({ messageModel: 'BROADCASTING' })(client, topic), [] as string[]];
    await send();
    await eventually(async () => {
      bodies.push(...(await take()).map(({ body }) => body.toString()));
      return bodies.includes(last);
    });
    await client.shutdown();
    return bodies.sort();
  };
  await receiveUntil('first', () => fill(topic, 'broker-a', 0, ['first']));
  await fill(topic, 'broker-b', 0, ['b-1', 'b-2']);
  expect(await receiveUntil('b-2', () => Promise.resolve())).toEqual(['b-1', 'b-2']);
});
