import type { PushConsumerOptions } from '../../src/client/index.js';
import { ifLong, isLong } from '../kit/sizes.js';
import { SimulatedCluster } from './simulated-cluster.js';

const MINUTE_MS = 60_000;
const KEY_COUNT = 6;
const CALL_MS = 50;

type Mode = Partial<PushConsumerOptions>;
const batches = { consumeMessageBatchMaxSize: 4, consumeMessageBatchWaitMs: 200 };
const orderly = { orderly: true };
const byKey = { orderly: true, orderBy: 'key' } as const;
const popping = { loadBalancing: 'message' } as const;
const limited = { rateLimit: { messages: 5, perMs: 1000 } };
const broadcasting = { messageModel: 'BROADCASTING', localOffsetStoreDir: '/offsets' } as const;
const combinations = [
  { ...orderly, ...batches },
  { ...byKey, ...limited },
  { ...popping, ...batches, concurrency: 2 },
  { ...popping, ...limited, concurrency: 1 },
  { ...popping, ...orderly },
];
const clustered: Mode[] = [{ ...batches, ...limited }, orderly, byKey, popping, ...(isLong ? [{}, ...combinations] : [])];
const modes: Mode[] = [...clustered, broadcasting, ...(isLong ? [{ ...broadcasting, ...orderly }] : [])];

let cluster: SimulatedCluster;
afterEach(() => cluster.stop());

/** Listeners whose dependency is down, and which have no attempt to spare. */
async function scene(count: number, { queueCount = 3, timeoutMs = 60 * MINUTE_MS } = {}) {
  cluster = await SimulatedCluster.start(queueCount);
  const { scheduler } = cluster;
  await cluster.send(count, { keyOf: (id) => id % KEY_COUNT });
  const world = {
    isDown: true,
    bad: [] as number[],
    ignored: [] as number[],
    handled: [] as number[],
    calls: [] as { ids: number[]; atMs: number }[],
  };
  const join = (mode: Mode) => {
    const { consume, wait } = cluster.service();
    const onBatch: PushConsumerOptions['onBatch'] = async (messages, context) => {
      const ids = messages.map(({ body }) => Number(body.toString()));
      world.calls.push({ ids, atMs: scheduler.nowMs });
      await wait(CALL_MS);
      return messages.map((message, at) => {
        const id = ids[at] as number;
        if (world.ignored.includes(id) || (!world.isDown && !world.bad.includes(id))) return void world.handled.push(id);
        context.reportOutage?.(message, { cause: 'ECONNREFUSED', timeoutMs });
        return { retry: true };
      });
    };
    return scheduler.until(consume({ maxReconsumeTimes: 0, ...mode, onBatch }));
  };
  const handles = async (handledCount: number, withinMs: number) =>
    expect(await scheduler.advance(withinMs, () => new Set(world.handled).size >= handledCount)).toBe(true);
  const expectOrder = (mode: Mode) => {
    for (let key = 0; key < KEY_COUNT && mode.orderly === true; key += 1) {
      const ofKey = world.handled.filter((id) => id % KEY_COUNT === key);
      expect(ofKey).toEqual(ofKey.toSorted((one, other) => one - other));
    }
  };
  return { scheduler, world, join, handles, expectOrder };
}

