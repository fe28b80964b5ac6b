import { Injectable } from '@nestjs/common';
import { eventually } from 'rocketmq-core/internal/testing';
import { SEARCH_TIMEOUT_MS } from '../../../../rocketmq-core/test/kit/sizes.js';
import { RocketMQConnection, RocketMQDatabase, RocketMQListener, RocketMQTemplate, RocketMQTimers } from '../../../src/index.js';
import type { DatabaseKind } from './database.js';
import { timersWorld, type Server } from './timers-world.js';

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

export function describeTimers(kind: DatabaseKind, startServer: () => Promise<Server>): void {
  const world = timersWorld(kind, startServer);
  const { start, stopAll, search } = world;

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
