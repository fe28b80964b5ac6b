import { rowsOf } from '../base/database-adapter.js';
import type { LockWait, SessionIdentity, SessionSql } from '../base/driver-pool.js';

/** A number, because the text of a timestamp depends on the settings of a session. */
const microsOf = (time: string) => `(extract(epoch FROM ${time}) * 1000000)::bigint`;

const IDENTIFY = `SELECT pg_backend_pid()::text AS id, ${microsOf('pg_postmaster_start_time()')}::text AS server, ${microsOf('now()')}::text AS since`;

/** A session that waits for its client is not working, because the caller knows that this client is waiting too. */
const WORKING = `SELECT pid::text AS id, wait_event_type AS waits, (extract(epoch FROM clock_timestamp() - query_start) * 1000)::text AS running_ms
  FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid() AND usesysid IS NOT NULL
  AND coalesce(state, '') NOT LIKE 'idle%' AND wait_event_type IS DISTINCT FROM 'Client'`;

const LOCK_WAITS = `SELECT pid::text AS id, ${microsOf('xact_start')}::text AS since, unnest(pg_blocking_pids(pid))::text AS holder
  FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`;

const sessionOf = ({ id }: SessionIdentity) => `FROM pg_stat_activity WHERE pid = ${BigInt(id)}`;
const isInItsTransaction = ({ since }: SessionIdentity) => `${microsOf('xact_start')} = ${BigInt(since)}`;
/** Two sessions cannot have one process id at the same time. */
const isSameSession = ({ since }: SessionIdentity) => `${microsOf('backend_start')} <= ${BigInt(since)}`;

export const sessions: SessionSql = {
  abortsOnError: true,
  identify: async (ask) => rowsOf(await ask(IDENTIFY))[0] as SessionIdentity,
  // Pgpool-II announces the primary's process id, so only its own command reveals it. PostgreSQL refuses that command.
  isBalanced: (ask) =>
    ask('SHOW pool_version').then(
      () => true,
      () => false,
    ),
  async working(ask) {
    const rows = rowsOf<{ id: string; waits: string | null; running_ms: string | null }>(await ask(WORKING));
    return rows.map(({ id, waits, running_ms: ms }) => ({ id, runningMs: Number(ms ?? Infinity), waitsForLock: waits === 'Lock' }));
  },
  lockWaits: async (ask) => rowsOf<LockWait>(await ask(LOCK_WAITS)),
  async cancel(ask, session) {
    await ask(`SELECT pg_cancel_backend(pid) ${sessionOf(session)} AND ${isInItsTransaction(session)}`);
  },
  async end(ask, orphan) {
    // The age also protects the next client of a pooler that announces the server's real process id.
    const beganBeforeLoss = `xact_start < clock_timestamp() - interval '${Math.floor(orphan.lostForMs)} milliseconds'`;
    const proof = orphan.isBorrowed ? isInItsTransaction(orphan) : `${isSameSession(orphan)} AND ${beganBeforeLoss}`;
    await ask(`SELECT pg_terminate_backend(pid) ${sessionOf(orphan)} AND ${proof}`);
  },
};
