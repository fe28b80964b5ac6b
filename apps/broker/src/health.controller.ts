import { Controller, Get, ServiceUnavailableException } from '@nestjs/common';
import type { BrokerHealth } from 'rocketmq-core/broker';
import { controllerReadiness } from 'rocketmq-server/management';
import { BrokerHost } from './broker.host.js';

@Controller()
export class HealthController {
  constructor(private readonly host: BrokerHost) {}

  @Get('healthz')
  health(): BrokerHealth {
    return this.upOr503(this.host.health());
  }

  @Get('readyz')
  readiness(): BrokerHealth {
    return this.upOr503(this.host.readiness());
  }

  /** The controller of `namesrvConfigFile`. */
  @Get('readyz/controller')
  controller() {
    return controllerReadiness(this.host.controllerStatus());
  }

  private upOr503(health: BrokerHealth): BrokerHealth {
    if (health.status === 'up') return this.host.givesReasons ? health : { status: 'up' };
    throw new ServiceUnavailableException(this.host.givesReasons ? health : { status: health.status });
  }
}
