// The disk space of an idempotency key with its indexes. The rows have random message ids and a fingerprint. Needs PostgreSQL and MariaDB.
import { createPool } from 'mysql2/promise';
import { databaseSchema } from 'nest-rocketmq';
import pg from 'pg';
import { startDatabase } from '../../tools/peers/start-database.mjs';

const KEYS = 200_000;
const ROUNDS = 3;
const TABLE = 'rocketmq_idempotency';

const dialects = {
  postgres: {
    open: (connectionString) => new pg.Pool({ connectionString }),
    fill: `INSERT INTO ${TABLE} (consumer_group, message_key, expires_at, fingerprint)
      SELECT 'billing', gen_random_uuid(), clock_timestamp(), left(md5(n::text), 20) FROM generate_series(1, ${KEYS}) n`,
    bytes: async (pool) => (await pool.query(`SELECT pg_total_relation_size('${TABLE}') AS bytes`)).rows[0].bytes,
  },
  mysql: {
    open: createPool,
    fill: `INSERT INTO ${TABLE} (id, owner, expires_at) SELECT UNHEX(SHA2(UUID(), 256)), UUID(), NOW() + INTERVAL seq SECOND FROM seq_1_to_${KEYS}`,
    async bytes(pool) {
      await pool.query(`ANALYZE TABLE ${TABLE}`);
      const [[status]] = await pool.query(`SHOW TABLE STATUS LIKE '${TABLE}'`);
      return status.Data_length + status.Index_length;
    },
  },
};

for (const [dialect, { open, fill, bytes }] of Object.entries(dialects)) {
  const server = await startDatabase(dialect);
  const pool = open(server.url);
  try {
    for (const statement of databaseSchema(dialect)) await pool.query(statement);
    const sizes = [];
    for (let round = 0; round < ROUNDS; round++) {
      await pool.query(`TRUNCATE ${TABLE}`);
      await pool.query(fill);
      sizes.push(Math.round((await bytes(pool)) / KEYS));
    }
    console.log(`${dialect}: ${sizes.sort((a, b) => a - b).join(', ')} bytes for each key`);
  } finally {
    await pool.end();
    await server.stop();
  }
}
