// What the named timers and the schedules of every backend must do.
import { eventually } from 'rocketmq-core/internal/testing';
import { RocketMQListenerRegistry, RocketMQTimers, type Schedule, type ScheduleTick } from '../../../src/index.js';
import { signal } from '../../kit/listening.js';
import type { StartStage } from './stage.js';

const [MINUTE_MS, YEAR_MS] = [60_000, 365 * 86_400_000];
const refusal = new Error('out of stock');

async function timerStage(start: StartStage) {
  const stage = await start();
  const timers = stage.app.get(RocketMQTimers);
  const names = async (prefix?: string) => (await timers.list({ prefix })).timers.map(({ name }) => name);
  const sentAfter = async (ms: number) => (await stage.testing.advance(ms), (await stage.published()).sort());
  return { ...stage, timers, names, sentAfter };
}

export function timersContract(start: StartStage): void {
  it('sets, replaces, keeps and cancels timers, and sends each of the others once at its time', async () => {
    const { timers, topic, testing, messages, sentAfter, names, listenerWarnings } = await timerStage(start);
    const soon = { delayMs: 20_000 };
    await timers.set('replaced', topic, 0, { delayMs: 10_000 });
    await timers.set('replaced', `${topic}:late`, 1, { ...soon, keys: ['order-7'], properties: { region: 'north' }, shardingKey: '7' });
    expect([
      await timers.set('kept', topic, 2, { ...soon, keepExisting: true }),
      await timers.set('kept', topic, 0, { ...soon, keepExisting: true }),
    ]).toEqual([true, false]);
    await timers.set('cancelled', topic, 0, soon);
    await timers.set('distant', topic, 0, { deliverAt: new Date(testing.now() + 500 * YEAR_MS) });
    expect([await timers.cancel('cancelled'), await timers.cancel('cancelled'), await timers.get('cancelled')]).toEqual([
      true,
      false,
      undefined,
    ]);
    const waiting = await timers.get('replaced');
    expect([waiting, await waiting?.readPayload()]).toMatchObject([{ name: 'replaced', topic, tag: 'late', keys: ['order-7'] }, 1]);

    expect([await sentAfter(11_000), await sentAfter(10_000)]).toEqual([[], [1, 2]]);
    const sent = (await messages()).find(({ payload }) => payload === 1);
    expect([sent, sent?.properties.get('region')]).toMatchObject([
      { messageId: waiting?.messageId, tag: 'late', keys: ['order-7'] },
      'north',
    ]);
    expect([await timers.cancel('replaced'), await names(), listenerWarnings()]).toEqual([false, ['distant'], []]);
  });

  it('undoes each change with its transaction, and keeps the order of calls that are not awaited', async () => {
    const { timers, topic, database, sentAfter, names } = await timerStage(start);
    const soon = { delayMs: 5000 };
    await Promise.all([
      timers.set('a', topic, 1, soon),
      timers.set('b', topic, 2, soon),
      timers.set('c', topic, 0, soon),
      timers.cancel('c'),
    ]);
    const rolledBack = database.transaction(async () => {
      await timers.set('a', topic, 0, { delayMs: 0 });
      await timers.set('never', topic, 0, { delayMs: 0 });
      expect([await timers.cancel('b'), await names()]).toEqual([true, ['a', 'never']]);
      throw refusal;
    });
    await expect(rolledBack).rejects.toBe(refusal);
    await database.transaction(() => {
      void timers.set('d', topic, 0, soon);
      void timers.cancel('d');
      void timers.set('e', topic, 3, soon);
      return Promise.resolve();
    });
    expect(await sentAfter(6000)).toEqual([1, 2, 3]);
  });

  it('fires the other timers while one is being cancelled and one cannot be sent, and fires the first after a rollback', async () => {
    const { timers, topic, database, testing } = await timerStage(start);
    const deliverAt = testing.now() + 5000;
    await timers.set('a', 'no-such-topic', 0, { deliverAt, priority: 99 });
    for (const [at, name] of ['b', 'c', 'd'].entries()) await timers.set(name, topic, at, { deliverAt });
    const [cancelled, released] = [signal(), signal()];
    const open = database.transaction(async () => {
      await timers.cancel('locked');
      await timers.cancel('c');
      cancelled.fire();
      await released.fired;
      throw refusal;
    });
    await cancelled.fired;
    await testing.advance(6000);
    const sent = async () => (await testing.published<number>(topic)).map(({ payload }) => payload).sort();
    await eventually(async () => (await sent()).length === 2);
    expect(await sent()).toEqual([0, 2]);
    const later = { delayMs: YEAR_MS };
    const [waiting, beside] = [timers.set('locked', topic, 0, later), timers.set('free', topic, 0, later)];
    await beside;
    released.fire();
    await expect(open).rejects.toBe(refusal);
    await waiting;
    await timers.set('e', topic, 3, { delayMs: 0 });
    await eventually(async () => (await sent()).length === 4);
  });

  it('lets an idempotent listener set several timers for one topic without a warning, and undoes those of a failed call', async () => {
    const { timers, topic, nextTopic, template, listen, sentAfter, warnings } = await timerStage(start);
    const handler = async (value: number) => {
      for (const name of ['first', 'second', 'second'])
        await timers.set(`${name}:${value}`, topic, value, { delayMs: 5000, keepExisting: true });
      if (value === 0) throw refusal;
    };
    await listen({ idempotent: {}, maxReconsumeTimes: 0, handler });
    await template.send(nextTopic, 0);
    await sentAfter(0);
    await template.send(nextTopic, 1);
    await sentAfter(0);
    expect([await sentAfter(6000), warnings.filter((text) => text.includes('several messages'))]).toEqual([[1, 1], []]);
  });

  it('lists timers by the exact prefix of their names, page by page', async () => {
    const { timers, topic, names } = await timerStage(start);
    const all = ['A', 'a', 'a ', 'a!', 'a%b', 'a_b', 'a\\b', 'ab', "o'clock", 'ä', '订单', '😀', '😀'.repeat(125)];
    for (const name of all) await timers.set(name, topic, 0, { delayMs: YEAR_MS });
    const pages: string[][] = [];
    for (let after: string | undefined = ''; after !== undefined;) {
      const page: Awaited<ReturnType<RocketMQTimers['list']>> = await timers.list({ after, limit: 5 });
      pages.push(page.timers.map(({ name }) => name));
      after = page.next;
    }
    expect([pages.length, pages.flat()]).toEqual([3, ['A', 'a', 'a ', 'a!', 'a%b', 'a\\b', 'a_b', ...all.slice(7)]]);
    expect(await Promise.all(['a%', 'a_', 'a!', 'a\\', '订'].map(names))).toEqual([['a%b'], ['a_b'], ['a!'], ['a\\b'], ['订单']]);
  });

  it('repeats a timer until it is cancelled, and neither moves nor repeats a tick when it is set again', async () => {
    const { timers, topic, messages, sentAfter } = await timerStage(start);
    const set = (payload: number) => timers.set('report:7', topic, payload, { everyMs: 20_000 });
    await set(1);
    const first = await timers.get('report:7');
    expect(await sentAfter(10_000)).toEqual([]);
    await set(2);
    expect(await timers.get('report:7')).toMatchObject({ everyMs: 20_000, dueAt: first?.dueAt });
    expect(await sentAfter(31_000)).toEqual([2, 2]);
    expect(new Set((await messages()).map(({ messageId }) => messageId))).toEqual(new Set([first?.messageId, expect.any(String)]));
    await timers.set('report:7', topic, 3, { cron: '0 0 1 1 *', timeZone: 'Asia/Shanghai', deliverAt: Date.UTC(2000, 0) });
    expect((await timers.get('report:7'))?.dueAt.toISOString()).toMatch(/-12-31T16:00:00.000Z$/);
    expect([await timers.cancel('report:7'), await sentAfter(20_000)]).toEqual([true, [2, 2]]);
  });

  it('ticks for a listener with a schedule, makes the missed ticks one, applies a change, and stops after a removal', async () => {
    const { app, nextTopic, testing, names, listenerWarnings } = await timerStage(start);
    const registry = app.get(RocketMQListenerRegistry);
    const ticks: number[] = [];
    const handler = ({ dueAt }: ScheduleTick) => void ticks.push(Date.parse(dueAt) - startMs);
    const deploy = (schedule: Schedule) =>
      registry.register({ id: 'report', topic: nextTopic, group: nextTopic, schedule, idempotent: {}, handler });
    const ticksUntil = async (ms: number) => (await testing.advance(startMs + ms - testing.now()), await testing.drain(), ticks.splice(0));
    const startMs = Math.ceil(testing.now() / (2 * MINUTE_MS)) * 2 * MINUTE_MS;
    await ticksUntil(1000);
    await deploy({ everyMs: 20_000 });
    expect(await ticksUntil(45_000)).toEqual([20_000, 40_000]);
    await registry.unregister('report');
    expect(await ticksUntil(105_000)).toEqual([]);
    await deploy({ everyMs: 20_000 });
    expect(await ticksUntil(125_000)).toEqual([60_000, 120_000]);
    await registry.unregister('report');
    // This expression has a tick between the last one and its deployment, which must not fire.
    await deploy({ cron: '2,50 * * * * *' });
    expect([await ticksUntil(175_000), await names(), listenerWarnings()]).toEqual([[170_000], [], []]);
  });
}
