import { InvalidInput } from 'rocketmq-core/client';
import { durationOption, parseSwitch, switchOption } from 'rocketmq-core/internal/client';
import type { RelayOptions } from '../../outbox/relay-loop.js';
import type { DatabaseAdapter } from '../base/database-adapter.js';
import type { DatabaseTables } from '../dialects/schema.js';
import { checkOptionNames } from '../../../common/unknown-options.js';
import { checkedIsolationLevel, type IsolationLevel } from '../../../receiving/idempotency/isolation-level.js';
import { CONNECTION_TIMEOUT_MS, TRANSACTION_TIMEOUT_MS } from '../../unit-of-work/unit-of-work.js';

export interface RocketMQDatabaseOptions<Adapter = DatabaseAdapter<unknown>> {
  /** The adapter for the application's database, for example `typeOrmAdapter(dataSource)` or `mongooseAdapter(connection)`. */
  readonly adapter: Adapter;
  /**
   * Whether the application's ordinary repositories, queries and transactions join the open transaction of an idempotent listener, a
   * transactional send or `database.transaction`. If they do not, they commit separately and a warning is logged. Default true.
   */
  readonly joinTransactions?: boolean;
  /**
   * The isolation level of transactions that do not specify one. Default: the default level of the library or the database, but SERIALIZABLE for
   * idempotent listeners in MySQL.
   */
  readonly isolationLevel?: IsolationLevel;
  /** The time after which an open transaction is rolled back, in milliseconds. Default 15 minutes. */
  readonly transactionTimeoutMs?: number;
  /** Whether missing tables are created at startup. With the default, false, run the statements of `databaseSchema` in a migration. */
  readonly createTables?: boolean;
  readonly tables?: DatabaseTables;
  /** Options of the outbox relay. With `false`, this process only adds messages, and another process must send them. */
  readonly relay?: RelayOptions | false;
  /**
   * How long the relay keeps sent messages, in milliseconds, so that you can send them again after a broker has been restored. It needs a
   * further table, whose name is that of the outbox followed by `_sent`. Default 0.
   */
  readonly keepSentMs?: number;
  /**
   * The maximum number of transactions that all listeners and sends may have open at once. Default: nine tenths of the pool, or three
   * quarters if statements do not join.
   */
  readonly transactionsMax?: number;
  /** How long a transaction waits for its connection, in milliseconds. Default 30 000. */
  readonly connectionTimeoutMs?: number;
  /** How long the transaction log keeps a row, in milliseconds. It must be at least an hour. Default 7 days. */
  readonly transactionLogTtlMs?: number;
  /**
   * Whether the module closes a connection that has gone silent while the server is not working on its statement. With `false`, such a
   * connection lasts until a time limit or the operating system ends it. Default true.
   */
  readonly watchdog?: boolean;
}

const HOUR_MS = 3_600_000;

/** Numbers may be texts of the environment. */
function atLeast(field: string, given: unknown, min: number): number | undefined {
  if (given === undefined) return undefined;
  const value = Number(given);
  if (!Number.isSafeInteger(value) || value < min) throw new InvalidInput(field, `${field} must be a whole number of at least ${min}`);
  return value;
}

/** @throws InvalidInput */
export function checkedDatabaseOptions(options: RocketMQDatabaseOptions<unknown>) {
  const adapter = options.adapter as Partial<DatabaseAdapter<unknown>> | undefined;
  if (typeof adapter?.transaction !== 'function' || typeof adapter.query !== 'function' || adapter.dialect === undefined)
    throw new InvalidInput(
      'adapter',
      'RocketMQDatabaseModule requires an adapter, such as typeOrmAdapter(dataSource), pgAdapter(pool) or mongooseAdapter(connection)',
    );
  return { ...checkedCommonOptions(options), adapter: adapter as DatabaseAdapter<unknown> };
}

/** Checks everything but the adapter. @throws InvalidInput */
export function checkedCommonOptions(options: RocketMQDatabaseOptions<unknown>) {
  const checked = {
    adapter: options.adapter,
    joinTransactions: options.joinTransactions,
    isolationLevel: checkedIsolationLevel(options.isolationLevel),
    transactionTimeoutMs: durationOption('transactionTimeoutMs', options.transactionTimeoutMs, TRANSACTION_TIMEOUT_MS, 1),
    createTables: switchOption('createTables', options.createTables, false),
    tables: options.tables ?? {},
    relay: parseSwitch(options.relay) && options.relay,
    keepSentMs: atLeast('keepSentMs', options.keepSentMs, 0) ?? 0,
    transactionsMax: atLeast('transactionsMax', options.transactionsMax, 1),
    connectionTimeoutMs: durationOption('connectionTimeoutMs', options.connectionTimeoutMs, CONNECTION_TIMEOUT_MS, 1),
    transactionLogTtlMs: atLeast('transactionLogTtlMs', options.transactionLogTtlMs, HOUR_MS) ?? 7 * 24 * HOUR_MS,
    watchdog: switchOption('watchdog', options.watchdog, true),
  } satisfies Record<keyof RocketMQDatabaseOptions, unknown>;
  checkOptionNames('RocketMQDatabaseModule', options, Object.keys(checked), {});
  return checked;
}
