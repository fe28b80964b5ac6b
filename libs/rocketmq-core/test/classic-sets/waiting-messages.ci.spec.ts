import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { BrokerConfig } from '../../src/broker/index.js';
import {
  bySql,
  type ClientInstance,
  type DeadLetter,
  type Producer,
  type PushConsumerOptions,
  type ReceivedMessage,
} from '../../src/client/index.js';
import * as protocol from '../../src/protocol/index.js';
import { PLAIN_POP, poppedIn } from '../../testing/popped.js';
import { ClassicSet, settled, type Member } from './classic-set.js';

const HOUR_MS = 3_600_000;
const LETTERS = protocol.dlqTopic('billing');
const modes = ['queue', 'message'] as const;

let set: ClassicSet;
let master: Member;
let client: ClientInstance;
let producer: Producer;

async function start(config: Partial<BrokerConfig> = {}): Promise<void> {
  set = await ClassicSet.start({
    fileReservedTime: 0,
    deleteWhen: '',
    cleanResourceInterval: 100,
    flushConsumeQueueThoroughInterval: 100,
    flushIntervalConsumeQueue: 100,
    flushIntervalCommitLog: 20,
    transactionTimeOut: 1,
    transactionCheckMax: 1,
    transactionCheckInterval: 100,
    transactionOpBatchInterval: 10,
    ...config,
  });
  set.timerWheelSlots = 10_000;
  master = await set.add('ASYNC_MASTER');
  await connect();
  await client.admin().topics.createOrUpdate({ topic: 'orders', readQueueNums: 1, writeQueueNums: 1 });
}

async function connect(): Promise<void> {
  client = await set.client();
  producer = client.producer({ group: 'shop', compressMsgBodyOverHowmuch: 65_536 });
  await producer.start();
}

afterEach(() => set.close());

const range = (count: number, from = 0) => Array.from({ length: count }, (_, at) => String(from + at));
const firstOffset = ({ root }: Member) => Math.min(...readdirSync(join(root, 'commitlog')).map(Number));
const logged = ({ logs }: Member, text: string) => logs.filter((line) => line.startsWith(text));
const bodiesOf = (letters: readonly { message: ReceivedMessage }[]) => letters.map(({ message }) => message.body.toString());

/** Begins a new file of the log. @returns its offset */
async function fill(): Promise<number> {
  let msgId = '';
  for (let i = 0; i < 2; i += 1) ({ msgId = '' } = (await master.caller.send('Traffic', 'x'.repeat(40_000))).header);
  const { physicalOffset = 0 } = protocol.parseOffsetMessageId(msgId) ?? {};
  return physicalOffset - (physicalOffset % 65_536);
}

const expireUntil = (member: Member, assertions: () => unknown) =>
  settled(async () => {
    await member.caller.call(protocol.DeleteExpiredCommitlog, {});
    await assertions();
  });
const deletesBefore = (offset: number, member = master) =>
  expireUntil(member, () => expect(firstOffset(member)).toBeGreaterThanOrEqual(offset));
/** Lets every record that is stored now expire. */
const expireAll = async () => deletesBefore(await fill());

async function backlogs(
  key: 'keptBacklogs' | 'expiredBacklogs' | 'unsubscribedTopics' | 'largeHolders',
  member = master,
): Promise<unknown> {
  return JSON.parse((await client.admin().cluster.runtimeInfo(member.broker.address)).get(key) ?? '[]');
}

const subscriptions = async () => (await client.admin().subscriptions.list()).items.map((one) => `${one.group} ${one.topic} ${one.state}`);

async function listen(group: string, topic: string, options: Partial<PushConsumerOptions> = {}) {
  const bodies: string[] = [];
  const onMessage = ({ body }: ReceivedMessage) => void bodies.push(body.toString());
  const consumer = client.pushConsumer({ group, subscriptions: new Map([[topic, '*']]), onMessage, ...options });
  await consumer.start();
  return { consumer, receives: (expected: string[]) => settled(() => expect(bodies.toSorted()).toEqual(expected.toSorted())) };
}

