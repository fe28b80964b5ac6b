// Has a release write its tables and keys with rows in every state, and keeps them as statements that make them again.
import { PGlite } from '@electric-sql/pglite';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadEntry } from './programs.mjs';

const CENTURY = 100 * 365 * 86_400_000;

/** What the stores use of a pool of `pg`, over the one connection of a database in this process. */
async function poolOf(database) {
  const query = (text, values) => (values === undefined ? database.exec(text).then(([result]) => result) : database.query(text, values));
  // With another process id, the relay takes this for a pooler and keeps a transaction open on the connection.
  const { pid: processID } = (await query('SELECT pg_backend_pid() AS pid')).rows[0];
  const client = { query, processID, on: () => undefined, removeListener: () => undefined, release: () => undefined };
  return { query, connect: () => Promise.resolve(client) };
}

/**
 * Messages that wait, one that waits for its next attempt and holds its key up, one that was given up, two that are held for their delay, and one for
 * another cluster. The connections are never started.
 */
async function fillOutbox({ RocketMQConnection, RocketMQOutbox }, { PostgresOutboxStore }, pool) {
  const store = new PostgresOutboxStore({ pool });
  await store.createTable();
  const add = (name, options, namesrvAddr = '127.0.0.1:1') => {
    const outbox = new RocketMQOutbox(new RocketMQConnection('default', { namesrvAddr }), store);
    return outbox.add(pool, 'released:placed', { name }, { keys: name, properties: { from: 'outbox' }, ...options });
  };
  await add('waits');
  await add('first-of-key', { shardingKey: 'open' });
  await add('second-of-key', { shardingKey: 'open' });
  const late = await add('failed-once', { shardingKey: 'held' });
  await add('held-up', { shardingKey: 'held' });
  const given = await add('given-up');
  await add('for-other-cluster', {}, '127.0.0.1:2');
  const due = await add('held-until-due', { shardingKey: 'open', delayMs: 1 });
  const far = await add('held-for-long', { delayMs: CENTURY });
  const lease = await store.lease(() => undefined);
  // Only the rows of the last batch can be held.
  await lease.due(100, { destinations: undefined, nowMs: Date.now() });
  await lease.hold(due, 1);
  await lease.hold(far, CENTURY);
  await lease.failed({ id: late, error: 'no broker', retryInMs: CENTURY });
  await lease.failed({ id: given, error: 'refused', retryInMs: undefined });
  return store.schema;
}

const keyEntry = (key, ttlMs, leaseMs = CENTURY) => ({ group: 'billing', key, ttlMs, leaseMs });

/** PostgreSQL stores the long key as its hash when the fingerprint needs a second row. */
async function fillFingerprints(store) {
  for (const [key, fingerprint] of Object.entries({ 'by-id': 'fingerprint-of-short', ['long'.repeat(150)]: 'fingerprint-of-long' }))
    await store.run({ ...keyEntry(key, CENTURY), fingerprint }, () => Promise.resolve());
}

/** @param changes statements that change the new table before it gets its rows */
async function sqlKeysOf({ pgTransactions, SqlIdempotencyStore }, pool, changes = []) {
  const store = new SqlIdempotencyStore({ transactions: pgTransactions(pool) });
  const schema = [store.createTableSql, ...changes].map((statement) => `${statement};\n`).join('');
  await pool.query(`DROP TABLE IF EXISTS rocketmq_idempotency; ${schema}`);
  await store.run(keyEntry('done', CENTURY), () => Promise.resolve());
  await store.run(keyEntry('expired', -1), () => Promise.resolve());
  await fillFingerprints(store);
  return schema + (await insertsOf(pool, 'rocketmq_idempotency'));
}

async function insertsOf(pool, table) {
  const { rows } = await pool.query(`SELECT * FROM ${table} LIMIT 1`, []);
  const columns = Object.keys(rows[0]);
  const values = columns.map((column) => `quote_nullable(${column}::text)`).join(` || ', ' || `);
  const result = await pool.query(`SELECT ${values} AS row FROM ${table} ORDER BY 1`, []);
  return result.rows.map(({ row }) => `INSERT INTO ${table} (${columns.join(', ')}) VALUES (${row});\n`).join('');
}

/** Keys of a server that ends with this function: one done, one under a lease, and those with a fingerprint. */
async function redisKeysOf({ RedisIdempotencyStore }) {
  const { Redis } = createRequire(join(import.meta.dirname, '../../libs/nest-rocketmq/package.json'))('ioredis');
  const folder = mkdtempSync(join(tmpdir(), 'redis-'));
  const path = join(folder, 'socket');
  const server = spawn('redis-server', ['--port', '0', '--unixsocket', path, '--dir', folder, '--save', ''], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await new Promise((resolve) => {
    server.stdout.on('data', (text) => text.includes('eady to accept connections') && resolve());
  });
  const client = new Redis({ path });
  const store = new RedisIdempotencyStore({ client });
  await store.run(keyEntry('done', CENTURY), () => Promise.resolve());
  await fillFingerprints(store);
  const keys = {};
  await store.run(keyEntry('leased', CENTURY), async () => {
    for (const key of (await client.keys('*')).sort()) keys[key] = await client.get(key);
  });
  client.disconnect();
  server.kill('SIGTERM');
  await once(server, 'exit');
  rmSync(folder, { recursive: true });
  return keys;
}

/** @returns the text of each file to keep, by its name */
export async function tablesOf(clone) {
  const pool = await poolOf(new PGlite());
  const outbox = await fillOutbox(await loadEntry(clone, 'nest-rocketmq'), await loadEntry(clone, 'nest-rocketmq/outbox-postgres'), pool);
  const sql = await loadEntry(clone, 'nest-rocketmq/idempotency-sql');
  const sequence = `SELECT setval('rocketmq_outbox_position_seq', (SELECT max(position) FROM rocketmq_outbox));\n`;
  return new Map([
    ['outbox.sql', `${outbox}\n${await insertsOf(pool, 'rocketmq_outbox')}${sequence}`],
    ['idempotency.sql', await sqlKeysOf(sql, pool)],
    // A table that was created before 0.5.0 lacks the column, so its fingerprints have rows of their own.
    ['idempotency-old-table.sql', await sqlKeysOf(sql, pool, ['ALTER TABLE rocketmq_idempotency DROP COLUMN fingerprint'])],
    ['redis.json', JSON.stringify(await redisKeysOf(await loadEntry(clone, 'nest-rocketmq/idempotency-redis')))],
  ]);
}
