import { Logger, type INestApplicationContext } from '@nestjs/common';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import { DataSource, type Repository } from 'typeorm';
import { RocketMQDatabase, type DatabaseDialect, type RocketMQModuleOptions } from '../../../src/index.js';
import { RocketMQTesting } from '../../../testing/index.js';
import { Timer, Timers } from '../../recipes/timers.js';
import { compileNest } from '../../kit/compiled-nest.js';
import type { DatabaseServer } from '../database/world.js';
import { SnakeCase, startApplication } from './application.js';

const HOUR_MS = 3_600_000;
const inHours = (hours: number) => new Date(Date.now() + hours * HOUR_MS);

export function describeTimers(dialect: DatabaseDialect, startServer: () => Promise<DatabaseServer>): void {
  let server: DatabaseServer;
  let testing: RocketMQTesting;
  let admin: DataSource;
  let table: Repository<Timer>;
  let apps: INestApplicationContext[];
  let problems: string[];
  const cleanups: (() => unknown)[] = [];

  beforeAll(async () => {
    Logger.overrideLogger(false);
    server = await startServer();
    admin = await new DataSource({
      type: dialect,
      url: server.url,
      entities: [Timer],
      namingStrategy: new SnakeCase(),
      synchronize: true,
    }).initialize();
    table = admin.getRepository(Timer);
  });
  afterAll(async () => {
    await admin.destroy();
    await server.stop();
  });
  beforeEach(async () => {
    testing = await RocketMQTesting.start({ topics: ['due'] });
    [apps, problems] = [[], []];
  });
  afterEach(async () => {
    for (const cleanUp of cleanups.splice(0).reverse()) await cleanUp();
    await stopAll();
    await testing.stop();
    await table.clear();
  });

  const stopAll = () => Promise.all(apps.splice(0).map((app) => app.close()));

  const servers = () => ({ dialect, url: server.url, namesrvAddr: testing.namesrvAddr });

  /** @returns for each process, a function that kills it */
  async function startProcesses(count: number) {
    const folder = await mkdtemp(join(tmpdir(), 'timers-'));
    cleanups.push(() => rm(folder, { recursive: true }));
    const files = ['test/services/timers-child', 'test/services/timers/application', 'test/recipes/timers'];
    const [program = ''] = await compileNest(folder, files);
    const startOne = async () => {
      const child = fork(program, [JSON.stringify(servers())], { execArgv: [] });
      const exited = once(child, 'exit');
      const kill = () => child.kill('SIGKILL') && exited;
      cleanups.push(kill);
      child.on('message', (text) => typeof text === 'string' && problems.push(text));
      expect(await Promise.race([once(child, 'message'), exited])).toEqual([null, undefined]);
      return kill;
    };
    return Promise.all(Array.from({ length: count }, startOne));
  }

  async function start(options?: RocketMQModuleOptions) {
    const app = await startApplication(servers(), (text) => problems.push(text), options);
    apps.push(app);
    return { timers: app.get(Timers), database: app.get(RocketMQDatabase) };
  }

  /** Waits until the table has that many rows and the outbox is empty. @returns the keys of all sent messages, sorted */
  async function firedWhenLeft(rows: number): Promise<string[]> {
    const isSettled = async () =>
      (await table.count()) === rows && (await admin.query<unknown[]>('SELECT 1 FROM rocketmq_outbox')).length === 0;
    await eventually('the due timers', isSettled, Boolean);
    // A relay that takes over from a killed one may send a message again, with the same id.
    const keysById = new Map((await testing.published('due')).map(({ messageId, keys }) => [messageId, keys]));
    return [...keysById.values()].flat().sort();
  }

  it('sets, replaces and cancels timers, and undoes each of these in a rollback', async () => {
    const { timers, database } = await start();
    await database.transaction(async () => {
      for (const name of ['replaced', 'cancelled', 'kept']) await timers.set(name, 'due', { version: 1 }, inHours(1));
    });
    const rolledBack = database.transaction(async () => {
      await timers.set('never', 'due', {}, new Date());
      await timers.set('cancelled', 'due', {}, new Date());
      await timers.cancel('kept');
      throw new Error('out of stock');
    });
    await expect(rolledBack).rejects.toThrow('out of stock');
    expect(await database.transaction(() => timers.cancel('cancelled'))).toBe(true);
    await timers.set('replaced', 'due:late', { version: 2 }, new Date());

    expect(await firedWhenLeft(1)).toEqual(['replaced']);
    expect(await testing.published('due')).toMatchObject([{ tag: 'late', payload: { version: 2 } }]);
    expect(await table.find()).toMatchObject([{ name: 'kept' }]);
    expect(await timers.cancel('replaced')).toBe(false);
    await stopAll();
    expect(problems).toEqual([]);
  });

  it('either fires or cancels each timer once while three processes fire and one of them is killed', async () => {
    const { timers, database } = await start();
    const [kill] = await startProcesses(2);
    const names = Array.from({ length: 300 }, (_, index) => `unpaid:${index}`);
    await database.transaction(async () => {
      for (const name of names) await timers.set(name, 'due', {}, new Date());
    });
    await eventually(
      'the first timers',
      () => table.count(),
      (count) => count < names.length - 50,
    );
    await kill?.();
    const cancelled: string[] = [];
    for (const name of names.filter((_, index) => index % 2 === 1))
      if (await database.transaction(() => timers.cancel(name))) cancelled.push(name);

    expect([...(await firedWhenLeft(0)), ...cancelled].sort()).toEqual(names.sort());
    await stopAll();
    expect(problems).toEqual([]);
  }, 120_000);

  it('fires the other timers while one cannot be sent and another is locked', async () => {
    await table.insert({ name: 'locked', destination: 'due', payload: {}, everyMs: 0, dueAt: 0, attemptAt: 0 });
    const holder = admin.createQueryRunner();
    await holder.startTransaction();
    await holder.manager.update(Timer, { name: 'locked' }, { payload: { changed: true } });
    const { timers } = await start();
    await timers.set('broken', 'no such topic', {}, inHours(-1));
    await timers.set('healthy', 'due', {}, new Date());
    expect(await firedWhenLeft(2)).toEqual(['healthy']);
    expect(new Set(problems)).toEqual(new Set([expect.stringMatching(/^broken cannot fire: .*no such topic/)]));

    await holder.rollbackTransaction();
    await holder.release();
    await timers.set('broken', 'due', {}, new Date());
    expect(await firedWhenLeft(0)).toEqual(['broken', 'healthy', 'locked']);
  });

  it('sends one message for all missed ticks, and keeps the schedule through a restart', async () => {
    const first = inHours(-5.5);
    await table.insert({ name: 'report', destination: 'due', payload: {}, everyMs: HOUR_MS, dueAt: +first, attemptAt: +first });
    await (await start()).timers.repeat('report', 'due', HOUR_MS, +first % HOUR_MS);
    await testing.waitFor('due');
    await stopAll();
    await (await start()).timers.repeat('report', 'due', HOUR_MS, +first % HOUR_MS);
    expect(await firedWhenLeft(1)).toEqual(['report']);
    expect(await table.find()).toMatchObject([{ dueAt: +first + 6 * HOUR_MS }]);
  });

  it('fires a timer when a test has advanced the clock to its time', async () => {
    const { timers } = await start(testing.connectionOptions);
    await timers.set('unpaid:1', 'due', {}, new Date(testing.now() + HOUR_MS));
    const sentAfter = async (ms: number) => {
      await testing.advance(ms);
      await timers.fireDue();
      await testing.drain({ timeoutMs: 60_000 });
      return (await testing.published('due')).length;
    };
    expect([await sentAfter(HOUR_MS / 2), await sentAfter(HOUR_MS / 2)]).toEqual([0, 1]);
  });

  it.each([
    ['a shorter interval', 2, 1, 1],
    ['a longer interval', 48, 30, 30],
    ['an earlier time', 24, 3, 3],
    ['a later time', 24, 23, 23],
  ])('moves the next tick of a daily timer to %s', async (_, everyHours, offsetHours, dueHours) => {
    const { timers } = await start();
    const now = Date.now();
    await timers.repeat('report', 'due', 24 * HOUR_MS, now + 20 * HOUR_MS);
    await Promise.all([1, 2, 3].map(() => timers.repeat('report', 'due', everyHours * HOUR_MS, now + offsetHours * HOUR_MS)));
    const dueAt = now + dueHours * HOUR_MS;
    expect(await table.find()).toMatchObject([{ everyMs: everyHours * HOUR_MS, dueAt, attemptAt: dueAt }]);
  });

  it('fires a missed tick once when the schedule changes, and then follows the new one', async () => {
    const [missed, next] = [+inHours(-2), +inHours(0.5)];
    const { timers } = await start();
    // The pause of a failed attempt keeps the tick from firing before the change.
    await table.insert({ name: 'report', destination: 'due', payload: {}, everyMs: 24 * HOUR_MS, dueAt: missed, attemptAt: next });
    await timers.repeat('report', 'due', HOUR_MS, next);
    await table.update({ name: 'report' }, { attemptAt: missed });
    await timers.fireDue();
    expect(await firedWhenLeft(1)).toEqual(['report']);
    expect(await table.find()).toMatchObject([{ dueAt: next, attemptAt: next }]);
  });

  it('repeats a timer until it is cancelled', async () => {
    const { timers } = await start();
    await timers.repeat('tick', 'due', 100);
    await eventually(
      'three ticks',
      () => testing.published('due'),
      ({ length }) => length >= 3,
    );
    expect(await timers.cancel('tick')).toBe(true);
    expect(await table.count()).toBe(0);
    await expect(timers.repeat('tick', 'due', 0)).rejects.toThrow('everyMs must be a positive integer');
    await expect(timers.set('tick', 'due', {}, new Date('soon'))).rejects.toThrow('the time is invalid');
  });
}
