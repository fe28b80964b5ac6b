import type { ClientInstance, ResetOptions } from '../../src/client/index.js';
import { InvokeBrokerToResetOffset } from '../../src/protocol/index.js';
import { eventually } from '../../testing/eventually.js';
import { TestClient } from '../broker/broker-fixture.js';
import { Cluster, Inbox } from './cluster.js';
import { receiveAll } from './message-sharing.suite.js';
import { laggingGroup, resetDirectionSuite } from './reset-direction.suite.js';

let cluster: Cluster;
let client: ClientInstance;

function useCluster(useServerSideResetOffset: boolean, accessMessageInMemoryMaxRatio = 40): void {
  beforeAll(async () => {
    cluster = await Cluster.start(['broker-a'], { useServerSideResetOffset, accessMessageInMemoryMaxRatio });
    client = await cluster.client();
  });
  afterAll(() => cluster.stop());
}

const subscriber = (name: string) => ({ group: name, subscriptions: new Map([[name, '*']]) });

describe('the direction of a reset at a broker that passes it to the consumers', () => {
  useCluster(false);
  resetDirectionSuite(() => client, 'passed');
});

describe('a backward reset in old queues, which a new group would start at their end', () => {
  useCluster(true, 0);

  it('is refused until the group has an offset', async () => {
    const { offsets, groups } = client.admin();
    const { to, queues } = await laggingGroup(client, 'old');
    await groups.createOrUpdate({ groupName: 'new' });
    const backward = { to, direction: 'backward' } as const;
    const refusal = 'group new has no offsets in old yet';
    await expect(offsets.previewReset('new', 'old', backward)).rejects.toThrow(refusal);
    await expect(offsets.reset('new', 'old', backward)).rejects.toThrow(refusal);
    const mqadmin = new TestClient(() => cluster.broker().address, 'mqadmin', []);
    const { remark } = await mqadmin.call(InvokeBrokerToResetOffset, { topic: 'old', group: 'new', timestamp: to, isForce: false });
    await mqadmin.close();
    expect(remark).toContain(refusal);
    await offsets.commit('new', queues[0], 4);
    await offsets.reset('new', 'old', backward);
    expect(await Promise.all(queues.map((queue) => offsets.consumerOffset('new', queue)))).toEqual([2, undefined]);
  });
});

describe('the direction of a reset', () => {
  useCluster(true);
  resetDirectionSuite(() => client, 'stored');

  it('is backward for mqadmin without force, unless it names an offset', async () => {
    const { to, positions } = await laggingGroup(client, 'java');
    const mqadmin = new TestClient(() => cluster.broker().address, 'mqadmin', []);
    const header = { topic: 'java', group: 'java', timestamp: to, isForce: false };
    await mqadmin.call(InvokeBrokerToResetOffset, header);
    expect(await positions()).toEqual([2, 1]);
    await mqadmin.call(InvokeBrokerToResetOffset, { ...header, queueId: 1, offset: 3 });
    expect(await positions()).toEqual([2, 3]);
    await mqadmin.close();
  });

  it('repeats the finished messages behind a leased one, and keeps that lease', async () => {
    const { offsets, groups } = client.admin();
    const { to } = await laggingGroup(client, 'leased');
    const consumer = client.simpleConsumer({ ...subscriber('leased'), invisibleTimeMs: 3_600_000 });
    await consumer.start();
    const [leased, ...others] = (await receiveAll(consumer, 3)).sort((a, b) => a.queueOffset - b.queueOffset);
    for (const message of others) await consumer.ack(message);
    const queue = leased!.queue;
    await expect(offsets.reset('leased', 'leased', { to, queue })).rejects.toMatchObject({ field: 'direction' });
    const backward = { to, queue, direction: 'backward' } as const;
    expect(await offsets.previewReset('leased', 'leased', backward)).toMatchObject({ repeated: 2, skipped: 0 });
    await offsets.reset('leased', 'leased', backward);
    const repeated = await receiveAll(consumer, 2);
    expect(repeated.map(({ queueOffset }) => queueOffset).sort()).toEqual([2, 3]);
    for (const message of repeated) await consumer.ack(message);
    expect(await groups.lag('leased', 'leased')).toBe(1);
    await consumer.ack(leased!);
    expect(await groups.lag('leased', 'leased')).toBe(0);
  });

  it('repeats the finished messages behind one that a consumer is still handling', async () => {
    const { to } = await laggingGroup(client, 'slow');
    const [seen, release] = [new Inbox<number>(), new Inbox<true>()];
    const onMessage = async ({ queue, queueOffset }: { queue: { queueId: number }; queueOffset: number }) => {
      if (queue.queueId === 1) seen.add(queueOffset);
      if (queueOffset === 1) await release.until(1);
    };
    await client.pushConsumer({ ...subscriber('slow'), onMessage }).start();
    await seen.until(3);
    await client.admin().offsets.reset('slow', 'slow', { to, direction: 'backward' });
    expect((await seen.until(6)).toSorted()).toEqual([1, 1, 2, 2, 3, 3]);
    release.add(true);
  });

  it('previews the retries that outlive a skip', async () => {
    const { offsets, groups } = client.admin();
    await laggingGroup(client, 'failing');
    const consumer = client.pushConsumer({ ...subscriber('failing'), onMessage: () => ({ retry: true, delayLevel: 18 }) });
    await consumer.start();
    await eventually(async () => (await groups.lag('failing', 'failing')) === 0);
    await consumer.shutdown();
    expect(await offsets.previewReset('failing', 'failing')).toMatchObject({ skipped: 0, waitingRetries: 3 });
    expect(await offsets.previewReset('failing', 'failing', { to: 0 })).toMatchObject({ waitingRetries: 0 });
  });

  it('is refused for a broadcasting group, whose offsets the broker does not know', async () => {
    const { offsets } = client.admin();
    const { to } = await laggingGroup(client, 'caches');
    await client.pushConsumer({ ...subscriber('caches'), messageModel: 'BROADCASTING', onMessage: () => undefined }).start();
    await expect(offsets.reset('caches', 'caches', { to, direction: 'backward' })).rejects.toThrow('broadcasting group caches');
    expect(await offsets.reset('caches', 'caches', { to: 0 })).toHaveLength(2);
  });

  it('reports a mistyped group, queue or offset, although a backward reset would move nothing', async () => {
    const { offsets } = client.admin();
    const { to, queues } = await laggingGroup(client, 'typos');
    const reset = (group: string, options: ResetOptions) => offsets.reset(group, 'typos', { ...options, direction: 'backward' });
    await expect(reset('typo', { to })).rejects.toThrow('group typo does not exist');
    await expect(reset('typos', { to, queue: { ...queues[0], queueId: 7 } })).rejects.toMatchObject({ field: 'queue' });
    await expect(reset('typos', { queue: queues[0], offset: 99 })).rejects.toMatchObject({ field: 'offset' });
  });

  it.each([{ direction: 'back' }, { direction: 'forward', force: false }])('refuses %j', async (options) => {
    await expect(client.admin().offsets.reset('G', 'T', options as ResetOptions)).rejects.toMatchObject({ field: 'direction' });
  });
});
