import { jest } from '@jest/globals';
import { ReputLoop } from '../../src/store/dispatch/reput-loop.js';
import { Cluster } from './cluster.js';

let cluster: Cluster;

afterEach(() => {
  jest.restoreAllMocks();
  return cluster.stop();
});

it('shrinks a topic only after the delivery of a message that was stored, but not yet added to its queue', async () => {
  cluster = await Cluster.start();
  const client = await cluster.client();
  const admin = client.admin();
  const [topic, group] = ['Wide', 'Shrinkers'];
  const queue = { topic, brokerName: 'broker-a', queueId: 1 };
  await admin.topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
  const bodies: string[] = [];
  const onMessage = ({ body }: { body: Buffer }) => void bodies.push(String(body));
  await client.pushConsumer({ group, subscriptions: new Map([[topic, '*']]), persistConsumerOffsetIntervalMs: 20, onMessage }).start();
  await admin.offsets.commit(group, queue, 0);
  const producer = client.producer({ group: 'P' });
  await producer.start();

  const stalled = jest.spyOn(ReputLoop.prototype, 'commit').mockReturnValue();
  await producer.send({ topic, body: 'stored' }, { queue });
  const onWait = (what: string) => (what.startsWith('producers') ? undefined : stalled.mockRestore());
  await admin.procedures.shrink(topic, { queues: 1, settleMs: 300, pollMs: 100, onWait });
  expect(bodies).toEqual(['stored']);
});
