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
} from './declarations.js';
