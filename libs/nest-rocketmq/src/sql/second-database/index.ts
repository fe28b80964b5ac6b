export type { DrizzleDatabase } from '../adapters/drizzle.js';
export type { PgClient, PgPool } from '../adapters/pg.js';
export type { TypeOrmDataSource, TypeOrmManager } from '../adapters/typeorm.js';
export { drizzleTransactions, pgTransactions, typeOrmTransactions } from '../deprecated/transactions-factories.js';
export { SqlIdempotencyStore, type SqlIdempotencyOptions } from './sql-idempotency-store.js';
export type { SqlStatement, SqlTransactions } from '../deprecated/sql-transactions.js';
