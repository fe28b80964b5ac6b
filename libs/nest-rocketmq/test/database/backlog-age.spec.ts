import { eventually } from 'rocketmq-core/internal/testing';
import { Cluster } from '../../../rocketmq-core/test/client/cluster.js';
import type { RocketMQConnection } from '../../src/connection/rocketmq.connection.js';
import { backlogAgeMs } from '../../src/database/sql/tables/backlog-age.js';

describe('the purge of idempotency keys', () => {
  let cluster: Cluster;
  beforeAll(async () => (cluster = await Cluster.start(['a'])));
  afterAll(() => cluster.stop());

  it('waits for the backlog of a listener that has been rolled back, until its subscription is removed', async () => {
    const client = await cluster.client();
    const connection = { unwrap: () => client, clock: Date } as unknown as RocketMQConnection;
    const listen = async (topic: string) => {
      await client.admin().topics.createOrUpdate({ topic });
      const consumer = client.pushConsumer({ group: 'billing', subscriptions: new Map([[topic, '*']]), onMessage: () => undefined });
      await consumer.start();
      return consumer;
    };
    await (await listen('refunds')).shutdown();
    await listen('orders');
    expect(await backlogAgeMs(connection, 'billing')).toBe(0);
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    await producer.send({ topic: 'refunds', body: '1' });
    expect(await backlogAgeMs(connection, 'billing')).toBe(Infinity);
    await client.admin().subscriptions.remove('billing', 'refunds');
    await eventually(async () => (await backlogAgeMs(connection, 'billing')) === 0);
  });
});
