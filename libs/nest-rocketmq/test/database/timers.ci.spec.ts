import 'reflect-metadata';
import { Injectable, type ModuleMetadata } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { z } from 'zod';
import {
  clusterPlan,
  defineTopics,
  Idempotent,
  RocketMQListener,
  RocketMQTimers,
  type RocketMQListenerOptions,
  type ScheduleTick,
  type TimerOptions,
} from '../../src/index.js';
import { rehearse, RocketMQTesting, RocketMQTestingModule, type RocketMQTestingModuleOptions } from '../../testing/index.js';

const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000];

let app: TestingModule | undefined;
afterEach(async () => {
  await app?.close();
  app = undefined;
});

async function start(providers: ModuleMetadata['providers'] = [], options: RocketMQTestingModuleOptions = {}) {
  const imports = [RocketMQTestingModule.forRoot({ standInDatabase: true, topics: ['due'], ...options })];
  const ignore = () => undefined;
  const module = await Test.createTestingModule({ imports, providers }).setLogger({ log: ignore, warn: ignore, error: ignore }).compile();
  if (options.testing === undefined) app = module;
  return module.init();
}

function listenerWith(options: RocketMQListenerOptions) {
  @Injectable()
  class Reports {
    readonly ticks: string[] = [];

    @RocketMQListener({ topic: 'due', group: 'reports', ...options })
    write({ dueAt }: ScheduleTick) {
      this.ticks.push(dueAt);
    }
  }
  return Reports;
}

describe('a schedule', () => {
  it('ticks once a day while the clock of a test passes three days, and appears in the plan', async () => {
    const Reports = listenerWith({ selector: { tag: 'daily' }, schedule: () => ({ cron: '0 9 * * *', timeZone: 'Asia/Kolkata' }) });
    const module = await start([Reports]);
    await module.get(RocketMQTesting).advance(3 * DAY_MS);
    await module.get(RocketMQTesting).drain();
    expect(module.get(Reports).ticks).toEqual(Array(3).fill(expect.stringMatching(/T03:30:00.000Z$/)));
    expect(clusterPlan(module).permissions).toContainEqual({ resource: 'Topic:due', actions: expect.arrayContaining(['Pub']) });
  });

  it('does not tick in a process that does not run its listener', async () => {
    const module = await start([listenerWith({ schedule: { everyMs: 1000 } })], { options: { role: () => false } });
    await module.get(RocketMQTesting).advance(3000);
    expect(await module.get(RocketMQTesting).published('due')).toEqual([]);
  });

  it.each<[RocketMQListenerOptions, string]>([
    [{ schedule: { cron: '61 * * * *' } }, 'is invalid'],
    [{ schedule: '0 2 * * *' as never }, 'set schedule.cron or schedule.everyMs'],
    [{ schedule: { cron: '0 2 * * *', timezone: 'Europe/Berlin' } as never }, 'use timeZone'],
    [{ schedule: { everyMs: 1000 }, topic: ['due', 'other'] }, 'one ordinary topic'],
    [{ schedule: { everyMs: 1000 }, selector: { tag: 'a || b' } }, 'at most one tag'],
  ])('fails the startup with %j', async (options, reason) => {
    await expect(start([listenerWith(options)])).rejects.toThrow(new RegExp(`^Reports.write cannot have its schedule: .*${reason}`));
  });

  it('fails the startup if two listeners would get the ticks of each other', async () => {
    const both = [
      listenerWith({ schedule: { everyMs: 1000 } }),
      listenerWith({ id: 'b', group: 'b', selector: { tag: 'b' }, schedule: { everyMs: 500 } }),
    ];
    await expect(start(both)).rejects.toThrow('Give each its own topic or tag');
  });

  it('fails the startup without a database', async () => {
    await expect(start([listenerWith({ schedule: { everyMs: 1000 } })], { standInDatabase: false })).rejects.toThrow(
      'needs RocketMQDatabaseModule',
    );
  });
});

