export { RedisClient, RedisIdempotencyOptions, RedisIdempotencyStore } from './declarations.js';
