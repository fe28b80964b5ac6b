import { ClientInstance, type ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { laggingGroup, resetDirectionSuite } from '../client/reset-direction.suite.js';
import { apache, type Cluster } from './clusters.js';

describe.each([apache('5.5.1'), apache('4.9.7')])('a reset at $title', (server) => {
  let cluster: Cluster;
  let client: ClientInstance;

  beforeAll(async () => {
    cluster = await server.start();
    client = new ClientInstance({ namesrvAddr: cluster.nameServers, mqClientApiTimeoutMs: 20_000 });
    await client.start();
  }, 240_000);

  afterAll(async () => {
    await client.shutdown(1000);
    await cluster.stop();
  }, 240_000);

  resetDirectionSuite(() => client, 'apache', 2000);

  it('takes a running group back to the first of the messages that have one store time', async () => {
    const { offsets } = client.admin();
    const { queues, producer } = await laggingGroup(client, 'batch');
    await producer.sendBatch(
      Array.from({ length: 20 }, () => ({ topic: 'batch', body: 'x', tags: 'batch' })),
      { queue: queues[0] },
    );
    const received: ReceivedMessage[] = [];
    const onMessage = (message: ReceivedMessage) => void (message.tags === 'batch' && received.push(message));
    await client.pushConsumer({ group: 'batch', subscriptions: new Map([['batch', '*']]), onMessage }).start();
    await eventually(async () => (await offsets.consumerOffset('batch', queues[0])) === 24);
    await offsets.reset('batch', 'batch', { to: received[0]!.storeTimestamp, direction: 'backward' });
    await eventually(() => received.length === 40);
    expect(new Set(received.slice(20).map(({ queueOffset }) => queueOffset)).size).toBe(20);
  }, 240_000);
});
