import { KEY_FIELD } from '../../timers/timer-store.js';
import { rowsOf, type Query } from '../base/database-adapter.js';
import type { TimerSql } from '../base/dialect.js';
import { dueEntriesIn, likePrefix, timerRowsIn } from '../base/timer-sql.js';
import { BINARY_ID, rowsByKey } from './mysql-sql.js';

const COLUMNS = 'name, CAST(due_at AS CHAR) AS due_at, content, body';
const TIME = 'CAST(? AS SIGNED)';
const EXISTS = 'SELECT 1 AS one FROM information_schema.tables WHERE table_schema = IFNULL(?, DATABASE()) AND table_name = ?';
const KEY_TOKEN = `SUBSTRING_INDEX(SUBSTRING(content, LOCATE('${KEY_FIELD}', content) + ${KEY_FIELD.length}), '"', 1)`;

const hexOf = (text: string) => Buffer.from(text).toString('hex');

export function timers(table: string): TimerSql {
  const at = (names: readonly string[]) => rowsByKey(table, 'name', names, BINARY_ID);
  const get = async (query: Query, name: string, locking = '') =>
    timerRowsIn(await query(`SELECT ${COLUMNS} FROM ${table} WHERE name = ${BINARY_ID} ${locking}`, [hexOf(name)]))[0];
  return {
    schema: [
      `CREATE TABLE IF NOT EXISTS ${table} (
  name varbinary(767) PRIMARY KEY,
  due_at bigint,
  content mediumblob,
  body longblob,
  INDEX by_time (due_at)
) ENGINE = InnoDB`,
    ],
    probe: `SELECT ${COLUMNS} FROM ${table} LIMIT 0`,
    async exists(query) {
      const [name, schema = null] = table.split('.').reverse();
      return rowsOf(await query(EXISTS, [schema, name])).length > 0;
    },
    // A locking read of a missing row would lock its gap, and two transactions that then insert there would deadlock.
    async lock(query, name) {
      await query(`INSERT INTO ${table} (name) VALUES (${BINARY_ID}) ON DUPLICATE KEY UPDATE name = name`, [hexOf(name)]);
      return get(query, name, 'FOR UPDATE');
    },
    put: (query, rows) =>
      query(
        `INSERT INTO ${table} (name, due_at, content, body) VALUES ${rows.map(() => `(${BINARY_ID}, ${TIME}, ?, ?)`).join(', ')}
          ON DUPLICATE KEY UPDATE due_at = VALUES(due_at), content = VALUES(content), body = VALUES(body)`,
        rows.flatMap(({ name, dueAt, content, body }) => [hexOf(name), dueAt?.toString() ?? null, Buffer.from(content), body]),
      ),
    delete: (query, names) => query(`DELETE target FROM ${at(names)}`, names.map(hexOf)),
    get: (query, name) => get(query, name),
    async list(query, { prefix, after, limit }) {
      const range = `name LIKE ${BINARY_ID} ESCAPE '!' AND name > ${BINARY_ID} AND due_at IS NOT NULL`;
      const select = `SELECT ${COLUMNS} FROM ${table} FORCE INDEX (PRIMARY) WHERE ${range} ORDER BY name LIMIT ${limit}`;
      return timerRowsIn(await query(select, [hexOf(likePrefix(prefix)), hexOf(after)]));
    },
    async due(query, { after, until, limit, keyTokens = [] }) {
      const hasKey = keyTokens.length === 0 ? '' : ` AND ${KEY_TOKEN} IN (${keyTokens.map(() => BINARY_ID).join(', ')})`;
      const range = `(due_at = ${after.dueAt} AND name > ${BINARY_ID} OR due_at > ${after.dueAt}) AND due_at <= ${Math.trunc(until)}`;
      const select = `SELECT name, CAST(due_at AS CHAR) AS due_at, LENGTH(body) AS size FROM ${table} AS timer FORCE INDEX (by_time)
        WHERE ${range}${hasKey} ORDER BY timer.due_at, name LIMIT ${limit}`;
      return dueEntriesIn(await query(select, [after.name, ...keyTokens].map(hexOf)));
    },
    lockDue: async (query, names, nowMs) =>
      timerRowsIn(await query(`SELECT ${COLUMNS} FROM ${at(names)} FOR UPDATE SKIP LOCKED`, names.map(hexOf))).filter(
        ({ dueAt }) => dueAt !== null && dueAt <= nowMs,
      ),
  };
}
