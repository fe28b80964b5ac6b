import { RocketMQConnection, RocketMQDeadLetters, type IdempotentOptions } from '../../../src/index.js';
import { SqlIdempotencyStore } from '../../../src/database/sql/second-database/index.js';
import { Destinations } from '../../../src/database/outbox/destinations.js';
import { OutboxTable } from '../../../src/database/sql/tables/outbox-table.js';
import { TransactionRunner } from '../../../src/database/sql/runner/transaction-runner.js';
import { backendContract } from '../../database/backend/backend.suite.js';
import { dueMessages } from './due-messages.js';
import type { Service } from './service.js';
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
        await world.testing.drain({ timeoutMs: 60_000 });
      }
      await template.send(world.nextTopic, 9).then(() => world.testing.drain({ timeoutMs: 60_000 }));
      const { letters } = await app.get(RocketMQDeadLetters).peek(world.nextTopic);
      expect([stamp, handled, letters.map(({ payload }) => payload)]).toEqual([2, [1], [9]]);
    });

    describe('a send in the transaction of a SqlIdempotencyStore', () => {
      async function deliver(send: (service: Service) => unknown, idempotent: IdempotentOptions = {}) {
        const service = await world.start();
        const store = new SqlIdempotencyStore({ adapter: world.library.adapter });
        const handler = async () => {
          await world.library.ordinary.run('INSERT INTO effects VALUES (1)');
          await send(service);
        };
        await service.listen(world.nextTopic, handler, { idempotent: { store, ...idempotent }, maxReconsumeTimes: 0 });
        await service.template.send(world.nextTopic, 1).then(() => world.testing.drain({ timeoutMs: 60_000 }));
        const { letters } = await service.app.get(RocketMQDeadLetters).peek(world.nextTopic);
        return { effects: await service.effects(), sent: await world.published(), reasons: letters.map(({ reason }) => reason) };
      }
      const send = ({ template }: Service) => template.send(world.topic, 2);

      it.each<[string, (service: Service) => unknown]>([
        ['awaited', send],
        ['caught', (service) => send(service).catch(String)],
        ['not awaited', (service) => void send(service)],
        ['a batch', ({ template }) => void template.sendBatch(world.topic, [2, 3])],
      ])('is refused, and commits nothing, if it is %s', async (_, refused) => {
        expect(await deliver(refused)).toEqual({ effects: [], sent: [], reasons: [expect.stringContaining('has no outbox')] });
      });

      it.each<[string, ...Parameters<typeof deliver>]>([
        ['in database.outside', (service) => service.database.outside(() => send(service)), {}],
        ['in database.afterCommit', (service) => service.database.afterCommit(() => send(service)), {}],
        ['with transaction: false', send, { transaction: false }],
      ])('leaves %s', async (_, ...scene) => {
        expect(await deliver(...scene)).toEqual({ effects: [1], sent: [2], reasons: [] });
      });
    });
  });
}
