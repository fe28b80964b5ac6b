import { randomUUID } from 'node:crypto';
import { rowsOf, type Query } from '../base/database-adapter.js';
import { textOf, type KeyClaim, type KeyEntry, type KeySql, type ReplySql } from '../base/dialect.js';
import {
  asciiOf,
  BINARY_ID,
  expiringTable,
  hashOf,
  hasInserted,
  HEX_ID,
  hexIdOf,
  IN_MICROS,
  micros,
  NOW,
  purgeOf,
  rowsByKey,
} from './mysql-sql.js';

/**
 * The column `owner` identifies the delivery that wrote a key. It holds a UUID, or a fingerprint, a dot and 15 random characters.
 */
const newOwner = (fingerprint: string | undefined) =>
  fingerprint === undefined ? randomUUID() : `${fingerprint}.${randomUUID().slice(-15)}`;

const fingerprintIn = (owner: string) => /^(.*)\./.exec(asciiOf(owner))?.[1];

interface KeyRow {
  readonly id: Buffer;
  readonly owner: string;
  readonly ageMs: number;
}

const LEFT_MICROS = `TIMESTAMPDIFF(MICROSECOND, ${NOW}, expires_at) AS left_micros`;

/** Inserts the rows, and replaces those that have expired. @returns the rows that belong to an earlier delivery */
async function take(query: Query, table: string, rows: readonly KeyRow[], ttl: number): Promise<ReadonlySet<KeyRow> | undefined> {
  const insert = `INSERT IGNORE INTO ${table} (id, owner, expires_at) VALUES ${rows.map(() => `(?, ?, ${IN_MICROS})`).join(', ')}`;
  const values = rows.flatMap(({ id, owner }) => [id, owner, ttl]);
  if (hasInserted(await query(insert, values), rows.length)) return undefined;
  // A locking read sees the latest commit, whatever the snapshot of this transaction is.
  const ids = rows.map(({ id }) => id.toString('hex'));
  const read = `SELECT ${HEX_ID}, owner, ${LEFT_MICROS} FROM ${rowsByKey(table, 'id', ids, BINARY_ID)} LOCK IN SHARE MODE`;
  const found = rowsOf<{ hex_id: string; owner: string; left_micros: unknown }>(await query(read, ids), 'hex_id', 'owner', 'left_micros');
  const byId = new Map(found.map((row) => [hexIdOf(row), row]));
  const taken = new Set<KeyRow>();
  for (const row of rows) {
    const stored = byId.get(row.id.toString('hex'));
    const owner = stored && Number(stored.left_micros) > -micros(row.ageMs) ? asciiOf(stored.owner) : undefined;
    if (owner === undefined) await query(`UPDATE ${table} SET owner = ?, expires_at = ${IN_MICROS} WHERE id = ?`, [row.owner, ttl, row.id]);
    else if (owner !== row.owner) taken.add(row);
  }
  return taken;
}

const leaseIdOf = ({ group, key }: KeyEntry) => hashOf('lease', group, key);

function leasesIn(table: string): Pick<KeySql, 'lease' | 'endLease'> {
  // The result is the same whether the second assignment sees the first or, with MariaDB's SIMULTANEOUS_ASSIGNMENT, does not.
  const isFree = `owner = ? OR expires_at <= ${NOW}`;
  const upsert = `INSERT INTO ${table} (id, owner, expires_at) VALUES (?, ?, ${IN_MICROS})
    ON DUPLICATE KEY UPDATE owner = IF(${isFree}, ?, owner), expires_at = IF(${isFree}, ${IN_MICROS}, expires_at)`;
  const rival = `SELECT ${LEFT_MICROS} FROM ${table} WHERE id = ? AND owner <> ? FOR UPDATE`;
  const done = `SELECT 1 AS one FROM ${table} WHERE id = ? AND expires_at > ${IN_MICROS} FOR UPDATE NOWAIT`;
  return {
    async lease(query, row) {
      const id = leaseIdOf(row);
      const token = row.token;
      const duration = micros(row.leaseMs);
      await query(upsert, [id, token, duration, token, token, token, duration]);
      const [other] = rowsOf<{ left_micros: unknown }>(await query(rival, [id, token]), 'left_micros');
      // This read locks a gap if the key is new. It comes last and never waits, so that two leases do not deadlock on that gap.
      if (rowsOf<{ one: 1 }>(await query(done, [hashOf(row.group, row.key), -micros(row.ageMs ?? 0)]), 'one').length > 0) return 'done';
      return other === undefined ? 'acquired' : { leaseLeftMs: Math.max(1, Math.ceil(Number(other.left_micros) / 1000)) };
    },
    async endLease(query, row) {
      await query(`DELETE FROM ${table} WHERE id = ? AND owner = ?`, [leaseIdOf(row), row.token]);
    },
  };
}

