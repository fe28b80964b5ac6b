import { KEY_FIELD, type TimerRow } from '../../timers/timer-store.js';
import { rowsOf } from '../base/database-adapter.js';
import type { TimerSql } from '../base/dialect.js';
import { dueEntriesIn, likePrefix, timerRowsIn } from '../base/timer-sql.js';
import { createIndex, LIMIT_IDLE_TIME } from './postgres-sql.js';

const COLUMNS = 'name, due_at::text AS due_at, content, body';
/** The explicit collation keeps the order right in a table that a migration tool has created without it. */
const NAME = 'timer.name COLLATE "C"';
const NAMES = 'ANY(ARRAY(SELECT json_array_elements_text($1::text::json)))';
const PROMPTLY = `(SELECT set_config('lock_timeout', '20ms', true) || ${LIMIT_IDLE_TIME}) IS NOT NULL`;

/** One parameter has all rows, so that the text of the statement is always the same. */
const rowsJson = (rows: readonly TimerRow[]) =>
  JSON.stringify(rows.map(({ name, dueAt, content, body }) => ({ name, due_at: dueAt, content, body: body.toString('base64') })));

export function timers(table: string): TimerSql {
  const select = `SELECT ${COLUMNS} FROM ${table} AS timer`;
  const lock = `INSERT INTO ${table} (name) VALUES ($1::text) ON CONFLICT (name) DO UPDATE SET name = excluded.name RETURNING ${COLUMNS}`;
  const put = (
    condition: string,
  ) => `INSERT INTO ${table} (name, due_at, content, body) SELECT name, due_at, content, decode(body, 'base64')
    FROM json_to_recordset($1::text::json) AS given (name text, due_at bigint, content text, body text) WHERE ${condition}
    ON CONFLICT (name) DO UPDATE SET due_at = excluded.due_at, content = excluded.content, body = excluded.body`;
  const list = `${select} WHERE ${NAME} LIKE $1::text ESCAPE '!' AND ${NAME} > $2::text AND due_at IS NOT NULL ORDER BY ${NAME} LIMIT $3::int`;
  const due = (condition: string) => `SELECT name, due_at::text AS due_at, octet_length(body) AS size FROM ${table} AS timer
    WHERE (timer.due_at, ${NAME}) > ($1::text::bigint, $2::text) AND timer.due_at <= $3::text::bigint${condition} ORDER BY timer.due_at, ${NAME} LIMIT $4::int`;
  const hasKey = ` AND split_part(split_part(content, '${KEY_FIELD}', 2), '"', 1) IN (SELECT json_array_elements_text($5::text::json))`;
  // The addition keeps the planner from reading all due rows through the index of the times.
  const lockDue = `${select} WHERE name = ${NAMES} AND timer.due_at + 0 <= $2::text::bigint ORDER BY timer.due_at, ${NAME} FOR UPDATE SKIP LOCKED`;
  return {
    schema: [
      `CREATE TABLE IF NOT EXISTS ${table} (\n  name text COLLATE "C" PRIMARY KEY,\n  due_at bigint,\n  content text,\n  body bytea\n)`,
      `${createIndex(table, 'by_time')} (due_at, name)`,
    ],
    probe: `${select} LIMIT 0`,
    exists: async (query) => rowsOf(await query('SELECT 1 AS one WHERE to_regclass($1::text) IS NOT NULL', [table])).length > 0,
    lock: async (query, name) => timerRowsIn(await query(lock, [name]))[0],
    put: (query, rows) => query(put('true'), [rowsJson(rows)]),
    putPromptly: (query, rows) => query(put(PROMPTLY), [rowsJson(rows)]),
    delete: (query, names) => query(`DELETE FROM ${table} WHERE name = ${NAMES}`, [JSON.stringify(names)]),
    get: async (query, name) => timerRowsIn(await query(`${select} WHERE name = $1::text`, [name]))[0],
    list: async (query, { prefix, after, limit }) => timerRowsIn(await query(list, [likePrefix(prefix), after, limit])),
    async due(query, { after, until, limit, keyTokens }) {
      const values = [String(after.dueAt), after.name, String(until), limit];
      return dueEntriesIn(await (keyTokens ? query(due(hasKey), [...values, JSON.stringify(keyTokens)]) : query(due(''), values)));
    },
    lockDue: async (query, names, nowMs) => timerRowsIn(await query(lockDue, [JSON.stringify(names), String(nowMs)])),
  };
}
