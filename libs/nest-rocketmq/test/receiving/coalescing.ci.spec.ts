// Listeners with `coalesce: true`. Applications that share a store stand for the processes of one service.
import 'reflect-metadata';
import { Injectable, Logger, type INestApplicationContext } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { eventually } from 'rocketmq-core/internal/testing';
import { fc, runs } from '../../../rocketmq-core/test/kit/fast-check.js';
import {
  defineTopics,
  Idempotent,
  MemoryIdempotencyStore,
  payloadOf,
  RocketMQConnection,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  type RocketMQConnectionOptions,
  type RuntimeListener,
} from '../../src/index.js';
import { rehearse, RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { signal } from '../kit/listening.js';
import { standInApplication } from '../kit/stand-in-application.js';

interface Job {
  readonly id: string | null;
  readonly number?: number;
}

const idempotent = { key: ({ id }: Job) => id, coalesce: true };
const apps: INestApplicationContext[] = [];
let testing: RocketMQTesting;
let [topic, count] = ['', 0];
let warnings: string[];

const renewTopic = () => testing.createTopic((topic = `jobs-${(count += 1)}`));
const closeAll = () => Promise.all(apps.splice(0).map((app) => app.close()));
const drain = () => testing.drain({ timeoutMs: 60_000 });

beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
});
beforeEach(() => ((warnings = []), renewTopic()));
afterEach(async () => {
  await closeAll();
  Logger.overrideLogger(false);
});
afterAll(() => testing.stop());

async function start(options: RocketMQConnectionOptions = {}) {
  const calls: Job[] = [];
  const seen = { skipped: 0, redelivered: 0 };
  const observers: RocketMQConnectionOptions['observers'] = [
    { duplicateSkipped: () => void (seen.skipped += 1), ended: ({ fate }) => void (seen.redelivered += Number(fate === 'retry')) },
  ];
  const root = RocketMQTestingModule.forRoot({ testing, standInDatabase: true, options: { observers, ...options } });
  const app = await (await Test.createTestingModule({ imports: [root] }).compile()).init();
  apps.push(app);
  const warn = (text: string) => warnings.push(text);
  app.useLogger({ log: () => undefined, warn, error: warn });
  const [template, registry] = [app.get(RocketMQTemplate), app.get(RocketMQListenerRegistry)];
  const listen = (work?: (job: Job) => unknown, more: Partial<RuntimeListener<Job>> = {}) => {
    const handler = (job: Job) => (calls.push(job), work?.(job));
    return registry.register<Job>({ id: topic, topic, group: topic, consumeFrom: 'first', idempotent, handler, ...more });
  };
  const add = async (times: number, job: Job = { id: 'user' }) => {
    for (let number = 0; number < times; number += 1) await template.send(topic, { number, ...job });
  };
  return { app, template, registry, calls, seen, listen, add };
}

