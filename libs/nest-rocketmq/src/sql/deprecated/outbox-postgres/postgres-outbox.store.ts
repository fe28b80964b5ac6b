import { SystemClock } from 'rocketmq-core/client';
import { rowsOf, type Query } from '../../base/database-adapter.js';
import type { CommitSteps, OutboxSql } from '../../base/dialect.js';
import { DatabaseUnavailableError } from '../../../supervision/driver-errors.js';
import { hasForeignRows, relayLockName } from '../../dialects/postgres-outbox.js';
import { postgres } from '../../dialects/postgres.js';
import { markSupervised, type OutboxScope } from '../../../supervision/supervised-store.js';
import { untraced } from '../../../telemetry/untraced.js';
import { within } from '../../../within.js';
import { watchCommit } from '../../adapters/commit-watch.js';
import type { RelayRows } from '../../../outbox/relay-store.js';
import { OutboxRows } from '../../tables/outbox-rows.js';
import { rowScopeOf } from '../../tables/relay-rows.js';
import { appendRows } from '../../tables/outbox-writer.js';
import {
  WITH_ROWS,
  RELAY_IDLE_SECONDS,
  type OutboxFailure,
  type OutboxLease,
  type OutboxMessage,
  type OutboxStore,
  type WithRows,
} from '../../../outbox/outbox-store.js';
import { UPKEEP_TIMEOUT_MS } from '../../../unit-of-work/unit-of-work.js';

/** Runs statements in the caller's transaction: a client of `pg`, or any object with this method. */
export interface PgQueries {
  query(text: string, values?: unknown[]): Promise<{ rows: unknown[] }>;
}

/** A client of the pool. */
export interface PgPoolClient extends PgQueries {
  /** The process id of the session, as the server reported it when the client connected. */
  readonly processID?: number | null;
  on(event: 'notification' | 'error' | 'end', listener: () => void): unknown;
  removeListener(event: 'error' | 'end', listener: () => void): unknown;
  release(destroy?: boolean): void;
}

/** The pool of `pg`. */
export interface PgPool extends PgQueries {
  connect(): Promise<PgPoolClient>;
}

export interface PostgresOutboxOptions {
  /** A `Pool` of `pg`. */
  readonly pool: PgPool;
  /** Name of the table, optionally with its schema. Default `rocketmq_outbox`. */
  readonly table?: string;
}

const NAME = /^[a-z_][a-z0-9_]*(\.[a-z_][a-z0-9_]*)?$/;

/** Gives up on a connection that has gone silent. */
const inTime = <T>(answer: Promise<T>) => within(new SystemClock(), UPKEEP_TIMEOUT_MS, answer, DatabaseUnavailableError);

/**
 * Stores the outbox in a table of PostgreSQL 13 or later. Messages with the same key keep the order of their commits.
 * The lease is an advisory lock, which PostgreSQL releases when the connection ends. It also holds behind a
 * pooler in transaction mode.
 * @deprecated Use the outbox of RocketMQDatabaseModule, which reads the same table.
 */
export class PostgresOutboxStore implements OutboxStore<PgQueries> {
  private readonly pool: PgPool;
  private readonly table: string;
  private readonly channel: string;
  private readonly sql: OutboxSql;
  private mayReorder: boolean | undefined;

  /** @throws TypeError for a table name that needs quotes */
  constructor({ pool, table = 'rocketmq_outbox' }: PostgresOutboxOptions) {
    if (!NAME.test(table))
      throw new TypeError(`${JSON.stringify(table)} is not a valid table name: use a lowercase name that needs no quotes`);
    this.pool = pool;
    this.table = table;
    this.channel = table.replace('.', '_');
    this.sql = postgres.outbox(table);
    const query: Query = (text, values) => inTime(untraced(() => pool.query(text, values)));
    const withRows: WithRows = (work) => work(new OutboxRows(this.sql, query));
    Reflect.defineProperty(this, WITH_ROWS, { value: withRows });
    markSupervised(this, {
      name: `the outbox in ${table}`,
      check: async () => {
        await query(this.sql.probe);
        await postgres.checkTable(query, table, ['UPDATE', 'DELETE']);
      },
      database: () => ({ pool, tables: [table] }),
      backlog: (scope) => withRows((rows) => rows.backlog(scope)),
    });
  }

  /** The statements that create the table, for a migration. They change nothing when it exists. */
  get schema(): string {
    return this.sql.schema.map((statement) => `\n${statement};\n`).join('');
  }

  async createTable(): Promise<void> {
    await this.pool.query(this.schema);
  }

  async append(transaction: PgQueries, messages: readonly OutboxMessage[]): Promise<void> {
    const query: Query = (text, values) => transaction.query(text, values);
    for (const message of messages) this.sql.assertStorable?.(message);
    await appendRows(this.sql, query, messages, () => this.commitStepsOf(transaction));
    // PostgreSQL delivers the notification only if the transaction commits.
    await transaction.query(`NOTIFY ${this.channel}`);
  }

  async lease(onWake: () => void): Promise<OutboxLease | undefined> {
    const client = await untraced(() => this.pool.connect());
    const lease = new PostgresLease({ client, pool: this.pool, table: this.table });
    try {
      if (!(await inTime(untraced(() => lease.acquire())))) return undefined;
      if (lease.isSession) {
        client.on('notification', onWake);
        await inTime(client.query(`LISTEN ${this.channel}`));
      }
      return lease;
    } catch (error) {
      lease.destroy();
      throw error;
    }
  }

