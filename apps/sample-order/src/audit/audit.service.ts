import { Injectable, Logger, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { Cron, CronExpression } from '@nestjs/schedule';
import { RocketMQListenerRegistry, type AuditReport } from 'nest-rocketmq';
import { CONFIRMATION_GROUP } from '../orders/order-confirmation.listener.js';
import { HISTORY_GROUP } from '../orders/order-history.listener.js';
import { SHIPPING_GROUP } from '../orders/order-shipping.listener.js';
import { POINTS_GROUP } from '../points/points.listener.js';
import { REFUNDS_GROUP } from '../refunds/refunds.service.js';

const PERIOD_MS = 24 * 60 * 60_000;
/** The groups whose listeners change the database. */
const GROUPS = [CONFIRMATION_GROUP, HISTORY_GROUP, POINTS_GROUP, SHIPPING_GROUP, REFUNDS_GROUP];

export interface GroupAudit {
  readonly group: string;
  readonly report?: AuditReport;
  /** Why the group cannot be audited, for example because the cluster is behind a proxy. */
  readonly error?: string;
}

/** Checks that every message has taken effect. One that has not becomes a problem of its group, which the health check shows. */
@Injectable()
export class AuditService implements OnApplicationBootstrap, OnModuleDestroy {
  /** Empty until the first audit has ended. */
  latest: readonly GroupAudit[] = [];
  private readonly logger = new Logger(AuditService.name);
  private readonly shutdown = new AbortController();

  constructor(private readonly registry: RocketMQListenerRegistry) {}

  /** A restart forgets the problems, and often follows the restore of a database. The start does not wait for the audit. */
  onApplicationBootstrap(): void {
    void this.run();
  }

  onModuleDestroy(): void {
    this.shutdown.abort();
  }

  @Cron(CronExpression.EVERY_HOUR, { name: 'audit', waitForCompletion: true })
  async run(): Promise<readonly GroupAudit[]> {
    const audits: GroupAudit[] = [];
    for (const group of GROUPS) audits.push(await this.audit(group));
    this.latest = audits;
    return audits;
  }

  private async audit(group: string): Promise<GroupAudit> {
    const { signal } = this.shutdown;
    try {
      const report = await this.registry.audit(group, { since: new Date(Date.now() - PERIOD_MS), limit: 20, signal });
      if (!report.complete) this.logger.warn(`the audit of ${group} is incomplete: ${report.failures.join('; ')}`);
      for (const listener of report.unaudited) this.logger.warn(`${listener} is not audited, because it lacks @Idempotent`);
      if (report.missingCount > 0) this.logger.error(`${group} has passed messages without effect. GET /health shows the repair`);
      return { group, report };
    } catch (cause) {
      const error = cause instanceof Error ? cause.message : String(cause);
      if (!signal.aborted) this.logger.log(error);
      return { group, error };
    }
  }
}
