// src/timers.ts
import { Injectable, Logger } from '@nestjs/common';
import { InjectRepository } from '@nestjs/typeorm';
import {
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQTemplate,
} from 'nest-rocketmq';
import { setTimeout } from 'node:timers/promises';
import {
  Column,
  Entity,
  Index,
  LessThanOrEqual,
  PrimaryColumn,
  type Repository,
} from 'typeorm';

@Entity('timers')
export class Timer {
  // In MySQL, add `collation: 'utf8mb4_bin'` if case distinguishes names.
  @PrimaryColumn() name!: string;
  @Column() destination!: string;
  @Column('json') payload!: object;
  @Column('double precision', { name: 'every_ms' }) everyMs!: number;
  @Column('double precision') dueAt!: number;
  @Index() @Column('double precision') attemptAt!: number;
}

@Injectable()
export class Timers {
  private running?: Promise<void>;
  private firing: Promise<void> = Promise.resolve();
  private stopped = false;

  constructor(
    @InjectRepository(Timer) private readonly timers: Repository<Timer>,
    private readonly database: RocketMQDatabase,
    private readonly template: RocketMQTemplate,
    private readonly connection: RocketMQConnection,
  ) {}

  /** Creates or replaces a timer. */
  async set(name: string, destination: string, payload: object, at: Date) {
    const timer = { name, destination, payload, everyMs: 0, ...due(+at) };
    await this.timers.upsert(timer, ['name']);
  }

  /** Creates a repeating timer, or changes its schedule. */
  async repeat(
    name: string,
    destination: string,
    everyMs: number,
    offsetMs = 0,
  ) {
    if (!Number.isInteger(everyMs) || everyMs < 1)
      throw new RangeError('everyMs must be a positive integer');
    await this.transaction(async () => {
      const now = this.connection.clock.now();
      const next = nextTick(now, everyMs, offsetMs);
      await this.timers
        .createQueryBuilder()
        .insert()
        .values({ name, destination, payload: {}, everyMs, ...due(next) })
        .orUpdate(['destination'], ['name'])
        .execute();
      const old = await this.timers.findOneByOrFail({ name });
      if (old.everyMs === everyMs && (next - old.dueAt) % everyMs === 0) return;
      // A tick that was missed still fires.
      const times = old.dueAt > now ? due(next) : { dueAt: next - everyMs };
      await this.timers.update({ name }, { everyMs, ...times });
    });
  }

  /** Returns false if the timer has fired or never existed. */
  async cancel(name: string) {
    return (await this.timers.delete({ name })).affected === 1;
  }

  /** Fires all timers that are due. */
  fireDue() {
    const fireAll = async () => {
      while (!this.stopped && (await this.fireNext()));
    };
    return (this.firing = this.firing.then(fireAll, fireAll));
  }

  onApplicationBootstrap() {
    this.running = this.run();
  }

  async onModuleDestroy() {
    this.stopped = true;
    await this.running;
  }

  private async run() {
    while (!this.stopped) {
      await this.fireDue().catch((error: unknown) =>
        Logger.error(error, 'Timers'),
      );
      await setTimeout(500);
    }
  }

  private async fireNext() {
    const now = this.connection.clock.now();
    let timer = null as Timer | null;
    const work = async () => {
      timer = await this.timers.findOne({
        where: { attemptAt: LessThanOrEqual(now) },
        order: { attemptAt: 'ASC' },
        lock: { mode: 'pessimistic_write', onLocked: 'skip_locked' },
      });
      if (timer !== null) await this.fire(timer, now);
    };
    try {
      await this.transaction(work);
    } catch (error) {
      if (timer === null) throw error;
      const { name, dueAt } = timer;
      Logger.error(`${name} cannot fire: ${String(error)}`, 'Timers');
      await this.timers.update({ name, dueAt }, { attemptAt: now + 30_000 });
    }
    return timer !== null;
  }

  private async fire(timer: Timer, now: number) {
    const { name, destination, payload, dueAt, everyMs } = timer;
    await this.template.send(destination, payload, { keys: name });
    if (everyMs === 0) return this.cancel(name);
    return this.timers.update({ name }, due(nextTick(now, everyMs, dueAt)));
  }

  private transaction(work: () => Promise<void>) {
    const isolationLevel = 'READ COMMITTED';
    return this.database.transaction(work, { isolationLevel });
  }
}

function nextTick(now: number, everyMs: number, offsetMs: number) {
  const sinceTickMs = (((now - offsetMs) % everyMs) + everyMs) % everyMs;
  return now - sinceTickMs + everyMs;
}

function due(time: number) {
  if (!Number.isFinite(time)) throw new RangeError('the time is invalid');
  return { dueAt: time, attemptAt: time };
}
