import { Controller, HttpCode, Param, Post, UseGuards } from '@nestjs/common';
import { RocketMQListenerRegistry } from 'nest-rocketmq';
import { AuditService } from '../src/audit/audit.service.js';
import { LocalGuard } from './local.guard.js';

@Controller('demo/audit')
@UseGuards(LocalGuard)
export class AuditController {
  constructor(
    private readonly audits: AuditService,
    private readonly registry: RocketMQListenerRegistry,
  ) {}

  @Post()
  @HttpCode(204)
  async audit(): Promise<void> {
    await this.audits.run();
  }

  /** Replays the group from the first message that the latest audit has found without effect. */
  @Post(':group/repair')
  @HttpCode(204)
  async repair(@Param('group') group: string): Promise<void> {
    const first = this.audits.latest.find((audit) => audit.group === group)?.report?.missing[0];
    if (first !== undefined) await this.registry.reset(group, first.storedAt, { direction: 'backward' });
  }
}
