// Three services run their schedules through a generated history. Two use one topic, each with its own table, and the third has `@Scheduled`.
// Only the wall clocks of the applications are simulated, so a day takes a few steps.
import 'reflect-metadata';
import { Injectable, Logger, Module, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import pg from 'pg';
import { SeededRandom } from 'rocketmq-core/internal/testing';
import { Postgres } from '../../../../rocketmq-core/test/kit/postgres.js';
import { SEARCH_TIMEOUT_MS, seed, sizes } from '../../../../rocketmq-core/test/kit/sizes.js';
import {
  Idempotent,
  pgAdapter,
  RocketMQDatabaseModule,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  Scheduled,
  type ScheduleTick,
} from '../../../src/index.js';
import { RocketMQTesting } from '../../../testing/index.js';
import { calendarOracle } from './calendar-oracle.js';
import { DAY_MS, DeploymentScript, EXPRESSIONS, type Action, type Release } from './deployment-script.js';

const SERVICES = ['shop', 'archive', 'billing'];
const TIME_ZONE = 'Europe/Berlin';
/** Longer than the period in which a process compares its schedules with the clock. */
const NOTICE_MS = 250;
/** An event that begins before the end of the history can last this long. */
const OVERRUN_MS = 8 * DAY_MS;
/** A short history begins three days before one of the changes of the clocks. */
const FROM_MS = Date.parse(seed % 2 === 1 ? '2027-03-25T00:00Z' : '2027-10-28T00:00Z');

const iso = (time: number) => new Date(time).toISOString();

class Service {
  readonly calls: string[] = [];
  private readonly processes = new Map<number, INestApplicationContext>();
  private skewMs = 0;

  constructor(
    readonly name: string,
    private readonly world: { readonly testing: RocketMQTesting; readonly pool: pg.Pool; now(): number },
  ) {}

  async perform(action: Action): Promise<void> {
    if (action.kind === 'start') this.processes.set(action.process, await this.start(action.release));
    if (action.kind === 'skew') this.skewMs = action.skewMs;
    if (action.kind === 'stop') {
      await this.processes.get(action.process)?.close();
      this.processes.delete(action.process);
    }
    if (action.kind !== 'pause' && action.kind !== 'resume') return;
    // `drain` would wait for the ticks of the other service that a paused group has in its topic.
    const method = this.name === 'billing' ? action.kind : ({ pause: 'stop', resume: 'start' } as const)[action.kind];
    for (const app of this.processes.values()) await app.get(RocketMQListenerRegistry)[method]('Jobs.run');
  }

  async stop(): Promise<void> {
    await Promise.all([...this.processes.values()].map((app) => app.close()));
  }

  private start({ cron, group }: Release): Promise<INestApplicationContext> {
    const { name, calls, world } = this;
    const schedule = { cron, timeZone: TIME_ZONE };
    const decorators =
      name === 'billing'
        ? [Scheduled('invoices', schedule)]
        : [Idempotent(), RocketMQListener({ topic: 'cleanup', group: `${name}-${group}`, schedule })];
    const decorated: MethodDecorator = (...method) => {
      for (const decorator of decorators) decorator(...method);
    };
    @Injectable()
    class Jobs {
      @decorated
      run({ dueAt }: ScheduleTick) {
        calls.push(dueAt);
      }
    }
    const { client, ...options } = world.testing.connectionOptions;
    const real = client?.clock as NonNullable<NonNullable<typeof client>['clock']>;
    const clock = {
      now: () => world.now() + this.skewMs,
      monotonic: () => real.monotonic(),
      after: real.after.bind(real),
      nextTurn: real.nextTurn.bind(real),
    };
    const tables = { idempotency: `${name}_keys`, outbox: `${name}_outbox`, transactions: `${name}_log` };
    const imports = [
      RocketMQModule.forRoot({ ...options, testRun: undefined, client: { ...client, clock } }),
      RocketMQDatabaseModule.forRoot({ adapter: pgAdapter(world.pool), tables, createTables: true }),
    ];
    @Module({ imports, providers: [Jobs] })
    class App {}
    return NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
  }
}

async function ticksByExpression(toMs: number): Promise<Map<string, number[]>> {
  const oracle = await calendarOracle();
  const noons = Array.from({ length: (toMs - FROM_MS) / DAY_MS + 1 }, (_, day) => FROM_MS + (day - 0.5) * DAY_MS);
  return new Map(EXPRESSIONS.map((cron) => [cron, noons.flatMap((noon) => oracle({ cron, timeZone: TIME_ZONE }, noon, noon + DAY_MS))]));
}

it(
  'runs each tick that a release has asked for once, and no other, through deployments, outages and changes of the clocks',
  async () => {
    Logger.overrideLogger(false);
    const toMs = FROM_MS + sizes.scheduleDays * DAY_MS;
    const ticks = await ticksByExpression(toMs + OVERRUN_MS);
    const [server, testing] = await Promise.all([Postgres.start(), RocketMQTesting.start({ topics: ['cleanup'] })]);
    const pool = new pg.Pool({ connectionString: server.url, max: 30 });
    let nowMs = FROM_MS;
    const services = SERVICES.map((name) => new Service(name, { testing, pool, now: () => nowMs }));
    const random = new SeededRandom(seed);
    const steps = services.flatMap((service) =>
      new DeploymentScript(random, ticks, FROM_MS, toMs).steps.map((step) => ({ ...step, service })),
    );
    const faults: string[] = [];
    const settle = async (done: typeof steps) => {
      await testing.advance(NOTICE_MS);
      await testing.drain({ timeoutMs: 60_000 });
      for (const service of services) {
        const own = done.filter((step) => step.service === service);
        const expected = own.flatMap((step) => step.expected.map(iso)).join();
        const actual = service.calls.splice(0).join();
        if (actual !== expected)
          faults.push(`${service.name}, ${own[0]?.event ?? 'idle'}, at ${iso(nowMs)}: ran [${actual}] instead of [${expected}]`);
      }
    };
    try {
      for (const [atMs, together] of Map.groupBy(
        steps.toSorted((a, b) => a.atMs - b.atMs),
        (step) => step.atMs,
      )) {
        nowMs = atMs;
        const waits = together.filter(({ action }) => action.kind === 'wait');
        if (waits.length > 0) await settle(waits);
        for (const step of together.filter((one) => !waits.includes(one))) {
          await step.service.perform(step.action);
          await settle([step]);
        }
      }
    } finally {
      await Promise.all(services.map((service) => service.stop()));
      await pool.end();
      await Promise.all([testing.stop(), server.stop()]);
    }
    expect(faults).toEqual([]);
  },
  SEARCH_TIMEOUT_MS,
);