describe('a named timer', () => {
  it.each<[string, TimerOptions, string]>([
    ['', { delayMs: 1 }, 'name of a timer'],
    ['a\0', { delayMs: 1 }, 'name of a timer'],
    ['ä'.repeat(251), { delayMs: 1 }, 'name of a timer'],
    ['a', {}, 'needs delayMs, deliverAt'],
    ['a', { delayMs: 1, deliverAt: 1 }, 'not both'],
    ['a', { deliverAt: new Date('soon') }, 'valid date'],
    ['a', { deliverAt: 1_800_000_000 }, 'milliseconds, not seconds'],
    ['a', { deliverAt: true as never }, 'from 1973 on'],
    ['a', { deliverAt: '01.03.2037' as never }, 'ISO 8601 with an offset'],
    ['a', { deliverAt: '2037-03-01T09:00' as never }, 'ISO 8601 with an offset'],
    ['a', { deliverAt: '2037-02-30T09:00Z' as never }, 'ISO 8601 with an offset'],
    ['a', { everyMs: 1000, limit: 3 } as never, 'no option limit'],
    ['a', { delayMs: Infinity }, 'valid date'],
    ['a', { delayLevel: 3 } as never, 'does not support the option delayLevel'],
    ['a', { cron: '0 2 * * *', timezone: 'Europe/Berlin' } as never, 'use timeZone'],
    ['a', { everyMs: 1000, messageId: 'A'.repeat(32) }, 'cannot share one messageId'],
    ['a', { delayMs: 1, properties: { DELAY: '1' } }, 'DELAY'],
  ])('refuses the name %j with %j', async (name, options, reason) => {
    const timers = (await start()).get(RocketMQTimers);
    await expect(timers.set(name, 'due', {}, options)).rejects.toMatchObject({
      name: 'InvalidInput',
      message: expect.stringContaining(reason),
    });
  });

  it('accepts past times, any delay, and a string with an offset', async () => {
    const module = await start();
    const times = [
      { delayMs: -5 },
      { delayMs: 0.5 },
      { deliverAt: Date.UTC(1999, 0) },
      { deliverAt: '2001-03-01T09:00:00+08:00' as never },
    ];
    for (const [at, options] of times.entries()) await module.get(RocketMQTimers).set(`${at}`, 'due', at, options);
    await module.get(RocketMQTesting).advance(1000);
    await module.get(RocketMQTesting).drain();
    expect(await module.get(RocketMQTesting).published('due')).toHaveLength(4);
  });

  it('keeps the ticks of an unchanged interval despite a delay, and moves them to a given time', async () => {
    const timers = (await start()).get(RocketMQTimers);
    const dueAfter = async (options: TimerOptions) => {
      await timers.set('sync', 'due', {}, { everyMs: DAY_MS, ...options });
      return (await timers.get('sync'))?.dueAt;
    };
    const first = await dueAfter({ delayMs: HOUR_MS });
    const deliverAt = new Date(Number(first) + HOUR_MS);
    expect([await dueAfter({ delayMs: 0 }), await dueAfter({ delayMs: DAY_MS }), await dueAfter({ deliverAt })]).toEqual([
      first,
      first,
      deliverAt,
    ]);
  });

  it('takes typed topics of each type with their schemas', async () => {
    const payload = z.object({ id: z.number() });
    const topics = defineTopics({
      normal: { topic: 'normal', type: 'normal', payload },
      delay: { topic: 'delay', type: 'delay', payload },
      fifo: { topic: 'fifo', type: 'fifo', payload },
    });
    const module = await start([], { options: { topics: Object.values(topics), ensureTopics: 'create' } });
    const [timers, testing] = [module.get(RocketMQTimers), module.get(RocketMQTesting)];
    await expect(timers.set('a', topics.normal, { id: '7' } as never, { delayMs: 0 })).rejects.toThrow('id');
    for (const topic of Object.values(topics)) await timers.set(topic.topic, topic, { id: 7 }, { delayMs: 5 * DAY_MS, shardingKey: '7' });
    await testing.advance(5 * DAY_MS + 2000);
    for (const { topic } of Object.values(topics)) expect(await testing.waitFor(topic)).toMatchObject({ payload: { id: 7 } });
  });
});

describe('the rehearsal of a timer', () => {
  const scenario = (listener: new (timers: RocketMQTimers) => { reminders: number }, only?: string) => ({
    only,
    log: () => undefined,
    app: (testing: RocketMQTesting) => start([listener], { testing }),
    act: async (module: TestingModule, { testing }: { testing: RocketMQTesting }) => {
      await module.get(RocketMQTimers).set('reminder', 'due', {}, { delayMs: HOUR_MS });
      await testing.advance(HOUR_MS + 1000);
    },
    observe: (module: TestingModule) => module.get(listener).reminders,
  });

  @Injectable()
  class Reminds {
    reminders = 0;

    @RocketMQListener({ topic: 'due', group: 'reminders' })
    remind() {
      this.reminders += 1;
    }
  }

  @Injectable()
  class RemindsOnce {
    reminders = 0;

    @Idempotent()
    @RocketMQListener({ topic: 'due', group: 'reminders' })
    remind() {
      this.reminders += 1;
    }
  }

  it('finds a listener that a repeat of the message misleads, and passes an idempotent one', async () => {
    await expect(rehearse(scenario(Reminds, 'Reminds.remind#1:redelivered'))).rejects.toThrow('result is 2 instead of 1');
    expect(await rehearse(scenario(RemindsOnce, 'RemindsOnce.remind#1:redelivered'))).toMatchObject({ result: 1 });
  });
});
