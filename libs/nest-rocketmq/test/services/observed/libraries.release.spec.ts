// The step `newest` runs this file, because it installs all of the libraries. Each application runs in a separate process, because Observe
// patches the drivers for good.
import 'reflect-metadata';
import { execFile, fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { Logger } from '@nestjs/common';
import { MongoClient } from 'mongodb';
import { eventually } from 'rocketmq-core/internal/testing';
import { MongoDb } from '../../../../rocketmq-core/test/kit/mongodb.js';
import { MySql } from '../../../../rocketmq-core/test/kit/mysql.js';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import type { DatabaseDialect } from '../../../src/index.js';
import { RocketMQTesting } from '../../../testing/index.js';
import { installed } from '../database/installed.js';
import { driver } from '../database/libraries.js';
import { execute, select } from '../database/service.js';

/** The export of clients.mjs, and the folder of `tools/` that has the library, unless the root has it. */
type Row = readonly [library: string, tool: string];
const ROOT = 'the root';

interface Database {
  readonly url: string;
  /** Reads the table `writes` without the library under test. */
  written(): Promise<string[]>;
  empty(): Promise<unknown>;
  stop(): Promise<void>;
}

async function sqlDatabase(dialect: DatabaseDialect): Promise<Database> {
  const server = await (dialect === 'postgres' ? Postgres.start() : MySql.start());
  const reader = driver(dialect, server.url);
  // The table has no unique index, which would hide a repeated write.
  await execute(reader, 'CREATE TABLE writes (id varchar(100))');
  return {
    url: server.url,
    written: async () => (await select<{ id: string }>(reader, 'SELECT id FROM writes')).map(({ id }) => id),
    empty: () => execute(reader, 'DELETE FROM writes', 'DROP TABLE IF EXISTS rocketmq_outbox'),
    stop: () => reader.close().then(() => server.stop()),
  };
}

async function mongoDatabase(): Promise<Database> {
  const server = await MongoDb.start();
  const client = new MongoClient(server.url);
  const writes = await client.db().createCollection<{ id: string }>('writes');
  return {
    url: server.url,
    written: async () => (await writes.find().toArray()).map(({ id }) => id),
    empty: () => writes.deleteMany(),
    stop: () => client.close().then(() => server.stop()),
  };
}

const ends: (() => unknown)[] = [];

async function startCollector(): Promise<{ url: string; reports: string[] }> {
  const reports: string[] = [];
  const server = createServer((request, response) => {
    void buffer(request)
      .then((body) => reports.push(String(gunzipSync(body))), String)
      .then(() => response.end('{}'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ends.push(() => server.close().closeAllConnections());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, reports };
}

/** Observe patches the drivers that it can resolve from its own folder, so the project gets a copy of it beside the library. */
async function createProject(tool: string): Promise<string> {
  const parent = tool === ROOT ? resolve('.cache') : await installed(tool);
  mkdirSync(parent, { recursive: true });
  const folder = mkdtempSync(join(parent, 'observed-'));
  ends.push(() => rmSync(folder, { recursive: true }));
  cpSync('node_modules/@nestjs/observe', join(folder, 'node_modules/@nestjs/observe'), { recursive: true });
  for (const name of ['shop.mjs', 'clients.mjs']) cpSync(join(import.meta.dirname, name), join(folder, name));
  return folder;
}

async function startShop([library, tool]: Row, variables: Record<string, string>) {
  const { url: endpoint, reports } = await startCollector();
  const child = fork(join(await createProject(tool), 'shop.mjs'), [library, endpoint], {
    env: { ...process.env, ...variables },
    execArgv: [],
  });
  const exited = once(child, 'exit');
  ends.push(() => child.kill('SIGKILL') && exited);
  const warnings: string[] = [];
  const url = await new Promise<string>((started, failed) => {
    child.on('message', (message: { url: string } | { warning: string }) => {
      if ('url' in message) started(message.url);
      else warnings.push(message.warning);
    });
    child.on('exit', () => failed(new Error(`the shop has ended: ${warnings.join('\n')}`)));
  });
  const headers = { 'content-type': 'application/json' };
  async function post(path: string, body: object): Promise<number> {
    const { status } = await fetch(`${url}/${path}`, { method: 'POST', headers, body: JSON.stringify(body) });
    if (status < 500) return status;
    await eventually(() => warnings.length > 0);
    throw new Error(`the request has failed: ${warnings.join('\n')}`);
  }
  return { post, reports, warnings };
}

const onPostgres: Row[] = [
  ['pg', ROOT],
  ['typeOrm', ROOT],
  ['nestjsCls', ROOT],
  ['typeOrmTransactional', ROOT],
  ['drizzle', ROOT],
  ['drizzle', 'drizzle-1'],
  ['prisma', 'prisma'],
  ['prisma8', 'prisma-8'],
  ['sequelize', 'orms'],
  ['sequelizeCls', 'orms'],
  ['mikroOrm', 'orms'],
  ['mikroOrm', 'mikro-orm-7'],
];

beforeAll(async () => {
  Logger.overrideLogger(false);
  await promisify(execFile)(process.execPath, ['scripts/prepare.mjs', 'servers']);
});

describe.each<[string, () => Promise<Database>, Row[]]>([
  ['pg', () => sqlDatabase('postgres'), onPostgres],
  ['mysql2', () => sqlDatabase('mysql'), [['mysql2', ROOT]]],
  ['mongodb', mongoDatabase, ['mongoose', 'mongodb'].map((library) => [library, ROOT])],
])('an application with Observe and the driver %s', (driverName, start, rows) => {
  let database: Database;

  beforeAll(async () => {
    database = await start();
  });
  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
    await database.empty();
  });
  afterAll(() => database.stop());

  it.each(rows)('charges each committed order once and withdraws the sends of a rollback, with %s from %s', async (library, tool) => {
    const testing = await RocketMQTesting.start();
    ends.push(() => testing.stop());
    const { post, reports, warnings } = await startShop([library, tool], {
      DATABASE_URL: database.url,
      NAMESRV_ADDR: testing.namesrvAddr,
    });

    expect([await post('orders', { id: 'rolled back' }), await post('orders', { id: 'retried' })]).toEqual([409, 201]);
    const duplicate = { id: 'duplicated', messageId: randomUUID() };
    await Promise.all([post('duplicates', duplicate), post('duplicates', duplicate)]);
    await eventually(async () => (await database.written()).includes('charge retried'));
    await testing.drain({ timeoutMs: 60_000 });

    expect((await database.written()).sort()).toEqual(['charge duplicated', 'charge retried', 'order retried']);
    expect((await testing.published('orders')).map(({ payload }) => payload).sort()).toEqual(['duplicated', 'duplicated', 'retried']);
    expect(warnings.splice(0)).toEqual([expect.stringContaining('the bank is closed')]);

    // With useCLS, the orders above were already placed in the library's own transactions.
    if (library !== 'sequelizeCls') {
      for (const id of ['rolled back', 'own']) await post('own', { id });
      await eventually(async () => (await database.written()).includes('charge own'));
      expect(await database.written()).not.toContain('charge rolled back');
    }
    // These spans show that Observe has wrapped both the providers and the driver.
    await eventually(() => ['Orders', driverName].every((name) => reports.join().includes(`"${name}"`)));
  });
});
