import { bySql, ClientInstance, type PushConsumer, type PushConsumerOptions, type ReceivedMessage } from '../../src/client/index.js';
import { sleep, SystemClock } from '../../src/runtime/index.js';
import { eventually } from '../../testing/eventually.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { Cluster, Inbox } from './cluster.js';
import { FreezingClock } from './freezing-clock.js';
import { numbered, receiveAll, SharingScene, sharingScenes, textOf } from './message-sharing.suite.js';
import { ScriptedBroker } from './scripted-broker.js';

const never = () => new Promise<undefined>(() => undefined);
const aborted = (signal: AbortSignal) => new Promise((resolve) => signal.addEventListener('abort', resolve));
const heldBy = (consumer: PushConsumer) => consumer.runningInfo().mqPopTable.reduce((sum, [, { waitAckCount }]) => sum + waitAckCount, 0);

/** A listener that notes `text attempt` for each message. */
function noting(calls: Inbox<string>, then: PushConsumerOptions['onMessage'] = () => undefined): Pick<PushConsumerOptions, 'onMessage'> {
  return {
    onMessage: (message, context) => {
      calls.add(`${textOf(message)} ${context.attempt}`);
      return then(message, context);
    },
  };
}

describe('consumers that share messages', () => {
  let cluster: Cluster;
  let scene: SharingScene;
  let calls: Inbox<string>;
  let config: { brokerName: string; listenPort: number; enablePropertyFilter: boolean };
  let sceneCount = 0;

  beforeAll(async () => {
    config = { brokerName: 'broker-a', listenPort: await freeListenPort(), enablePropertyFilter: true };
    cluster = await Cluster.start(['broker-a'], config);
  });
  afterAll(() => cluster.stop());

  beforeEach(async () => {
    scene = await new SharingScene({ namesrvAddr: cluster.namesrvAddr }, `jobs${sceneCount++}`).start();
    calls = new Inbox();
  });
  afterEach(() => scene.stop());

  const consumed = () => eventually(async () => (await scene.admin.groups.lag(scene.name, scene.name)) === 0);
  const idle = (count: number, topic = scene.name) =>
    eventually(async () => (await scene.admin.groups.idleCount(scene.name, topic, cluster.broker().address)) === count);

  /** Subscriptions to the topic of the scene and to another one. */
  async function twoTopics() {
    const other = `${scene.name}-other`;
    await scene.admin.topics.createOrUpdate({ topic: other, readQueueNums: 1, writeQueueNums: 1 });
    const producer = (await scene.client()).producer({ group: 'other' });
    await producer.start();
    const subscriptions = new Map([scene.name, other].map((topic) => [topic, '*']));
    return { other, subscriptions, sendToOther: (body: string) => producer.send({ topic: other, body }) };
  }

  it.each(sharingScenes)('$title', ({ play }) => play({ namesrvAddr: cluster.namesrvAddr }));

  describe('with a listener', () => {
    it('keeps twenty members on four queues at work, and only the message of one that freezes waits', async () => {
      const clock = new FreezingClock();
      const firsts = new Inbox<{ readonly member: number; readonly text: string }>();
      const members = Array.from({ length: 20 }, (_, member) => {
        const onMessage = async (message: ReceivedMessage, { attempt }: { attempt: number }) => {
          if (firsts.items.length < 20) firsts.add({ member, text: textOf(message) });
          // No call ends before each member is in one.
          await (member === 0 ? never() : firsts.until(20));
          calls.add(`${textOf(message)} ${attempt}`);
        };
        return scene.member({ concurrency: 1, invisibleTimeMs: 8000, onMessage }, member === 0 ? { clock } : {});
      });
      await Promise.all(members);
      await scene.send(numbered(20, 'first'));
      expect(new Set((await firsts.until(20)).map(({ member }) => member)).size).toBe(20);

      clock.freeze();
      await scene.send(numbered(60, 'later'));
      const frozen = firsts.items.find(({ member }) => member === 0)?.text;
      const others = [...numbered(20, 'first'), ...numbered(60, 'later')].filter((text) => text !== frozen);
      const all = await calls.until(80);
      expect(all.slice(0, 79).sort()).toEqual(others.map((text) => `${text} 1`).sort());
      expect(all[79]).toBe(`${frozen} 2`);
      clock.thaw();
    });

    it.each([false, true])('keeps the message of a call that outlasts the invisible time (ordered: %s)', async (orderly) => {
      const ended = new Inbox<boolean>();
      const slow = noting(calls, async (_, { signal }) => {
        await sleep(new SystemClock(), 3000);
        ended.add(signal.aborted);
      });
      await Promise.all([1, 2].map(() => scene.member({ ...slow, orderly, invisibleTimeMs: 1000 })));
      await scene.send(['long']);
      expect(await ended.until(1)).toEqual([false]);
      await consumed();
      expect(calls.items).toEqual(['long 1']);
    });

    it.each([false, true])('fires the signal when the lease is lost, and ignores the result (ordered: %s)', async (orderly) => {
      const clock = new FreezingClock();
      const reasons = new Inbox<unknown>();
      const stuck = noting(calls, async (_, { signal }) => {
        clock.freeze();
        await aborted(signal);
        reasons.add(signal.reason);
        return { deadLetter: true };
      });
      await scene.send(['a'], { shardingKey: 'one' });
      const frozen = await scene.member({ ...stuck, orderly, concurrency: 1, invisibleTimeMs: 1000 }, { clock });
      await calls.until(1);
      await scene.member({ ...noting(calls), orderly });
      expect(await calls.until(2)).toEqual(['a 1', 'a 2']);
      clock.thaw();
      expect(await reasons.until(1)).toMatchObject([{ reason: 'aborted' }]);
      await frozen.shutdown();
      expect(await scene.deadLetters(0)).toEqual([]);
    });

    it('delivers nothing more of an ordered queue whose lease has run out during a call', async () => {
      const clock = new FreezingClock();
      const others = new Inbox<string>();
      const stuck = noting(calls, async () => {
        clock.freeze();
        await others.until(3);
      });
      await scene.send(numbered(3), { shardingKey: 'one' });
      const frozen = await scene.member({ ...stuck, orderly: true, invisibleTimeMs: 1000 }, { clock });
      await calls.until(1);
      await scene.member({ ...noting(others), orderly: true });
      expect(await others.until(3)).toEqual(['m0 2', 'm1 2', 'm2 2']);
      await eventually(() => frozen.runningListeners === 0);
      expect(calls.items).toEqual(['m0 1']);
      clock.thaw();
    });

    it('gives a message that waits for a place to an idle member', async () => {
      const { other, subscriptions, sendToOther } = await twoTopics();
      const busy = await scene.member({ ...noting(calls, never), subscriptions, concurrency: 1, invisibleTimeMs: 8000 });
      await Promise.all([idle(1), idle(1, other)]);
      await scene.send(['running']);
      await calls.until(1);
      await sendToOther('waiting');
      await eventually(() => heldBy(busy) === 2);
      await scene.member({ ...noting(calls), subscriptions });
      expect(await calls.until(2)).toEqual(['running 1', 'waiting 1']);
    });

    it('serves a listener while another one of its consumer has no place', async () => {
      const shares = {
        all: [{ concurrency: 1 }, { concurrency: 1 }],
        of: ({ tags }: { tags?: string | undefined }) => (tags === 'slow' ? 0 : 1),
      };
      await scene.send(numbered(5, 'slow'), { tags: 'slow' });
      await scene.send(numbered(5, 'quick'), { tags: 'quick' });
      const onMessage = (message: ReceivedMessage) => (message.tags === 'slow' ? never() : calls.add(textOf(message)));
      await scene.member({ subscriptions: new Map([[scene.name, 'slow || quick']]), shares, onMessage });
      expect([...(await calls.until(5))].sort()).toEqual(numbered(5, 'quick'));
    });

    it('fills a batch that is larger than one answer', async () => {
      await scene.send(numbered(40), { shardingKey: 'one' });
      const batch = { concurrency: 1, consumeMessageBatchMaxSize: 40, consumeMessageBatchWaitMs: 600_000 };
      await scene.member({ ...batch, onBatch: (messages) => calls.add(messages.map(textOf).join()) });
      expect(await calls.until(1)).toEqual([numbered(40).join()]);
    });

    it('leaves all messages to the others while it is paused', async () => {
      const paused = new Inbox<string>();
      const member = await scene.member(noting(paused));
      await idle(1);
      member.pause();
      const other = await scene.member(noting(calls));
      await scene.send(numbered(4));
      expect([...(await calls.until(4))].sort()).toEqual(['m0 1', 'm1 1', 'm2 1', 'm3 1']);
      await other.shutdown();
      member.resume();
      await scene.send(['resumed']);
      expect(await paused.until(1)).toEqual(['resumed 1']);
    });

    it('acknowledges the calls that end during a shutdown, and hands the others back at its deadline', async () => {
      const leaving = new Inbox<string>();
      const member = await scene.member(
        noting(leaving, (message) => (textOf(message) === 'hangs' ? never() : sleep(new SystemClock(), 1000))),
      );
      await scene.send(['hangs', 'ends']);
      await leaving.until(2);
      await member.shutdown(2000);
      await scene.member(noting(calls));
      await calls.until(1);
      await consumed();
      expect(calls.items).toEqual(['hangs 1']);
    });

    it('acknowledges a message after the broker has started again', async () => {
      const stopped = new Inbox<true>();
      const member = await scene.member(noting(calls, async () => void (await stopped.until(1))));
      await scene.send(['kept']);
      await calls.until(1);
      await cluster.stopBroker();
      stopped.add(true);
      await eventually(() => member.runningListeners === 0 && heldBy(member) === 0);
      await cluster.startBroker(config);
      await consumed();
      expect(calls.items).toEqual(['kept 1']);
    });

    it('follows the limit of the group, and takes a delay that is beyond the timer of the broker', async () => {
      await scene.admin.groups.createOrUpdate({ groupName: scene.name, retryMaxTimes: 1 });
      await scene.member(noting(calls, (message) => ({ retry: true, delayMs: textOf(message) === 'soon' ? 0 : 1e10 })));
      await scene.send(['soon', 'late']);
      expect((await scene.deadLetters(1)).map(({ message }) => textOf(message))).toEqual(['soon']);
      await consumed();
      expect([...calls.items].sort()).toEqual(['late 1', 'soon 1', 'soon 2']);
    });

    it('continues where the group stood when it shared queues, with the retries from then', async () => {
      const before = await scene.member({ ...noting(calls, () => ({ retry: true, delayLevel: 1 })), loadBalancing: 'queue' });
      await scene.send(['failed']);
      await calls.until(1);
      await before.shutdown();
      await scene.send(['new']);
      await scene.member(noting(calls));
      expect([...(await calls.until(3))].sort()).toEqual(['failed 1', 'failed 2', 'new 1']);
    });

    it('gives an ordered listener the retries from before its group was ordered', async () => {
      const before = await scene.simple();
      await scene.send(['failed']);
      for (const message of await receiveAll(before, 1)) await before.changeInvisibleTime(message, 0);
      await before.shutdown();
      await eventually(async () => (await scene.admin.groups.retryLag(scene.name, scene.name)) === 1);
      await scene.member({ ...noting(calls), orderly: true });
      expect(await calls.until(1)).toEqual(['failed 2']);
      await eventually(async () => (await scene.admin.groups.retryLag(scene.name, scene.name)) === 0);
    });

    it('gives an ordered listener the dead letters that were resent while it was stopped', async () => {
      const before = await scene.member({ orderly: true, maxReconsumeTimes: 0, onMessage: () => ({ retry: true }) });
      await scene.send(['resent']);
      await scene.deadLetters(1);
      await consumed();
      await before.shutdown();
      await scene.redrive();
      await scene.member({ ...noting(calls), orderly: true });
      expect(await calls.until(1)).toEqual(['resent 1']);
    });

    it('starts a new group at a time, and filters by SQL92', async () => {
      await scene.send(['old'], { tags: 'A' });
      await sleep(new SystemClock(), 10);
      const start = { consumeFromWhere: 'CONSUME_FROM_TIMESTAMP', consumeTimestamp: Date.now() } as const;
      await scene.send(['other'], { tags: 'B' });
      await scene.send(['new'], { tags: 'A' });
      const member = await scene.member({ ...noting(calls), ...start, subscriptions: new Map([[scene.name, bySql("TAGS = 'A'")]]) });
      await eventually(async () => (await member.lag(scene.name)) === 0);
      expect(calls.items).toEqual(['new 1']);
    });

    it('reports a group that may not consume, until it may', async () => {
      await scene.admin.groups.createOrUpdate({ groupName: scene.name, consumeEnable: false });
      const member = await scene.member(noting(calls));
      await eventually(() => member.problems.length > 0);
      expect(member.problems).toMatchObject([{ topic: scene.name, remedy: expect.stringContaining('consumeEnable') }]);
      await scene.admin.groups.createOrUpdate({ groupName: scene.name, consumeEnable: true });
      await eventually(() => member.problems.length === 0);
    });

    it.each([
      [{ messageModel: 'BROADCASTING' }, 'messageModel'],
      [{ allocateMessageQueueStrategy: 'AVG' }, 'allocateMessageQueueStrategy'],
      [{ followQueueDoubling: true }, 'followQueueDoubling'],
      [{ subscriptions: new Map([['%DLQ%jobs', '*']]) }, 'subscriptions'],
      [{ invisibleTimeMs: 999 }, 'invisibleTimeMs'],
      [{ loadBalancing: 'pop' as never }, 'loadBalancing'],
    ] as const)('refuses %j', async (options, field) => {
      await expect(scene.member({ ...noting(calls), ...options })).rejects.toMatchObject({ name: 'InvalidInput', field });
    });
  });

  describe('with a simple consumer', () => {
    it('delivers a message again when its time is over, and not one whose time was extended', async () => {
      await scene.send(['extended', 'forgotten'], { shardingKey: 'one' });
      const consumer = await scene.simple({ invisibleTimeMs: 1000 });
      const [extended] = (await receiveAll(consumer, 2)) as [ReceivedMessage];
      await consumer.changeInvisibleTime(extended, 60_000);
      expect((await consumer.receive()).map(textOf)).toEqual(['forgotten']);
      await consumer.ack(extended);
      await expect(consumer.changeInvisibleTime(extended, 1000)).rejects.toMatchObject({ responseCode: 208 });
    });

    it('waits at all of its topics at once, and hands back what it is not asked for', async () => {
      const { other, subscriptions, sendToOther } = await twoTopics();
      const consumer = await scene.simple({ subscriptions });
      const receiving = consumer.receive();
      await Promise.all([idle(1), idle(1, other)]);
      await sendToOther('asked for');
      expect((await receiving).map(textOf)).toEqual(['asked for']);
      await scene.send(['left']);
      expect(await (await scene.simple({ subscriptions })).receive()).toMatchObject([{ body: Buffer.from('left'), reconsumeTimes: 0 }]);
    });

    it('hands out no more of an ordered queue until its messages are acknowledged', async () => {
      await scene.send(numbered(2), { shardingKey: 'one' });
      const consumer = await scene.simple({ orderly: true });
      const [first] = (await receiveAll(consumer, 1)) as [ReceivedMessage];
      expect(await consumer.receive({ timeoutMs: 500 })).toEqual([]);
      await consumer.ack(first);
      expect((await consumer.receive()).map(textOf)).toEqual(['m1']);
    });

    it('loses no message with a call that is aborted, and ends a call at the shutdown', async () => {
      const consumer = await scene.simple();
      const aborting = new AbortController();
      const receiving = consumer.receive({ signal: aborting.signal });
      await idle(1);
      aborting.abort();
      await expect(receiving).rejects.toMatchObject({ reason: 'aborted' });
      await scene.send(['kept']);
      expect((await consumer.receive()).map(textOf)).toEqual(['kept']);
      const last = consumer.receive();
      await consumer.shutdown();
      expect(await last).toEqual([]);
      await expect(consumer.receive()).rejects.toMatchObject({ reason: 'closed' });
    });

    it('names bad input, and the refusal of the broker', async () => {
      await scene.send(['one']);
      const consumer = await scene.simple();
      const [message] = (await receiveAll(consumer, 1)) as [ReceivedMessage];
      await expect(consumer.receive({ maxMessages: 33 })).rejects.toMatchObject({ field: 'maxMessages' });
      await expect(consumer.ack({ ...message })).rejects.toMatchObject({ field: 'message' });
      await expect(consumer.changeInvisibleTime(message, -1)).rejects.toMatchObject({ field: 'invisibleTimeMs' });
      await scene.admin.groups.createOrUpdate({ groupName: scene.name, consumeEnable: false });
      await expect(consumer.receive()).rejects.toMatchObject({ responseCode: 16 });
    });
  });

  it('fails to start at a broker without POP, with one error that names the way out', async () => {
    const broker = await ScriptedBroker.start();
    const client = new ClientInstance({ namesrvAddr: broker.namesrvAddr });
    await client.start();
    const subscriber = { group: 'G', subscriptions: new Map([['T', '*']]) };
    const refusal = { name: 'CallRefused', responseCode: 3, retriable: false, message: expect.stringContaining("loadBalancing 'queue'") };
    await expect(client.pushConsumer({ ...subscriber, ...noting(calls), loadBalancing: 'message' }).start()).rejects.toMatchObject(refusal);
    await expect(client.simpleConsumer(subscriber).start()).rejects.toMatchObject(refusal);
    await client.shutdown();
    await broker.stop();
  });
});
