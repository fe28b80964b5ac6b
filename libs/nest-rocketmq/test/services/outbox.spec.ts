// The outbox beside a pooler, other relays and processes that die. `database/outbox.suite.ts` has the contract of every library.
import 'reflect-metadata';
import { NestFactory } from '@nestjs/core';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { eventually } from 'rocketmq-core/internal/testing';
import { Cluster as Brokers } from '../../../rocketmq-core/test/client/cluster.js';
import { Postgres } from '../../../rocketmq-core/test/kit/postgres.js';
import { sizes } from '../../../rocketmq-core/test/kit/sizes.js';
import { RocketMQDatabase, RocketMQDatabaseModule, RocketMQModule, RocketMQTemplate, type SendInterceptor } from '../../src/index.js';
import { signal } from '../kit/listening.js';
import { compileNest } from '../kit/compiled-nest.js';
import { driver, type Library } from './database/libraries.js';
import { numbers, type Service } from './database/service.js';
import { World } from './database/world.js';
import { PgBouncer } from './pgbouncer.js';

const PROMPT = { backoffMs: 20, pollIntervalMs: 20 };
const RELAY_LOCKS = `pg_locks WHERE locktype = 'advisory' AND granted`;

let postgres: Postgres;
beforeAll(async () => (postgres = await Postgres.start()));
afterAll(() => postgres.stop());