async function consume(group: string, topic: string, expected: string[], options: Partial<PushConsumerOptions> = {}): Promise<void> {
  const { consumer, receives } = await listen(group, topic, options);
  await receives(expected);
  await consumer.shutdown();
}

async function sendOrders(bodies: readonly string[]): Promise<void> {
  for (const body of bodies) await producer.send({ topic: 'orders', body });
}

describe('the backlog of a stopped group', () => {
  const backlog = { group: 'billing', topic: 'orders', count: 3 };

  async function stopWithBacklog(options: Partial<PushConsumerOptions> = {}, size = 0): Promise<number> {
    await sendOrders(['0']);
    await consume('billing', 'orders', ['0'], options);
    await sendOrders(range(3, 1).map((body) => body.padEnd(size)));
    return fill();
  }

  const position = { consumerGroup: 'billing', topic: 'orders', queueId: 0 };
  const hasCopiedOffset = ({ caller }: Member) =>
    settled(async () => expect((await caller.call(protocol.QueryConsumerOffset, position)).header.offset).toBe(1));

  it.each(modes)('keeps its file on master and slave until it is consumed by %s', async (loadBalancing) => {
    await start();
    const slave = await set.addSlave(master);
    const end = await stopWithBacklog({ loadBalancing });
    await hasCopiedOffset(slave);
    for (const member of [master, slave]) {
      await expireUntil(member, async () => expect(await backlogs('keptBacklogs', member)).toEqual([backlog]));
      expect(firstOffset(member)).toBe(0);
    }
    expect(logged(master, 'expired files are kept')).toEqual([expect.stringContaining('that the group billing has not consumed')]);
    await consume('billing', 'orders', range(3, 1), { loadBalancing });
    for (const member of [master, slave]) await deletesBefore(end, member);
    await settled(async () => expect([await backlogs('keptBacklogs'), await backlogs('expiredBacklogs')]).toEqual([[], []]));
  });

  it.each(modes)(
    'becomes dead letters on a nearly full disk if it is small, and is then resent to a group that reads by %s',
    async (loadBalancing) => {
      await start();
      const slave = await set.addSlave(master);
      const end = await stopWithBacklog({ loadBalancing });
      await hasCopiedOffset(slave);
      set.files.usedShare = 0.86;
      for (const member of [master, slave]) await deletesBefore(end, member);
      const reason = protocol.DefaultReason.DISK_FULL;
      expect(await letters()).toMatchObject(range(3).map(() => ({ reason, originTopic: 'orders', state: 'pending' })));
      expect([await backlogs('expiredBacklogs'), await backlogs('expiredBacklogs', slave)]).toEqual([[], []]);
      const { consumer, receives } = await listen('billing', 'orders', { loadBalancing });
      await client.deadLetters().redrive('billing');
      await receives(range(3, 1));
      await consumer.shutdown();
    },
  );

  it.each([
    ['tag', 'rare'],
    ['SQL', bySql("TAGS = 'rare'")],
  ])('consists of the messages that its filter by %s admits', async (_, expression) => {
    await start({ enablePropertyFilter: true });
    await sendOrders(['filtered']);
    const reader = client.litePullConsumer({ group: 'billing', autoCommit: false });
    await reader.subscribe('orders', expression);
    await reader.start();
    await settled(async () => expect(await subscriptions()).toEqual(['billing orders active']));
    await expireAll();
    await reader.shutdown();
    for (const tags of ['common', 'rare', 'common']) await producer.send({ topic: 'orders', tags, body: tags });
    const end = await fill();
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual([{ ...backlog, count: 1 }]));
    set.files.usedShare = 0.86;
    await deletesBefore(end);
    expect([bodiesOf(await letters()), await backlogs('expiredBacklogs')]).toEqual([['rare'], []]);
  });

  it('is deleted on a nearly full disk if it is large, which is reported after a restart too', async () => {
    await start();
    const end = await stopWithBacklog({}, 10_000);
    set.files.usedShare = 0.84;
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual([backlog]));
    set.files.usedShare = 0.86;
    await deletesBefore(end);
    expect((await master.caller.send('orders', 'new')).code).toBe(0);
    await master.runAs('ASYNC_MASTER');
    expect(await backlogs('expiredBacklogs')).toMatchObject([backlog]);
  });

  it('gives way before the next file would use up the ample space', async () => {
    await start({ diskSpaceAmpleSize: 1e7 });
    const end = await stopWithBacklog();
    set.files.usedShare = 0.98;
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual([backlog]));
    set.files.usedShare = 0.99 - 1e-5;
    await deletesBefore(end);
    expect((await master.caller.send('orders', 'new')).code).toBe(0);
  });

  it('keeps nothing after its group has been deleted', async () => {
    await start();
    const end = await stopWithBacklog();
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual([backlog]));
    await master.caller.call(protocol.DeleteSubscriptiongroup, { groupName: 'billing' });
    await deletesBefore(end);
    expect(await backlogs('expiredBacklogs')).toEqual([]);
  });

  it('stays on master and slave in a topic that the running group has dropped, until the subscription is removed', async () => {
    await start();
    const slave = await set.addSlave(master);
    const end = await stopWithBacklog();
    await hasCopiedOffset(slave);
    await listen('billing', 'Traffic');
    await settled(async () => expect(await subscriptions()).toEqual(['billing orders dropped', 'billing Traffic active']));
    for (const member of [master, slave])
      await expireUntil(member, async () => expect(await backlogs('keptBacklogs', member)).toEqual([backlog]));
    const admin = client.admin();
    await expect(admin.subscriptions.remove('billing', 'Traffic')).rejects.toThrow('stop it first');
    expect([await admin.subscriptions.remove('billing', 'orders'), await admin.subscriptions.remove('billing', 'orders')]).toEqual([
      3,
      undefined,
    ]);
    for (const member of [master, slave]) await deletesBefore(end, member);
    expect(await backlogs('expiredBacklogs')).toEqual([]);
  });

  it('begins with a heartbeat that precedes the topic, and outlasts a change of the settings and a promotion', async () => {
    await start();
    const slave = await set.addSlave(master);
    const { consumer } = await listen('billing', 'refunds');
    await settled(async () => expect(await subscriptions()).toEqual(['billing refunds active']));
    await consumer.shutdown();
    await client.admin().groups.put({ groupName: 'billing', retryMaxTimes: 3 }, 'all');
    await settled(async () =>
      expect(await client.admin().groups.config('billing', slave.broker.address)).toMatchObject({ retryMaxTimes: 3 }),
    );
    await producer.send({ topic: 'refunds', body: 'refund' });
    await fill();
    const kept = [{ group: 'billing', topic: 'refunds', count: 1 }];
    await expireUntil(slave, async () => expect(await backlogs('keptBacklogs', slave)).toEqual(kept));
    await master.stop();
    master = await slave.runAs('ASYNC_MASTER', { brokerId: 0 });
    await connect();
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual(kept));
    await consume('billing', 'refunds', ['refund']);
  });

  it('includes a dead letter that was resent to it', async () => {
    await start();
    await failOrders(['0']);
    await client.deadLetters().redrive('billing');
    await fill();
    const kept = [{ group: 'billing', topic: protocol.retryTopic('billing'), count: 1 }];
    await expireUntil(master, async () => expect(await backlogs('keptBacklogs')).toEqual(kept));
    await consume('billing', 'orders', ['0']);
  });
});

