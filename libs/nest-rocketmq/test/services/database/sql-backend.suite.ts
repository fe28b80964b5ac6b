import { RocketMQConnection, RocketMQDeadLetters } from '../../../src/index.js';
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

    it('skips the replay of a message whose key has an optional part, but not another message with that key', async () => {
      const service = await world.start();
      const { app, template } = service;
      const handled: number[] = [];
      let stamp = 0;
      await template.send(world.topic, 1);
      await service.listen(world.nextTopic, (value) => void handled.push(value), { idempotent: { key: () => 'order-7-undefined' } });
      for (const revision of [0, 1]) {
        const options = { group: `${world.topic}-${revision}`, idempotent: { keyGroup: world.topic, revision } };
        await service.listen(world.topic, () => template.send(world.nextTopic, (stamp += 1)), options);
        await world.testing.drain();
      }
      await template.send(world.nextTopic, 9).then(() => world.testing.drain());
      const { letters } = await app.get(RocketMQDeadLetters).peek(world.nextTopic);
      expect([stamp, handled, letters.map(({ payload }) => payload)]).toEqual([2, [1], [9]]);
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
