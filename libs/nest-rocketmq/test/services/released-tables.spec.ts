// Tables and keys of every release that is kept in `released`: today's code continues with every row.
import 'reflect-metadata';
import { Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { Redis } from 'ioredis';
import { readFileSync } from 'node:fs';
import pg from 'pg';
import { DataSource } from 'typeorm';
import { releasedPath, releases } from '../../../../tools/capture-release/releases.mjs';
import { RedisIdempotencyStore } from '../../src/idempotency/redis/index.js';
import {
  drizzleTransactions,
  pgTransactions,
  SqlIdempotencyStore,
  typeOrmTransactions,
  type SqlTransactions,
} from '../../src/idempotency/sql/index.js';
import { RocketMQModule, RocketMQOutboxModule } from '../../src/index.js';
import { PostgresOutboxStore } from '../../src/outbox/postgres/index.js';
import { Cluster } from '../cluster.js';
import { Postgres } from '../../../rocketmq-core/test/kit/postgres.js';
import { RedisServer } from '../../../rocketmq-core/test/kit/redis-server.js';

const nothing = () => Promise.resolve();
const entry = (key: string) => ({ group: 'billing', key, ttlMs: 60_000, leaseMs: 60_000 });

describe.each(releases())('data of %s', (release) => {
  const textOf = (file: string) => readFileSync(releasedPath(release, 'tables', file), 'utf8');
  let server: Postgres;
  let pool: pg.Pool;

  beforeAll(async () => {
    Logger.overrideLogger(false);
    server = await Postgres.start();
    pool = new pg.Pool({ connectionString: server.url });
  });
  afterAll(async () => {
    await pool.end();
    await server.stop('SIGTERM');
  });

  it('sends what waits in the outbox, and leaves what was given up or is held up', async () => {
    await pool.query(textOf('outbox.sql'));
    const store = new PostgresOutboxStore({ pool });
    await store.createTable();
    const cluster = await Cluster.start();
    const inbox = await cluster.inbox('released');
    @Module({ imports: [RocketMQModule.forRoot({ namesrvAddr: cluster.namesrvAddr }), RocketMQOutboxModule.forRoot({ store })] })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    const messages = await inbox.first(3);
    await app.close();
    await cluster.stop();
    const sent = messages.map(({ body, keys, tags, properties }) => [body.toString(), keys, tags, properties.get('from')]);
    const expected = ['first-of-key', 'second-of-key', 'waits'].map((name) => [JSON.stringify({ name }), [name], 'placed', 'outbox']);
    expect(sent.sort()).toEqual(expected);
    const { rows } = await pool.query<{ name: string; error: string | null }>(
      `SELECT convert_from(body, 'UTF8')::json->>'name' AS name, last_error AS error FROM rocketmq_outbox ORDER BY position`,
    );
    expect(rows).toEqual([
      { name: 'failed-once', error: 'no broker' },
      { name: 'held-up', error: null },
      { name: 'given-up', error: 'refused' },
    ]);
  });

  it('knows the keys in SQL with every adapter', async () => {
    const dataSource = await new DataSource({ type: 'postgres', url: server.url }).initialize();
    const adapters = [pgTransactions(pool), drizzleTransactions(drizzle(pool), sql), typeOrmTransactions(dataSource)];
    for (const transactions of adapters as SqlTransactions<unknown>[]) {
      await pool.query('DROP TABLE IF EXISTS rocketmq_idempotency');
      await pool.query(textOf('idempotency.sql'));
      const store = new SqlIdempotencyStore({ transactions });
      await store.createTable();
      expect(await store.run(entry('done'), nothing)).toBe('done');
      expect(await store.run(entry('expired'), nothing)).toBe('ran');
    }
    await dataSource.destroy();
  });

  it('knows the keys in Redis', async () => {
    const redis = await RedisServer.start();
    const client = new Redis(redis.port, '127.0.0.1');
    for (const [key, value] of Object.entries(JSON.parse(textOf('redis.json')) as Record<string, string>))
      await client.set(key, value, 'PX', 60_000);
    const store = new RedisIdempotencyStore({ client });
    expect(await store.run(entry('done'), nothing)).toBe('done');
    expect(await store.run(entry('leased'), nothing)).toEqual({ leaseLeftMs: expect.any(Number) as number });
    client.disconnect();
    await redis.stop();
  });
});
