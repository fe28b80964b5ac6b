import 'reflect-metadata';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { MySql } from '../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../rocketmq-core/test/kit/postgres.js';
import { ifLong } from '../../../rocketmq-core/test/kit/sizes.js';
import { EmbeddedRocketMQ, EmbeddedRocketMQModule } from '../../src/embedded/index.js';
import {
  databaseSchema,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQRecord,
  RocketMQTemplate,
  type IdempotentOptions,
  type Observer,
  type RocketMQContext,
} from '../../src/index.js';
import { OutboxTable } from '../../src/database/sql/tables/outbox-table.js';
import { SentTable } from '../../src/database/sql/tables/sent-table.js';
import { TablePlace } from '../../src/database/sql/tables/table-location.js';
import { TransactionRunner } from '../../src/database/sql/runner/transaction-runner.js';
import { dueMessages } from './database/due-messages.js';
import { driver, libraries } from './database/libraries.js';
import { numbers, type Service } from './database/service.js';
import { World, type DatabaseServer } from './database/world.js';

interface Order {
  readonly id: number;
}
type Send = (service: Service, orders: Order[], context: RocketMQContext) => unknown;

const paymentOf = ({ id }: Order) => ({ id, receipt: randomUUID() });

describe.each(['postgres' as const, ...ifLong('mysql' as const)])('on %s', (dialect) => {
  let server: DatabaseServer;
  beforeAll(async () => void (server = await (dialect === 'mysql' ? MySql.start() : Postgres.start())));
  afterAll(() => server.stop());

  describe('a message that is sent again', () => {
    const world = new World(dialect, () => driver(dialect, server.url));

    async function start(orders: readonly object[]) {
      const skipped: boolean[] = [];
      const observers: Observer[] = [{ duplicateSkipped: ({ differs }) => void skipped.push(differs) }];
      const service = await world.start({ rocketmq: { observers, deliveryScope: false } });
      const registry = service.app.get(RocketMQListenerRegistry);
      await service.template.sendBatch(world.topic, orders);
      const listen = async (
        topic: string,
        size: number,
        handler: (orders: Order[], context: RocketMQContext) => unknown,
        idempotent = {},
      ) => {
        const group = randomUUID();
        await registry.register({ id: group, group, topic, consumeFrom: 'first', batch: { size }, idempotent, handler });
        await world.testing.drain({ timeoutMs: 60_000 });
      };
      /** Handles all orders as if the keys of the previous run had been lost. */
      const bill = async (size: number, send: Send, options: IdempotentOptions = {}) => {
        await world.execute('DELETE FROM rocketmq_idempotency');
        await listen(world.topic, size, async (batch, context) => void (await send(service, batch, context)), {
          keyGroup: 'billing',
          ...options,
        });
      };
      const ship = async () => {
        await listen(world.nextTopic, 10, async (payments) => {
          for (const { id } of payments) await service.write(id);
        });
        return service.effects();
      };
      return { bill, ship, skipped, logged: (text: string) => service.warnings.filter((line) => line.includes(text)).length };
    }

    const sendEach: Send = ({ template }, orders) => orders.map((order) => void template.send(world.nextTopic, paymentOf(order)));

    it.each<[string, number, Send]>([
      [
        'sorts its payloads and names them',
        0,
        ({ template }, orders) =>
          template.sendBatch(
            world.nextTopic,
            orders.reverse().map((cause) => new RocketMQRecord(paymentOf(cause), { cause })),
          ),
      ],
      [
        'names its messages in outbox.add',
        0,
        async ({ outbox, database }, orders, context) => {
          for (const [at, order] of orders.entries())
            await outbox.add(database.current(), world.nextTopic, paymentOf(order), { cause: context.getMessages()[at] });
        },
      ],
      ['names no cause and awaits nothing', 2, sendEach],
    ])('is recognized and reported when a listener with different batches %s', async (_name, fallbacks, send) => {
      const { bill, ship, skipped, logged } = await start(numbers(12).map((id) => ({ id })));
      for (const size of [5, 3]) await bill(size, send);
      expect(await ship()).toEqual(numbers(12));
      expect(skipped).toEqual(numbers(12).map(() => true));
      expect([logged('their content differs'), logged('without naming its cause')]).toEqual([12, fallbacks]);
    });

    it('is kept apart from equal messages with the same cause, and is not reported as different if it is unchanged', async () => {
      const { bill, ship, skipped, logged } = await start([{ id: 1 }, { id: 2 }]);
      for (const size of [2, 1]) await bill(size, ({ template }, orders) => template.sendBatch(world.nextTopic, [...orders, ...orders]));
      expect(await ship()).toEqual([1, 1, 2, 2]);
      expect(skipped).toEqual([false, false, false, false]);
      expect(logged('its own part option')).toBe(2);
    });

    it('is recognized by its part when a loop has changed its order and length', async () => {
      const { bill, ship, logged } = await start([{ id: 1 }]);
      for (const ids of [[2, 3], [1, 3, 2], [4]])
        await bill(1, ({ template }) => Promise.all(ids.map((id) => template.send(world.nextTopic, paymentOf({ id }), { part: id }))));
      expect(await ship()).toEqual([1, 2, 3, 4]);
      expect(logged('its own part option')).toBe(0);
    });

    it.each<[string, Send, IdempotentOptions]>([
      ['it bypasses the transaction', ({ database, template }) => database.outside(() => template.send(world.nextTopic, { id: 1 })), {}],
      ['it belongs to the whole batch', ({ template }) => template.send(world.nextTopic, { id: 1 }, { cause: null }), {}],
      ['it comes from another scope', sendEach, { scope: 'other' }],
      ['it comes from another group', sendEach, { keyGroup: 'other' }],
    ])('is handled as a new one if %s', async (_name, send, options) => {
      const { bill, ship } = await start([{ id: 1 }]);
      await bill(1, send);
      await bill(1, send, options);
      expect(await ship()).toEqual([1, 1]);
    });

    it.each<[string, Order, IdempotentOptions, number[]]>([
      ['is a repeat if the causes are equal', { id: 1 }, {}, [1]],
      ['is new if the causes differ', { id: 2 }, {}, [1, 2]],
      ['is new if the key is meant to expire', { id: 1 }, { ttlMs: 3_600_000 }, [1, 1]],
    ])('for another cause with the same business key %s', async (_name, second, options, shipments) => {
      const { bill, ship } = await start([{ id: 1 }, second]);
      for (const offset of [0, 1]) {
        const key = (_: unknown, context: RocketMQContext) => (context.getMessage().queueOffset === offset ? 'order' : undefined);
        await bill(1, (service, orders, context) => key(orders, context) && sendEach(service, orders, context), { key, ...options });
      }
      expect(await ship()).toEqual(shipments);
    });
  });

  describe.each(['driver' as const, ...ifLong('prisma' as const)])('the outbox with %s', (library) => {
    const world = new World(dialect, () => libraries[library](dialect, server.url));

    it('holds back only the rows that follow one with their key and namespace for another address', async () => {
      const table = new OutboxTable(new TransactionRunner(world.library.adapter), 'rocketmq_outbox');
      const rows = ['a @new', 'a joined:@old', 'a @new', 'b staging@old', 'b @new', 'c @new'].map((row, at) => {
        const [orderingKey, ...destinations] = row.split(' ');
        return { id: randomUUID(), topic: String(at), body: Buffer.from('1'), orderingKey, attributes: { destinations } };
      });
      await world.library.adapter.transaction((tx) => table.append(tx, rows));
      const due = await table.withLease((lease) => dueMessages(lease, { destinations: ['@new'], orderedNamespace: '', nowMs: 0 }));
      expect(due?.map(({ topic }) => topic)).toEqual(['0', '4', '5']);
    });

    it('keeps sent messages, including held ones, until they expire', async () => {
      await world.execute('DROP TABLE IF EXISTS rocketmq_outbox_sent');
      await expect(world.start({ keepSentMs: 3_600_000 })).rejects.toThrow('rocketmq_outbox_sent');
      await world.execute(...databaseSchema(dialect, {}, { keepSent: true }));
      const { database, outbox } = await world.start({ relay: false });
      const [id] = await database.transaction((tx) => outbox.addAll(tx, world.topic, [1, 2]));
      await world.execute(`UPDATE rocketmq_outbox SET position = ${-Number.MAX_SAFE_INTEGER} WHERE id = '${id}'`);
      await (await world.start({ keepSentMs: 3_600_000 })).outboxSent();
      expect(await world.count('rocketmq_outbox_sent WHERE position IS NULL OR position > 0')).toBe(2);
      await world.execute(`UPDATE rocketmq_outbox_sent SET expires_at = '2000-01-01' WHERE id = '${id}'`);
      await new SentTable(
        new TransactionRunner(world.library.adapter),
        new TablePlace('rocketmq_outbox', world.library.adapter),
        1,
      ).purge();
      expect(await world.count('rocketmq_outbox_sent')).toBe(1);
    });

    it('counts stranded rows, and names their address', async () => {
      const { database, template } = await world.start({ relay: false, rocketmq: { client: { namespace: 'staging' } } });
      await database.transaction(() => template.send(world.topic, 1));
      await world.execute(`UPDATE rocketmq_outbox SET added_at = '2000-01-01'`);
      const error = expect.stringContaining(`(staging@${world.testing.namesrvAddr})`) as string;
      expect(await (await world.start()).health()).toMatchObject({ error, outbox: { waiting: 0, stranded: 1 } });
    });

    it('sends its rows after an embedded broker has restarted on another random port', async () => {
      const dataDir = await mkdtemp(join(tmpdir(), 'random-port-'));
      const run = async (relay: false | undefined) => {
        const useFactory = ({ namesrvAddr }: EmbeddedRocketMQ) => ({ namesrvAddr });
        @Module({
          imports: [
            EmbeddedRocketMQModule.forRoot({ dataDir, namesrvPort: 0, brokerPort: 0 }),
            RocketMQModule.forRootAsync({ inject: [EmbeddedRocketMQ], useFactory }),
            RocketMQDatabaseModule.forRoot({ adapter: world.library.adapter, relay }),
          ],
        })
        class App {}
        const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
        const port = Number(app.get(EmbeddedRocketMQ).namesrvAddr.split(':')[1]);
        await app.get(RocketMQDatabase).transaction(() => app.get(RocketMQTemplate).send('orders', 1, { shardingKey: 'k' }));
        if (relay !== false) await eventually(async () => (await world.count('rocketmq_outbox')) === 0);
        await app.close();
        return port;
      };
      const port = await run(false);
      expect(await run(false)).toBe(port);
      const occupant = createServer().listen(port, '127.0.0.1');
      await once(occupant, 'listening');
      expect(await run(undefined).finally(() => occupant.close())).not.toBe(port);
      await rm(dataDir, { recursive: true });
    });
  });
});
