// src/bullmq-queue.ts
import { Inject, Logger, Module, type DynamicModule } from '@nestjs/common';
import {
  RocketMQConnection,
  RocketMQModule,
  RocketMQTemplate,
  RocketMQTimers,
} from 'nest-rocketmq';
import { randomUUID } from 'node:crypto';

interface Repeat {
  readonly pattern?: string;
  readonly tz?: string;
  readonly every?: number;
  readonly startDate?: Date | number;
  readonly key?: string;
}

interface Deduplication {
  readonly id: string;
  readonly ttl?: number;
  readonly extend?: boolean;
  readonly replace?: boolean;
}

export interface JobsOptions {
  readonly jobId?: string;
  readonly delay?: number;
  readonly priority?: number;
  readonly repeat?: Repeat;
  readonly deduplication?: Deduplication;
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- as in BullMQ
  readonly [other: string]: any;
}

interface Template {
  readonly name?: string;
  readonly data?: unknown;
  readonly opts?: JobsOptions;
}

interface QueueOptions {
  readonly name: string;
  readonly defaultJobOptions?: JobsOptions;
  /** The options that the listener handles, and that need no warning. */
  readonly handled?: readonly ('attempts' | 'backoff' | 'jobId')[];
  readonly [ignored: string]: unknown;
}

const OF_LISTENER = ['attempts', 'backoff', 'jobId'];
const HARMLESS =
  /^(removeOn(Complete|Fail)|keepLogs|stackTraceLimit|telemetry)$/;

const keyOf = (name: string, repeat: Repeat, jobId = '') =>
  repeat.key ??
  [name, jobId, repeat.tz, repeat.pattern, repeat.every].join(':');

const rankOf = (priority: number | undefined) =>
  priority === undefined ? {} : { priority: Math.max(0, 7 - priority) };

/** The name of the queue is the topic and the consumer group. */
export class Queue<
  Data = unknown,
  _Result = unknown,
  Name extends string = string,
> {
  readonly name: string;
  private readonly defaults?: JobsOptions;
  private readonly warned: Set<string>;

  constructor(
    private readonly template: RocketMQTemplate,
    private readonly connection: RocketMQConnection,
    private readonly timers: RocketMQTimers,
    { name, defaultJobOptions, handled }: QueueOptions,
  ) {
    this.name = name;
    this.defaults = defaultJobOptions;
    this.warned = new Set(handled);
  }

  async add(name: Name, data = {} as Data, options?: JobsOptions) {
    const { repeat, ...all }: JobsOptions = { ...this.defaults, ...options };
    if (repeat) return this.addRepeated(name, data, repeat, all);
    const { delay = 0, priority, jobId, deduplication, ...others } = all;
    const {
      id: givenId = jobId,
      ttl = delay,
      extend,
      replace,
      ...more
    } = deduplication ?? {};
    this.check({
      ...others,
      ...more,
      'deduplication with a ttl other than the delay': ttl !== delay,
      'deduplication that extends without replacing': extend && !replace,
      'deduplication with another jobId': (jobId ?? givenId) !== givenId,
      jobId: delay > 0 ? undefined : givenId,
    });
    const id = givenId ?? randomUUID();
    const message = { tag: name, keys: id, ...rankOf(priority) };
    if (delay > 0) {
      const timer = { ...message, delayMs: delay, keepExisting: !replace };
      await this.timers.set(`${this.name}:${id}`, this.name, data, timer);
    } else await this.template.send(this.name, data, message);
    return { id, name, data };
  }

  addBulk(jobs: readonly { name: Name; data: Data; opts?: JobsOptions }[]) {
    return Promise.all(
      jobs.map(({ name, data, opts }) => this.add(name, data, opts)),
    );
  }

  /** Returns 1 if the job was still delayed, and otherwise 0. */
  async remove(jobId: string) {
    return Number(await this.timers.cancel(`${this.name}:${jobId}`));
  }

  /** Finds a job only while it is delayed. */
  async getJob(id: string) {
    const timer = await this.timers.get(`${this.name}:${id}`);
    if (timer === undefined) return undefined;
    const data = (await timer.readPayload()) as Data;
    const getState = () => Promise.resolve('delayed');
    const remove = () => this.remove(id);
    return { id, name: timer.tag as Name, data, getState, remove };
  }

  async upsertJobScheduler(
    id: string,
    { pattern: cron, tz, every: everyMs, startDate, ...others }: Repeat,
    { name = id, data = {}, opts: { priority, ...opts } = {} }: Template = {},
  ) {
    this.check({ ...others, ...opts });
    const localZone = Intl.DateTimeFormat().resolvedOptions().timeZone;
    await this.timers.set(`${this.name}/${id}`, this.name, data, {
      cron,
      timeZone: cron && (tz ?? localZone),
      everyMs,
      deliverAt: startDate,
      // As in BullMQ, a new interval begins with a job.
      delayMs: everyMs && !startDate ? 0 : undefined,
      tag: name,
      keys: id,
      ...rankOf(priority),
    });
  }

  removeRepeatable(name: Name, repeat: Repeat, jobId?: string) {
    return this.removeJobScheduler(keyOf(name, repeat, jobId));
  }

  removeJobScheduler(id: string) {
    return this.timers.cancel(`${this.name}/${id}`);
  }

  /** `waiting` is the group's lag, which omits jobs that are not due yet. */
  async getJobCounts() {
    const client = await this.connection.start();
    const waiting = await client.admin().groups.lag(this.name, this.name);
    const [letters] = await client.deadLetters().list([this.name]);
    return { waiting, failed: letters?.pending ?? 0 };
  }

  private async addRepeated(
    name: Name,
    data: Data,
    repeat: Repeat,
    { jobId, ...opts }: JobsOptions,
  ) {
    const id = keyOf(name, repeat, jobId);
    const { every } = repeat;
    // This kind of interval ticks at its multiples.
    const startDate = every && Date.now() - (Date.now() % every);
    const times = { startDate, ...repeat, key: undefined };
    await this.upsertJobScheduler(id, times, { name, data, opts });
    return { id, name, data };
  }

  /** Refuses the options that would change when or whether a job runs. */
  private check(options: object) {
    for (const [option, value] of Object.entries(options)) {
      if (!value || HARMLESS.test(option) || this.warned.has(option)) continue;
      if (!OF_LISTENER.includes(option))
        throw new Error(`the queue ${this.name} does not support ${option}`);
      this.warned.add(option);
      Logger.warn(`${option} is left to the listener`, `Queue ${this.name}`);
    }
  }
}

export const getQueueToken = (name: string) => `Queue ${name}`;

export const InjectQueue = (name: string) => Inject(getQueueToken(name));

@Module({})
export class RocketMQQueueModule {
  static registerQueue(options: QueueOptions): DynamicModule {
    const provide = getQueueToken(options.name);
    const inject = [RocketMQTemplate, RocketMQConnection, RocketMQTimers];
    const useFactory = (
      ...parts: [RocketMQTemplate, RocketMQConnection, RocketMQTimers]
    ) => new Queue(...parts, options);
    return {
      module: RocketMQQueueModule,
      imports: [RocketMQModule.forFeature({ topics: [options.name] })],
      providers: [{ provide, inject, useFactory }],
      exports: [provide],
    };
  }
}
