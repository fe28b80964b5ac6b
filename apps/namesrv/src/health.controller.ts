import { Controller, Get, ServiceUnavailableException } from '@nestjs/common';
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
    const status = this.host.controllerStatus();
    if (status === undefined) throw new ServiceUnavailableException({ status: 'off' });
    if (status.problem !== undefined) throw new ServiceUnavailableException({ status: 'down', reason: status.problem });
    return { status: 'ready', role: status.role };
  }
}
