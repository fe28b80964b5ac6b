import 'reflect-metadata';
import { Injectable, Logger } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Test } from '@nestjs/testing';
import { ifLong, itInLongSet } from '../../../rocketmq-core/test/kit/sizes.js';
import {
  Idempotent,
  MessageAttempt,
  Retry,
  OrderlyListener,
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQListener,
  RocketMQTemplate,
  type RocketMQListenerOptions,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule, type RocketMQTestingOptions } from '../../testing/index.js';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

type Handle = (name: string, attempt: number, template: RocketMQTemplate) => unknown;
type Listener = Pick<RocketMQListenerOptions, 'loadBalancing' | 'rateLimit' | 'retry'> & { readonly orderly?: boolean };
const cleanups: (() => Promise<void>)[] = [];

/** Starts an application that listens and another one that sends. Each call is recorded with its minute on the test clock. */
async function start(broker: RocketMQTestingOptions, { orderly, ...listener }: Listener, handle: Handle = () => undefined) {
  Logger.overrideLogger(false);
  const testing = await RocketMQTesting.start({ topics: ['reminders'], ...broker });
  cleanups.push(() => testing.stop());
  const calls: [string, number][] = [];
  const listen = orderly === true ? OrderlyListener : RocketMQListener;
  @Injectable()
  class Reminders {
    constructor(private readonly template: RocketMQTemplate) {}

    @Idempotent({ key: String, ttlMs: DAY_MS })
    @listen({ topic: 'reminders', group: 'mail', ...listener })
    remind(@Payload() name: string, @MessageAttempt() attempt: number) {
      calls.push([name, Math.round((testing.now() - startMs) / MINUTE_MS)]);
      return handle(name, attempt, this.template);
    }
  }
  const run = async (...providers: (typeof Reminders)[]) => {
    const imports = [RocketMQTestingModule.forRoot({ testing, standInDatabase: true })];
    const app = await (await Test.createTestingModule({ imports, providers }).compile()).init();
    cleanups.push(() => app.close());
    return app;
  };
  await run(Reminders);
  const sender = await run();
  const problems: unknown[] = [];
  Logger.overrideLogger({ log: () => undefined, warn: (text) => problems.push(text), error: (text) => problems.push(text) });
  const connection = sender.get(RocketMQConnection);
  let steps = 0;
  const count = () => {
    steps += 1;
    connection.clock.timeline?.pause(1000, count);
  };
  count();
  const startMs = testing.now();
  return { testing, sender, connection, template: sender.get(RocketMQTemplate), calls, problems, steps: () => steps };
}

