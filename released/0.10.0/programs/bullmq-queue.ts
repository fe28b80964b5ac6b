// src/bullmq-queue.ts
import { Inject, Logger, Module, type DynamicModule } from '@nestjs/common';
import { RocketMQConnection, RocketMQTemplate } from 'nest-rocketmq';

export interface JobsOptions {
  readonly jobId?: string;
  readonly delay?: number;
  /** Has no effect. Set `maxReconsumeTimes` on the listener. */
  readonly attempts?: number;
  /** Has no effect. Set `retry.backoff` on the listener. */
  readonly backoff?: unknown;
  /** Has no effect, because the broker deletes messages by age. */
  readonly removeOnComplete?: unknown;
  /** Has no effect, because the broker deletes messages by age. */
  readonly removeOnFail?: unknown;
}

/**
 * Replaces BullMQ's `Queue` for code that adds and counts jobs. The name of the
 * queue is the topic and the consumer group.
 */
export class Queue<Data = unknown> {
  private warned = false;

  constructor(
    private readonly template: RocketMQTemplate,
    private readonly connection: RocketMQConnection,
    readonly name: string,
  ) {}

  async add(name: string, data: Data, { jobId, delay = 0, attempts, backoff }: JobsOptions = {}) {
    if (!this.warned && (attempts ?? backoff) !== undefined) {
      this.warned = true;
      new Logger(`Queue ${this.name}`).warn(
        `the attempts and backoff of the job ${name} are ignored; ` + 'set maxReconsumeTimes and retry on its listener',
      );
    }
    // A delay that is computed from a date can be negative or fractional.
    const delayMs = delay > 0 ? Math.ceil(delay) : undefined;
    const { messageId } = await this.template.send(this.name, data, {
      tag: name,
      keys: jobId,
      delayMs,
    });
    return { id: jobId ?? messageId, name, data };
  }

  /** `waiting` is the group's lag, which omits jobs that are not due yet. */
  async getJobCounts() {
    const client = await this.connection.start();
    const waiting = await client.admin().groups.lag(this.name, this.name);
    const [letters] = await client.deadLetters().list([this.name]);
    return { waiting, failed: letters?.pending ?? 0 };
  }
}

export const getQueueToken = (name: string) => `Queue ${name}`;

export const InjectQueue = (name: string) => Inject(getQueueToken(name));

/**
 * `RocketMQQueueModule.registerQueue({ name })` replaces
 * `BullModule.registerQueue({ name })`.
 */
@Module({})
export class RocketMQQueueModule {
  static registerQueue({ name }: { name: string }): DynamicModule {
    const provide = getQueueToken(name);
    const inject = [RocketMQTemplate, RocketMQConnection];
    const useFactory = (...parts: [RocketMQTemplate, RocketMQConnection]) => new Queue(...parts, name);
    return {
      module: RocketMQQueueModule,
      providers: [{ provide, inject, useFactory }],
      exports: [provide],
    };
  }
}