describe('a topic without a subscription', () => {
  it('expires with a line in the log, and is listed for three days', async () => {
    await start();
    for (let round = 0; round < 2; round += 1) {
      await sendOrders(range(2));
      await expireAll();
    }
    expect(await backlogs('unsubscribedTopics')).toContainEqual(expect.objectContaining({ topic: 'orders', count: 4 }));
    expect(logged(master, 'retention has deleted 2 messages of the topic orders')).toHaveLength(2);
    set.clock.aheadMs = 73 * HOUR_MS;
    expect([await backlogs('unsubscribedTopics'), await backlogs('expiredBacklogs')]).toEqual([[], []]);
  });
});

const letters = async () => (await client.deadLetters().peek('billing', { limit: 1024 })).letters;
const withBody = (...bodies: string[]) => ({ select: ({ message }: DeadLetter) => bodies.includes(message.body.toString()) });

async function failOrders(bodies: readonly string[]): Promise<void> {
  const before = (await client.deadLetters().list(['billing']))[0]?.pending ?? 0;
  const onMessage = ({ body }: ReceivedMessage) => ({ deadLetter: true as const, reason: `reason ${body.toString()}` });
  const { consumer } = await listen('billing', 'orders', { onMessage });
  for (const [at, body] of bodies.entries()) {
    await sendOrders([body]);
    await settled(async () => expect(await client.deadLetters().list(['billing'])).toMatchObject([{ pending: before + at + 1 }]));
  }
  await consumer.shutdown();
}

