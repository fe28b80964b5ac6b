import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { isLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import { databaseSchema, type DatabaseDialect } from '../../../src/index.js';
import { RocketMQTesting } from '../../../testing/index.js';
import { compileNest } from '../../kit/compiled-nest.js';
import { driver } from '../database/libraries.js';
import { execute, numbers, select } from '../database/service.js';
import { BankProcess } from './bank-process.js';

const ORDERS = isLong ? 300 : 20;
const DIALECTS: DatabaseDialect[] = isLong ? ['postgres', 'mysql'] : ['postgres'];
/** A death in the relay makes the next service receive a duplicate, and one after the commit causes a redelivery. */
const DEATHS = Object.entries({
  ordering: ['in the relay', ...(isLong ? ['before the commit'] : [])],
  billing: ['before the commit', ...(isLong ? ['in the relay', 'after the commit'] : [])],
  shipping: ['after the commit', ...(isLong ? ['before the commit'] : [])],
});
const PATIENCE = { timeoutMs: 180_000, pauseMs: 100 };

it.each(DIALECTS)(
  'passes each order through three services once, despite duplicates and SIGKILL, on %s',
  async (dialect) => {
    Logger.overrideLogger(false);
    const folder = await mkdtemp(join(tmpdir(), 'chain-'));
    const [program = ''] = await compileNest(folder, ['test/services/chain-child']);
    const [server, testing] = await Promise.all([
      dialect === 'mysql' ? MySql.start() : Postgres.start(),
      RocketMQTesting.start({ topics: ['placed', 'billed'] }),
    ]);
    const library = driver(dialect, server.url);
    const idsIn = async (table: string) =>
      (await select<{ id: unknown }>(library, `SELECT id FROM ${table} ORDER BY id`)).map(({ id }) => id);
    const processes: BankProcess[] = [];
    const until = (what: string, holds: () => boolean | Promise<boolean>) =>
      eventually(what, async () => holds(), Boolean, PATIENCE).catch((cause: unknown) => {
        throw new Error(`${String(cause)}\n${processes.map(({ log }) => log).join('\n')}`, { cause });
      });
    try {
      // The tables have no unique key, which would hide a second effect.
      for (const [service] of DEATHS)
        await execute(library, `CREATE TABLE ${service} (id int)`, ...databaseSchema(dialect, { outbox: `${service}_outbox` }));
      for (const [service, moments] of DEATHS)
        processes.push(new BankProcess(program, [server.url, testing.namesrvAddr, folder, service, ...moments]));
      processes[0]?.send({ start: 0, end: ORDERS });
      for (const [at, [service]] of DEATHS.entries()) {
        const process = processes[at] as BankProcess;
        await until(`all orders in ${service}`, async () => new Set(await idsIn(service)).size === ORDERS);
        // The first report may have been measured earlier.
        process.idleReports = 0;
        await until(`the last duplicates in ${service}`, () => process.idleReports >= 2);
        await until(`the empty outbox of ${service}`, async () => (await idsIn(`${service}_outbox`)).length === 0);
      }
      for (const [service] of DEATHS) expect(await idsIn(service)).toEqual(numbers(ORDERS));
      expect(processes.map(({ kills }) => kills)).toEqual(DEATHS.map(([, moments]) => moments.length));
      expect((await testing.published('placed')).length).toBeGreaterThan(ORDERS);
    } finally {
      await Promise.all(processes.map((one) => one.stop()));
      await library.close();
      await Promise.all([server.stop(), testing.stop(), rm(folder, { recursive: true, force: true })]);
    }
  },
  4 * PATIENCE.timeoutMs,
);
