export { SqlIdempotencyOptions, SqlIdempotencyStore } from './declarations.js';