/** Stores a dead letter as fast as a send. */
async function sendLetter(body: string, properties: ReadonlyMap<string, string> = new Map()): Promise<void> {
  const text = protocol.printProperties(new Map([...properties, ['RETRY_TOPIC', 'orders']]));
  expect((await master.caller.send(LETTERS, body, { properties: text })).code).toBe(0);
}

async function pendingBodies(): Promise<string[]> {
  const bodies: string[] = [];
  const onEach = ({ message }: DeadLetter) => void bodies.push(message.body.toString().trimEnd());
  await client.deadLetters().redrive('billing', { from: 'pending', to: 'topic', dryRun: true, onEach });
  return bodies;
}

describe('pending dead letters', () => {
  const visible = ({ message: { messageId, storeTimestamp, reconsumeTimes }, reason, originTopic, state }: DeadLetter) => ({
    messageId,
    storeTimestamp,
    reconsumeTimes,
    reason,
    originTopic,
    state,
  });

  it('outlast their files with ids, reasons, times and order, on master and slave', async () => {
    await start();
    const slave = await set.addSlave(master);
    await failOrders(range(4));
    await client.deadLetters().dismiss('billing', withBody('1'));
    const pending = (await letters()).filter(({ state }) => state === 'pending');
    for (let round = 0; round < 3; round += 1) {
      const end = await fill();
      for (const member of [master, slave]) await deletesBefore(end, member);
      expect((await letters()).map(visible)).toEqual(pending.map(visible));
    }
    const lastAt = pending.at(-1)?.message.storeTimestamp;
    expect(await client.deadLetters().list()).toMatchObject([{ messages: 3, pending: 3, lastAt }]);
    expect(bodiesOf((await client.deadLetters().browse('billing', { end: lastAt })).items)).toEqual(['3', '2', '0']);
    await master.stop();
    master = await slave.runAs('ASYNC_MASTER', { brokerId: 0 });
    await connect();
    await settled(async () => expect(await client.deadLetters().redrive('billing')).toMatchObject({ redriven: 3 }));
    await consume('billing', 'orders', ['0', '2', '3']);
    await expireAll();
    expect(await letters()).toEqual([]);
  });

  it('expire if they are requests whose callers have been answered', async () => {
    await start();
    await failOrders(['unpaid']);
    await sendLetter('password', new Map([[protocol.DEAD_LETTER_REASON, `${protocol.ANSWERED_REASON}locked`]]));
    await deletesBefore(await fill(), master);
    expect(await pendingBodies()).toEqual(['unpaid']);
  });

  it('are copied before they expire, and appear once while their originals are still stored', async () => {
    await start({ fileReservedTime: 3 });
    await failOrders(range(3));
    await client.deadLetters().dismiss('billing', withBody('0'));
    await fill();
    set.clock.aheadMs = 2.5 * HOUR_MS;
    await expireUntil(master, () => expect(logged(master, 'copied pending')).toHaveLength(1));
    expect(firstOffset(master)).toBe(0);
    expect(await client.deadLetters().list()).toMatchObject([{ messages: 3, pending: 2 }]);
    expect(bodiesOf((await client.deadLetters().browse('billing')).items)).toEqual(['2', '1', '0']);
    await consume('alerts', LETTERS, range(3));
    expect(await client.deadLetters().restore('billing')).toBe(1);
    expect(await pendingBodies()).toEqual(range(3));
  });

  it('stay passed or restored for a redrive that continues an earlier one', async () => {
    await start();
    await failOrders(range(3));
    await client.deadLetters().redrive('billing', withBody());
    await client.deadLetters().dismiss('billing', withBody('1'));
    await client.deadLetters().restore('billing');
    await failOrders(['3']);
    await expireAll();
    await expireAll();
    expect(await client.deadLetters().redrive('billing', { from: 'progress' })).toMatchObject({ redriven: 2 });
    expect(await pendingBodies()).toEqual(['0', '2']);
  });

  it('do not reach a listener again, but reach a new one', async () => {
    await start();
    await failOrders(range(2));
    const { consumer, receives } = await listen('alerts', LETTERS);
    await receives(range(2));
    await expireAll();
    // A tool has resent a copy with all of its properties, and it has failed again.
    await sendLetter('2', new Map([['copiedForward', (await letters())[0]?.message.properties.get('copiedForward') ?? '']]));
    await receives(range(3));
    await consumer.shutdown();
    await consume('archive', LETTERS, range(3));
  });

  it('are not popped again', async () => {
    await start();
    await failOrders(['0']);
    const header = { ...PLAIN_POP, consumerGroup: 'alerts', topic: LETTERS };
    const pop = async () => {
      const popped = poppedIn(await master.caller.call(protocol.PopMessage, header), 'alerts');
      for (const { receipt } of popped) await master.caller.call(protocol.AckMessage, receipt);
      return popped.map(({ message }) => message.body.toString());
    };
    expect(await pop()).toEqual(['0']);
    await expireAll();
    await sendLetter('1');
    expect(await pop()).toEqual(['1']);
  });

  it('keep their order while new ones arrive between the copies', async () => {
    await start();
    await failOrders(['0']);
    for (const body of range(1500, 1)) await sendLetter(body);
    const end = await fill();
    const expiring = { isDone: false };
    const expired = deletesBefore(end).finally(() => (expiring.isDone = true));
    let count = 1501;
    for (; !expiring.isDone; count += 1) await sendLetter(String(count));
    await expired;
    await settled(async () => expect(await pendingBodies()).toEqual(range(count)));
  });

  it('are copied in several records if their states alternate', async () => {
    await start();
    await failOrders(['0']);
    for (const body of range(599, 1)) await sendLetter(body);
    const odd = range(600).filter((body) => Number(body) % 2 === 1);
    for (const body of odd) await sendLetter(`${body} again`);
    await client.deadLetters().dismiss('billing', withBody(...range(600).filter((body) => !odd.includes(body))));
    await expireAll();
    expect(await pendingBodies()).toEqual([...odd, ...odd.map((body) => `${body} again`)]);
  });

  it('are not copied while a redrive runs, which would then resend them twice', async () => {
    await start();
    await failOrders(range(2));
    const end = await fill();
    const onEach = () => expireUntil(master, () => expect(logged(master, 'an expired commit log file')).toHaveLength(1));
    expect(await client.deadLetters().redrive('billing', { onEach, limit: 1 })).toMatchObject({ redriven: 1 });
    await consume('billing', 'orders', ['0']);
    await deletesBefore(end);
    expect(await pendingBodies()).toEqual(['1']);
  });

  it('survive a disk that has no room for a copy of all of them', async () => {
    await start();
    await failOrders(['0']);
    for (const body of range(40, 1)) await sendLetter(body.padEnd(10_000));
    set.files.usedShare = 0.8999;
    await deletesBefore(65_536);
    expect(logged(master, 'the disk has no room')).not.toEqual([]);
    set.files.usedShare = 0;
    expect((await pendingBodies()).toSorted()).toEqual(range(41).toSorted());
  });

  it('let a broker make room on a disk that is too full for any other write', async () => {
    await start();
    await failOrders(['0']);
    const end = await fill();
    set.files.usedShare = 0.98;
    await deletesBefore(end);
    expect(await pendingBodies()).toEqual(['0']);
  });

  it('are dismissed, resent and deleted while the disk refuses sends', async () => {
    await start({ fileReservedTime: 72 });
    await failOrders(range(2));
    set.files.usedShare = 0.92;
    await expireUntil(master, async () => expect((await master.caller.send('orders', 'new')).code).not.toBe(0));
    expect(await client.deadLetters().redrive('billing', withBody('0'))).toMatchObject({ redriven: 1 });
    set.files.usedShare = 0.99;
    await expireUntil(master, async () =>
      expect((await client.admin().cluster.runtimeInfo(master.broker.address)).get('messageRefusal')).toContain('99.0'),
    );
    await client.deadLetters().dismiss('billing', withBody('1'));
    expect((await letters()).map(({ state }) => state)).toEqual(['resent', 'dismissed']);
    await client.admin().groups.delete('billing', { deleteTopics: true, force: true });
  });

  it('of the largest holder are named early, and only their oldest give way to the senders', async () => {
    await start();
    set.files.total = 10_000_000;
    set.files.usedShare = 0.8;
    expect((await master.caller.send(protocol.dlqTopic('shipping'), 'small')).code).toBe(0);
    for (const body of range(40)) await sendLetter(body.padEnd(20_000));
    await fill();
    await expireUntil(master, async () => expect(await backlogs('largeHolders')).toMatchObject([{ group: 'billing', count: 40 }]));
    expect(firstOffset(master)).toBe(0);
    set.files.usedShare = 0.86;
    await deletesBefore(65_536);
    set.files.usedShare = 0;
    await settled(async () => {
      const [{ count = 0 } = {}] = (await backlogs('expiredBacklogs')) as { count?: number }[];
      expect([count > 0, count < 40, await pendingBodies()]).toEqual([true, true, range(40 - count, count)]);
    });
    expect(await backlogs('expiredBacklogs')).toMatchObject([{ kind: 'pending', group: 'billing', topic: LETTERS }]);
    expect(await client.deadLetters().list(['shipping'])).toMatchObject([{ pending: 1 }]);
    await settled(() => client.deadLetters().dismiss('billing'));
    await settled(async () => expect(await backlogs('largeHolders')).toEqual([]));
  });

  it('reach a stopped listener whose backlog the disk had no room for', async () => {
    await start();
    await failOrders(['0']);
    await consume('alerts', LETTERS, ['0']);
    await failOrders(['1']);
    set.files.usedShare = 0.86;
    await expireAll();
    await consume('alerts', LETTERS, ['1']);
  });

  it('hold no file of a slave after its master has deleted them', async () => {
    await start();
    await master.runAs('ASYNC_MASTER', { keepUnconsumedMessages: false });
    await connect();
    const slave = await set.addSlave(master);
    await failOrders(['0']);
    const end = await fill();
    await settled(async () => expect(await slave.bodies(LETTERS)).toEqual(['0']));
    await expireUntil(slave, () => expect(logged(slave, 'an expired commit log file')).toHaveLength(1));
    for (const member of [master, slave]) await deletesBefore(end, member);
  });

  it('expire like other messages with keepUnconsumedMessages=false', async () => {
    await start({ keepUnconsumedMessages: false });
    await failOrders(['0']);
    await expireAll();
    expect(await letters()).toEqual([]);
  });
});

