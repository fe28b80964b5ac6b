import { Injectable } from '@nestjs/common';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import type { Clock } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { itInLongSet, SEARCH_TIMEOUT_MS } from '../../../../rocketmq-core/test/kit/sizes.js';
import {
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  RocketMQTimers,
  type ScheduleTick,
} from '../../../src/index.js';
import { RocketMQTesting } from '../../../testing/index.js';
import { signal } from '../../kit/listening.js';
import type { DatabaseKind } from './database.js';
import { IN_PRODUCTION, timersWorld, type Server } from './timers-world.js';

@Injectable()
class Orders {
  constructor(readonly timers: RocketMQTimers) {}
}

@Injectable()
class Reports {
  @RocketMQListener({ topic: 'ticks', group: 'reports', schedule: { cron: '0 2 29 2 *' } })
  write() {
    return undefined;
  }
}

const DAY_MS = 86_400_000;
type World = ReturnType<typeof timersWorld>;

function describeSharedTables(world: World): void {
  const others: RocketMQTesting[] = [];
  afterEach(() => world.stopAll().then(() => Promise.all(others.splice(0).map((testing) => testing.stop()))));
  async function startOnOtherCluster(options: object = {}) {
    const testing = await RocketMQTesting.start({ topics: ['due', 'ticks'] });
    others.push(testing);
    return { testing, ...(await world.start({ createTables: true }, [], { ...testing.connectionOptions, ...options })) };
  }
  const listen = async ({ app }: Awaited<ReturnType<World['start']>>) => {
    const calls: unknown[] = [];
    const listener = { id: 'report', topic: 'ticks', group: 'reports', schedule: { everyMs: DAY_MS }, idempotent: {} };
    await app.get(RocketMQListenerRegistry).register({ ...listener, handler: (tick) => void calls.push(tick) });
    return calls;
  };

  it('lets each test tick alike, and leaves the timers of a running application alone', async () => {
    const running = await world.start({ createTables: true }, [], IN_PRODUCTION);
    await running.timers.set('sync', 'due', 'running', { everyMs: DAY_MS / 2 });
    const before = await running.timers.get('sync');
    for (let count = 0; count < 2; count += 1) {
      const test = await startOnOtherCluster();
      const calls = await listen(test);
      await test.timers.set('sync', 'due', 'test', { everyMs: DAY_MS / 2 });
      await test.testing.advance(DAY_MS + 1000);
      await test.testing.drain();
      expect([calls.length, (await test.testing.published('due')).length, (await test.health()).status]).toEqual([1, 2, 'up']);
    }
    expect([(await running.timers.get('sync'))?.dueAt, (await running.health()).status]).toEqual([before?.dueAt, 'up']);
  });

  it('gives each of two clusters on one table its tick', async () => {
    const real = world.testing.connectionOptions.client?.clock as Clock;
    let skewMs = 0;
    const options = { ...IN_PRODUCTION, client: { clock: clockWith(real, () => real.now() + skewMs) } };
    const first = await listen(await world.start({ createTables: true }, [], options));
    const second = await listen(await startOnOtherCluster(options));
    skewMs = DAY_MS;
    await eventually(() => first.length + second.length === 2);
    expect(second).toEqual(first);
  });

  it('makes up for a tick that was missed while the name server got another address', async () => {
    const { client, namesrvAddr } = world.testing.connectionOptions;
    const real = client?.clock as Clock;
    const port = Number(String(namesrvAddr).split(':')[1]);
    const forwarder = createServer((socket) => void pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined));
    await once(forwarder.listen(0, '127.0.0.1'), 'listening');
    try {
      const former = await world.start({ createTables: true }, [], IN_PRODUCTION);
      await listen(former);
      await world.testing.advance(1000).then(() => world.testing.drain());
      await world.stopAll();
      const moved = { namesrvAddr: `127.0.0.1:${(forwarder.address() as AddressInfo).port}` };
      const tomorrow = { client: { clock: clockWith(real, () => real.now() + DAY_MS) } };
      const calls = await listen(await world.start({}, [], { ...IN_PRODUCTION, ...moved, ...tomorrow }));
      await eventually(() => calls.length > 0);
      expect(calls).toHaveLength(1);
    } finally {
      await world.stopAll();
      forwarder.close();
    }
  });

  it('neither skips a waiting tick nor repeats one after the rows of a running schedule were deleted', async () => {
    const { testing } = world;
    const { app } = await world.start();
    const finished = signal();
    const times: number[] = [];
    const handler = ({ dueAt }: ScheduleTick) => {
      times.push(Date.parse(dueAt));
      return finished.fired;
    };
    const everyMs = 60_000;
    await testing.advance(everyMs - (testing.now() % everyMs));
    const listener = { id: 'report', topic: 'ticks', group: 'reports', schedule: { everyMs }, concurrency: 1 };
    await app.get(RocketMQListenerRegistry).register({ ...listener, handler });
    await testing.advance(2 * everyMs + 1000);
    await world.database.drop('rocketmq_outbox_timers');
    await world.start();
    await testing.advance(everyMs);
    finished.fire();
    await testing.drain();
    expect(times.map((time) => (time - Math.min(...times)) / everyMs).toSorted((a, b) => a - b)).toEqual([0, 1, 2]);
  });
}