afterEach(async () => {
  Logger.overrideLogger(false);
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

describe('a long advance of the test clock', () => {
  type Case = [string, RocketMQTestingOptions, Listener];
  it.each<Case>([
    ['a single broker', {}, {}],
    ...ifLong<Case>(
      ['shared messages', {}, { loadBalancing: 'message' }],
      ['replicas and shared messages', { replicas: 3 }, { loadBalancing: 'message' }],
      ['a broker that accepts long delays', { broker: { timerMaxDelaySec: 40 * 86_400 } }, {}],
    ),
  ])('delivers each message at its time, in a few steps for each event, with %s', async (_name, broker, listener) => {
    const { testing, sender, template, calls, problems, steps } = await start(broker, listener, async (name, attempt, own) => {
      if (name === 'month') await own.send('reminders', 'week', { delayMs: 7 * DAY_MS });
      return name === 'level' && attempt === 1 ? Retry({ delayMs: HOUR_MS }) : undefined;
    });
    await sender.get(RocketMQDatabase).transaction(() => template.send('reminders', 'month', { delayMs: 30 * DAY_MS }));
    // The second of these is a duplicate, and the third arrives after its key has expired.
    for (const hours of [5, 6, 60]) await template.send('reminders', 'timer', { delayMs: hours * HOUR_MS });
    await template.send('reminders', 'level', { delayLevel: 18 });
    await testing.advance(365 * DAY_MS);
    const hours = calls.map(([name, minute]) => `${name} ${minute / 60}`);
    expect(hours).toEqual(['level 2', 'level 3', 'timer 5', 'timer 60', 'month 720', 'week 888']);
    expect(steps()).toBeLessThan(160);
    await template.send('reminders', 'now');
    await testing.drain();
    expect(calls).toHaveLength(7);
    expect(await testing.published('reminders')).toHaveLength(7);
    // Production logs these too: the relay finds the broker's longest delay by offering the message.
    expect(problems.filter((text) => !/max delay|further requests were refused|returned Retry/.test(String(text)))).toEqual([]);
  });

  it.each<RocketMQTestingOptions>([{}, ...ifLong<RocketMQTestingOptions>({ replicas: 3 })])(
    'logs no problem and takes few steps after the test has read a topic, with %j',
    async (broker) => {
      const { testing, template, problems, steps } = await start(broker, {});
      await template.send('reminders', 'now');
      await template.send('reminders', 'later', { delayMs: 5 * HOUR_MS });
      expect(await testing.published('reminders')).toHaveLength(1);
      await testing.advance(365 * DAY_MS);
      expect(await testing.published('reminders')).toHaveLength(2);
      expect(problems).toEqual([]);
      expect(steps()).toBeLessThan(80);
    },
  );

  it.each<[string, Listener, (testing: RocketMQTesting) => Promise<unknown>]>([
    ['published', {}, (testing) => testing.published('reminders')],
    ['drain', {}, (testing) => testing.drain()],
    ['createTopic', {}, (testing) => testing.createTopic('receipts')],
    ['rebalance', {}, (testing) => testing.rebalance('mail')],
    ['rebalance', { orderly: true }, (testing) => testing.rebalance('mail')],
  ])('does not time out a call of %s that runs beside it, with a listener that has %j', async (_name, listener, call) => {
    const { testing, template, problems } = await start({}, listener);
    await template.send('reminders', 'now', { shardingKey: 'k' });
    const endMs = testing.now() + 365 * DAY_MS;
    const advance = testing.advance(365 * DAY_MS);
    cleanups.push(() => advance);
    while (testing.now() < endMs) await call(testing);
    await advance;
    expect(problems).toEqual([]);
  });

  it.each<Listener>([{ orderly: true }, ...ifLong<Listener>({}, { loadBalancing: 'message' })])(
    'keeps to the rate limit of a listener with %j',
    async (listener) => {
      const { testing, template, calls, problems } = await start({}, { ...listener, rateLimit: { messages: 1, perMs: 20 * MINUTE_MS } });
      for (const name of ['a', 'b', 'c']) await template.send('reminders', name, { shardingKey: 'k' });
      await testing.advance(30 * DAY_MS);
      expect(calls.map(([, minute]) => minute)).toEqual([0, 20, 40]);
      expect(problems).toEqual([]);
    },
  );

  itInLongSet('skips time while a replica is down, and delivers what the former master has stored', async () => {
    const { testing, template, calls, steps } = await start({ replicas: 3 }, {});
    await template.send('reminders', 'kept', { delayMs: 60 * HOUR_MS });
    await testing.advance(DAY_MS);
    await testing.stopMaster();
    await testing.waitForMaster({ timeoutMs: MINUTE_MS });
    await testing.advance(30 * DAY_MS);
    expect(calls).toEqual([['kept', 60 * 60]]);
    expect(steps()).toBeLessThan(160);
  });

  it('repeats the check of an open transaction until it is decided', async () => {
    const { testing, connection, calls, steps } = await start({ broker: { transactionCheckInterval: 10 * MINUTE_MS } }, {});
    let checks = 0;
    const producer = connection.unwrap().transactionProducer({
      group: 'undecided',
      listeners: {
        orders: { executeLocalTransaction: () => 'unknown', checkLocalTransaction: () => ((checks += 1) < 3 ? 'unknown' : 'commit') },
      },
    });
    await producer.start();
    await producer.sendInTransaction({ topic: 'reminders', body: '"checked"' }, undefined, { listener: 'orders' });
    await testing.advance(30 * DAY_MS);
    expect(calls.map(([, minute]) => minute)).toEqual([30]);
    expect(steps()).toBeLessThan(60);
  });

  it('moves on while a listener waits for the clock, and does not deliver its message again', async () => {
    const wait = (): Promise<void> =>
      new Promise<void>((resolve) => scene.connection.clock.after(5 * MINUTE_MS, resolve)).then(
        () => void scene.problems.push(...scene.connection.problems.sources.ofGroups()),
      );
    const scene = await start({}, { loadBalancing: 'message' }, wait);
    await scene.template.send('reminders', 'slow', { delayMs: DAY_MS });
    await scene.testing.advance(30 * DAY_MS);
    await scene.testing.drain();
    expect(scene.calls).toEqual([['slow', 24 * 60]]);
    expect(scene.problems).toEqual([]);
  });
});
