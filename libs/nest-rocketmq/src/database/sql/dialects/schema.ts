import { InvalidInput } from 'rocketmq-core/client';
import { timersTableOf } from '../../timers/timer-store.js';
import type { DatabaseDialect } from '../base/database-adapter.js';
import type { Dialect } from '../base/dialect.js';
import { mysql } from './mysql.js';
import { postgres } from './postgres.js';

/** The names of the tables, each optionally with its schema. */
export interface DatabaseTables {
  /** Default `rocketmq_idempotency`. */
  readonly idempotency?: string | undefined;
  /** Default `rocketmq_outbox`. MySQL has a second table, whose name ends in `_locks`. The timers' table ends in `_timers`. */
  readonly outbox?: string | undefined;
  /** Default `rocketmq_transactions`. */
  readonly transactions?: string | undefined;
}

/** @throws InvalidInput for a name that needs quotes */
export function tableName(tables: DatabaseTables, kind: keyof DatabaseTables): string {
  const name = tables[kind] ?? `rocketmq_${kind}`;
  if (!/^[A-Za-z_][\w$]*(\.[A-Za-z_][\w$]*)?$/.test(name)) throw new InvalidInput('tables', `${name} is not a valid table name`);
  return name;
}

export function dialectOf(name: string): Dialect {
  if (name === 'postgres') return postgres;
  if (name === 'mysql') return mysql;
  throw new InvalidInput('dialect', `the dialect is ${name}, but must be postgres or mysql (use mysql for MariaDB)`);
}

/**
 * The statements that create the tables of RocketMQDatabaseModule, for a migration. They leave existing tables and indexes alone.
 * @param options `keepSent: false` omits the table that the module's `keepSentMs` option needs, and `timers: false` that for timers and schedules
 */
export function databaseSchema(
  dialect: DatabaseDialect,
  tables: DatabaseTables = {},
  options: { readonly keepSent?: boolean; readonly timers?: boolean } = {},
): string[] {
  const sql = dialectOf(dialect);
  return [
    ...sql.keys(tableName(tables, 'idempotency')).schema,
    ...sql.outbox(tableName(tables, 'outbox')).schema,
    ...sql.log(tableName(tables, 'transactions')).schema,
    ...(options.keepSent !== false ? sql.sent(tableName(tables, 'outbox')).schema : []),
    ...(options.timers !== false ? sql.timers(timersTableOf(tableName(tables, 'outbox'))).schema : []),
  ];
}
