// What the statements of all tables in PostgreSQL share. Parameters are cast, and no query returns `void`, because Prisma needs both.
import { rowsOf, type Query } from '../base/database-adapter.js';
import { DURATION_MAX_MS, LOCK_IDLE_SECONDS } from '../base/dialect.js';

export const inMs = (parameter: string) =>
  `clock_timestamp() + least(${parameter}::double precision, ${DURATION_MAX_MS}) * interval '1 millisecond'`;
const IDLE_TIMEOUT = `'idle_in_transaction_session_timeout'`;
/** The expression behind `Dialect.limitIdleTime`. The value 0 stands for no limit. */
export const LIMIT_IDLE_TIME = `set_config(${IDLE_TIMEOUT},
  (least(nullif(extract(epoch FROM current_setting(${IDLE_TIMEOUT})::interval), 0), ${LOCK_IDLE_SECONDS}) * 1000)::int::text, true)`;

/** Only a schema that the module has added is quoted, and may contain any character. */
export const createIndex = (table: string, name: string) =>
  `CREATE INDEX IF NOT EXISTS ${table.replace(/^".*"\./s, '').replace('.', '_')}_${name} ON ${table}`;

export const purgeOf =
  (table: string) =>
  async (query: Query, limit: number, keptMs = 0) => {
    const isExpired = `expires_at <= now() - $2::double precision * interval '1 millisecond'`;
    // Without the order, statistics that are hours old make a scan of the table look cheaper than the index.
    const expired = `SELECT ctid FROM ${table} WHERE ${isExpired} ORDER BY expires_at LIMIT $1::int FOR UPDATE SKIP LOCKED`;
    // The partitions of a table repeat each other's ctids, hence the second test.
    const purge = `DELETE FROM ${table} WHERE ctid = ANY(ARRAY(${expired})) AND ${isExpired} RETURNING 1`;
    const [row] = rowsOf<{ count: number }>(
      await query(`WITH purged AS (${purge}) SELECT count(*)::int AS count FROM purged`, [limit, keptMs]),
    );
    return row?.count ?? 0;
  };