const OWNER_LENGTH = 36;

/** The column holds the owner of the claim, padded to its full length, and then the reply. */
function repliesIn(table: string): ReplySql {
  const [name, schema] = table.split('.').reverse();
  const hasColumn = `SELECT 1 AS one FROM information_schema.columns
    WHERE table_schema = ${schema === undefined ? 'DATABASE()' : `'${schema}'`} AND table_name = '${name}' AND column_name = 'reply'`;
  const owner = `CAST(RPAD(owner, ${OWNER_LENGTH}, ' ') AS BINARY)`;
  let isFound = false;
  // A migration may have been reverted.
  const forget = (error: unknown) => {
    isFound = false;
    throw error;
  };
  return {
    addReplyColumn: `ALTER TABLE ${table} ADD COLUMN reply mediumblob`,
    async replyTable(query) {
      const exists = isFound || rowsOf(await query(hasColumn)).length > 0;
      // Without a schema, the name may lead to the table of another tenant in each transaction.
      if (schema !== undefined) isFound = exists;
      return exists ? table : undefined;
    },
    async saveReply(query, _, { group, key }, reply) {
      const save = `UPDATE ${table} SET reply = CONCAT(${owner}, CAST(? AS BINARY)) WHERE id = ?`;
      await query(save, [Buffer.from(reply), hashOf(group, key)]).then(undefined, forget);
    },
    async readReply(query, _, { group, key }) {
      // A locking read sees the latest commit, whatever the snapshot of this transaction is.
      const read = `SELECT SUBSTRING(reply, ${OWNER_LENGTH + 1}) AS reply FROM ${table}
        WHERE id = ? AND LEFT(reply, ${OWNER_LENGTH}) = ${owner} LOCK IN SHARE MODE`;
      const [row] = rowsOf<{ reply: string | Uint8Array }>(await query(read, [hashOf(group, key)]).then(undefined, forget), 'reply');
      return row && textOf(row.reply);
    },
  };
}

export function keys(table: string): KeySql {
  const claimed = `FROM ${table} WHERE id = ? AND owner = ?`;
  function claimOf({ id, owner }: KeyRow): KeyClaim {
    const isHeld = async (later: Query) => rowsOf(await later(`SELECT 1 AS one ${claimed}`, [id, owner])).length > 0;
    return {
      isHeld,
      async release(later) {
        // The plain read does not wait for the next delivery, which may have claimed the key.
        if (await isHeld(later)) await later(`DELETE ${claimed}`, [id, owner]);
      },
    };
  }
  return {
    schema: [expiringTable(table, 'id binary(32) PRIMARY KEY', 'owner char(36) CHARACTER SET ascii NOT NULL', 'reply mediumblob')],
    probe: `SELECT id, owner, expires_at FROM ${table} LIMIT 0`,
    purge: purgeOf(table),
    async hasExpired(query, forMs) {
      const overdue = `SELECT 1 AS found FROM ${table} WHERE expires_at <= ${NOW} - INTERVAL ${micros(forMs)} MICROSECOND LIMIT 1`;
      return rowsOf(await query(overdue)).length > 0;
    },
    async fingerprintOf(query, { group, key, ttlMs, fingerprint }) {
      const id = hashOf(group, key);
      const [row] = rowsOf<{ owner: string }>(await query(`SELECT owner FROM ${table} WHERE id = ?`, [id]));
      const stored = fingerprintIn(row?.owner ?? '');
      if (stored !== undefined && stored !== fingerprint)
        await query(`UPDATE ${table} SET expires_at = GREATEST(expires_at, ${IN_MICROS}) WHERE id = ?`, [micros(ttlMs), id]);
      return stored;
    },
    async read(query, group, names) {
      const byId = new Map(names.map((name) => [hashOf(group, name).toString('hex'), name]));
      const ids = [...byId.keys()];
      const result = await query(`SELECT ${HEX_ID}, owner FROM ${rowsByKey(table, 'id', ids, BINARY_ID)}`, ids);
      const rows = rowsOf<{ hex_id: string; owner: string }>(result, 'hex_id', 'owner');
      return new Map(rows.map((row) => [byId.get(hexIdOf(row)) as string, fingerprintIn(row.owner)]));
    },
    ...leasesIn(table),
    ...repliesIn(table),
    async claim(query, entries) {
      const rows = entries.map(({ group, key, fingerprint, ageMs = 0 }) => ({
        id: hashOf(group, key),
        owner: newOwner(fingerprint),
        ageMs,
      }));
      const taken = await take(query, table, rows, micros(entries[0]?.ttlMs ?? 0));
      return rows.map((row) => (taken?.has(row) === true ? undefined : claimOf(row)));
    },
  };
}
