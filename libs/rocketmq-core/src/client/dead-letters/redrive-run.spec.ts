import { jest } from '@jest/globals';
import { FakeClock } from '../../../testing/index.js';
import { OperationFailed } from '../../base/index.js';
import type { MessageExt } from '../../protocol/index.js';
import type { QueuePage } from '../reading/queue-reader.js';
import type { Payload } from '../producer/outgoing.js';
import type { Stored } from '../producer/sender.js';
import { type RedriveOptions, redriveSettings } from './redrive-options.js';
import { progressByOffset } from './redrive-progress.js';
import { RedriveRun, type RedriveRunParts } from './redrive-run.js';

const queue = { topic: '%DLQ%G', brokerName: 'b', queueId: 0 };

function dead(queueOffset: number, properties: Record<string, string> = { RETRY_TOPIC: 'T' }): MessageExt {
  const host = { ip: Buffer.alloc(4), port: 1 };
  return {
    topic: '%DLQ%G',
    queueId: 0,
    queueOffset,
    physicalOffset: queueOffset,
    storeSize: 1,
    flag: 0,
    sysFlag: 0,
    bodyCrc: 0,
    bodySize: 1,
    bornTimestamp: new FakeClock().now(),
    bornHost: host,
    storeTimestamp: 0,
    storeHost: host,
    reconsumeTimes: 1,
    preparedTransactionOffset: 0,
    body: Buffer.from('x'),
    properties: new Map(Object.entries(properties)),
  };
}

async function setUp(messages: readonly MessageExt[], options: RedriveOptions = {}, change = (parts: RedriveRunParts) => parts) {
  const clock = new FakeClock();
  const log: string[] = [];
  let passed: number | undefined;
  const offsets = {
    consumerOffset: () => Promise.resolve(passed),
    commit: (_group: string, _queue: unknown, offset: number) => {
      passed = offset;
      return Promise.resolve();
    },
  };
  const settings = redriveSettings('G', options);
  const letters = { address: 'b:1', queue, from: messages[0]?.queueOffset ?? 0, to: (messages.at(-1)?.queueOffset ?? -1) + 1 };
  const parts: RedriveRunParts = {
    settings,
    queues: [await progressByOffset(offsets, letters, settings)],
    routes: new Map(options.to === 'topic' ? [] : [[queue.brokerName, () => ({ topic: '%RETRY%G', target: 'any' })]]),
    readingGroup: 'G_redrive',
    reader: {
      read: ({ queueOffset, countMax }): Promise<QueuePage> => {
        const found = messages.filter((message) => message.queueOffset >= queueOffset).slice(0, countMax);
        return Promise.resolve({ messages: found, nextOffset: (found.at(-1)?.queueOffset ?? queueOffset) + 1 });
      },
    },
    sender: {
      send: (payload: Payload) => {
        log.push(`${clock.monotonic()} ${payload.topic}`);
        return Promise.resolve({} as Stored);
      },
    },
    lock: { hold: () => Promise.resolve() },
    clock,
    sendTimeoutMs: 1000,
  };
  return { run: new RedriveRun(change(parts)), clock, log, passed: () => passed };
}

async function settle(clock: FakeClock, ms: number) {
  for (let at = 0; at < ms; at += 100) {
    await clock.advance(100);
  }
}

