import type { ReceivedMessage } from '../../src/client/index.js';
import { sleep, SystemClock } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster, Inbox } from './cluster.js';
import { numbered, SharingScene, textOf } from './message-sharing.suite.js';

const clock = new SystemClock();
let cluster: Cluster;
let scene: SharingScene;
let calls: Inbox<string>;
let sceneCount = 0;

beforeAll(async () => void (cluster = await Cluster.start()));
afterAll(() => cluster.stop());
beforeEach(async () => {
  scene = await new SharingScene({ namesrvAddr: cluster.namesrvAddr }, `pace${sceneCount++}`).start(1);
  calls = new Inbox();
});
afterEach(() => scene.stop());

const sendKey = (key: string, count: number) => scene.send(numbered(count, key), { shardingKey: key });
const callsOf = (key: string) => calls.items.filter((text) => text.startsWith(key));

const byKey = { loadBalancing: 'queue', orderly: true, orderBy: 'key' } as const;

describe('order by key', () => {
  it('runs the keys of one queue in parallel, and hands the queue over without duplicates', async () => {
    const keys = ['a', 'b', 'c'];
    for (const key of keys) await sendKey(key, 5);
    const running: string[] = [];
    const seen = new Set<string>();
    const onMessage = async (message: ReceivedMessage) => {
      const key = textOf(message).charAt(0);
      running.push(key);
      seen.add(running.toSorted().join(''));
      await sleep(clock, 20);
      running.splice(running.indexOf(key), 1);
      calls.add(textOf(message));
    };
    const first = await scene.member({ ...byKey, onMessage });
    await calls.until(1);
    await first.shutdown();
    await scene.member({ ...byKey, onMessage });
    await calls.until(15);
    expect(keys.map(callsOf)).toEqual(keys.map((key) => numbered(5, key)));
    expect(seen).toContain('abc');
    expect([...seen].join()).not.toMatch(/aa|bb|cc/);
  });

  it('lets many pulls of other keys pass a failing key', async () => {
    await sendKey('a', 2);
    await sendKey('b', 100);
    const onMessage = (message: ReceivedMessage) =>
      textOf(message) === 'a0' && calls.items.length < 100 ? { retry: true } : calls.add(textOf(message));
    await scene.member({ ...byKey, pullThresholdForQueue: 10, onMessage });
    expect(await calls.until(102)).toEqual([...numbered(100, 'b'), 'a0', 'a1']);
  });
});

describe.each(['queue', 'message'] as const)('with loadBalancing %s', (loadBalancing) => {
  it.each([{}, { orderly: true }, { consumeMessageBatchMaxSize: 4 }, ...(loadBalancing === 'queue' ? [byKey] : [])])(
    'keeps to a rate limit at no cost of attempts: %j',
    async (options) => {
      await sendKey('a', 31);
      const times = new Inbox<number>();
      const onBatch = (messages: readonly ReceivedMessage[]) => {
        for (const { reconsumeTimes } of messages) if (reconsumeTimes === 0) times.add(clock.monotonic());
      };
      const limits = { rateLimit: { messages: 10, perMs: 1000 }, consumeTimeoutMs: 500, invisibleTimeMs: 1000 };
      await scene.member({ ...options, ...limits, loadBalancing, onBatch });
      const all = await times.until(31);
      expect(Math.min(...all.slice(10).map((ms, at) => ms - all[at]!))).toBeGreaterThanOrEqual(999);
      expect(all[30]! - all[0]!).toBeLessThan(3150);
    },
  );

  it('runs fewer calls at once when their decompressed bodies are large', async () => {
    await scene.send(numbered(6, 'x'.repeat(300_000)));
    const counts = new Inbox<number>();
    let running = 0;
    const onMessage = async () => {
      counts.add((running += 1));
      await sleep(clock, 50);
      running -= 1;
    };
    await scene.member({ loadBalancing, pullThresholdSizeForTopic: 1, onMessage });
    expect(Math.max(...(await counts.until(6)))).toBe(2);
  });

  it('fills more places than one answer has messages', async () => {
    await sendKey('a', 130);
    const onMessage = async (message: ReceivedMessage) => {
      calls.add(textOf(message));
      await calls.until(130);
    };
    await scene.member({ loadBalancing, concurrency: 200, onMessage });
    expect(new Set(await calls.until(130)).size).toBe(130);
  });

  it('continues at once when the rate limit is removed', async () => {
    await sendKey('a', 3);
    const member = await scene.member({
      loadBalancing,
      rateLimit: { messages: 1, perMs: 3_600_000 },
      onMessage: (message) => calls.add(textOf(message)),
    });
    expect(await calls.until(1)).toEqual(['a0']);
    member.setRateLimit(undefined);
    expect(await calls.until(3)).toEqual(numbered(3, 'a'));
  });

  it('names a hung ordered call until it ends', async () => {
    await sendKey('a', 1);
    const end = Promise.withResolvers<undefined>();
    const onMessage = ({ messageId }: ReceivedMessage) => {
      calls.add(messageId);
      return end.promise;
    };
    const member = await scene.member({ loadBalancing, orderly: true, hungAfterMs: 100, onMessage });
    await eventually(() => member.problems.length > 0);
    expect(member.problems[0]?.cause).toContain(calls.items[0]);
    end.resolve(undefined);
    await eventually(() => member.problems.length === 0);
  });
});

it.each([
  [{ orderBy: 'key' }, 'orderBy'],
  [{ ...byKey, loadBalancing: 'message' }, 'orderBy'],
  [{ rateLimit: 5 as never }, 'rateLimit'],
  [{ rateLimit: { messages: 1, perMs: 1, scope: 'cluster' as never } }, 'rateLimit.scope'],
  [{ rateLimit: { messages: 1, perMs: 1, scope: 'group' }, messageModel: 'BROADCASTING', loadBalancing: 'queue' }, 'rateLimit.scope'],
  [{ rateLimit: { messages: 0, perMs: 1 } }, 'rateLimit.messages'],
] as const)('refuses %j', async (options, field) => {
  await expect(scene.member({ ...options, onMessage: () => undefined })).rejects.toMatchObject({ name: 'InvalidInput', field });
});
