import 'reflect-metadata';
import { Injectable, Logger, type Provider } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { eventually } from 'rocketmq-core/internal/testing';
import {
  clusterPlan,
  Reject,
  RocketMQConnection,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  RocketMQTimers,
  Scheduled,
  type RuntimeListener,
  type ScheduleTick,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { signal } from '../kit/listening.js';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;

const apps: TestingModule[] = [];
let testing: RocketMQTesting;

/** The next multiple of a minute is then far enough for the start of an application. */
const passToMinute = () => testing.advance(MINUTE_MS - (testing.now() % MINUTE_MS));

beforeEach(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start({ topics: ['ticks'] });
  await passToMinute();
});
afterEach(async () => {
  await Promise.all(apps.splice(0).map((app) => app.close()));
  await testing.stop();
});

async function start(providers: Provider[] = []) {
  const warnings: string[] = [];
  const warn = (text: string) => warnings.push(text);
  const app = await Test.createTestingModule({ imports: [RocketMQTestingModule.forRoot({ testing, standInDatabase: true })], providers })
    .setLogger({ log: () => undefined, warn, error: warn })
    .compile();
  apps.push(app);
  await app.init();
  const problems = async () => (await app.get(RocketMQConnection).problems.read()).problems.map(({ text }) => text);
  return { app, warnings, problems, registry: app.get(RocketMQListenerRegistry) };
}

async function startJob(work: (count: number) => unknown = () => undefined, everyMs = MINUTE_MS) {
  const calls: string[] = [];
  @Injectable()
  class Jobs {
    @Scheduled('sweep', { everyMs })
    sweep({ dueAt }: ScheduleTick) {
      return work(calls.push(dueAt));
    }
  }
  return { ...(await start([Jobs])), calls };
}

async function pass(ms: number): Promise<void> {
  await testing.advance(ms);
  await testing.drain();
}

describe('a method with @Scheduled', () => {
  it('runs at each tick and for a message that is sent by hand, and has its own topic and group in the plan', async () => {
    const { app, calls, warnings } = await startJob();
    await pass(2 * MINUTE_MS + 1000);
    await app.get(RocketMQTemplate).send('nest-scheduled-sweep', { dueAt: 'now' });
    await testing.drain();
    expect([calls, warnings]).toEqual([[expect.stringMatching(/:00.000Z$/), expect.stringMatching(/:00.000Z$/), 'now'], []]);
    expect(clusterPlan(app)).toMatchObject({ topics: [{ topic: 'nest-scheduled-sweep' }], groups: [{ group: 'nest-scheduled-sweep' }] });
  });

  it('runs for longer than other listeners may, and then once for the ticks that have waited', async () => {
    const finished = signal();
    const { calls, warnings, problems } = await startJob(() => finished.fired, 5 * MINUTE_MS);
    await testing.advance(25 * MINUTE_MS);
    expect([calls.length, await problems()]).toEqual([1, []]);
    finished.fire();
    await testing.drain();
    expect([calls.length, warnings]).toEqual([2, []]);
  });

  it('shows a failure, and retries it until the next tick', async () => {
    const { calls, warnings, problems } = await startJob(() =>
      calls.at(-1) === calls[0] ? Promise.reject(new Error('disk full')) : undefined,
    );
    await pass(MINUTE_MS + 1000);
    expect(await problems()).toEqual(['the last call of Jobs.sweep has failed: threw: disk full']);
    for (let step = 0; step < 11; step += 1) await pass(10_000);
    expect(calls.map((dueAt) => dueAt === calls[0])).toEqual([true, true, true, false]);
    expect([await problems(), warnings[0]]).toEqual([[], expect.stringContaining('disk full')]);
  });

  it('leaves no dead letter if it rejects a tick', async () => {
    const { calls, warnings } = await startJob(() => Reject('no licence'));
    await pass(MINUTE_MS + 20_000);
    expect([calls.length, await testing.published('%DLQ%nest-scheduled-sweep')]).toEqual([1, []]);
    expect(warnings).toEqual([expect.stringContaining('is treated as consumed')]);
  });

  it('gets only its own ticks if a service with another table uses its name, and both are told', async () => {
    const frequent = await startJob(undefined, 10_000);
    // The ticks of one name share a queue, so the clash shows once both services have ticked.
    const rare = await startJob(undefined, 30_000);
    for (let tick = 0; tick < 5; tick += 1) await pass(10_000);
    expect([frequent.calls.length, rare.calls.length]).toEqual([5, 1]);
    for (const { problems } of [frequent, rare])
      expect(await problems()).toEqual([expect.stringContaining('also has a schedule named sweep')]);
  });

  it('merges its waiting ticks on a hosted cluster, without a warning', async () => {
    await testing.stop();
    testing = await RocketMQTesting.start({ hosted: true });
    const finished = signal();
    await passToMinute();
    const { calls, warnings, problems } = await startJob(() => finished.fired);
    await testing.advance(3 * MINUTE_MS);
    finished.fire();
    await testing.drain();
    // The broker shares the log, and reports the optional requests that it refuses.
    const ofApplication = warnings.filter((text) => !/requests? (was|were) refused/.test(text));
    expect([calls.length, ofApplication, await problems()]).toEqual([2, [], []]);
  });

  it('does not tick while its schedule is off, and leaves the ticks of another service alone', async () => {
    const calls: unknown[] = [];
    @Injectable()
    class Jobs {
      @Scheduled('sweep', () => undefined)
      sweep(tick: unknown) {
        calls.push(tick);
      }
    }
    await start([Jobs]);
    const other = await startJob(undefined, 10_000);
    for (let tick = 0; tick < 5; tick += 1) await pass(10_000);
    expect([calls, other.calls.length]).toEqual([[], 5]);
  });

  it('needs a name and a schedule', () => {
    expect(() => Scheduled('0 2 * * *', undefined as never)).toThrow('needs a name and a schedule');
  });
});

