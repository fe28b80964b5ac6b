import { Controller, Get, ServiceUnavailableException } from '@nestjs/common';
import { RocketMQHealthIndicator } from 'nest-rocketmq/health';
import { DatabaseHealth } from '../database/database.health.js';

@Controller('health')
export class HealthController {
  constructor(
    private readonly indicator: RocketMQHealthIndicator,
    private readonly database: DatabaseHealth,
  ) {}

  /** Responds with 503 while the service cannot accept orders. That needs only the database, because the outbox keeps their messages. */
  @Get()
  async check() {
    // The result of the indicator has a type of `@nestjs/terminus`, which is a development dependency for that reason.
    const [{ rocketmq }, status] = await Promise.all([this.indicator.check(), this.database.status()]);
    const health = { rocketmq, database: { status } };
    if (status === 'down') throw new ServiceUnavailableException(health);
    return health;
  }
}
