import { Controller, Get, ServiceUnavailableException } from '@nestjs/common';
import { controllerReadiness } from 'rocketmq-server/management';
import { NamesrvHost } from './namesrv.host.js';

@Controller()
export class HealthController {
  constructor(private readonly host: NamesrvHost) {}

  @Get('healthz')
  health() {
    return { status: 'ok' };
  }

  @Get('readyz')
  readiness() {
    const status = this.host.state;
    if (status !== 'ready') throw new ServiceUnavailableException({ status });
    return { status };
  }

  /** Apart from `readyz`: routes are served without a majority of the controllers, and the first of them must be ready before the second starts. */
  @Get('readyz/controller')
  controller() {
    return controllerReadiness(this.host.controllerStatus());
  }
}
