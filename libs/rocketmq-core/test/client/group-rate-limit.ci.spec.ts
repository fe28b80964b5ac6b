// The times are those of the tests' clock, which stands still while the process works.
import type { PushConsumerOptions, ReceivedMessage } from '../../src/client/index.js';
import { SystemClock } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster, Inbox } from './cluster.js';
import { numbered, SharingScene } from './message-sharing.suite.js';
import { ifLong } from '../kit/sizes.js';

const clock = new SystemClock();
const rateLimit = { messages: 10, perMs: 1000, scope: 'group' } as const;
let cluster: Cluster;
let scene: SharingScene;
let times: Inbox<number>;
let sceneCount = 0;

beforeAll(async () => void (cluster = await Cluster.start()));
afterAll(() => cluster.stop());
beforeEach(async () => {
  scene = await new SharingScene({ namesrvAddr: cluster.namesrvAddr }, `group-rate-${sceneCount++}`).start(4);
  times = new Inbox();
});
afterEach(() => scene.stop());

const onBatch = (messages: readonly ReceivedMessage[]) => messages.forEach(() => times.add(clock.monotonic()));

async function members(count: number, options: Partial<PushConsumerOptions>) {
  const all = [];
  while (all.length < count) all.push(await scene.member({ rateLimit, onBatch, ...options }));
  return all;
}

/** The average rate of the next `count` messages, and the most of them in one window. */
async function measure(count: number) {
  const from = times.items.length;
  const all = (await times.until(from + count)).slice(from, from + count);
  const inWindow = all.map((startMs) => all.filter((ms) => ms >= startMs && ms < startMs + rateLimit.perMs - 1).length);
  return { rate: (1000 * (count - 1)) / (all.at(-1)! - all[0]!), peak: Math.max(...inWindow) };
}

describe.each(['queue', ...ifLong('message')] as const)('a rate limit for a group with loadBalancing %s', (loadBalancing) => {
  it.each([
    [3, { consumeMessageBatchMaxSize: 8 }],
    [5, { orderly: true }],
  ])('is used but not exceeded by %d members on 4 queues: %j', async (count, options) => {
    const all = await members(count, { loadBalancing, ...options });
    await eventually(
      () => loadBalancing === 'message' || all.filter((one) => one.offsetsOf(scene.name).length > 0).length === Math.min(count, 4),
    );
    for (const member of all) member.pause();
    await scene.send(numbered(120));
    for (const member of all) member.resume();
    await times.until(10);
    const { rate, peak } = await measure(70);
    expect(peak).toBeLessThanOrEqual(rateLimit.messages + count);
    expect(rate).toBeGreaterThan(9);
    expect(rate).toBeLessThan(11.5);
  });

  it('stays the same when members join and leave', async () => {
    await scene.send(numbered(200));
    await members(1, { loadBalancing });
    const alone = await measure(20);
    const [joining, [second]] = await Promise.all([measure(20), members(1, { loadBalancing })]);
    const together = await measure(30);
    await second?.shutdown();
    await measure(10);
    const after = await measure(20);
    expect(joining.peak).toBeLessThanOrEqual(16);
    for (const { rate } of [alone, together, after]) expect(Math.abs(rate - 10)).toBeLessThan(1);
  });

  it('can be set while the members run', async () => {
    const all = await members(2, { loadBalancing, rateLimit: undefined });
    for (const member of all) member.setRateLimit(rateLimit);
    await scene.send(numbered(60));
    await measure(10);
    expect(Math.abs((await measure(30)).rate - 10)).toBeLessThan(1);
  });
});

describe('a rate limit for a group that shares queues', () => {
  it('is divided by the topics of its own listener', async () => {
    const other = await new SharingScene({ namesrvAddr: cluster.namesrvAddr }, `${scene.name}-other`).start(16);
    const shares = { all: [{ rateLimit, topics: [scene.name] }, {}], of: ({ topic }: { topic: string }) => Number(topic !== scene.name) };
    const subscriptions = new Map([scene.name, other.name].map((topic) => [topic, '*']));
    await members(8, { loadBalancing: 'queue', rateLimit: undefined, shares, subscriptions });
    await scene.send(numbered(80));
    await measure(20);
    expect(Math.abs((await measure(41)).rate - 10)).toBeLessThan(1);
    await other.stop();
  });
});
