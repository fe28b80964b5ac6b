// What a lasting fault, a large table and a busy sharding key cost the other messages of an outbox.
// Usage: node bench/database/relay.mjs [--dialects postgres,mysql] [--parts silent,missing,snapshot,keys] [--rows 100000] [--seconds 65] [--rounds 3] [--save <name>]
import 'reflect-metadata';
import mysql from 'mysql2/promise';
import * as nest from 'nest-rocketmq';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import pg from 'pg';
import { startDatabase } from '../../tools/peers/start-database.mjs';
import { choosePorts, contestants, requireBuilds, startServer, usual, writeConf } from '../kit/contestants.mjs';
import { application } from '../kit/database-parts.mjs';
import { createTopic } from '../kit/nest-topic.mjs';
import { cpuSeconds, withChildren } from '../kit/processes.mjs';
import { hardware, ranged, table, whole } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

// Sweeps can be a minute apart, and each round must contain one.
const defaults = { dialects: 'postgres,mysql', parts: 'silent,missing,snapshot,keys', rows: '100000', seconds: '65', rounds: '3' };
const options = Object.fromEntries(Object.entries(defaults).map(([name, value]) => [name, { type: 'string', default: value }]));
const { values } = parseArgs({ options: { ...options, save: { type: 'string' } } });
const [rows, seconds, rounds] = [values.rows, values.seconds, values.rounds].map(Number);
const [RATE, WARM_UP_SECONDS, BURST, PATIENCE_MS] = [25, 5, 5000, 120_000];

async function until(isDone) {
  for (const endMs = performance.now() + PATIENCE_MS; !(await isDone()); await sleep(10))
    if (performance.now() > endMs) throw new Error(`the outbox has made no progress in ${PATIENCE_MS} ms`);
}

/** `fill` writes rows faster than an application could. The pools keep their connections, whose CPU time would otherwise be lost. */
const dialects = {
  postgres: {
    title: 'PostgreSQL',
    pool: (url) => new pg.Pool({ connectionString: url, idleTimeoutMillis: 0 }),
    adapter: nest.pgAdapter,
    connect: (pool) => pool.connect(),
    pidFile: async (pool) => `${(await pool.query('SHOW data_directory')).rows[0].data_directory}/postmaster.pid`,
    snapshot: 'BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1',
    fill: (count, topic, key) => `INSERT INTO rocketmq_outbox (id, topic, ordering_key, attributes, body)
      SELECT gen_random_uuid(), '${topic}', ${key}, '{}', repeat('1', 250)::bytea FROM generate_series(1, ${count}) AS seq`,
  },
  mysql: {
    title: 'MariaDB',
    pool: (url) => mysql.createPool(url),
    adapter: nest.mysql2Adapter,
    connect: (pool) => pool.getConnection(),
    pidFile: async (pool) => (await pool.query('SELECT @@pid_file AS file'))[0][0].file,
    snapshot: 'START TRANSACTION WITH CONSISTENT SNAPSHOT',
    fill: (count, topic, key) => `INSERT INTO rocketmq_outbox (id, topic, ordering_key, ordering_hash, attributes, body, added_at)
      SELECT uuid(), '${topic}', ${key}, unhex(sha2(${key}, 256)), '{}', repeat('1', 250), utc_timestamp() FROM seq_1_to_${count}`,
  },
};
const EACH = `concat('row-', seq)`;

/** Runs the work with a new application and a new table. */
async function withShop(dialect, url, work) {
  const pool = dialect.pool(url);
  await pool.query('DROP TABLE IF EXISTS rocketmq_outbox');
  const pid = parseInt(readFileSync(await dialect.pidFile(pool), 'utf8'), 10);
  const stored = { orders: [], bursts: [] };
  const sent = ({ topic, errors }) => errors[0] === undefined && stored[topic]?.push(performance.now());
  const connection = { namesrvAddr: first.nameServer, observers: [{ sent }] };
  const app = await application(connection, { adapter: dialect.adapter(pool), createTables: true });
  const [database, template] = [app.get(nest.RocketMQDatabase), app.get(nest.RocketMQTemplate)];
  const { topics } = (await app.get(nest.RocketMQConnection).start()).admin();
  for (const topic of ['orders', 'bursts'])
    await until(() => createTopic(app, topic, 1).then(async () => (await topics.route(topic))?.brokerDatas.length === 2));
  const send = (topic, shardingKey) => database.transaction(() => template.send(topic, 1, { shardingKey }));
  try {
    return await work({ dialect, pool, stored, send, cpu: () => cpuSeconds(withChildren(pid)) });
  } finally {
    await app.close();
    await pool.end();
  }
}

