import { eventually } from '../../testing/eventually.js';
import { Cluster } from './cluster.js';

describe('a reset without a direction that cannot read all queues', () => {
  let cluster: Cluster;
  beforeAll(async () => (cluster = await Cluster.start(['a', 'b'])));
  afterAll(() => cluster.stop());

  it('skips nothing, because the unread queues may be those that it is meant to replay', async () => {
    const client = await cluster.client();
    const { offsets, topics, groups } = client.admin();
    await topics.createOrUpdate({ topic: 'refunds', readQueueNums: 1, writeQueueNums: 1 });
    await groups.createOrUpdate({ groupName: 'billing' });
    const queue = { topic: 'refunds', brokerName: 'a', queueId: 0 };
    await eventually(async () => (await topics.route('refunds'))?.brokerDatas.length === 2);
    const producer = client.producer({ group: 'P' });
    await producer.start();
    await producer.send({ topic: 'refunds', body: 'waits' }, { queue });
    await eventually(async () => (await offsets.max(queue)) === 1);
    await offsets.commit('billing', queue, 0);

    const to = Date.now() + 1000;
    const refusal = { field: 'direction', message: expect.stringContaining('could not be read, and would skip 1') as unknown };
    await expect(offsets.resetTopics('billing', ['unreadable', 'refunds'], { to })).rejects.toMatchObject(refusal);
    await cluster.stopBroker('b');
    await expect(offsets.reset('billing', 'refunds', { to })).rejects.toMatchObject(refusal);
    expect(await offsets.consumerOffset('billing', queue)).toBe(0);
    expect(await offsets.reset('billing', 'refunds', { to, brokerNames: ['a'] })).toEqual([[queue, 1]]);
  });
});
