import { Injectable, Logger } from '@nestjs/common';
import { DeadLetterListener } from 'nest-rocketmq';
import { CurrentJob, type Job } from './bullmq-job.js';

@Injectable()
export class FailedMails {
  // @OnWorkerEvent('failed')
  @DeadLetterListener({ of: 'mail' })
  failed(@CurrentJob() job: Job<{ to: string }>) {
    Logger.warn(`no mail was sent to ${job.data.to}`, 'Queue mail');
  }
}
