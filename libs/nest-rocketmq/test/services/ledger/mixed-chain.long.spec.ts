import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { MongoClient } from 'mongodb';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { MongoDb } from '../../../../rocketmq-core/test/kit/mongodb.js';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { RocketMQTesting } from '../../../testing/index.js';
import { compileNest } from '../../kit/compiled-nest.js';
import { driver, type Library } from '../database/libraries.js';
import { execute, numbers, select } from '../database/service.js';
import { BankProcess } from './bank-process.js';

const EFFECTS = numbers(60).map((id) => ({ id, customer: id % 4, turn: Math.floor(id / 4) }));
const PATIENCE = { timeoutMs: 400_000, pauseMs: 500 };

it(
  'passes each order through PostgreSQL, MongoDB and MariaDB once and in order, despite duplicates, SIGKILL and a step-down',
  async () => {
    Logger.overrideLogger(false);
    const folder = await mkdtemp(join(tmpdir(), 'chain-'));
    const [program = ''] = await compileNest(folder, ['test/services/mixed-chain-child']);
    const [postgres, mongo, mysql] = await Promise.all([Postgres.start(), MongoDb.start(3), MySql.start()]);
    // A killed process keeps its documents and its queues locked for these times.
    await mongo.command({ setParameter: 1, transactionLifetimeLimitSeconds: 30 });
    const testing = await RocketMQTesting.start({
      broker: { rebalanceLockMaxLiveTime: 30_000 },
      topics: ['ordering', 'billing', 'shipping'],
    });
    const [first, client, last] = [driver('postgres', postgres.url), new MongoClient(mongo.url), driver('mysql', mysql.url)];
    const rowsIn = (library: Library) => (table: string) => select(library, `SELECT * FROM ${table} ORDER BY id`);
    const documentsIn = (name: string) => client.db().collection(name).find().sort('id').toArray();
    // The tables have no unique key, which would hide a second effect.
    for (const library of [first, last]) await execute(library, 'CREATE TABLE effects (id int, customer int, turn int)');
    const launch = (name: string, url: string, read: (table: string) => Promise<readonly unknown[]>, deaths: string[]) => {
      return { name, read, deaths, process: new BankProcess(program, [url, testing.namesrvAddr, folder, name, ...deaths]) };
    };
    // A death in the relay makes the next service receive a duplicate, and one after the commit causes a redelivery.
    const ordering = launch('ordering', postgres.url, rowsIn(first), ['in the relay']);
    const billing = launch('billing', mongo.url, documentsIn, ['before the commit', 'after the commit', 'in the relay']);
    const services = [ordering, billing, launch('shipping', mysql.url, rowsIn(last), ['after the commit'])];
    const until = (what: string, holds: () => boolean | Promise<boolean>) =>
      eventually(what, async () => holds(), Boolean, PATIENCE).catch((cause: unknown) => {
        throw new Error(`${String(cause)}\n${services.map(({ process }) => process.log).join('\n')}`, { cause });
      });
    try {
      ordering.process.send({ start: 0, end: EFFECTS.length });
      await until('all orders', async () => (await ordering.read('effects')).length >= EFFECTS.length);
      await until('the deaths of billing', () => billing.process.kills === billing.deaths.length);
      await until('an open transaction', () => existsSync(join(folder, `${billing.process.pid} is waiting`)));
      await mongo.stepDown();
      await writeFile(join(folder, 'stepped down'), '');
      for (const { name, read, deaths, process } of services) {
        // The first report may have been measured earlier.
        process.idleReports = 0;
        await until(`the last messages of ${name}`, () => process.idleReports >= 2);
        await until(`the empty outbox of ${name}`, async () => (await read('rocketmq_outbox')).length === 0);
        expect(await testing.published(`%DLQ%${name}`)).toEqual([]);
        expect([await read('effects'), process.kills]).toMatchObject([EFFECTS, deaths.length]);
      }
      for (const { name } of [ordering, billing]) expect((await testing.published(name)).length).toBeGreaterThan(EFFECTS.length);
    } finally {
      await Promise.all(services.map(({ process }) => process.stop()));
      await Promise.all([first, client, last].map((one) => one.close()));
      await Promise.all([postgres, mongo, mysql, testing].map((one) => one.stop()));
      await rm(folder, { recursive: true, force: true });
    }
  },
  3 * PATIENCE.timeoutMs,
);
