import type { ClientInstance, PushConsumerOptions, ReceivedMessage } from '../../src/client/index.js';
import { sleep, SystemClock } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster, Inbox } from './cluster.js';
import { FreezingClock } from './freezing-clock.js';
import { numbered, receiveAll, SharingScene, textOf } from './message-sharing.suite.js';
import { ifLong } from '../kit/sizes.js';

const wait = (ms: number) => sleep(new SystemClock(), ms);
const never = () => new Promise<undefined>(() => undefined);
const times = {
  invisibleTimeMs: 1000,
  lockIntervalMs: 200,
  lockMaxLiveTimeMs: 400,
  rebalanceIntervalMs: 200,
  persistConsumerOffsetIntervalMs: 200,
};
const inBothModes = [{}, ...ifLong({ consumeMessageBatchMaxSize: 4 }, { orderly: true, consumeMessageBatchMaxSize: 4 })];
const modes: Partial<PushConsumerOptions>[] = [
  ...(['queue', 'message'] as const).flatMap((loadBalancing) => inBothModes.map((mode) => ({ loadBalancing, ...mode }))),
  { loadBalancing: 'queue', orderly: true, orderBy: 'key' },
];
let cluster: Cluster;
let scene: SharingScene;
let sceneCount = 0;

beforeAll(async () => void (cluster = await Cluster.start(['broker-a'], { rebalanceLockMaxLiveTime: 1000 })));
afterAll(() => cluster.stop());
beforeEach(async () => void (scene = await new SharingScene({ namesrvAddr: cluster.namesrvAddr }, `calls${sceneCount++}`).start(1)));
afterEach(() => scene.stop());

/** Polls rarely, because the fake time advances quickly only while no request is open. */
const consumed = (group = scene.name) =>
  eventually(
    'no lag',
    () => scene.admin.groups.lag(group, scene.name),
    (lag) => lag === 0,
    { pauseMs: 500 },
  );
const letters = async (count: number) => (await scene.deadLetters(count)).map(({ message, reason }) => `${textOf(message)}: ${reason}`);

/** The connections close before the client can send anything more. */
const kill = async (client: ClientInstance) => void (await Promise.all([client['remoting'].close(0), client.shutdown(0)]));

/** Starts a member whose listener can kill it. */
async function mortal(
  options: Partial<PushConsumerOptions>,
  listener: (texts: string[], die: () => Promise<void>, signal: AbortSignal) => Promise<void>,
) {
  const client = await scene.client();
  const die = () => kill(client);
  await client
    .pushConsumer({
      group: scene.name,
      subscriptions: new Map([[scene.name, '*']]),
      ...times,
      maxReconsumeTimes: 0,
      ...options,
      onBatch: (messages, { signal }) => listener(messages.map(textOf), die, signal),
    })
    .start();
}

describe.each(modes)('%j', (mode) => {
  it('makes a dead letter of a message that kills its process, and of no other', async () => {
    for (const text of ['m0', 'bad', 'm1', 'm2']) await scene.send([text], { shardingKey: text });
    const done = new Set<string>();
    let deaths = 0;
    const supervise = (): Promise<void> =>
      mortal(mode, async (texts, die, signal) => {
        await wait(texts.includes('bad') ? 20 : 100);
        if (texts.includes('bad')) {
          deaths += 1;
          await die().then(supervise);
        } else if (!signal.aborted) for (const text of texts) done.add(text);
      });
    await supervise();
    await consumed();
    expect(await letters(1)).toEqual([expect.stringMatching(/^bad: the process crashed/)]);
    expect([[...done].sort(), deaths]).toEqual([numbered(3), 4]);
  });

  it('condemns no message whose calls are cut off by shutdowns, even after a crash', async () => {
    await scene.send(['long']);
    const calls = new Inbox<true>();
    await mortal(mode, (_, die) => die().then(() => calls.add(true)));
    await calls.until(1);
    const onBatch = () => {
      calls.add(true);
      return never();
    };
    for (let count = 2; count <= 5; count += 1) {
      const member = await scene.member({ ...times, ...mode, maxReconsumeTimes: 0, onBatch });
      await calls.until(count);
      await member.shutdown(0);
    }
    expect(await letters(0)).toEqual([]);
  });

  it('does not count the failure of a call that a shutdown has aborted', async () => {
    await scene.send(['long']);
    const calls = new Inbox<true>();
    const onBatch = (_: unknown, { signal }: { signal: AbortSignal }) => {
      calls.add(true);
      return new Promise<undefined>((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))));
    };
    for (const count of [1, 2]) {
      const member = await scene.member({ ...times, ...mode, maxReconsumeTimes: 0, onBatch });
      await calls.until(count);
      await member.shutdown(0);
    }
    expect(await letters(0)).toEqual([]);
  });

  it.each([0, 300])('accepts a call that ends %i ms after a long block of the event loop', async (restMs) => {
    await scene.send(numbered(2));
    const clock = new FreezingClock();
    const calls: string[] = [];
    const onBatch = async (messages: readonly ReceivedMessage[], { signal }: { signal: AbortSignal }) => {
      if (calls.length === 0) {
        clock.freeze();
        await wait(1500);
        clock.nextTurn(() => clock.thaw());
        if (restMs > 0) await wait(restMs);
      }
      calls.push(...messages.map((message) => (signal.aborted ? 'aborted' : textOf(message))));
    };
    await scene.member({ ...times, ...mode, concurrency: 1, maxReconsumeTimes: 0, onBatch }, { clock });
    await consumed();
    expect([calls, await letters(0)]).toEqual([numbered(2), []]);
  });
});