describe('a listener with a schedule', () => {
  async function startService() {
    const service = await start();
    const calls: string[] = [];
    const listen = (group: string, more: Partial<RuntimeListener> = {}) => {
      const listener = { id: group, topic: 'ticks', group, schedule: { everyMs: MINUTE_MS }, idempotent: {} };
      return service.registry.register({ ...listener, handler: () => void calls.push(group), ...more });
    };
    return { ...service, calls, listen };
  }

  it('skips the ticks of another service and those from before its group, passes an audit, and leaves them to other listeners', async () => {
    const shop = await startService();
    const archive = await startService();
    await shop.listen('old');
    await archive.listen('archive', { schedule: { cron: '0 0 29 2 *' } });
    await pass(2 * MINUTE_MS + 1000);
    await shop.registry.unregister('old');
    await shop.listen('new');
    await shop.listen('plain', { schedule: undefined });
    await testing.drain();
    expect([shop.calls, archive.calls]).toEqual([['old', 'old', 'plain', 'plain'], []]);
    for (const [{ registry }, group] of [[shop, 'new'] as const, [archive, 'archive'] as const])
      expect(await registry.audit(group, { since: new Date(0) })).toMatchObject({ checked: 2, missingCount: 0 });
  });

  it('keeps its waiting tick in a group that has the offsets of the former one, and runs its ticks again after a reset', async () => {
    const { app, registry, calls, listen } = await startService();
    const { offsets, groups } = app.get(RocketMQConnection).unwrap().admin();
    await listen('old', { idempotent: undefined });
    await pass(MINUTE_MS + 1000);
    await pass(MINUTE_MS);
    await registry.unregister('old');
    await offsets.reset('old', 'ticks', { to: testing.now() - 30_000, direction: 'backward' });
    await groups.createOrUpdate({ groupName: 'new' });
    await offsets.clone('old', 'new', { topic: 'ticks' });
    await listen('new', { idempotent: undefined });
    await testing.drain();
    expect(calls).toEqual(['old', 'old', 'new']);
    await registry.reset('new', 'first');
    await eventually(() => testing.advance(1000).then(() => calls.length === 5));
  });
});

describe('an advance', () => {
  it('merges the ticks of whatever would tick more than 50 times, unless it is asked for each', async () => {
    const { app, calls } = await startJob();
    const timers = app.get(RocketMQTimers);
    await timers.set('often', 'ticks', 'often', { everyMs: 1000 });
    await timers.set('weekly', 'ticks', 'weekly', { everyMs: 7 * DAY_MS });
    await pass(30 * DAY_MS + 2000);
    await timers.cancel('often');
    const sent = (await testing.published('ticks')).map(({ payload }) => payload);
    // The timer for every second goes on in real time.
    expect([calls.length, sent.filter((name) => name === 'weekly').length, sent.includes('often'), sent.length < 20]).toEqual([
      1,
      4,
      true,
      true,
    ]);
    await timers.set('often', 'ticks', 'each', { everyMs: 2000 });
    await testing.advance(103_000, { everyTick: true });
    expect((await testing.published('ticks')).filter(({ payload }) => payload === 'each').length).toBeGreaterThan(50);
  });
});
