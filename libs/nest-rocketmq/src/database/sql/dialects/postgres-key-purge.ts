import { rowsOf } from '../base/database-adapter.js';
import type { KeyPurgeSql } from '../base/dialect.js';

const before = (ms: string) => `now() - (${ms})::double precision * interval '1 millisecond'`;

export function keyPurgeIn(table: string): KeyPurgeSql {
  // The age of a name that the map lacks is NULL, so its keys stay.
  const isExpired = `expires_at <= ${before('$2::text::jsonb ->> consumer_group')}`;
  const inRange = `expires_at >= to_timestamp($3::double precision) AND expires_at <= ${before('$4')}`;
  const expired = `SELECT ctid FROM ${table} WHERE ${inRange} AND ${isExpired} ORDER BY expires_at LIMIT $1::int FOR UPDATE SKIP LOCKED`;
  const purge = `DELETE FROM ${table} WHERE ctid = ANY(ARRAY(${expired})) AND ${isExpired} RETURNING expires_at`;
  const totals = `count(*)::int AS count, floor(extract(epoch FROM max(expires_at)))::double precision AS reached`;
  const isNamed = `($2::text::jsonb = 'null' OR $2::text::jsonb @> to_jsonb(consumer_group))`;
  const overdue = `SELECT 1 AS found FROM ${table} WHERE expires_at <= ${before('$1')} AND ${isNamed} ORDER BY expires_at LIMIT 1`;
  return {
    async purgeGroups(query, limit, keptMs, fromSeconds) {
      const values = [limit, JSON.stringify(Object.fromEntries(keptMs)), fromSeconds, Math.min(...keptMs.values())];
      const result = await query(`WITH purged AS (${purge}) SELECT ${totals} FROM purged`, values);
      const [row] = rowsOf<{ count: number; reached: number | null }>(result);
      return { count: row?.count ?? 0, reachedSeconds: row?.reached ?? fromSeconds };
    },
    async hasExpired(query, forMs, names) {
      const result = await query(overdue, [forMs, JSON.stringify(names === undefined ? null : [...names])]);
      return rowsOf(result).length > 0;
    },
  };
}
