export { SqlIdempotencyStore, type SqlIdempotencyOptions } from './sql-idempotency-store.js';
