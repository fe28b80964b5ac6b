// Has the idempotency stores of a release write keys in every state, and keeps them as statements that create them again.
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
function poolOf(database) {
  const query = (text, values) => (values === undefined ? database.exec(text).then(([result]) => result) : database.query(text, values));
  const client = { query, on: () => undefined, removeListener: () => undefined, release: () => undefined };
  return { query, connect: () => Promise.resolve({ ...client }) };
}

const keyEntry = (key, ttlMs, leaseMs = CENTURY) => ({ group: 'billing', key, ttlMs, leaseMs });
const doneEntry = () => ({ ...keyEntry('done', CENTURY), reply: { produced: 'the reply' } });

/** PostgreSQL stores the long key as its hash when the fingerprint needs a second row. */
async function fillFingerprints(store) {
  for (const [key, fingerprint] of Object.entries({ 'by-id': 'fingerprint-of-short', ['long'.repeat(150)]: 'fingerprint-of-long' }))
    await store.run({ ...keyEntry(key, CENTURY), fingerprint }, () => Promise.resolve());
}

/** @param changes statements that change the new table before it gets its rows */
async function sqlKeysOf({ pgAdapter, SqlIdempotencyStore }, pool, changes = []) {
  const store = new SqlIdempotencyStore({ adapter: pgAdapter(pool) });
  const schema = [store.createTableSql, ...changes].map((statement) => `${statement};\n`).join('');
  await pool.query(`DROP TABLE IF EXISTS rocketmq_idempotency; ${schema}`);
  await store.run(doneEntry(), () => Promise.resolve());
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
  await store.run(doneEntry(), () => Promise.resolve());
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
  const pool = poolOf(new PGlite());
  const sql = { ...(await loadEntry(clone, 'nest-rocketmq')), ...(await loadEntry(clone, 'nest-rocketmq/idempotency-sql')) };
  return new Map([
    ['idempotency.sql', await sqlKeysOf(sql, pool)],
    // In a table without this column, fingerprints have separate rows.
    ['idempotency-old-table.sql', await sqlKeysOf(sql, pool, ['ALTER TABLE rocketmq_idempotency DROP COLUMN fingerprint'])],
    ['redis.json', JSON.stringify(await redisKeysOf(await loadEntry(clone, 'nest-rocketmq/idempotency-redis')))],
  ]);
}