function describeCrowdsAndClocks(world: World, kind: DatabaseKind): void {
  // MongoDB takes long to set that many timers.
  (kind === 'mongodb' ? itInLongSet : it)('lets later timers overtake a crowd, with the earlier ones of their sharding key', async () => {
    const { app, timers } = await world.start({ createTables: true, relay: false });
    await world.testing.createTopic('crowd', 1);
    const crowd = { deliverAt: world.testing.now() - DAY_MS };
    await app.get(RocketMQDatabase).transaction(async () => {
      await Promise.all(Array.from({ length: 3000 }, (_, at) => timers.set(`digest:${at}`, 'crowd', at, crowd)));
      await timers.set('earlier', 'crowd', 'earlier', { ...crowd, shardingKey: 'a"b' });
      await timers.set('other', 'crowd', 'other', { ...crowd, shardingKey: 'c' });
    });
    const soon = { deliverAt: world.testing.now() + DAY_MS };
    await timers.set('later', 'crowd', 'later', { ...soon, shardingKey: 'a"b' });
    await timers.set('plain', 'crowd', 'plain', soon);
    // The relay's clock stands still at the time of these two, which have thus only just become due.
    const real = world.testing.connectionOptions.client?.clock as Clock;
    await world.start({}, [], { client: { clock: clockWith(real, () => soon.deliverAt) } });
    await world.testing.drain({ timeoutMs: 60_000 });
    const sent = (await world.testing.published('crowd')).map(({ payload }) => payload);
    const beforeLastDigest = sent.slice(0, sent.indexOf(999)).filter((payload) => typeof payload === 'string');
    expect([sent.length, beforeLastDigest.toSorted()]).toEqual([3004, ['earlier', 'later', 'plain']]);
    expect(sent.indexOf('earlier')).toBeLessThan(sent.indexOf('later'));
  });

  it('continues a repeating timer after a clock that was ahead has been corrected, without repeating a tick', async () => {
    const skew = { ms: 0 };
    const real = world.testing.connectionOptions.client?.clock as Clock;
    const client = { clock: clockWith(real, () => real.now() + skew.ms) };
    const { timers, warnings } = await world.start({ createTables: true }, [Orders], { ...IN_PRODUCTION, client });
    await timers.set('sync', 'due', {}, { everyMs: 20_000 });
    const first = await timers.get('sync');
    const sentAfter = async (skewMs: number, ms: number) => {
      skew.ms = skewMs;
      await world.testing.advance(ms);
      return (await world.testing.published('due')).map(({ messageId }) => messageId);
    };
    await eventually(async () => (await sentAfter(DAY_MS, 1000)).length === 1);
    await eventually(async () => (await sentAfter(0, 1000)).length === 1 && warnings.length > 0);
    expect((await timers.get('sync'))?.dueAt.getTime()).toBe(Number(first?.dueAt) + 20_000);
    await eventually(async () => new Set(await sentAfter(0, 5000)).size === 2);
    expect(warnings).toEqual([expect.stringContaining('a clock that was ahead')]);
  });
}

const clockWith = (real: Clock, now: () => number): Clock => ({
  now,
  monotonic: () => real.monotonic(),
  after: real.after.bind(real),
  nextTurn: real.nextTurn.bind(real),
});

