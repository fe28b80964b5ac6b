// Runs the module's statements in a transaction object of Knex or Kysely, below the plugins and `postProcessResponse`, which may rename columns.
import { TransactionEndedError } from '../../../common/errors.js';
import type { DatabaseDialect } from '../base/database-adapter.js';
import { called, hasMethods, type Methods } from './pools.js';
import { restoreColumns } from './postgres-js.js';

export interface CompiledQuery {
  readonly sql: string;
  readonly parameters: readonly unknown[];
}

export interface QueryResult {
  readonly rows: readonly unknown[];
  readonly insertId?: bigint | undefined;
  readonly numAffectedRows?: bigint | undefined;
}

interface KnexTransaction {
  readonly client: Methods<'acquireConnection'>;
  isCompleted(): boolean;
}

interface KyselyTransaction {
  withoutPlugins(): { executeQuery(query: CompiledQuery): Promise<QueryResult> };
}

/** The same as Kysely's `CompiledQuery.raw`. */
export function compiled(sql: string, parameters: readonly unknown[] = []): CompiledQuery {
  const query = { sql, parameters, query: { kind: 'RawNode', sqlFragments: [sql], parameters: [] }, queryId: { queryId: 'nest-rocketmq' } };
  return query;
}

async function queryInKnex(transaction: KnexTransaction, text: string, values: unknown[]): Promise<unknown> {
  const connection = (await transaction.client.acquireConnection()) as Methods<'query'>;
  // The connection may have another user by now.
  if (transaction.isCompleted()) throw new TransactionEndedError('the Knex transaction has ended');
  return called((done) => connection.query(text, values, done));
}

/** Kysely runs the statement without its plugins, so the result only has to get the shape that the driver gives it. */
export async function queryInKysely(dialect: DatabaseDialect, db: unknown, text: string, values: unknown[]): Promise<unknown> {
  const { rows, insertId = 0n, numAffectedRows } = await (db as KyselyTransaction).withoutPlugins().executeQuery(compiled(text, values));
  // postgres.js may rename columns below Kysely.
  if (dialect === 'postgres') return rows.map((row) => restoreColumns(row as object));
  if (numAffectedRows === undefined) return rows;
  return { affectedRows: Number(numAffectedRows), insertId: String(insertId) };
}

export const isBuilderTransaction = (client: unknown): boolean => (Object(client) as { isTransaction?: unknown }).isTransaction === true;

/** @returns undefined unless the client is a transaction of Knex or Kysely */
export function queryInBuilder(dialect: DatabaseDialect, client: unknown, text: string, values: unknown[]): Promise<unknown> | undefined {
  if (!isBuilderTransaction(client)) return undefined;
  if (hasMethods(client, 'isCompleted')) return queryInKnex(client as KnexTransaction, text, values);
  return hasMethods(client, 'withoutPlugins') ? queryInKysely(dialect, client, text, values) : undefined;
}