it('does not blame a slow message for the crashes that another group of its process causes', async () => {
  await scene.send(['slow'], { tags: 'slow' });
  await scene.send(numbered(2), { tags: 'bad' });
  const supervise = async (): Promise<void> => {
    const client = await scene.client();
    const start = (group: string, tag: string, onMessage: () => Promise<void>) =>
      client
        .pushConsumer({ group, subscriptions: new Map([[scene.name, tag]]), ...times, concurrency: 1, maxReconsumeTimes: 0, onMessage })
        .start();
    const crash = async (): Promise<void> => {
      await Promise.all([started, wait(100)]);
      await kill(client).then(supervise);
    };
    const started = Promise.all([start(`${scene.name}-bad`, 'bad', crash), start(scene.name, 'slow', () => wait(400))]);
    await started;
  };
  await supervise();
  await consumed(`${scene.name}-bad`);
  await consumed();
  expect(await letters(0)).toEqual([]);
  const killers = await (await scene.client()).deadLetters().peek(`${scene.name}-bad`);
  expect(killers.letters.map(({ message }) => textOf(message))).toEqual(numbered(2));
});

it('finds a message that kills its process late in a long call, and leaves no signal listener behind', async () => {
  const listenerCount = process.listenerCount('SIGTERM');
  await scene.send(['slow']);
  const supervise = (): Promise<void> => mortal({ loadBalancing: 'queue' }, (_, die) => wait(1900).then(die).then(supervise));
  await supervise();
  await consumed();
  expect(await letters(1)).toEqual([expect.stringMatching(/^slow: the process crashed/)]);
  expect(process.listenerCount('SIGTERM')).toBe(listenerCount);
});

describe('a simple consumer', () => {
  it('may acknowledge late while no other member has had the message', async () => {
    await scene.send(['late']);
    const consumer = await scene.simple({ invisibleTimeMs: 1000 });
    const [message] = await receiveAll(consumer, 1);
    await wait(1500);
    await consumer.ack(message!);
    expect(await consumer.receive({ timeoutMs: 500 })).toEqual([]);
  });

  it('gets the last attempt of an expired message alone', async () => {
    await scene.send(['bad', 'good']);
    const consumer = await scene.simple({ invisibleTimeMs: 1000, maxReconsumeTimes: 1 });
    await receiveAll(consumer, 2);
    expect((await consumer.receive()).map(textOf)).toEqual(['bad']);
    for (const message of await consumer.receive()) await consumer.ack(message);
    expect(await consumer.receive({ timeoutMs: 1500 })).toEqual([]);
    expect(await letters(1)).toEqual([expect.stringMatching(/^bad: the invisible time/)]);
  });
});

it.each([false, true])('gives a dead letter a reason when its listener gives none (ordered: %s)', async (orderly) => {
  await scene.send(['bad']);
  await scene.member({ loadBalancing: 'queue', orderly, maxReconsumeTimes: 0, onMessage: () => ({ retry: true }) });
  expect(await letters(1)).toEqual([expect.stringContaining('gave no reason')]);
});