export function describeTimers(kind: DatabaseKind, startServer: () => Promise<Server>): void {
  const world = timersWorld(kind, startServer);
  const { start, stopAll, search } = world;
  describeSharedTables(world);
  describeCrowdsAndClocks(world, kind);

  it(
    'sends each timer once unless it is cancelled, and each tick once, in three processes with kills and skewed clocks',
    async () => {
      expect(await search(false)).toEqual({ faults: [], results: ['cancel false', 'cancel true', 'keep false', 'keep true', 'set true'] });
    },
    SEARCH_TIMEOUT_MS,
  );

  it('needs the table only in an application that injects the timers or has a schedule', async () => {
    await start().then(stopAll);
    await world.database.drop('rocketmq_outbox_timers');
    const { app, timers, warnings, health } = await start({});
    await app.get(RocketMQTemplate).send('due', 1);
    expect([(await health()).status, warnings]).toEqual(['up', []]);
    const missing = {
      name: 'StoreConfigurationError',
      message: expect.stringMatching(/timers and schedules are not available.*createTables: true/),
    };
    await expect(timers.cancel('a')).rejects.toMatchObject(missing);
    const viaFactory = { provide: 'queue', inject: [RocketMQTimers], useFactory: String };
    for (const provider of [Orders, Reports, viaFactory]) await expect(start({}, [provider])).rejects.toMatchObject(missing);
    const setsEarly = (early: RocketMQTimers) => ({ onModuleInit: () => early.set('a', 'due', {}, { delayMs: 1000 }) });
    await expect(start({}, [{ ...viaFactory, useFactory: setsEarly }])).rejects.toThrow('createTables: true');
  });

  it('reports overdue timers while no relay runs, and then sends a backlog, with one message for all missed ticks', async () => {
    const { app, timers, health } = await start({ createTables: true, relay: false });
    const overdue = { delayMs: 0 };
    const setAll = () => Promise.all(Array.from({ length: 1100 }, (_, at) => timers.set(`order:${at}`, 'due', at, overdue)));
    await app.get(RocketMQDatabase).transaction(setAll);
    await timers.set('report', 'ticks', {}, { everyMs: 3_600_000 });
    await world.testing.advance(10.5 * 3_600_000);
    expect(await health()).toMatchObject({
      status: 'degraded',
      outbox: { overdueTimers: 1101 },
      error: expect.stringContaining('timers are overdue'),
    });
    await start({});
    await world.testing.drain({ timeoutMs: 60_000 });
    expect([(await world.testing.published('due')).length, (await world.testing.published('ticks')).length]).toEqual([1100, 1]);
    expect(await health()).toMatchObject({ status: 'up' });
  });

  it('leaves one tick of a repeating timer in the outbox while it cannot be sent', async () => {
    const { timers, app } = await start({ createTables: true, relay: { backoffMaxMs: 1000 } });
    const { topics } = (await app.get(RocketMQConnection).start()).admin();
    await topics.createOrUpdate({ topic: 'ticks', readQueueNums: 4, writeQueueNums: 4, perm: 4 });
    await timers.set('report', 'ticks', 'tick', { everyMs: 2000 });
    await world.testing.advance(9000);
    expect([await timers.cancel('report'), await world.database.bodies('rocketmq_outbox')]).toEqual([true, ['"tick"']]);
  });

  it('makes as many queries while it is idle with a waiting timer and a schedule as it does without their table', async () => {
    const relay = { pollIntervalMs: 9500 };
    const queriesWhileIdle = async () => {
      await world.testing.advance(3000);
      await world.testing.drain();
      const before = world.database.queries();
      // A long advance waits for each run of the relay, and visits each second of its beginning.
      await world.testing.advance(190_000);
      return world.database.queries() - before;
    };
    await (await start({ createTables: true, relay }, [Reports])).timers.set('distant', 'due', {}, { delayMs: 86_400_000 });
    const withTimers = await queriesWhileIdle();
    await stopAll();
    await world.database.drop('rocketmq_outbox_timers');
    await start({ relay });
    expect(withTimers / (await queriesWhileIdle())).toBeLessThan(1.1);
  });

  it('keeps a large number in the payload of a timer and of a message in the outbox', async () => {
    const { app, timers } = await start({ createTables: true });
    const payload = { at: 1_800_000_000_123 * 1e6 };
    await timers.set('large', 'due', payload, { delayMs: 1000 });
    await app.get(RocketMQDatabase).transaction(() => app.get(RocketMQTemplate).send('due', payload));
    await world.testing.advance(2000);
    await eventually(async () => (await world.testing.published('due')).length === 2);
    expect((await world.testing.published('due')).map((message) => message.payload)).toEqual([payload, payload]);
  });

  it('goes on sending from the outbox when the table of the timers disappears', async () => {
    const { app } = await start();
    await world.database.drop('rocketmq_outbox_timers');
    await world.testing.advance(2000);
    await app.get(RocketMQDatabase).transaction(() => app.get(RocketMQTemplate).send('due', 1));
    await eventually(async () => (await world.testing.published('due')).length === 1);
  });
}
