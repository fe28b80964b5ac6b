export {
  DrizzleDatabase,
  PgClient,
  PgPool,
  SqlIdempotencyOptions,
  SqlIdempotencyStore,
  SqlStatement,
  SqlTransactions,
  TypeOrmDataSource,
  TypeOrmManager,
  drizzleTransactions,
  pgTransactions,
  typeOrmTransactions,
} from './declarations.js';
