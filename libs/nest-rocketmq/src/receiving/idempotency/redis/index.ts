export { RedisIdempotencyStore, type NodeRedisClient, type RedisClient, type RedisIdempotencyOptions } from './redis-idempotency-store.js';
