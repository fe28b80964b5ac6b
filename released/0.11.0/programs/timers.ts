// src/timers.ts
import { Injectable, Logger } from '@nestjs/common';
import { InjectRepository } from '@nestjs/typeorm';
import { RocketMQDatabase, RocketMQTemplate } from 'nest-rocketmq';
import { setTimeout } from 'node:timers/promises';
import { Column, Entity, Index, LessThanOrEqual, PrimaryColumn, type Repository } from 'typeorm';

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
  private stopped = false;

  constructor(
    @InjectRepository(Timer) private readonly timers: Repository<Timer>,
    private readonly database: RocketMQDatabase,
    private readonly template: RocketMQTemplate,
  ) {}

  /** Creates or replaces a timer. */
  async set(name: string, destination: string, payload: object, at: Date) {
    const timer = { name, destination, payload, everyMs: 0, ...due(+at) };
    await this.timers.upsert(timer, ['name']);
  }

  /** An existing timer keeps its next tick, so call this at every startup. */
  async repeat(name: string, destination: string, everyMs: number, at: Date) {
    if (!(everyMs >= 1)) throw new RangeError('everyMs must be positive');
    await this.timers
      .createQueryBuilder()
      .insert()
      .values({ name, destination, payload: {}, everyMs, ...due(+at) })
      .orUpdate(['destination', 'every_ms'], ['name'])
      .execute();
  }

  /** Returns false if the timer has fired or never existed. */
  async cancel(name: string) {
    return (await this.timers.delete({ name })).affected === 1;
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
      const fired = await this.fireNext().catch((error: unknown) => Logger.error(error, 'Timers'));
      if (fired !== true) await setTimeout(500);
    }
  }

  private async fireNext() {
    const now = Date.now();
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
      await this.database.transaction(work, {
        isolationLevel: 'READ COMMITTED',
      });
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
    const next = now + everyMs - ((now - dueAt) % everyMs);
    return this.timers.update({ name }, due(next));
  }
}

function due(time: number) {
  if (!Number.isFinite(time)) throw new RangeError('the time is invalid');
  return { dueAt: time, attemptAt: time };
}
