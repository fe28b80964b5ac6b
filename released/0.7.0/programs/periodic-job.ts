import { Injectable } from '@nestjs/common';
import { Cron } from '@nestjs/schedule';
import { Idempotent, RocketMQListener, RocketMQTemplate } from 'nest-rocketmq';

@Injectable()
export class Reports {
  readonly written: string[] = [];

  constructor(private readonly template: RocketMQTemplate) {}

  @Cron('0 3 * * *', { name: 'daily-report', timeZone: 'UTC' })
  async request() {
    await this.template.send('reports', {
      day: new Date().toISOString().slice(0, 10),
    });
  }

  @Idempotent({ key: ({ day }: { day: string }) => day })
  @RocketMQListener({
    topic: 'reports',
    group: 'reports',
    consumeFrom: 'first',
  })
  write({ day }: { day: string }) {
    this.written.push(day);
  }
}
