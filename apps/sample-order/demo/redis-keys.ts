import { Logger, type OnApplicationShutdown } from '@nestjs/common';
import { Redis } from 'ioredis';
import { RedisIdempotencyStore } from 'nest-rocketmq/idempotency-redis';

/** A RedisIdempotencyStore that owns its connection. While Redis is down, deliveries wait for it: notices arrive late. */
export class RedisKeys extends RedisIdempotencyStore implements OnApplicationShutdown {
  private constructor(private readonly redis: Redis) {
    super({ client: redis });
  }

  static connect(url: string): RedisKeys {
    const redis = new Redis(url, { maxRetriesPerRequest: 1, commandTimeout: 5000 });
    const logger = new Logger(RedisKeys.name);
    redis.on('error', (error: NodeJS.ErrnoException) => logger.error(`Redis is not available: ${error.code ?? error.message}`));
    return new RedisKeys(redis);
  }

  onApplicationShutdown(): void {
    this.redis.disconnect();
  }
}