describe('an outage', () => {
  it.each(modes)('uses no attempt and keeps the order with %j, also beyond the timeout of a call', async (mode) => {
    const { scheduler, world, join, handles, expectOrder } = await scene(30);
    const outageMs = (isLong ? 20 : 3) * MINUTE_MS;
    const consumer = await join({ ...mode, ...(!isLong && { consumeTimeoutMs: MINUTE_MS }) });
    await scheduler.advance(MINUTE_MS);
    world.calls.length = 0;
    await scheduler.advance(outageMs - MINUTE_MS);
    expect(consumer.outageOf(0)).toMatchObject({ cause: 'ECONNREFUSED' });
    expect(world.calls.map(({ ids }) => ids.length)).toEqual(Array.from({ length: (outageMs - MINUTE_MS) / 30_000 }, () => 1));
    world.isDown = false;
    await handles(30, 45_000);
    expect([world.handled.length, consumer.outageOf(0), await cluster.deadLetters()]).toEqual([30, undefined, []]);
    expectOrder(mode);
  });

  it.each([byKey, ...ifLong(orderly)])('uses no attempt with %j while messages that do not need the dependency succeed', async (mode) => {
    const { scheduler, world, join, handles } = await scene(600);
    world.ignored = Array.from({ length: 599 }, (_, at) => at + 1);
    await join({ ...mode, rateLimit: { messages: 1, perMs: 1000 } });
    await scheduler.advance(15 * MINUTE_MS);
    world.isDown = false;
    await handles(600, 5 * MINUTE_MS);
    expect(await cluster.deadLetters()).toEqual([]);
  });

  it('is probed with pauses that double', async () => {
    const { scheduler, world, join } = await scene(1);
    await join({});
    await scheduler.advance(2 * MINUTE_MS);
    const pauses = world.calls.slice(1).map(({ atMs }, at) => atMs - (world.calls[at]?.atMs ?? 0) - CALL_MS);
    expect(pauses).toEqual([100, 200, 400, 800, 1600, 3200, 6400, 12_800, 25_600, 30_000, 30_000]);
  });

  it.each(clustered)('delays neither a rebalance nor a shutdown with %j', async (mode) => {
    const { scheduler, world, join, handles, expectOrder } = await scene(30);
    const first = await join(mode);
    await scheduler.advance(10_000);
    const second = await join(mode);
    // A member that pops in order keeps its queues for as long as it has their messages.
    const getsMessages = mode.loadBalancing !== 'message' || mode.orderly !== true;
    expect(await scheduler.advance(5000, () => second.outageOf(0) !== undefined)).toBe(getsMessages);
    const startedMs = scheduler.nowMs;
    await scheduler.until(first.shutdown());
    expect(scheduler.nowMs - startedMs).toBeLessThan(1000);
    await scheduler.advance(5000);
    world.isDown = false;
    await handles(30, 45_000);
    expect([world.handled.length, await cluster.deadLetters()]).toEqual([30, []]);
    expectOrder(mode);
  });

  it('ends for a member that has lost its messages', async () => {
    const { scheduler, join } = await scene(1, { queueCount: 1 });
    const members = [await join({})];
    // One of the members that join sorts before the first, and gets the only queue.
    while (members[0]?.figures().some(({ queue }) => queue.topic === 'orders') !== false || members.length === 1) {
      await scheduler.advance(3000);
      members.push(await join({}));
    }
    await scheduler.advance(2 * MINUTE_MS);
    expect(members.filter((member) => member.outageOf(0) !== undefined)).toHaveLength(1);
  });
});

describe('a message that always fails like an outage', () => {
  const unordered = clustered.filter((mode) => mode.orderly !== true);

  it.each([{ concurrency: 1 }, { ...popping, concurrency: 1 }, ...unordered])('soon uses its attempts with %j', async (mode) => {
    // Other messages must succeed after each failure, so the failing one has to come early. POP begins with a random queue.
    const { scheduler, world, join, handles } = await scene(60, { queueCount: 'loadBalancing' in mode ? 1 : 3 });
    Object.assign(world, { isDown: false, bad: [0] });
    const consumer = await join(mode);
    await handles(59, MINUTE_MS);
    await scheduler.advance(1000);
    expect([await cluster.deadLetters(), consumer.outageOf(0)]).toEqual([[0], undefined]);
  });

  it.each(clustered.filter((mode) => mode.orderly === true))('holds up only its own queue until the time limit with %j', async (mode) => {
    const { scheduler, world, join, handles, expectOrder } = await scene(60, { timeoutMs: 5 * MINUTE_MS });
    Object.assign(world, { isDown: false, bad: [0] });
    const consumer = await join(mode);
    await handles(40, MINUTE_MS);
    await scheduler.advance(3 * MINUTE_MS);
    expect([await cluster.deadLetters(), consumer.outageOf(0)?.cause]).toEqual([[], 'ECONNREFUSED']);
    expect(world.calls.filter(({ ids }) => ids.includes(0)).length).toBeLessThan(30);
    await handles(59, 3 * MINUTE_MS);
    expect([await cluster.deadLetters(), consumer.outageOf(0)]).toEqual([[0], undefined]);
    // The first calls of a batch listener repeat the messages behind the failed one.
    expect(world.handled.length).toBeLessThan(59 + 10);
    world.handled = [...new Set(world.handled)];
    expectOrder(mode);
  });

  it('uses its attempts after the time limit when no other message can be tried', async () => {
    const { scheduler, world, join, handles } = await scene(5, { queueCount: 1, timeoutMs: 2 * MINUTE_MS });
    Object.assign(world, { isDown: false, bad: [0] });
    await join({ ...orderly, maxReconsumeTimes: 2 });
    await scheduler.advance(2 * MINUTE_MS);
    expect([world.handled, await cluster.deadLetters()]).toEqual([[], []]);
    await handles(4, 3 * MINUTE_MS);
    expect([world.handled, await cluster.deadLetters()]).toEqual([[1, 2, 3, 4], [0]]);
  });
});
