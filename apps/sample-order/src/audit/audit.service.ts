import { Injectable, Logger } from '@nestjs/common';
import { Cron, CronExpression } from '@nestjs/schedule';
import { RocketMQListenerRegistry, type AuditReport } from 'nest-rocketmq';
import { CONFIRMATION_GROUP } from '../orders/order-confirmation.listener.js';
import { SHIPPING_GROUP } from '../orders/order-shipping.listener.js';

const PERIOD_MS = 24 * 60 * 60_000;
const IDEMPOTENT_GROUPS = [CONFIRMATION_GROUP, SHIPPING_GROUP, 'order-points'];

export interface GroupAudit {
  readonly group: string;
  readonly report?: AuditReport;
  /** Why the group cannot be audited, for example because the cluster is behind a proxy. */
  readonly error?: string;
}

/** Checks that every message has taken effect. One that has not becomes a problem of its group, which the health check shows. */
@Injectable()
export class AuditService {
  latest: readonly GroupAudit[] = [];
  private readonly logger = new Logger(AuditService.name);

  constructor(private readonly registry: RocketMQListenerRegistry) {}

  @Cron(CronExpression.EVERY_HOUR, { name: 'audit', waitForCompletion: true })
  async run(): Promise<readonly GroupAudit[]> {
    const audits: GroupAudit[] = [];
    for (const group of IDEMPOTENT_GROUPS) audits.push(await this.audit(group));
    this.latest = audits;
    return audits;
  }

  private async audit(group: string): Promise<GroupAudit> {
    try {
      const report = await this.registry.audit(group, { since: new Date(Date.now() - PERIOD_MS), limit: 20 });
      if (!report.complete) this.logger.warn(`the audit of ${group} is incomplete: ${report.failures.join('; ')}`);
      return { group, report };
    } catch (cause) {
      const error = cause instanceof Error ? cause.message : String(cause);
      this.logger.log(error);
      return { group, error };
    }
  }
}
