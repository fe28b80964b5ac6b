import type { AdminClient, ClientInstance, PushConsumerOptions } from '../../src/client/index.js';
import { UpdateConsumerOffset } from '../../src/protocol/index.js';
import { eventually } from '../../testing/eventually.js';
import { subscriptionTo, TestClient } from '../broker/broker-fixture.js';
import { Cluster, Inbox } from './cluster.js';

const queue = { topic: 'T', brokerName: 'broker-a', queueId: 0 };
let cluster: Cluster;
let client: ClientInstance;
let admin: AdminClient;

beforeEach(async () => {
  cluster = await Cluster.withFixedPort();
  client = await cluster.client({ instanceName: 'member' });
  const operator = await cluster.client({ instanceName: 'operator' });
  admin = operator.admin();
  await admin.topics.createOrUpdate({ topic: 'T', readQueueNums: 1, writeQueueNums: 1 });
  for (const groupName of ['G', 'Source']) await admin.groups.createOrUpdate({ groupName });
  const producer = operator.producer({ group: 'P' });
  await producer.start();
  for (let i = 0; i < 6; i += 1) await producer.send({ topic: 'T', body: 'x' });
});
afterEach(() => cluster.stop());

async function consume(options: Partial<PushConsumerOptions> = {}, failsBelow = 0) {
  const [done, failed] = [new Inbox<number>(), new Inbox<number>()];
  const consumer = client.pushConsumer({
    group: 'G',
    subscriptions: new Map([['T', '*']]),
    onMessage({ queueOffset }) {
      if (queueOffset >= failsBelow) return done.add(queueOffset);
      failed.add(queueOffset);
      throw new Error('the message is unreadable');
    },
    ...options,
  });
  await consumer.start();
  return { consumer, done, failed };
}

const untilCommitted = (offset: number) => eventually(async () => (await admin.offsets.consumerOffset('G', queue)) === offset);

async function restart(): Promise<void> {
  const listenPort = Number(cluster.broker().address.split(':')[1]);
  await cluster.stopBroker();
  await cluster.startBroker({ brokerName: 'broker-a', listenPort });
}

async function cloneOffset(offset: number): Promise<void> {
  await admin.offsets.commit('Source', queue, offset);
  await admin.offsets.clone('Source', 'G');
}

describe.each<[string, (offset: number) => Promise<unknown>]>([
  ['a reset', (offset) => admin.offsets.reset('G', 'T', { queue, offset })],
  ['a commit', (offset) => admin.offsets.commit('G', queue, offset)],
  ['a clone', cloneOffset],
])('%s by an administrator', (_, moveTo) => {
  it('replaces the pending reset of a stopped group', async () => {
    await admin.offsets.reset('G', 'T');
    await moveTo(4);
    expect(await (await consume()).done.until(2)).toEqual([4, 5]);
  });

  it('makes a running group repeat its messages once', async () => {
    const { done } = await consume();
    await untilCommitted(6);
    await moveTo(4);
    await untilCommitted(6);
    expect(done.items.slice(6)).toEqual([4, 5]);
  });

  it.each(['lost its connection', 'missed a restart'])('is not undone by the only member, which has %s', async (absence) => {
    const { address } = cluster.broker();
    const [before, after] = [new TestClient(() => address, 'away', []), new TestClient(() => address, 'away', [])];
    try {
      await before.subscribe('G', subscriptionTo('T'));
      await before.pull('T', 0, { consumerGroup: 'G' });
      if (absence === 'missed a restart') await restart();
      await before.close();
      await eventually(async () => (await admin.groups.connections('G', address)) === undefined);
      await moveTo(4);
      await after.call(UpdateConsumerOffset, { consumerGroup: 'G', topic: 'T', queueId: 0, commitOffset: 6 });
      expect((await after.pull('T', 6, { consumerGroup: 'G' })).header.nextBeginOffset).toBe(4);
    } finally {
      await after.close();
    }
  });

  it('frees an ordered consumer whose cache is full of failing messages', async () => {
    const { done, failed } = await consume({ orderly: true, pullBatchSize: 2, pullThresholdForQueue: 1 }, 5);
    await failed.until(2);
    await moveTo(5);
    expect(await done.until(1)).toEqual([5]);
  });
});

