export { NodeRedisClient, RedisClient, RedisIdempotencyOptions, RedisIdempotencyStore } from './declarations.js';
