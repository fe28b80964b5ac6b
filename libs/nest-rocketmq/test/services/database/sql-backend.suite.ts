import { RocketMQConnection } from '../../../src/index.js';
import { SqlIdempotencyStore } from '../../../src/sql/second-database/index.js';
import { Destinations } from '../../../src/outbox/destinations.js';
import { OutboxTable } from '../../../src/sql/tables/outbox-table.js';
import { TransactionRunner } from '../../../src/sql/runner/transaction-runner.js';
import { backendContract } from '../../backend/backend.suite.js';
import { dueMessages } from './due-messages.js';
import type { World } from './world.js';

export function sqlBackend(world: World): void {
  describe('the SQL backend', () => {
    backendContract(async (rocketmq) => {
      // This relay never polls during a test, so each commit has to wake it.
      const { app, warnings } = await world.start({ rocketmq, relay: { pollIntervalMs: 86_400_000 } });
      return { app, warnings, testing: world.testing, topic: world.topic, nextTopic: world.nextTopic };
    });

    it('stores joined sends under other destinations than the messages of outbox.add', async () => {
      const { app, database, template, outbox } = await world.start({ relay: false });
      await database.transaction((tx) => Promise.all([template.send(world.topic, 1), outbox.add(tx, world.topic, 2)]));
      const scope = { destinations: new Destinations(app.get(RocketMQConnection)).own, nowMs: 0 };
      const table = new OutboxTable(new TransactionRunner(world.library.adapter), 'rocketmq_outbox');
      const due = await table.withLease((lease) => dueMessages(lease, scope));
      expect(due?.map(({ body }) => String(body))).toEqual(['2']);
    });

    it('warns that a SqlIdempotencyStore has no outbox', async () => {
      const { template, warnings } = await world.start();
      const store = new SqlIdempotencyStore({ adapter: world.library.adapter });
      await store.run(
        { group: 'billing', key: 'a', ttlMs: 60_000, leaseMs: 60_000 },
        async () => void (await template.send(world.topic, 1)),
      );
      expect(await world.published()).toEqual([1]);
      expect(warnings.join()).toContain('which has no outbox');
    });
  });
}