describe('a commit through the admin client of a lite pull consumer', () => {
  it('does not repeat the messages that the consumer has polled since', async () => {
    const consumer = client.litePullConsumer({ group: 'G', autoCommit: false });
    await consumer.start();
    await consumer.subscribe('T');
    expect(await consumer.poll(60_000)).toHaveLength(6);
    await client.admin().offsets.commit('G', queue, 2);
    const producer = client.producer({ group: 'P' });
    await producer.start();
    await producer.send({ topic: 'T', body: 'x' });
    expect((await consumer.poll(60_000)).map(({ queueOffset }) => queueOffset)).toEqual([6]);
    expect(await admin.offsets.consumerOffset('G', queue)).toBe(2);
  });
});

describe('a commit through the admin client of a POP consumer', () => {
  it('makes the group repeat its messages', async () => {
    const { done } = await consume({ loadBalancing: 'message', consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' });
    await untilCommitted(6);
    await client.admin().offsets.commit('G', queue, 4);
    expect((await done.until(8)).slice(6)).toEqual([4, 5]);
  });
});

describe('a reset', () => {
  it('reaches a full consumer that was disconnected, also after another restart of the broker', async () => {
    const { done, failed } = await consume({ orderly: true, pullBatchSize: 2, pullThresholdForQueue: 1 }, 5);
    await failed.until(2);
    await restart();
    await admin.offsets.reset('G', 'T', { queue, offset: 5 });
    await restart();
    expect(await done.until(1)).toEqual([5]);
  });

  it('is not undone by the last commit of a lite pull consumer', async () => {
    const consumer = client.litePullConsumer({ group: 'G', autoCommit: false });
    await consumer.start();
    await consumer.subscribe('T');
    expect(await consumer.poll(60_000)).toHaveLength(6);
    await consumer.commit();
    await admin.offsets.reset('G', 'T', { to: 0 });
    expect(await consumer.poll(60_000)).toHaveLength(6);
    await consumer.shutdown();
    expect(await admin.offsets.consumerOffset('G', queue)).toBe(0);
  });

  it('does not affect an administrator who reads in the name of the group', async () => {
    await admin.offsets.reset('G', 'T');
    expect((await admin.messages.read(queue, 2, { group: 'G' })).messages).toHaveLength(4);
  });
});

describe('a mistyped name', () => {
  it('is reported instead of an empty result', async () => {
    const { offsets } = admin;
    for (const call of [() => offsets.reset('G', 'X'), () => offsets.clone('Source', 'G', { topic: 'X' })])
      await expect(call()).rejects.toThrow('topic X does not exist');
    for (const call of [() => offsets.reset('X', 'T'), () => offsets.clone('X', 'G')])
      await expect(call()).rejects.toThrow(/group X does not exist/i);
  });

  it.each([
    ['G', 'X', 'topic X'],
    ['X', undefined, 'consumer group X'],
  ])('is named in one warning when the lag of %s in %s is 0', async (group, topic, name) => {
    const warnings: string[] = [];
    const logger = { log: (level: string, text: string) => void (level === 'warn' && warnings.push(text)) };
    const { groups } = (await cluster.client({ instanceName: 'monitor', logger })).admin();
    expect([await groups.lag(group, topic), await groups.lag(group, topic)]).toEqual([0, 0]);
    expect(warnings).toEqual([`the lag is 0 because ${name} does not exist`]);
  });

  it('is not assumed for a new group, or for a topic that the group is waiting for', async () => {
    await consume({ subscriptions: new Map(Object.entries({ T: '*', Later: '*' })) });
    expect([await admin.groups.lag('Source'), await admin.groups.lag('G', 'Later')]).toEqual([0, 0]);
  });
});
