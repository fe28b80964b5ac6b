// MySQL has no advisory lock that ends with the transaction, so a lock is a row that the transaction inserts or updates.
import { createHash } from 'node:crypto';
import { rowsOf, type Query } from '../base/database-adapter.js';

const NOW = 'UTC_TIMESTAMP(3)';
const TOMORROW = `${NOW} + INTERVAL 1 DAY`;
/** InnoDB cannot see a wait for a named lock. After this time the transaction waits for the row instead, so that a real deadlock is detected. */
const QUEUE_SECONDS = 10;
/** The queue takes a statement for each key, which is too slow for an import. */
const QUEUED_KEYS_MAX = 64;
const STATEMENT_KEYS = 1000;
/** Named locks are shared by all databases of a server. */
const QUEUE = `CONCAT_WS('.', ?, CRC32(DATABASE()))`;
/** Sorts directly after the row of the key, which the column pads with zeros. */
const FENCE = `CONCAT(UNHEX(?), UNHEX(LPAD(HEX(CONNECTION_ID()), 16, '0')))`;

const idOf = (key: string) => createHash('sha256').update(key).digest('hex').slice(0, 48);
const after = (effect: string, value: string) => `IF(${effect}, ${value}, ${value})`;

/**
 * When the insert of a row is rolled back, InnoDB gives each transaction that waits for it a lock on the gap. Two that then insert into the same gap
 * deadlock. The three rows, which the server evaluates in order, prevent that:
 * 1. A fence ends the gap, so that waiters for different keys never share one. If the fence exists, this connection holds the key or has committed its
 *    row, and skips the queue.
 * 2. The row of the key. Its waiters queue for a named lock, so that only one at a time waits in InnoDB.
 * 3. The fence again, to leave the queue without another round trip.
 */
const QUEUED_ROWS = `(${FENCE}, ${after(`@rocketmq_queue_seconds := ${QUEUE_SECONDS}`, NOW)}),
  (UNHEX(?), ${after(`GET_LOCK(${QUEUE}, @rocketmq_queue_seconds)`, TOMORROW)}),
  (${FENCE}, ${after(`RELEASE_LOCK(${QUEUE})`, NOW)})
  ON DUPLICATE KEY UPDATE expires_at = ${after('@rocketmq_queue_seconds := 0', 'expires_at')}`;

/** Whether the statement locks a key of the outbox. Its named lock only orders the waiters, and the row stays locked until the commit. */
export const isKeyLock = (text: string): boolean => text.includes('@rocketmq_queue_seconds');

interface Server {
  /** The start of the statement, up to its rows. */
  readonly insert: string;
  readonly hasNamedLocks: boolean;
}

/** The locks of one outbox. Each lasts until its transaction ends. */
export class MySqlLocks {
  private server: Server | undefined;

  constructor(private readonly table: string) {}

  /** Locks the keys in their order. */
  async lockKeys(query: Query, keys: readonly string[]): Promise<void> {
    const { insert, hasNamedLocks } = (this.server ??= await this.inspect(query));
    const ids = keys.map(idOf);
    if (hasNamedLocks && ids.length <= QUEUED_KEYS_MAX) for (const id of ids) await this.lockQueued(query, insert, id);
    else for (let at = 0; at < ids.length; at += STATEMENT_KEYS) await this.lockRows(query, ids.slice(at, at + STATEMENT_KEYS));
  }

  /** The connection at the head of each key's queue. Finding the holder of the row itself would require the PROCESS privilege. */
  async nextInLine(query: Query, keys: readonly string[]): Promise<(string | null)[]> {
    const columns = keys.map((_, at) => `CONCAT(IS_USED_LOCK(${QUEUE})) AS turn${at}`);
    const [row] = rowsOf<Record<string, string | null>>(await query(`SELECT ${columns.join(', ')}`, keys.map(idOf)));
    return keys.map((_, at) => row?.[`turn${at}`] ?? null);
  }

  /** Needs no queue: a relay has done nothing yet, and tries again after an error. */
  lockRelay(query: Query): Promise<void> {
    return this.lockRows(query, ['00']);
  }

  private async lockQueued(query: Query, insert: string, id: string): Promise<void> {
    try {
      await query(`${insert} ${QUEUED_ROWS}`, [id, id, id, id, id]);
    } catch (error) {
      // A named lock outlasts the rollback. The caller needs the first error.
      await query(`DO RELEASE_LOCK(${QUEUE})`, [id]).then(undefined, () => undefined);
      throw error;
    }
  }

  private async lockRows(query: Query, ids: string[]): Promise<void> {
    const { insert } = (this.server ??= await this.inspect(query));
    await query(`${insert} ${ids.map(() => `(UNHEX(?), ${TOMORROW})`).join(', ')} ON DUPLICATE KEY UPDATE id = id`, ids);
  }

  private async inspect(query: Query): Promise<Server> {
    const has = async (condition: string) => rowsOf(await query(`SHOW VARIABLES WHERE ${condition}`)).length > 0;
    // With snapshot isolation, the default from 11.6.2 on, MariaDB refuses to lock a row that is newer than the snapshot, and rolls back.
    const prefix = (await has(`Variable_name = 'innodb_snapshot_isolation'`)) ? 'SET STATEMENT innodb_snapshot_isolation = OFF FOR ' : '';
    // Galera clusters may refuse GET_LOCK.
    const isGalera = await has(`Variable_name = 'wsrep_on' AND Value = 'ON'`);
    return { insert: `${prefix}INSERT INTO ${this.table} (id, expires_at) VALUES`, hasNamedLocks: !isGalera };
  }
}
