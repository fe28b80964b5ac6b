// A reply is saved after the handler has run, when the search path and the role of its transaction may have changed.
import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import pg from 'pg';
import { Postgres } from '../../../rocketmq-core/test/kit/postgres.js';
import { pgAdapter } from '../../src/index.js';
import { SqlIdempotencyStore } from '../../src/database/sql/second-database/index.js';
import { entryOf } from '../database/backend/keys.suite.js';

let server: Postgres;
let pool: pg.Pool;
let store: SqlIdempotencyStore<unknown>;

beforeAll(async () => {
  Logger.overrideLogger(false);
  server = await Postgres.start();
  pool = new pg.Pool({ connectionString: server.url, max: 1 });
  store = new SqlIdempotencyStore({ adapter: pgAdapter(pool) });
  await store.createTable();
  for (const tenant of ['migrated', 'earlier'])
    await pool.query(`CREATE SCHEMA ${tenant}; CREATE TABLE ${tenant}.rocketmq_idempotency (LIKE rocketmq_idempotency INCLUDING ALL)`);
  await pool.query('ALTER TABLE earlier.rocketmq_idempotency DROP reply; CREATE ROLE clerk');
});
afterEach(() => pool.query('RESET search_path'));
afterAll(() => pool.end().then(() => server.stop('SIGTERM')));

/** @returns the reply that a duplicate gets */
async function repeated(key: string, produced: string, statement = 'SELECT 1'): Promise<string | undefined> {
  const reply = { produced, stored: undefined };
  const ask = () => store.run({ ...entryOf(key), reply }, async () => void (await (store.transaction() as pg.PoolClient).query(statement)));
  expect([await ask(), await ask()]).toEqual(['ran', 'done']);
  return reply.stored;
}

it('keeps the replies of tenants apart while only some of their tables are migrated', async () => {
  const replies = [];
  for (const tenant of ['public', 'earlier', 'migrated']) {
    await pool.query(`SET search_path = ${tenant}`);
    replies.push(await repeated('order', tenant));
  }
  expect(replies).toEqual(['public', undefined, 'migrated']);
});

it.each(['SET LOCAL search_path = earlier', 'SET LOCAL ROLE clerk'])('saves the reply beside its key after %s', async (statement) => {
  expect(await repeated(statement, 'receipt', statement)).toBe('receipt');
});