/** Sends healthy messages at a steady rate. They share a key of the first broker, so they are stored in the order of their calls. */
async function load({ stored, send, cpu }, duration, beside) {
  stored.orders = [];
  const [began, startMs, startCpu] = [[], performance.now(), cpu()];
  while (began.length < duration * RATE) {
    await sleep(Math.max(0, startMs + (began.length * 1000) / RATE - performance.now()));
    began.push(performance.now());
    await Promise.all([send('orders', '0'), beside?.()]);
  }
  await until(() => stored.orders.length >= began.length);
  const delays = began.map((ms, at) => stored.orders[at] - ms).sort((a, b) => a - b);
  return { p99: delays[Math.floor(0.99 * delays.length)], cpu: cpu() - startCpu };
}

const steady = (shop, beside) => load(shop, WARM_UP_SECONDS, beside).then(() => load(shop, seconds, beside));

const parts = {
  async silent(shop) {
    let count = 0;
    // A text that occurs twice adds an even number to Java's hash code, so these keys belong to the second broker.
    const beside = () => shop.send('orders', `${String((count += 1)).repeat(2)}1`);
    second.child.kill('SIGSTOP');
    const { p99 } = await steady(shop, beside).finally(() => second.child.kill('SIGCONT'));
    return { 'p99 delay beside a silent broker, ms': p99 };
  },
  async missing(shop, plain) {
    await shop.pool.query(shop.dialect.fill(rows, 'missing', EACH));
    const { p99, cpu } = await steady(shop);
    return {
      [`p99 delay beside ${whole(rows)} rows for a missing topic, ms`]: p99,
      'Database CPU beside those rows, ratio': cpu / plain.cpu,
    };
  },
  async snapshot(shop, plain) {
    const { dialect, pool } = shop;
    const [reader, writer] = [await dialect.connect(pool), await dialect.connect(pool)];
    try {
      await reader.query(dialect.snapshot);
      for (const text of ['BEGIN', dialect.fill(2 * rows, 'orders', `'0'`), 'DELETE FROM rocketmq_outbox', 'COMMIT'])
        await writer.query(text);
      return { [`Database CPU beside a snapshot that keeps ${whole(2 * rows)} rows, ratio`]: (await steady(shop)).cpu / plain.cpu };
    } finally {
      await reader.query('COMMIT');
      for (const connection of [reader, writer]) connection.release();
    }
  },
  async keys({ dialect, pool, stored, send }) {
    const durations = [];
    for (const key of [EACH, EACH, `'busy'`]) {
      stored.bursts = [];
      await pool.query(dialect.fill(BURST, 'bursts', key));
      await send('orders', '0');
      await until(() => stored.bursts.length >= BURST);
      durations.push(stored.bursts.at(-1) - stored.bursts[0]);
    }
    return { 'Rate of one key against many, ratio': durations[1] / durations[2] };
  },
};

async function measure(name) {
  const server = await startDatabase(name);
  const results = Array.from({ length: rounds }, () => ({}));
  try {
    for (const result of results) {
      const plain = await withShop(dialects[name], server.url, steady);
      result['p99 delay without a fault, ms'] = plain.p99;
      for (const part of values.parts.split(','))
        Object.assign(result, await withShop(dialects[name], server.url, (shop) => parts[part](shop, plain)));
    }
    return results;
  } finally {
    await server.stop();
  }
}

requireBuilds(['embedded', 'ours']);
const folder = mkdtempSync(join(tmpdir(), 'bench-relay-'));
const place = { folder, flush: 'SYNC_FLUSH', ports: await choosePorts(), settings: { autoCreateTopicEnable: false } };
const first = contestants.embedded.start({ nodeArgs: [] }, place);
const other = {
  ...place,
  folder: join(folder, 'b'),
  settings: { ...place.settings, brokerName: 'broker-b', listenPort: (await choosePorts()).broker },
};
const second = startServer('ours', 'broker', { ...other, confFiles: writeConf(other) }, usual);
try {
  const names = values.dialects.split(',');
  const columns = [];
  for (const name of names) columns.push(await measure(name));
  const figures = Object.keys(columns[0][0]).map((title) => [title, ...columns.map((results) => ranged(results.map((one) => one[title])))]);
  const report = [
    '# The outbox relay beside faults\n',
    `${hardware()}. Two brokers with SYNC_FLUSH, commits without fsync; ${rounds} rounds of ${seconds} s with ${RATE} healthy messages a second, ` +
      `from ${WARM_UP_SECONDS} s after the fault began. CPU ratios compare with the same load on an empty table.\n`,
    ...table(['Measure', ...names.map((name) => dialects[name].title)], figures),
  ].join('\n');
  console.log(report);
  if (values.save !== undefined) save(values.save, report);
} finally {
  await Promise.all([...first.processes, second].map((one) => one.kill()));
  rmSync(folder, { recursive: true, force: true });
}