describe('a run of a redrive', () => {
  it('sends no more in a second than the rate allows', async () => {
    const { run, clock, log } = await setUp([dead(0), dead(1), dead(2)], { ratePerSecond: 2 });
    const done = run.run();
    await settle(clock, 1500);
    expect(await done).toMatchObject({ redriven: 3, ended: 'all' });
    expect(log.map((line) => Number(line.split(' ')[0]))).toEqual([0, 500, 1000]);
  });

  it('keeps to its rate after a delay', async () => {
    const scan = Promise.withResolvers<boolean>();
    const { run, clock, log } = await setUp([dead(0), dead(1), dead(2)], { ratePerSecond: 1, select: () => scan.promise });
    const done = run.run();
    await clock.advance(10_000);
    scan.resolve(true);
    await settle(clock, 500);
    expect(log).toHaveLength(1);
    await settle(clock, 2000);
    expect(await done).toMatchObject({ redriven: 3 });
  });

  it('ends at once while it waits for its rate', async () => {
    const ending = new AbortController();
    const { run, clock, log } = await setUp([dead(0), dead(1)], { ratePerSecond: 0.001, signal: ending.signal });
    const done = run.run();
    await clock.advance(0);
    ending.abort();
    expect(await done).toMatchObject({ redriven: 1, ended: 'aborted' });
    expect(log).toHaveLength(1);
  });

  it('sends a letter that names a POP retry topic, as those of Apache do, to the topic behind it', async () => {
    const { run, log } = await setUp([dead(0, { RETRY_TOPIC: '%RETRY%G_T_1' }), dead(1, { RETRY_TOPIC: '%RETRY%G+U' })], { to: 'topic' });
    await run.run();
    expect(log).toEqual(['0 T_1', '0 U']);
  });

  it('leaves what does not say where it was sent to, and counts it', async () => {
    const { run, log, passed } = await setUp([dead(3, {}), dead(4, { DLQ_ORIGIN_TOPIC: 'U' })], { to: 'topic' });
    expect(await run.run()).toEqual({ seen: 2, redriven: 1, left: 0, unroutable: 1, ended: 'all' });
    expect([log, passed()]).toEqual([['0 U'], 5]);
  });

  it('sends what died as a dead letter to its first topic, and no other', async () => {
    const again = dead(0, { RETRY_TOPIC: '%DLQ%H', DLQ_ORIGIN_TOPIC: '%DLQ%H', deadLetterOrigin: 'T' });
    const copied = dead(1, { RETRY_TOPIC: 'U', deadLetterOrigin: 'T' });
    const { run, log } = await setUp([again, copied], { to: 'topic' });
    expect(await run.run()).toMatchObject({ redriven: 2, ended: 'all' });
    expect(log).toEqual(['0 T', '0 U']);
  });

  it('goes over gaps of a queue, and stops where the broker has nothing', async () => {
    const { run, log } = await setUp([dead(0), dead(40)]);
    expect(await run.run()).toMatchObject({ redriven: 2, ended: 'all' });
    expect(log).toHaveLength(2);
  });

  /** Each send waits for its test. The flag of a letter is its offset. */
  async function withHeldSends(keys: readonly string[]) {
    const letters = keys.map((key, flag) => ({ ...dead(flag, { RETRY_TOPIC: 'T', __SHARDINGKEY: key }), flag }));
    const world = await setUp(letters, { to: 'topic' });
    const sends = new Map<number, ReturnType<typeof Promise.withResolvers<Stored>>>();
    const { sender } = (world.run as unknown as { parts: { sender: { send: (payload: Payload) => Promise<Stored> } } }).parts;
    sender.send = ({ flag }) => sends.set(flag, Promise.withResolvers<Stored>()).get(flag)!.promise;
    const done = world.run.run();
    const begun = () => world.clock.advance(1).then(() => [...sends.keys()]);
    return { ...world, done, begun, answer: (flag: number) => sends.get(flag)?.resolve({} as Stored), sends };
  }

  it('sends 32 letters together, and stores that before it sends more', async () => {
    const { begun, answer, passed, done } = await withHeldSends(Array.from({ length: 33 }, (_, at) => `key-${at}`));
    const first = await begun();
    expect([first.length, passed()]).toEqual([32, undefined]);
    first.forEach(answer);
    expect([(await begun()).length, passed()]).toEqual([33, 32]);
    answer(32);
    expect(await done).toMatchObject({ redriven: 33, ended: 'all' });
  });

  it('sends a letter only after the previous one with its key, and not at all if that fails', async () => {
    const { begun, answer, sends, passed, done } = await withHeldSends(['a', 'b', 'a', 'b', 'c']);
    expect(await begun()).toEqual([0, 1, 4]);
    [0, 4].forEach(answer);
    expect(await begun()).toEqual([0, 1, 4, 2]);
    answer(2);
    sends.get(1)?.reject(new Error('full'));
    expect(await done).toMatchObject({ redriven: 3, ended: 'failed', error: new Error('full') });
    expect([await begun(), passed()]).toEqual([[0, 1, 4, 2], 1]);
  });

  it.each([
    ['marks a sent letter although a broker does not renew its lock', new Error('away'), 1],
    ['marks nothing when another run has taken its lock', new OperationFailed('refused', 'taken'), undefined],
  ])('%s', async (_title, error, offset) => {
    const hold = (): Promise<void> => (world.log.length > 0 ? Promise.reject(error) : Promise.resolve());
    const world = await setUp([dead(0), dead(1)], { ratePerSecond: 1 }, (parts) => ({ ...parts, lock: { hold } }));
    const done = world.run.run();
    await settle(world.clock, 1000);
    expect(await done).toMatchObject({ redriven: 1, ended: 'failed', error });
    expect(world.passed()).toBe(offset);
  });

  it('marks the letters of one broker although another fails to mark its own', async () => {
    const { run, passed } = await setUp([dead(0)], { to: 'topic' }, (parts) => {
      const failing = parts.queues.map((progress) => ({ ...progress, resent: () => Promise.reject(new Error('away')) }));
      return { ...parts, queues: [...failing, ...parts.queues] };
    });
    expect(await run.run()).toMatchObject({ redriven: 2, ended: 'failed', error: new Error('away') });
    expect(passed()).toBe(1);
  });

  it('has done nothing that it could not send, and says why', async () => {
    const { run, passed } = await setUp([dead(0), dead(1)]);
    const parts = (run as unknown as { parts: { sender: { send: () => Promise<Stored> } } }).parts;
    parts.sender.send = jest
      .fn<() => Promise<Stored>>()
      .mockResolvedValueOnce({} as Stored)
      .mockRejectedValueOnce(new Error('full'));
    expect(await run.run()).toMatchObject({ seen: 1, redriven: 1, ended: 'failed', error: new Error('full') });
    expect(passed()).toBe(1);
  });
});
