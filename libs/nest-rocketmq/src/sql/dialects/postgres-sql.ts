// What the statements of all tables in PostgreSQL share. Parameters are cast, and no query returns `void`, because Prisma needs both.
import { rowsOf, type Query } from '../base/database-adapter.js';
import { DURATION_MAX_MS } from '../base/dialect.js';

export const inMs = (parameter: string) =>
  `clock_timestamp() + least(${parameter}::double precision, ${DURATION_MAX_MS}) * interval '1 millisecond'`;
/** Only the schema of an adapter is quoted, and may contain any character. */
export const createIndex = (table: string, name: string) =>
  `CREATE INDEX IF NOT EXISTS ${table.replace(/^".*"\./s, '').replace('.', '_')}_${name} ON ${table}`;

export const purgeOf = (table: string) => async (query: Query, limit: number) => {
  const expired = `SELECT ctid FROM ${table} WHERE expires_at <= now() LIMIT $1::int FOR UPDATE SKIP LOCKED`;
  // The partitions of a table repeat each other's ctids, hence the second test.
  const purge = `DELETE FROM ${table} WHERE ctid = ANY(ARRAY(${expired})) AND expires_at <= now() RETURNING 1`;
  const [row] = rowsOf<{ count: number }>(await query(`WITH purged AS (${purge}) SELECT count(*)::int AS count FROM purged`, [limit]));
  return row?.count ?? 0;
};
