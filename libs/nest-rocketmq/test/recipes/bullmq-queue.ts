// src/bullmq-queue.ts
import { Inject, Logger, Module, type DynamicModule } from '@nestjs/common';
import {
  RocketMQConnection,
  RocketMQModule,
  RocketMQTemplate,
} from 'nest-rocketmq';

export interface JobsOptions {
  readonly jobId?: string;
  readonly delay?: number;
  readonly priority?: number;
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- as in BullMQ
  readonly [ignored: string]: any;
}

interface QueueOptions {
  readonly name: string;
  readonly defaultJobOptions?: JobsOptions;
  readonly [ignored: string]: unknown;
}

/** The name of the queue is the topic and the consumer group. */
export class Queue<
  Data = unknown,
  _Result = unknown,
  Name extends string = string,
> {
  readonly name: string;
  private readonly defaults?: JobsOptions;
  // Add 'jobId' here when your listeners skip duplicates.
  private readonly warned = new Set<string>();

  constructor(
    private readonly template: RocketMQTemplate,
    private readonly connection: RocketMQConnection,
    { name, defaultJobOptions, ...ignored }: QueueOptions,
  ) {
    this.name = name;
    this.defaults = defaultJobOptions;
    this.warnAbout(ignored);
  }

  async add(name: Name, data: Data, options?: JobsOptions) {
    const all: JobsOptions = { ...this.defaults, ...options };
    const { delay = 0, priority, ...ignored } = all;
    this.warnAbout(delay > 0 ? { ...ignored, priority } : ignored);
    const { messageId, recallHandle } = await this.template.send(
      this.name,
      data,
      {
        tag: name,
        keys: all.jobId,
        ...(delay > 0
          ? { delayMs: Math.ceil(delay) }
          : priority !== undefined && { priority: Math.max(0, 7 - priority) }),
      },
    );
    return { id: all.jobId ?? messageId, name, data, recallHandle };
  }

  async recall(recallHandle: string) {
    await this.template.recall(this.name, recallHandle);
  }

  /** `waiting` is the group's lag, which omits jobs that are not due yet. */
  async getJobCounts() {
    const client = await this.connection.start();
    const waiting = await client.admin().groups.lag(this.name, this.name);
    const [letters] = await client.deadLetters().list([this.name]);
    return { waiting, failed: letters?.pending ?? 0 };
  }

  private warnAbout(ignored: object) {
    for (const [option, value] of Object.entries(ignored)) {
      if (value === undefined || this.warned.has(option)) continue;
      this.warned.add(option);
      Logger.warn(`${option} is ignored`, `Queue ${this.name}`);
    }
  }
}

export const getQueueToken = (name: string) => `Queue ${name}`;

export const InjectQueue = (name: string) => Inject(getQueueToken(name));

@Module({})
export class RocketMQQueueModule {
  static registerQueue(options: QueueOptions): DynamicModule {
    const provide = getQueueToken(options.name);
    const inject = [RocketMQTemplate, RocketMQConnection];
    const useFactory = (...parts: [RocketMQTemplate, RocketMQConnection]) =>
      new Queue(...parts, options);
    return {
      module: RocketMQQueueModule,
      imports: [RocketMQModule.forFeature({ topics: [options.name] })],
      providers: [{ provide, inject, useFactory }],
      exports: [provide],
    };
  }
}
