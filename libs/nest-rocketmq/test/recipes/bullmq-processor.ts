import { Injectable } from '@nestjs/common';
import { RocketMQListener } from 'nest-rocketmq';
import { CurrentJob, UnrecoverableError, type Job } from './bullmq-job.js';
import { InjectQueue, Queue } from './bullmq-queue.js';

export abstract class Mailer {
  abstract welcome(to: string): Promise<void>;
}

// @Processor('mail', { concurrency: 5 }), extends WorkerHost
@Injectable()
export class MailProcessor {
  constructor(
    private readonly mailer: Mailer,
    @InjectQueue('mail') private readonly queue: Queue,
  ) {}

  @RocketMQListener({
    topic: 'mail',
    group: 'mail',
    concurrency: 5,
    loadBalancing: 'message',
    // attempts: 3, backoff: { type: 'exponential', delay: 2000 }
    maxReconsumeTimes: 2,
    retry: {
      backoff: ({ attempt }) => 2000 * 2 ** (attempt - 1),
      rejectOn: [UnrecoverableError],
    },
  })
  async process(@CurrentJob() job: Job<{ to: string }, void, string>) {
    await job.log(`${job.name}, attempt ${job.attemptsMade + 1}`);
    switch (job.name) {
      case 'welcome':
        if (!job.data.to) throw new UnrecoverableError('no address');
        return this.mailer.welcome(job.data.to);
      default:
        // Keeps the job until a release that knows its name is deployed.
        await this.queue.add(job.name, job.data, { delay: 60_000 });
    }
  }
}
