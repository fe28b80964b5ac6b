import { drizzleAdapter, type DrizzleDatabase } from '../adapters/drizzle.js';
import { pgAdapter, type PgClient, type PgPool } from '../adapters/pg.js';
import { typeOrmAdapter, type TypeOrmDataSource, type TypeOrmManager } from '../adapters/typeorm.js';
import { transactionsOf, type SqlTransactions } from './sql-transactions.js';

/** @deprecated Give SqlIdempotencyStore the option `adapter: pgAdapter(pool)`. */
export function pgTransactions<Client extends PgClient>(pool: PgPool<Client>): SqlTransactions<Client> {
  return transactionsOf(pgAdapter(pool));
}

/** @deprecated Give SqlIdempotencyStore the option `adapter: drizzleAdapter(db, sql)`. */
export function drizzleTransactions<Tx, Sql>(
  db: DrizzleDatabase<Tx, Sql>,
  sql: (texts: TemplateStringsArray, ...values: unknown[]) => Sql,
): SqlTransactions<Tx & { execute(query: Sql): PromiseLike<unknown> }> {
  return transactionsOf(drizzleAdapter(db, sql));
}

/** @deprecated Give SqlIdempotencyStore the option `adapter: typeOrmAdapter(dataSource)`. */
export function typeOrmTransactions<Manager extends TypeOrmManager>(dataSource: TypeOrmDataSource<Manager>): SqlTransactions<Manager> {
  return transactionsOf(typeOrmAdapter(dataSource));
}