  /** A process that only adds messages may lack the rights to move its rows. */
  private async commitStepsOf(transaction: PgQueries): Promise<CommitSteps | undefined> {
    const rights = `SELECT has_table_privilege($1::text, 'SELECT') AND has_table_privilege($1::text, 'DELETE') AS may`;
    this.mayReorder ??= rowsOf<{ may: boolean }>(await transaction.query(rights, [this.table]))[0]?.may;
    return this.mayReorder === true ? watchCommit(transaction) : undefined;
  }
}

interface LeaseParts {
  readonly client: PgPoolClient;
  readonly pool: PgQueries;
  readonly table: string;
}

/**
 * An advisory lock. Relays of all releases use the same one, so they exclude each other.
 *
 * On a direct connection the session has the lock. Behind a pooler such as PgBouncer, which may run every transaction in another session, a transaction
 * has it that stays open and writes nothing. The other statements then run outside of it, and the relay only polls, because LISTEN needs a session.
 */
class PostgresLease implements OutboxLease {
  isSession = false;
  private isReleased = false;
  private readonly rows: OutboxRows;
  private readonly onConnectionLost = () => this.destroy();
  private readonly query: Query = (text, values) => this.answerOf(untraced(() => this.queries.query(text, values)));

  // The pool handles `error` events only of idle clients, and an unhandled one ends the process.
  constructor(private readonly parts: LeaseParts) {
    this.rows = new OutboxRows(postgres.outbox(parts.table), this.query);
    parts.client.on('error', this.onConnectionLost);
    parts.client.on('end', this.onConnectionLost);
  }

  get lost(): boolean {
    return this.isReleased;
  }

  /** @returns false while another relay has the lock; the client is back in the pool then */
  async acquire(): Promise<boolean> {
    const { client } = this.parts;
    const { rows } = await client.query('SELECT pg_backend_pid() AS pid');
    // A pooler reports a process id that it made up.
    this.isSession = (rows[0] as { pid: number }).pid === client.processID;
    const isMine = this.isSession ? await this.lock('pg_try_advisory_lock') : await this.lockTransaction();
    if (!isMine) await this.returnClient();
    return isMine;
  }

  async due(limit: number, scope?: OutboxScope): Promise<readonly OutboxMessage[]> {
    await this.renew();
    const messages = await this.rows.due(limit, scope);
    if (messages.length === 0 && scope !== undefined) await this.onIdle(scope);
    return messages;
  }

  async relayRows(scope: OutboxScope): Promise<RelayRows> {
    await this.renew();
    return this.rows.forRelay(scope);
  }

  /** The relay of another cluster or namespace needs the same lock. */
  async onIdle(scope: OutboxScope): Promise<void> {
    if (await hasForeignRows(this.query, this.parts.table, rowScopeOf(scope))) await this.release();
  }

  firstHeldAt(scope: OutboxScope): Promise<number> {
    return this.rows.firstHeldAt(scope);
  }

  hold(id: string, forMs: number, error?: string): Promise<void> {
    return this.rows.hold(id, forMs, error);
  }

  sent(ids: readonly string[]): Promise<void> {
    return this.rows.sent(ids);
  }

  failed(failure: OutboxFailure): Promise<void> {
    return this.rows.failed(failure);
  }

  async release(): Promise<void> {
    if (this.isSession) this.destroy();
    else await this.returnClient();
  }

  // Closes the connection: in the pool it would keep the lock and the LISTEN.
  destroy(): void {
    if (this.isReleased) return;
    this.isReleased = true;
    this.parts.client.release(true);
  }

  /** Any statement renews the lease. */
  private async renew(): Promise<void> {
    if (!this.isSession) await this.answerOf(untraced(() => this.parts.client.query('SELECT')));
  }

  private answerOf<T>(statement: Promise<T>): Promise<T> {
    return inTime(statement).catch((error: unknown) => {
      if (error instanceof DatabaseUnavailableError) this.destroy();
      throw error;
    });
  }

  private get queries(): PgQueries {
    return this.isSession ? this.parts.client : this.parts.pool;
  }

  private async lockTransaction(): Promise<boolean> {
    const { client, table } = this.parts;
    // Without a snapshot, which other isolation levels keep, the open transaction does not hold up VACUUM.
    await client.query('BEGIN ISOLATION LEVEL READ COMMITTED');
    // The database ends the lease of a relay that has stopped without closing its connection.
    await client.query(`SET LOCAL idle_in_transaction_session_timeout = '${RELAY_IDLE_SECONDS}s'`);
    // Behind a pooler, relays of release 0.1.0 left session locks on its connections, which would exclude every relay until the connection ends.
    await client.query(
      `SELECT pg_advisory_unlock(hashtext($1), 0) FROM pg_locks
       WHERE locktype = 'advisory' AND pid = pg_backend_pid() AND classid = hashtext($1)::oid AND objid = 0 AND objsubid = 2`,
      [relayLockName(table)],
    );
    return this.lock('pg_try_advisory_xact_lock');
  }

  private async lock(lockFunction: string): Promise<boolean> {
    const { client, table } = this.parts;
    const { rows } = await client.query(`SELECT ${lockFunction}(hashtext($1), 0) AS mine`, [relayLockName(table)]);
    return (rows[0] as { mine: boolean }).mine;
  }

  /** Returns a connection that has no session lock to the pool. */
  private async returnClient(): Promise<void> {
    if (this.isReleased) return;
    const { client } = this.parts;
    if (!this.isSession) await client.query('ROLLBACK').catch(this.onConnectionLost);
    // The connection may have been lost meanwhile.
    if (this.lost) return;
    this.isReleased = true;
    client.removeListener('error', this.onConnectionLost);
    client.removeListener('end', this.onConnectionLost);
    client.release();
  }
}
