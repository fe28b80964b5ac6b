import { rowsOf } from '../base/database-adapter.js';
import type { SessionSql } from '../base/driver-pool.js';
import { asciiOf } from './mysql-sql.js';

/** Above its lowest 24 bits, UUID_SHORT contains the time at which the server was started. A session id is not reused until the next start. */
const IDENTIFY = `SELECT CAST(CONNECTION_ID() AS CHAR) AS id, CONCAT_WS(':', @@hostname, @@port, @@server_id, UUID_SHORT() >> 24) AS server`;

const WORKING = `SELECT CAST(id AS CHAR) AS id, time AS seconds, state LIKE '%lock%' AS waits FROM information_schema.processlist
  WHERE command <> 'Sleep' AND id <> CONNECTION_ID()`;

const lockWaitsIn = (table: string, waiter: string, holder: string) =>
  `SELECT CAST(waiter.trx_mysql_thread_id AS CHAR) AS id, CAST(holder.trx_mysql_thread_id AS CHAR) AS holder FROM ${table} AS waits
  JOIN information_schema.innodb_trx AS waiter ON waiter.trx_requested_lock_id = waits.${waiter}
  JOIN information_schema.innodb_trx AS holder ON holder.trx_id = waits.${holder} AND holder.trx_id <> 0`;

const MARIADB_LOCK_WAITS = lockWaitsIn('information_schema.innodb_lock_waits', 'requested_lock_id', 'blocking_trx_id');
const MYSQL_LOCK_WAITS = lockWaitsIn('performance_schema.data_lock_waits', 'requesting_engine_lock_id', 'blocking_engine_transaction_id');

export const sessions: SessionSql = {
  abortsOnError: false,
  async identify(ask) {
    const [{ id = '', server = '' } = {}] = rowsOf<{ id?: string; server?: string }>(await ask(IDENTIFY));
    return { id: asciiOf(id), server: asciiOf(server), since: '' };
  },
  async working(ask) {
    const rows = rowsOf<{ id: string; seconds: unknown; waits: unknown }>(await ask(WORKING));
    return rows.map(({ id, seconds, waits }) => ({
      id: asciiOf(id),
      runningMs: Number(seconds) * 1000,
      waitsForLock: Number(waits) === 1,
    }));
  },
  async lockWaits(ask) {
    const result = await ask(MARIADB_LOCK_WAITS).then(undefined, () => ask(MYSQL_LOCK_WAITS));
    return rowsOf<{ id: string; holder: string }>(result).map(({ id, holder }) => ({
      id: asciiOf(id),
      since: '',
      holder: asciiOf(holder),
    }));
  },
  async cancel(ask, { id }) {
    await ask(`KILL QUERY ${BigInt(id)}`);
  },
  async end(ask, { id, isBorrowed }) {
    // An ordinary user cannot see which transaction a session is in, so nothing proves that a pooler has not lent it again.
    if (isBorrowed) return;
    if (rowsOf(await ask(`SELECT 1 AS one FROM information_schema.processlist WHERE id = ${BigInt(id)}`)).length > 0)
      await ask(`KILL ${BigInt(id)}`);
  },
};
