// Keys are stored as hashes, because collations ignore case, accents and trailing spaces. Other text of the application travels as bytes, so that
// neither the character set nor the `sql_mode` of a connection can change it. Times are UTC.
import { createHash } from 'node:crypto';
import { rowsOf, type Query } from '../base/database-adapter.js';
import { DURATION_MAX_MS, LOCK_IDLE_SECONDS, textOf } from '../base/dialect.js';

export const NOW = 'UTC_TIMESTAMP(3)';
export const IN_MICROS = `${NOW} + INTERVAL ? MICROSECOND`;
/** Beyond the year 9999 the sum is NULL, which INSERT IGNORE would store as a time in the past. */
export const micros = (ms: number) => Math.round(Math.min(ms, DURATION_MAX_MS) * 1000);

export const hashOf = (...parts: string[]) => createHash('sha256').update(JSON.stringify(parts)).digest();

/** Only INSERT IGNORE has a count that means the same in all drivers. Without a count, as from Prisma, the caller reads the row. */
export const hasInserted = (result: unknown, rows = 1) => (result as { affectedRows?: unknown } | undefined)?.affectedRows === rows;

/** Finds rows by their primary key alone. For `IN (…)` InnoDB may scan the table, and then waits for every open insert. */
export function rowsByKey(table: string, column: string, values: readonly unknown[], value: string): string {
  const wanted = values.map(() => `SELECT ${value} AS wanted`).join(' UNION ALL ');
  return `(${wanted}) AS list STRAIGHT_JOIN ${table} AS target FORCE INDEX (PRIMARY) ON target.${column} = list.wanted`;
}

/** In a prepared statement, as Prisma sends it, MySQL 8 takes a selected parameter for text, which a hash is not. */
export const BINARY_ID = 'UNHEX(?)';

/** Selects the id in hexadecimal, because the `typeCast` option of an application's pool may turn a binary column into text. */
export const HEX_ID = 'HEX(id) AS hex_id';

/** Reads a column of ASCII text. It arrives as bytes on a connection with the character set `binary`, and padded with PAD_CHAR_TO_FULL_LENGTH. */
export const asciiOf = (value: string | Uint8Array) => textOf(value).trimEnd();

/** Reads `HEX_ID` in the form that Node writes. LOWER would have no effect on a connection with the character set `binary`. */
export const hexIdOf = (row: { readonly hex_id: string }) => asciiOf(row.hex_id).toLowerCase();

/** A DELETE over a range would lock its gaps and block new keys, so the ids come from a plain read. */
export const purgeOf =
  (table: string) =>
  async (query: Query, limit: number, keptMs = 0) => {
    const isExpired = `expires_at <= ${NOW} - INTERVAL ${micros(keptMs)} MICROSECOND`;
    const idsIn = (result: unknown) => rowsOf<{ hex_id: string }>(result).map(hexIdOf);
    const expired = idsIn(await query(`SELECT ${HEX_ID} FROM ${table} WHERE ${isExpired} LIMIT ${limit}`));
    if (expired.length === 0) return 0;
    const lock = `SELECT ${HEX_ID} FROM ${rowsByKey(table, 'id', expired, BINARY_ID)} WHERE ${isExpired} FOR UPDATE SKIP LOCKED`;
    const locked = idsIn(await query(lock, expired));
    if (locked.length > 0) await query(`DELETE target FROM ${rowsByKey(table, 'id', locked, BINARY_ID)}`, locked);
    return locked.length;
  };

export const expiringTable = (table: string, ...columns: string[]) => `CREATE TABLE IF NOT EXISTS ${table} (
  ${columns.join(',\n  ')},
  expires_at datetime(3) NOT NULL,
  INDEX by_expiry (expires_at)
) ENGINE = InnoDB`;

/** The next transaction can begin before the session is restored, for example in a hook of the commit. It must not save the limit as the original. */
const ORIGINAL_IDLE_TIME = 'CAST(COALESCE(@rocketmq_wait_timeout, @@SESSION.wait_timeout) AS UNSIGNED)';
const RESTORE_IDLE_TIME = `SET SESSION wait_timeout = ${ORIGINAL_IDLE_TIME}, @rocketmq_wait_timeout = NULL`;

/** MySQL has no setting that ends with the transaction. @param seconds an SQL expression */
export async function limitIdleTime(query: Query, seconds = `LEAST(@@SESSION.wait_timeout, ${LOCK_IDLE_SECONDS})`): Promise<void> {
  if (query.resets === undefined || query.resets.has(RESTORE_IDLE_TIME)) return;
  query.resets.add(RESTORE_IDLE_TIME);
  await query(`SET @rocketmq_wait_timeout = ${ORIGINAL_IDLE_TIME}, SESSION wait_timeout = CAST(${seconds} AS UNSIGNED)`);
}