describe('a listener with coalesce: true', () => {
  it.each<[string, Partial<RuntimeListener<Job>>, RocketMQConnectionOptions]>([
    ['the defaults', {}, {}],
    ['one popped message at a time', { loadBalancing: 'message', concurrency: 1 }, {}],
    ['order and no transaction', { orderly: true, idempotent: { ...idempotent, transaction: false } }, {}],
    ['a namespace', {}, { client: { namespace: 'shop' } }],
  ])('calls once for twenty waiting jobs and once for a later one, with %s, and passes an audit', async (_, more, options) => {
    const { registry, listen, add, calls, seen } = await start(options);
    await add(20);
    await listen(undefined, more).then(drain);
    await add(1).then(drain);
    expect([calls.length, seen.skipped, warnings]).toEqual([2, 19, []]);
    expect(await registry.audit(topic, { since: new Date(0) })).toMatchObject({ checked: 21, handled: 21, missingCount: 0 });
  });

  it('runs a delayed job that becomes due after the call', async () => {
    const { template, listen, add, calls } = await start();
    await template.send(topic, { id: 'user', number: 7 }, { delayMs: 60_000 });
    await add(4);
    await listen().then(drain);
    await testing.advance(61_000).then(drain);
    expect(calls.slice(1)).toEqual([{ id: 'user', number: 7 }]);
  });

  it.each(['queue', 'message'] as const)(
    'runs other jobs beside a long call, whose waiting jobs use no attempt and then share one call (by %s)',
    async (loadBalancing) => {
      const { listen, add, calls, seen } = await start();
      const finished = signal();
      await listen(({ id }) => (id === 'user' ? finished.fired : undefined), { loadBalancing, concurrency: 2, maxReconsumeTimes: 0 });
      await add(1).then(() => eventually(() => calls.length === 1));
      await add(30);
      await add(1, { id: 'other' }).then(() => eventually(() => calls.length === 2));
      await testing.advance(40_000);
      finished.fire();
      await drain();
      expect([calls.map(({ id }) => id), seen, warnings]).toEqual([['user', 'other', 'user'], { skipped: 29, redelivered: 0 }, []]);
    },
  );

  it('runs other jobs while another process has a key, and then calls once for the jobs of that key', async () => {
    const more = { idempotent: { ...idempotent, store: new MemoryIdempotencyStore(), keyGroup: 'jobs' }, concurrency: 1 };
    const [first, second] = [await start(), await start()];
    const finished = signal();
    await first.listen(() => finished.fired, more);
    await first.add(1).then(() => eventually(() => first.calls.length === 1));
    await first.registry.pause(topic);
    await second.add(10);
    await second.add(1, { id: 'other' });
    await second.listen(undefined, { ...more, group: `${topic}-second` });
    await eventually(() => second.calls.length === 1);
    finished.fire();
    await eventually(() => second.calls.length + second.seen.skipped === 12);
    expect([second.calls.map(({ id }) => id), second.seen.redelivered, warnings]).toEqual([['other', 'user'], 0, []]);
  });

  it('skips no job for a failed call, and runs its resent dead letter', async () => {
    const { app, listen, add, calls } = await start();
    await add(3);
    await listen(() => (calls.length === 1 ? Promise.reject(new Error('declined')) : undefined), { maxReconsumeTimes: 0 }).then(drain);
    expect(calls).toHaveLength(2);
    await app.get(RocketMQDeadLetters).redrive(topic);
    await eventually(() => testing.advance(1000).then(() => calls.length === 3));
    expect(calls[2]).toEqual(calls[0]);
  });

  it('runs the jobs of a topic that was created again, although they have the offsets of handled ones', async () => {
    const store = new MemoryIdempotencyStore();
    const more = { idempotent: { ...idempotent, store } };
    const first = await start();
    await first.add(12);
    await first.listen(undefined, more).then(drain).then(closeAll);
    const second = await start();
    await second.app.get(RocketMQConnection).unwrap().admin().topics.delete(topic, 'all', { force: true });
    await testing.createTopic(topic);
    await second.add(2);
    await second.listen(undefined, more).then(drain);
    expect([first.calls.length, second.calls.length]).toEqual([1, 1]);
  });

  it('coalesces no job without a key, and only equal jobs whose key seems to lack a value', async () => {
    const { listen, add, calls } = await start();
    await add(2, { id: null });
    await add(2, { id: 'user-undefined' }).then(() => add(2, { id: 'user-undefined' }));
    await listen().then(drain);
    const names = calls.map(({ id, number }) => `${id} ${number}`).sort();
    expect([names, warnings]).toEqual([['null 0', 'null 1', 'user-undefined 0', 'user-undefined 1'], []]);
  });

  it('replies to each request that reaches it', async () => {
    const { template, listen, calls } = await start();
    await listen(() => calls.length);
    const replies = await Promise.all([1, 2, 3].map(() => template.sendAndReceive(topic, { id: 'user' }, { timeoutMs: 60_000 })));
    expect(replies.sort()).toEqual([1, 2, 3]);
  });

  it.each<[string, Partial<RuntimeListener<Job>>]>([
    ['no key', { idempotent: { coalesce: true } }],
    ['it receives batches', { batch: { size: 5 } }],
    ['a custom store', { idempotent: { ...idempotent, store: { run: () => Promise.resolve('done') } } }],
  ])('does not start if it has coalesce: true, but %s', async (reason, more) => {
    const { listen } = await start();
    await expect(listen(undefined, more)).rejects.toThrow(`has coalesce: true, but ${reason}`);
  });

  it('does not start if its topic has replies', async () => {
    const { totals } = defineTopics({ totals: { topic, payload: payloadOf<Job>(), reply: payloadOf<number>() } });
    @Injectable()
    class Totals {
      @Idempotent(idempotent)
      @RocketMQListener(totals, { group: topic })
      total() {
        return 1;
      }
    }
    await expect(standInApplication(testing, [Totals])).rejects.toThrow('Totals.total has coalesce: true, but it responds to requests');
  });

  it('lets a successful call begin after each job, and never overlaps the calls of a key, in two processes', async () => {
    const step = fc.record({
      id: fc.constantFrom('a', 'b'),
      pauseMs: fc.nat(150),
      callMs: fc.nat(300),
      fails: fc.nat(4).map((n) => n === 0),
    });
    const processes = [await start(), await start()];
    const store = new MemoryIdempotencyStore();
    const { clock } = processes[0]!.app.get(RocketMQConnection);
    const pause = (ms: number) => new Promise<void>((resolve) => clock.after(ms, resolve));
    const property = fc.asyncProperty(fc.array(step, { minLength: 4, maxLength: 10 }), fc.boolean(), async (steps, pops) => {
      // Each job raises the version of its key before it is sent, and each call publishes the version that it has read at its beginning.
      const [versions, published] = [new Map<unknown, number>(), new Map<unknown, number>()];
      const [running, overlaps] = [new Set<unknown>(), [] as unknown[]];
      let callCount = 0;
      const work = async ({ id }: Job) => {
        const [version = 0, { callMs = 0, fails = false } = {}] = [versions.get(id), steps[callCount++]];
        if (running.has(id)) overlaps.push(id);
        running.add(id);
        await pause(callMs);
        running.delete(id);
        if (fails) throw new Error('declined');
        published.set(id, version);
      };
      await renewTopic();
      const more = { idempotent: { ...idempotent, store }, retry: { backoff: [1000] }, loadBalancing: pops ? 'message' : 'queue' } as const;
      for (const { listen } of processes) await listen(work, more);
      for (const { id, pauseMs } of steps) {
        versions.set(id, (versions.get(id) ?? 0) + 1);
        await processes[0]!.add(1, { id }).then(() => pause(pauseMs));
      }
      for (let before = -1; before < callCount; await testing.advance(3000).then(drain)) before = callCount;
      await Promise.all(processes.map(({ registry }) => registry.stop(topic)));
      expect([published, overlaps]).toEqual([versions, []]);
    });
    await fc.assert(property, { numRuns: runs(20), endOnFailure: true });
  });

  it('passes a rehearsal, which asks for no repeated request', async () => {
    @Injectable()
    class Totals {
      readonly state = { purchases: 0, total: 0 };

      @Idempotent(idempotent)
      @RocketMQListener({ topic: 'totals', group: 'totals' })
      recalculate() {
        this.state.total = this.state.purchases;
      }
    }
    const logged: string[] = [];
    await rehearse({
      broker: { topics: ['totals'] },
      app: (broker) => standInApplication(broker, [Totals]),
      act: async (app) => {
        for (const number of [1, 2]) {
          app.get(Totals).state.purchases = number;
          await app.get(RocketMQTemplate).send('totals', { id: 'user', number });
        }
      },
      observe: (app) => app.get(Totals).state.total === app.get(Totals).state.purchases,
      log: (text) => void logged.push(text),
    });
    expect(logged.join()).not.toContain('by its message id');
  });
});
