import 'reflect-metadata';
import { Injectable, Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import pg from 'pg';
import type { ReceivedMessage } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/testing';
import {
  pgAdapter,
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQModule,
  RocketMQOutbox,
  RocketMQOutboxModule,
  RocketMQTemplate,
} from '../../src/index.js';
import type { OutboxLease } from '../../src/outbox/outbox-store.js';
import { drizzleQueries, PostgresOutboxStore, type PgQueries } from '../../src/sql/deprecated/outbox-postgres/index.js';
import { OutboxTable } from '../../src/sql/tables/outbox-table.js';
import { TransactionRunner } from '../../src/sql/runner/transaction-runner.js';
import { Cluster } from '../cluster.js';
import { compileNest } from '../shutdown/compiled-nest.js';
import { dueMessages } from './database/due-messages.js';
import { PgBouncer } from './pgbouncer.js';
import { Cluster as Brokers } from '../../../rocketmq-core/test/client/cluster.js';
import { Postgres } from '../../../rocketmq-core/test/kit/postgres.js';
import { itInLongSet, sizes } from '../../../rocketmq-core/test/kit/sizes.js';

describe('the outbox on PostgreSQL', () => {
  let postgres: Postgres;
  let cluster: Cluster;
  let pool: pg.Pool;

  beforeAll(async () => {
    Logger.overrideLogger(false);
    [postgres, cluster] = await Promise.all([Postgres.start(), Cluster.start()]);
    pool = new pg.Pool({ connectionString: postgres.url });
    pool.on('error', () => undefined);
  });
  afterAll(async () => {
    await pool.end();
    await Promise.all([postgres.stop(), cluster.stop()]);
  });

  async function tableOf(table: string): Promise<PostgresOutboxStore> {
    const store = new PostgresOutboxStore({ pool, table });
    await store.createTable();
    return store;
  }

  async function inTransaction<T>(work: (transaction: pg.PoolClient) => Promise<T>): Promise<T> {
    const client = await pool.connect();
    try {
      await client.query('BEGIN');
      const result = await work(client);
      await client.query('COMMIT');
      return result;
    } catch (error) {
      await client.query('ROLLBACK');
      throw error;
    } finally {
      client.release();
    }
  }

  const waiting = async (table: string) =>
    (await pool.query<{ count: number }>(`SELECT count(*)::int AS count FROM ${table}`)).rows[0]?.count;

  it('sends what was committed with the work, in a Nest application, and nothing of what was rolled back', async () => {
    const store = await tableOf('shop_outbox');
    const inbox = await cluster.inbox('outbox-nest');
    await pool.query('CREATE TABLE shop_orders (id int PRIMARY KEY)');
    @Injectable()
    class Orders {
      constructor(private readonly outbox: RocketMQOutbox<PgQueries>) {}
      place(id: number, fail = false): Promise<string> {
        return inTransaction(async (transaction) => {
          await transaction.query('INSERT INTO shop_orders VALUES ($1)', [id]);
          const added = await this.outbox.add(transaction, 'outbox-nest:placed', { id }, { keys: `order-${id}`, properties: { p: 'v' } });
          if (fail) throw new Error('out of stock');
          return added;
        });
      }
    }
    @Module({
      imports: [RocketMQModule.forRoot({ namesrvAddr: cluster.namesrvAddr }), RocketMQOutboxModule.forRoot({ store })],
      providers: [Orders],
    })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    const orders = app.get(Orders);
    await expect(orders.place(1, true)).rejects.toThrow('out of stock');
    const id = await orders.place(2);
    const [message] = await inbox.first(1);
    expect(message).toMatchObject({ tags: 'placed', keys: ['order-2'] });
    expect(message?.body.toString()).toBe('{"id":2}');
    expect([message?.properties.get('p'), message?.properties.get('NEST_OUTBOX_ID')]).toEqual(['v', id]);
    await app.close();
    expect(await waiting('shop_outbox')).toBe(0);
  });

  it('sends a batch without a key to one queue of a running broker, while the keys of an absent broker wait', async () => {
    const brokers = await Brokers.start(['a', 'b']);
    const { topics } = (await brokers.client()).admin();
    await topics.createOrUpdate({ topic: 'mails', readQueueNums: 2, writeQueueNums: 2 });
    await brokers.stopBroker('b');
    const ownPool = new pg.Pool({ connectionString: postgres.url });
    const imports = [
      RocketMQModule.forRoot({ namesrvAddr: brokers.namesrvAddr, defaults: '0.6' }),
      RocketMQDatabaseModule.forRoot({ adapter: pgAdapter(ownPool), createTables: true, relay: { backoffMs: 20, pollIntervalMs: 20 } }),
    ];
    const app = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: false, abortOnError: false });
    const send = (shardingKey?: string) =>
      app.get(RocketMQDatabase).transaction(() => app.get(RocketMQTemplate).sendBatch('mails', [1, 2, 3, 4, 5], { shardingKey }));
    try {
      await send('2');
      for (let batch = 0; batch < 12; batch += 1) await send();
      await eventually(async () => (await waiting('rocketmq_outbox')) === 5);
      await brokers.startBroker({ brokerName: 'b' });
      await eventually(async () => (await waiting('rocketmq_outbox')) === 0);
      const counts = [...(await topics.stats('mails'))].map(([{ brokerName }, { maxOffset }]) =>
        brokerName === 'a' ? maxOffset % 5 : maxOffset,
      );
      expect(counts.sort()).toEqual([0, 0, 0, 5]);
    } finally {
      await app.close();
      await Promise.all([brokers.stop(), ownPool.end()]);
    }
  });

  it('takes turns with the relay of another namespace on the same table', async () => {
    const start = async (namespace: string) => {
      const store = await tableOf('staged_outbox');
      const rocketmq = RocketMQModule.forRoot({ namesrvAddr: cluster.namesrvAddr, client: { namespace } });
      @Module({ imports: [rocketmq, RocketMQOutboxModule.forRoot({ store, relay: { pollIntervalMs: 20 } })] })
      class App {}
      const inbox = await cluster.inbox(`${namespace}%staged`);
      return { inbox, namespace, app: await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false }) };
    };
    const stages = [await start('dev'), await start('live')];
    for (const { app, namespace } of stages)
      await inTransaction((transaction) => app.get(RocketMQOutbox).add(transaction, 'staged', namespace));
    for (const { inbox, namespace } of stages) expect(String((await inbox.first(1))[0]?.body)).toBe(`"${namespace}"`);
    await Promise.all(stages.map(({ app }) => app.close()));
  });

  it('joins a transaction of drizzle', async () => {
    const store = await tableOf('drizzle_outbox');
    const outbox = new RocketMQOutbox(new RocketMQConnection('drizzles', { namesrvAddr: cluster.namesrvAddr }), store);
    const payloads = ["it's $1", 'a{b},"c"\\'];
    const db = drizzle(pool);
    await db.transaction((transaction) =>
      outbox.addAll(drizzleQueries(transaction, sql), 'outbox-drizzle', payloads, { keys: 'k', shardingKey: 's' }),
    );
    const lease = await store.lease(() => undefined);
    const due = (await lease?.due(10)) ?? [];
    expect(due.map(({ body }) => JSON.parse(body.toString()) as unknown)).toEqual(payloads);
    expect(due[0]).toMatchObject({ topic: 'outbox-drizzle', orderingKey: 's', attributes: { keys: ['k'] } });
    await lease?.release();
  });

  it('keeps the order of commits in a key, though the one that commits last was given the lower position first', async () => {
    const store = await tableOf('ordered_outbox');
    const outbox = new RocketMQOutbox(new RocketMQConnection('adds', { namesrvAddr: cluster.namesrvAddr }), store);
    const one = await pool.connect();
    await one.query('BEGIN');
    await outbox.add(one, 'outbox-ordered', 'second', { shardingKey: 'k' });
    await inTransaction((transaction) => outbox.add(transaction, 'outbox-ordered', 'first', { shardingKey: 'k' }));
    await inTransaction((transaction) => outbox.add(transaction, 'outbox-ordered', 'elsewhere', { shardingKey: 'l' }));
    // Code that does not await its COMMIT works, because the driver keeps the order of the calls.
    const committed = one.query('COMMIT');
    const next = one.query('ROLLBACK');
    one.release();
    await Promise.all([committed, next]);
    const lease = await store.lease(() => undefined);
    if (lease === undefined) throw new Error('another relay has the lease');
    expect(await store.lease(() => undefined)).toBeUndefined();
    const due = await lease.due(10);
    const ofKey = due.filter(({ orderingKey }) => orderingKey === 'k');
    expect(ofKey.map(({ body }) => body.toString())).toEqual(['"first"', '"second"']);
    const keysDue = async () => (await lease.due(10)).map(({ orderingKey }) => orderingKey).sort();
    const [{ id } = { id: '' }] = ofKey;
    await lease.failed({ id, error: 'no broker', retryInMs: 60_000 });
    expect(await keysDue()).toEqual(['l']);
    await lease.failed({ id, error: 'never', retryInMs: undefined });
    expect(await keysDue()).toEqual(['k', 'l']);
    await lease.release();
  });

  it.each(['SELECT pg_try_advisory_lock', 'LISTEN'])(
    'has no lease, and lets the process live, when the connection is lost before %s',
    async (text) => {
      await tableOf('lost_outbox');
      const connect = async () => {
        const client = await pool.connect();
        const query = client.query.bind(client) as PgQueries['query'];
        const { rows } = await query('SELECT pg_backend_pid() AS pid');
        const losing = async (statement: string, values?: unknown[]) => {
          if (!statement.startsWith(text)) return query(statement, values);
          const ended = new Promise((resolve) => client.once('end', resolve));
          await pool.query('SELECT pg_terminate_backend($1)', [(rows[0] as { pid: number }).pid]);
          await ended;
          return query(statement, values);
        };
        return Object.assign(client, { query: losing });
      };
      const losing = new PostgresOutboxStore({ pool: { connect, query: (...args) => pool.query(...args) }, table: 'lost_outbox' });
      await expect(losing.lease(() => undefined)).rejects.toThrow('not queryable');
      const lease = await (await tableOf('lost_outbox')).lease(() => undefined);
      expect(lease?.lost).toBe(false);
      await lease?.release();
    },
  );

  describe('behind a pooler that changes the session with each transaction', () => {
    /** The lease of a relay of release 0.1.0. */
    const leaseOfRelease = `SELECT pg_try_advisory_lock(hashtext('relay of pooled_outbox'), 0) AS mine`;
    let pooler: PgBouncer;
    let behindPooler: pg.Pool;
    let store: PostgresOutboxStore;

    beforeAll(async () => {
      pooler = await PgBouncer.start(postgres.url);
      behindPooler = new pg.Pool({ connectionString: pooler.url });
      behindPooler.on('error', () => undefined);
      store = new PostgresOutboxStore({ pool: behindPooler, table: 'pooled_outbox' });
      await store.createTable();
    });
    afterAll(async () => {
      await behindPooler.end();
      await pooler.stop();
    });

    async function lease(): Promise<OutboxLease> {
      const mine = await store.lease(() => undefined);
      if (mine === undefined) throw new Error('another relay has the lease');
      return mine;
    }

    /** Takes the session that the pooler would use next, so that the others run in another one. */
    async function whileSessionIsBusy(work: () => Promise<void>): Promise<void> {
      const busy = await behindPooler.connect();
      await busy.query('BEGIN');
      await work();
      await busy.query('COMMIT');
      busy.release();
    }

    it('has one relay at a time, and the next one when it has ended', async () => {
      const first = await lease();
      expect(await store.lease(() => undefined)).toBeUndefined();
      await first.release();
      await whileSessionIsBusy(async () => (await lease()).release());
    });

    it('reads and deletes messages under the lease', async () => {
      const outbox = new RocketMQOutbox(new RocketMQConnection('pooled', { namesrvAddr: cluster.namesrvAddr }), store);
      const id = await outbox.add(behindPooler, 'outbox-pooled', 'a', { shardingKey: 'k' });
      const mine = await lease();
      await mine.failed({ id, error: 'no broker', retryInMs: 0 });
      expect((await mine.due(10)).map((message) => message.id)).toEqual([id]);
      await mine.sent([id]);
      expect(await mine.due(10)).toEqual([]);
      await mine.release();
    });

    it('loses the lease with the session that has the lock', async () => {
      const mine = await lease();
      await pool.query(`SELECT pg_terminate_backend(pid, 10000) FROM pg_locks WHERE locktype = 'advisory'`);
      await expect(mine.due(1)).rejects.toThrow(/connection error|terminating connection|Connection terminated/);
      await eventually('the lease is lost', () => Promise.resolve(mine.lost), Boolean);
      await (await lease()).release();
    });

    it('excludes relays of release 0.1.0, which have a session of their own', async () => {
      const direct = await pool.connect();
      const mine = await lease();
      expect((await direct.query(leaseOfRelease)).rows).toEqual([{ mine: false }]);
      await mine.release();
      expect((await direct.query(leaseOfRelease)).rows).toEqual([{ mine: true }]);
      expect(await store.lease(() => undefined)).toBeUndefined();
      direct.release(true);
    });

    it('shares rows and lock with the relay of RocketMQDatabaseModule', async () => {
      const released = await tableOf('mixed_outbox');
      const table = new OutboxTable(new TransactionRunner(pgAdapter(behindPooler)), 'mixed_outbox');
      const id = await new RocketMQOutbox(cluster.beside, released).add(pool, 'outbox-mixed', 'a');
      const seen = await table.withLease(async (batch) => [await dueMessages(batch), await released.lease(() => undefined)]);
      expect(seen).toMatchObject([[{ id }], undefined]);
      const theirs = await released.lease(() => undefined);
      expect(await table.withLease((batch) => dueMessages(batch))).toBeUndefined();
      await theirs?.release();
    });

    it('removes the lock that a relay of release 0.1.0 left in a session of the pooler', async () => {
      const table = 'left_outbox';
      const left = new PostgresOutboxStore({ pool: behindPooler, table });
      await behindPooler.query(leaseOfRelease.replace('pooled_outbox', table));
      await (await left.lease(() => undefined))?.release();
      await whileSessionIsBusy(async () => {
        const next = await left.lease(() => undefined);
        expect(next).toBeDefined();
        await next?.release();
      });
    });
  });

  it('leaves no listener on the connections with which it asked in vain', async () => {
    const store = await tableOf('asked_outbox');
    const lease = await store.lease(() => undefined);
    const released = new Promise<pg.PoolClient>((resolve) => pool.once('release', (_error, client) => resolve(client)));
    expect(await store.lease(() => undefined)).toBeUndefined();
    // One listener belongs to the pool itself.
    expect((await released).listenerCount('error')).toBe(1);
    await lease?.release();
  });

  // In CI, the ledger kills a relay.
  itInLongSet('loses nothing and keeps the order of each key when its relay is killed again and again', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'outbox-'));
    await compileNest(folder, []);
    const store = await tableOf('killed_outbox');
    const outbox = new RocketMQOutbox(new RocketMQConnection('adds', { namesrvAddr: cluster.namesrvAddr }), store);
    const inbox = await cluster.inbox('outbox-killed');
    let child: ChildProcess | undefined;
    const relay = async () => {
      const program = join(import.meta.dirname, 'outbox-child.mjs');
      const args = [program, folder, postgres.url, cluster.namesrvAddr, 'killed_outbox'];
      child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
      if (child.stdout) await once(child.stdout, 'data');
    };
    const ids: string[] = [];
    for (let life = 0; life < sizes.outboxRelayKills; life += 1) {
      await relay();
      for (let at = 0; at < 50; at += 1) {
        const key = `k${at % 5}`;
        ids.push(
          await inTransaction((transaction) => outbox.add(transaction, 'outbox-killed', `${key}-${life}-${at}`, { shardingKey: key })),
        );
      }
      await inbox.first(life * 50 + 10);
      child?.kill('SIGKILL');
      if (child) await once(child, 'exit');
    }
    await relay();
    const seen = () => new Set(inbox.messages.map(idOf));
    for (let count = ids.length; seen().size < ids.length; count += 1) await inbox.first(count);
    child?.kill('SIGKILL');
    expect([...seen()].sort()).toEqual([...ids].sort());
    const firsts = firstSightings(inbox.messages);
    for (const key of ['k0', 'k1', 'k2', 'k3', 'k4']) {
      const order = firsts.filter((message) => message.properties.get('queueKey') === key).map(idOf);
      expect(order).toEqual(ids.filter((_id, at) => at % 5 === Number(key.slice(1))));
    }
    await rm(folder, { recursive: true, force: true });
  });
});

const idOf = (message: ReceivedMessage) => message.properties.get('NEST_OUTBOX_ID') ?? '';

/** Sorted by queue and offset. Of a message that was stored twice only the first copy remains. */
function firstSightings(messages: readonly ReceivedMessage[]): readonly ReceivedMessage[] {
  const ordered = [...messages].sort((a, b) => a.queue.queueId - b.queue.queueId || a.queueOffset - b.queueOffset);
  return ordered.filter((message, at) => ordered.findIndex((other) => idOf(other) === idOf(message)) === at);
}