describe('abandoned transactions', () => {
  it('outlast their files until they are resumed', async () => {
    await start();
    let decision: 'unknown' | 'commit' = 'unknown';
    const listener = { executeLocalTransaction: () => 'unknown' as const, checkLocalTransaction: () => decision };
    const sender = client.transactionProducer({ group: 'payments', listeners: { listener } });
    await sender.start();
    const { transactions } = client.admin();
    const givenUp = async (pendingOnly = true) => (await transactions.givenUp({ pendingOnly })).items;
    for (const [at, body] of range(3).entries()) {
      await sender.sendInTransaction({ topic: 'orders', body }, undefined);
      await settled(async () => expect(await givenUp()).toHaveLength(at + 1));
    }
    const idsAndTimes = async () => (await givenUp(false)).map(({ transactionId, message }) => [transactionId, message.storeTimestamp]);
    const before = await idsAndTimes();
    await expireAll();
    await expireAll();
    expect(await idsAndTimes()).toEqual(before);
    decision = 'commit';
    await transactions.resumeCheck('orders', (await givenUp())[1]?.message.offsetMessageId ?? '');
    await consume('billing', 'orders', ['1']);
    await expireAll();
    expect(bodiesOf(await givenUp(false))).toEqual(['2', '0']);
  });
});
