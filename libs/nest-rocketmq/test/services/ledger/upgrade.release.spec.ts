// A rolling deployment: processes of the previous release and of today's code share one consumer group, one outbox and one table of keys.
import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { MongoClient } from 'mongodb';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClientInstance } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { lastRelease } from '../../../../../tools/capture-release/releases.mjs';
import { MongoDb } from '../../../../rocketmq-core/test/kit/mongodb.js';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { RocketMQTesting } from '../../../testing/index.js';
import { compileNest } from '../../kit/compiled-nest.js';
import { driver } from '../database/libraries.js';
import { execute, numbers, select } from '../database/service.js';
import { BankProcess } from './bank-process.js';

const CUSTOMERS = 4;
const ORDERS_SIDE_BY_SIDE = 40;
const PATIENCE = { timeoutMs: 150_000, pauseMs: 100 };
const servers = { postgres: () => Postgres.start(), mysql: () => MySql.start(), mongodb: () => MongoDb.start() };
const previous = lastRelease();

async function openTables(dialect: keyof typeof servers, url: string) {
  if (dialect === 'mongodb') {
    const client = new MongoClient(url);
    return { read: (name: string) => client.db().collection(name).find().sort('id').toArray(), close: () => client.close() };
  }
  const library = driver(dialect, url);
  // The table has no unique key, which would hide a second effect.
  await execute(library, 'CREATE TABLE effects (id int, customer int, turn int)');
  return { read: (table: string) => select(library, `SELECT * FROM ${table} ORDER BY id`), close: () => library.close() };
}

let folder: string;
let released: string;
let current: string;
beforeAll(async () => {
  Logger.overrideLogger(false);
  folder = await mkdtemp(join(tmpdir(), 'upgrade-'));
  [released = ''] = await compileNest(join(folder, 'released'), ['test/services/mixed-chain-child'], previous);
  [current = ''] = await compileNest(join(folder, 'current'), ['test/services/mixed-chain-child']);
  await writeFile(join(folder, 'stepped down'), '');
});
afterAll(() => rm(folder, { recursive: true, force: true }));

it.each(['postgres', 'mysql', 'mongodb'] as const)(
  `handles each order once and in order on %s while a service is upgraded from ${previous} and rolled back`,
  async (dialect) => {
    const [server, testing] = await Promise.all([servers[dialect](), RocketMQTesting.start({ topics: ['ordering', 'billing'] })]);
    const [tables, client] = [await openTables(dialect, server.url), new ClientInstance({ namesrvAddr: testing.namesrvAddr })];
    const producer = client.producer({ group: 'shop' });
    const processes: BankProcess[] = [];
    let placed = 0;
    const send = (id: number) =>
      producer.send(
        { topic: 'ordering', body: String(id) },
        { shardingKey: String(id % CUSTOMERS), messageId: String(id).padStart(32, 'A') },
      );
    const until = (what: string, holds: () => boolean | Promise<boolean>) =>
      eventually(what, async () => holds(), Boolean, PATIENCE).catch((cause: unknown) => {
        throw new Error(`${String(cause)}\n${processes.map(({ log }) => log).join('\n')}`, { cause });
      });
    // Each new order is followed by a duplicate of an old one, which the other release may have handled.
    const orderUntil = (what: string, holds: () => boolean) =>
      until(what, async () => {
        await send(placed);
        await send(Math.floor(placed++ / 3));
        return holds();
      });
    try {
      await client.start();
      await producer.start();
      for (const program of [released, current, released]) {
        const [former, next] = [processes.at(-1), new BankProcess(program, [server.url, testing.namesrvAddr, folder, 'billing'])];
        processes.push(next);
        await orderUntil('a call in the new process', () => existsSync(join(folder, `${next.pid} is waiting`)));
        const goal = placed + ORDERS_SIDE_BY_SIDE;
        await orderUntil('orders for both processes', () => placed >= goal);
        await Promise.all([former?.stop('SIGTERM'), orderUntil('orders during the shutdown', () => placed >= goal + CUSTOMERS)]);
      }
      const last = processes.at(-1) as BankProcess;
      // The first report may have been measured earlier.
      last.idleReports = 0;
      await until('the last messages', () => last.idleReports >= 2);
      await until('the empty outbox', async () => (await tables.read('rocketmq_outbox')).length === 0);
      expect(await tables.read('effects')).toMatchObject(numbers(placed).map((id) => ({ id, turn: Math.floor(id / CUSTOMERS) })));
      const billed = new Set((await testing.published<number>('billing')).map(({ payload }) => payload));
      const byCustomer = (a: number, b: number) => (a % CUSTOMERS) - (b % CUSTOMERS);
      expect([...billed].sort(byCustomer)).toEqual(numbers(placed).sort(byCustomer));
    } finally {
      await Promise.all(processes.map((one) => one.stop()));
      await Promise.all([tables.close(), client.shutdown()]);
      await Promise.all([server.stop(), testing.stop()]);
    }
  },
  3 * PATIENCE.timeoutMs,
);