describe('the outbox on PostgreSQL', () => {
  const world = new World('postgres', () => driver('postgres', postgres.url));
  const pool = () => world.library.adapter.pool as pg.Pool;
  const add = ({ database, outbox }: Service, payload: unknown, shardingKey = 'k') =>
    database.transaction((tx) => outbox.add(tx, world.topic, payload, { shardingKey }));

  it('sends a batch without a key to one queue of a running broker, while the keys of an absent broker wait', async () => {
    const brokers = await Brokers.start(['a', 'b']);
    const { topics } = (await brokers.client()).admin();
    await topics.createOrUpdate({ topic: 'mails', readQueueNums: 2, writeQueueNums: 2 });
    await brokers.stopBroker('b');
    const imports = [
      RocketMQModule.forRoot({ namesrvAddr: brokers.namesrvAddr }),
      RocketMQDatabaseModule.forRoot({ adapter: world.library.adapter, relay: PROMPT }),
    ];
    const app = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: false, abortOnError: false });
    const send = (shardingKey?: string) =>
      app.get(RocketMQDatabase).transaction(() => app.get(RocketMQTemplate).sendBatch('mails', [1, 2, 3, 4, 5], { shardingKey }));
    try {
      await send('2');
      for (let batch = 0; batch < 12; batch += 1) await send();
      await eventually(async () => (await world.count('rocketmq_outbox')) === 5);
      await brokers.startBroker({ brokerName: 'b' });
      await eventually(async () => (await world.count('rocketmq_outbox')) === 0);
      const counts = [...(await topics.stats('mails'))].map(([{ brokerName }, { maxOffset }]) =>
        brokerName === 'a' ? maxOffset % 5 : maxOffset,
      );
      expect(counts.sort()).toEqual([0, 0, 0, 5]);
    } finally {
      await app.close();
      await brokers.stop();
    }
  });

  it('takes turns with the relay of another namespace on the same table', async () => {
    const stages = new Map<string, Service>();
    for (const namespace of ['dev', 'live']) {
      await world.testing.createTopic(`${namespace}%${world.topic}`);
      stages.set(namespace, await world.start({ relay: PROMPT, rocketmq: { client: { namespace } } }));
    }
    for (const round of [1, 2]) for (const [namespace, service] of stages) await add(service, `${namespace} ${round}`);
    await eventually(async () => (await world.count('rocketmq_outbox')) === 0);
    for (const namespace of stages.keys()) {
      const published = await world.testing.published(`${namespace}%${world.topic}`);
      expect(published.map(({ payload }) => payload)).toEqual([`${namespace} 1`, `${namespace} 2`]);
    }
  });

  it('keeps the order of the commits of a key if the transaction that added first commits last, and does not await its COMMIT', async () => {
    const service = await world.start({ relay: false });
    const client = await pool().connect();
    await client.query('BEGIN');
    await service.outbox.add(client, world.topic, 'second', { shardingKey: 'k' });
    await add(service, 'first');
    // The driver keeps the order of the calls.
    const ends = [client.query('COMMIT'), client.query('ROLLBACK')];
    client.release();
    await Promise.all(ends);
    await (await world.start()).outboxSent();
    expect(await world.published()).toEqual(['first', 'second']);
  });

  it('goes on sending after it has lost its connection just before it asks for the lock', async () => {
    const { adapter } = world.library;
    let losses = 0;
    const query: typeof adapter.query = async (tx, text, values) => {
      if (text.includes('pg_try_advisory_xact_lock') && losses++ === 0) {
        const { processID } = tx as { processID: number };
        await pool().query('SELECT pg_terminate_backend($1, 60000)', [processID]);
      }
      return adapter.query(tx, text, values);
    };
    await add(await world.start({ relay: false }), 1);
    await (await world.start({ adapter: { ...adapter, query }, relay: PROMPT })).outboxSent();
    expect([await world.published(), losses > 1]).toEqual([[1], true]);
  });

  describe('behind a pooler that changes the session with each transaction', () => {
    let pooler: PgBouncer;
    let pooled: Library;
    beforeAll(async () => {
      pooler = await PgBouncer.start(postgres.url);
      pooled = driver('postgres', pooler.url);
    });
    afterAll(async () => {
      await pooled.close();
      await pooler.stop();
    });

    /** Starts a relay, and lets its first batch wait inside the send of the message 1. */
    async function stalledRelay() {
      const [begun, resumed] = [signal(), signal()];
      const stall: SendInterceptor = (_sending, next) => (begun.fire(), resumed.fired.then(() => next()));
      await add(await world.start({ relay: false }, pooled), 1);
      const service = await world.start({ relay: PROMPT, rocketmq: { sendInterceptors: [stall] } }, pooled);
      await begun.fired;
      return { service, resume: resumed.fire };
    }

    it('lets one relay send a message while another one keeps asking, and lets that one take over afterwards', async () => {
      const first = await stalledRelay();
      let asked = 0;
      const query: Library['adapter']['query'] = (tx, text, values) => {
        if (text.includes('pg_try_advisory_xact_lock')) asked += 1;
        return pooled.adapter.query(tx, text, values);
      };
      const second = await world.start({ adapter: { ...pooled.adapter, query }, relay: PROMPT }, pooled);
      await eventually(() => asked > 3).finally(first.resume);
      await first.service.outboxSent();
      await first.service.app.close();
      // This takes the session that the pooler would use next, so that the relay runs in another one.
      await pooled.adapter.transaction(async () => {
        await add(second, 2);
        await second.outboxSent();
      });
      await second.app.close();
      expect([await world.published(), await world.count(RELAY_LOCKS)]).toEqual([[1, 2], 0]);
    });

    it('sends the later messages of a key after the server has ended the session of a batch', async () => {
      const service = await world.start({ relay: false }, pooled);
      await service.database.transaction((tx) => service.outbox.addAll(tx, world.topic, [1, 2], { shardingKey: 'k' }));
      let ended: number | undefined;
      const endSession: SendInterceptor = async (_sending, next) => {
        ended ??= (await pool().query(`SELECT pg_terminate_backend(pid, 60000) FROM ${RELAY_LOCKS}`)).rows.length;
        return next();
      };
      const relay = await world.start({ relay: PROMPT, rocketmq: { sendInterceptors: [endSession] } }, pooled);
      await relay.outboxSent();
      await add(service, 3);
      await relay.outboxSent();
      expect([ended, [...new Set(await world.published())]]).toEqual([1, [1, 2, 3]]);
    });
  });

  it('leaves no listener on the connections with which it has asked for the lock', async () => {
    const counts: number[] = [];
    const note = (_error: unknown, client: pg.PoolClient) => void counts.push(client.listenerCount('error'));
    const service = await world.start({ relay: PROMPT });
    pool().on('release', note);
    await eventually(() => counts.length > 20).finally(() => pool().off('release', note));
    await service.app.close();
    expect(new Set(counts).size).toBe(1);
  });

  it('loses nothing and keeps the order of each key when its relay is killed again and again', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'outbox-'));
    const [program = ''] = await compileNest(folder, ['test/services/relay-child']);
    const service = await world.start({ relay: false });
    const values = numbers(50 * sizes.outboxRelayKills);
    for (const value of values) await add(service, value, `k${value % 5}`);
    for (let life = 0; life < sizes.outboxRelayKills; life += 1)
      expect(await once(fork(program, [postgres.url, world.testing.namesrvAddr], { execArgv: [] }), 'exit')).toEqual([null, 'SIGKILL']);
    await rm(folder, { recursive: true });
    await (await world.start()).outboxSent();
    const published = await world.published();
    const byKey = (one: number, other: number) => (one % 5) - (other % 5);
    expect([...new Set(published)].sort(byKey)).toEqual(values.sort(byKey));
    // The messages of the interrupted batches were sent again.
    expect(published.length).toBeGreaterThan(values.length);
  });
});
