import { splitStatement } from '../../base/database-adapter.js';
import type { PgQueries } from './postgres-outbox.store.js';

/** The tag `sql` of `drizzle-orm`. */
export interface DrizzleSql<Sql> {
  (texts: TemplateStringsArray, ...values: unknown[]): Sql;
  param(value: unknown): unknown;
}

/**
 * Turns a drizzle transaction into the one that `RocketMQOutbox.add` accepts.
 * @param sql the tag `sql` of `drizzle-orm`
 * @deprecated Use RocketMQDatabaseModule with `drizzleAdapter`, whose outbox takes the drizzle transaction itself.
 */
export function drizzleQueries<Sql>(transaction: { execute(query: Sql): PromiseLike<unknown> }, sql: DrizzleSql<Sql>): PgQueries {
  const queries: PgQueries = {
    query: async (text, given = []) => {
      const { texts, values } = splitStatement('postgres', text, given);
      // As parameters, because drizzle expands a plain array into a list of values.
      const result = await transaction.execute(sql(texts, ...values.map((value) => sql.param(value))));
      return Array.isArray(result) ? { rows: result } : (result as { rows: unknown[] });
    },
  };
  // The outbox finds the connection through the session, to keep the order of the commits.
  return Object.assign(queries, { session: (transaction as { session?: unknown }).session });
}
