import { ClientInstance } from '../../src/client/index.js';
import { apache, type Cluster } from './clusters.js';

const ROUNDS = 1000;

describe('a lite pull consumer at Apache 5.5.1', () => {
  let cluster: Cluster;
  let client: ClientInstance;

  beforeAll(async () => {
    cluster = await apache('5.5.1').start();
    client = new ClientInstance({ namesrvAddr: cluster.nameServers });
    await client.start();
  }, 240_000);
  afterAll(() => client.shutdown().finally(() => cluster.stop()), 240_000);

  it('keeps an explicit commit that directly follows an automatic one', async () => {
    const [topic, group] = ['orders', 'billing'];
    const { topics, groups } = client.admin();
    await topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 }, 'all');
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    for (let sent = 0; sent < ROUNDS; sent += 1) await producer.send({ topic, body: 'x' });
    const consumer = client.litePullConsumer({ group, autoCommitIntervalMs: 10, consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' });
    await consumer.subscribe(topic);
    await consumer.start();
    const undone: number[] = [];
    for await (const { queueOffset } of consumer) {
      await consumer.commit();
      const left = ROUNDS - queueOffset - 1;
      if ((await groups.lag(group, topic)) !== left) undone.push(queueOffset);
      if (left === 0) break;
    }
    expect(undone).toEqual([]);
  });
});
