export {
  DrizzleSql,
  PgPoolClient,
  PgPool_2 as PgPool,
  PgQueries,
  PostgresOutboxOptions,
  PostgresOutboxStore,
  drizzleQueries,
} from './declarations.js';
