import { jest } from '@jest/globals';
import type { AdminClient, ClientInstance, ProcedureOptions } from '../../src/client/index.js';
import { type AppendOutcome, MessageStore } from '../../src/store/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster } from './cluster.js';

const quick = { settleMs: 0, pollMs: 10 };
const [A, B] = [{ brokerName: 'broker-a' }, { brokerName: 'broker-b' }];

let cluster: Cluster;
let client: ClientInstance;
let admin: AdminClient;

beforeEach(async () => {
  cluster = await Cluster.start(['broker-a', 'broker-b'], { maxHashSlotNum: 100, maxIndexNum: 1000 });
  client = await cluster.client();
  admin = client.admin();
});
afterEach(() => {
  jest.restoreAllMocks();
  return cluster.stop();
});

const create = (topic: string, target: typeof A | 'all', more = {}) =>
  admin.topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1, ...more }, target);

async function writersOf(topic: string) {
  const { queueDatas = [] } = (await admin.topics.route(topic)) ?? {};
  return queueDatas.flatMap(({ brokerName, perm, writeQueueNums }) => (perm === 6 && writeQueueNums > 0 ? brokerName : [])).sort();
}

async function send(topic: string, broker: typeof A, bodies: readonly string[], properties = new Map<string, string>()) {
  const producer = client.producer({ group: 'P' });
  const queue = { topic, ...broker, queueId: 0 };
  await producer.start();
  for (const body of bodies) await producer.send({ topic, body, properties }, { queue });
  await producer.shutdown();
  await eventually(async () => (await admin.offsets.max(queue)) >= bodies.length);
}

async function stoppedGroup(groupName: string, topic: string, more = {}) {
  await admin.groups.createOrUpdate({ groupName, ...more }, A);
  await admin.offsets.commit(groupName, { topic, ...A, queueId: 0 }, 0);
}

/** Interrupts a procedure at its first check. @returns what it waits for */
async function obstacleOf(run: (options: ProcedureOptions) => Promise<unknown>): Promise<string> {
  const waits: string[] = [];
  const ending = new AbortController();
  const onWait = (what: string) => void (waits.push(what) === 2 && ending.abort());
  await expect(run({ ...quick, signal: ending.signal, onWait })).rejects.toMatchObject({ reason: 'aborted' });
  return waits[1] ?? '';
}

/** Options that end a procedure after so many items of a step. */
function interruptedAt(step: string, count: number) {
  let left = count;
  const progress = (unit: string) => () => {
    if (unit.startsWith(step) && --left === 0) throw new Error('interrupted');
  };
  return { ...quick, progress };
}

describe('drain', () => {
  it('waits for groups that never ran at the broker, their retries, dead letters and unread topics, in every namespace', async () => {
    for (const topic of ['orders', '%RETRY%nightly', '%DLQ%billing', 'unread']) await create(topic, 'all');
    await stoppedGroup('nightly', 'orders');
    for (const topic of ['orders', '%RETRY%nightly', '%DLQ%billing', 'unread']) await send(topic, B, ['1', '2']);
    const { procedures } = (await cluster.client({ namespace: 'other' })).admin();
    expect(await obstacleOf((options) => procedures.drain('broker-b', options))).toBe(
      '4 messages that group nightly has not consumed, 2 dead letters of billing, 2 messages in unread that no group consumes',
    );
    const leaving = { ...quick, leaveOut: ['nightly'], leaveUnread: true };
    await procedures.drain('broker-b', { ...leaving, leaveDeadLetters: true });
    await client.deadLetters().dismiss('billing');
    await procedures.drain('broker-b', leaving);
  });

  it('does not wait for a group that was deleted with its topics', async () => {
    for (const topic of ['%RETRY%gone', '%DLQ%gone']) await create(topic, 'all');
    await send('%DLQ%gone', B, ['1']);
    await admin.groups.delete('gone', { deleteTopics: true, force: true });
    expect((await admin.topics.list()).join()).not.toContain('gone');
    await admin.procedures.drain('broker-b', quick);
  });

  it('waits for a transaction that the broker has given up, until it is resumed and ends', async () => {
    await cluster.startBroker({ brokerName: 'broker-c', transactionTimeOut: 10, transactionCheckInterval: 20, transactionCheckMax: 1 });
    await create('orders', { brokerName: 'broker-c' });
    let state: 'unknown' | 'rollback' = 'unknown';
    const listener = { executeLocalTransaction: () => state, checkLocalTransaction: () => state };
    const producer = client.transactionProducer({ group: 'P', topics: ['orders'], listeners: { listener } });
    await producer.start();
    await producer.sendInTransaction({ topic: 'orders', body: 'half' }, undefined);
    await eventually(async () => (await admin.transactions.givenUp()).items.length === 1);
    expect(await obstacleOf((options) => admin.procedures.drain('broker-c', options))).toContain('1 abandoned transaction');
    state = 'rollback';
    // The broker gives the transaction up again whenever the producer's response misses its only check.
    await eventually(async () => {
      const open = await admin.transactions.open();
      const { items } = await admin.transactions.givenUp({ pendingOnly: true });
      for (const { topic, message } of items) await admin.transactions.resumeCheck(topic, message.offsetMessageId);
      return open.items.length + items.length === 0;
    });
    await admin.procedures.drain('broker-c', quick);
  });
});

describe('addBroker', () => {
  it('opens a topic only after its groups have settings and offsets, also across an interruption', async () => {
    await create('orders', A);
    await stoppedGroup('billing', 'orders', { retryMaxTimes: 3 });
    await admin.groups.config('billing', cluster.broker('broker-b').address, { mayCreate: true });
    await stoppedGroup('mail', 'orders');
    await admin.groups.createOrUpdate({ groupName: 'mail', retryMaxTimes: 1 }, B);
    const before = await admin.metadata.export();
    const { items } = await admin.procedures.addBroker('broker-b', { dryRun: true });
    expect(items.map(({ name, outcome }) => `${name} ${outcome}`)).toEqual(['mail kept', 'billing changed', 'orders created']);
    expect(await admin.metadata.export()).toEqual(before);
    await expect(admin.procedures.addBroker('broker-b', interruptedAt('topics', 1))).rejects.toThrow('interrupted');
    expect(await writersOf('orders')).toEqual(['broker-a']);
    await admin.procedures.addBroker('broker-b');
    expect(await writersOf('orders')).toEqual(['broker-a', 'broker-b']);
    expect((await admin.metadata.export(B)).brokers).toMatchObject([
      { groups: [{ retryMaxTimes: 3 }, { retryMaxTimes: 1 }], offsets: [{ offset: 0 }, { offset: 0 }] },
    ]);
  });

  it('extends ordered topics only with moveKeys', async () => {
    const topics = ['consumed', 'fifo', 'keyed', 'named', 'strict'];
    for (const topic of topics) await create(topic, A, { order: topic === 'fifo' });
    await stoppedGroup('billing', 'consumed', { consumeMessageOrderly: true });
    await send('keyed', A, ['1'], new Map([['__SHARDINGKEY', 'k']]));
    await admin.orderConf.set('strict', new Map([['broker-a', 1]]));
    await expect(admin.procedures.addBroker('broker-b', { ordered: ['nmaed'] })).rejects.toThrow('topic nmaed was not found on any broker');
    const { orderedTopics } = await admin.procedures.addBroker('broker-b', { ordered: ['named'] });
    expect(orderedTopics.map(({ topic }) => topic)).toEqual(topics);
    for (const topic of topics) expect(await writersOf(topic)).toEqual(['broker-a']);
    await admin.procedures.addBroker('broker-b', { moveKeys: true });
    for (const topic of topics) expect(await writersOf(topic)).toHaveLength(2);
    expect((await admin.orderConf.get('strict'))?.get('broker-b')).toBe(1);
  });
});

describe('removeBroker', () => {
  it.each(['the successor', 'a third broker'])('lets a simple consumer receive a moved dead letter whose topic is on %s', async (place) => {
    await create('jobs', B);
    await send('jobs', B, ['render']);
    const simple = async () => {
      const options = { group: 'workers', subscriptions: new Map([['jobs', '*']]), maxReconsumeTimes: 0 };
      const consumer = (await cluster.client()).simpleConsumer({ ...options, consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' });
      await consumer.start();
      return consumer;
    };
    const failing = await simple();
    for (const message of await failing.receive()) await failing.changeInvisibleTime(message, 0);
    const further = failing.receive();
    await eventually(async () => (await client.deadLetters().list(['workers']))[0]?.messages === 1);
    await Promise.all([failing.shutdown(), further]);
    if (place === 'a third broker') {
      await cluster.startBroker({ brokerName: 'broker-c' });
      await create('jobs', { brokerName: 'broker-c' });
    }
    await admin.procedures.removeBroker('broker-b', quick);
    await cluster.stopBroker('broker-b');
    expect(await client.deadLetters().redrive('workers')).toMatchObject({ redriven: 1, ended: 'all' });
    expect((await (await simple()).receive()).map(({ body }) => String(body))).toEqual(['render']);
  });

  it('moves each pending dead letter once, also across an interruption and for the longest name of a group', async () => {
    const group = 'g'.repeat(120);
    const bodies = ['first', 'compressed'.repeat(1000), 'last'];
    await create(`%DLQ%${group}`, B);
    await send(`%DLQ%${group}`, B, ['dismissed', ...bodies], new Map([['tenant', 'acme']]));
    await client.deadLetters().dismiss(group, { text: 'dismissed' });
    await expect(admin.procedures.removeBroker('broker-b', interruptedAt('dead letters', 2))).rejects.toThrow('interrupted');
    expect(await admin.procedures.removeBroker('broker-b', quick)).toMatchObject({ movedDeadLetters: 3, remaining: [] });
    await cluster.stopBroker('broker-b');
    const { letters } = await client.deadLetters().peek(group);
    expect(letters.map(({ message, state }) => [String(message.body), message.properties.get('tenant'), state])).toEqual(
      bodies.map((body) => [body, 'acme', 'pending']),
    );
  });

  it('keeps a dead letter pending until the target confirms the copy of an earlier run', async () => {
    await create('%DLQ%billing', B);
    await send('%DLQ%billing', B, ['unpaid']);
    let kind = 'ok';
    const stores: MessageStore[] = [];
    // eslint-disable-next-line @typescript-eslint/unbound-method -- it is called with its store
    const { appendThen } = MessageStore.prototype;
    jest.spyOn(MessageStore.prototype, 'appendThen').mockImplementation(function (this: MessageStore, draft, done) {
      stores.push(this);
      // The first write is the copy at the target.
      appendThen.call(this, draft, (outcome) => done(this === stores[0] ? ({ ...outcome, kind } as AppendOutcome) : outcome));
    });
    const copies = () => admin.offsets.max({ topic: '%DLQ%billing', ...A, queueId: 0 });
    for (kind of ['flush-slave-timeout', 'flush-slave-timeout', 'flush-disk-timeout']) {
      await expect(admin.procedures.removeBroker('broker-b', quick)).rejects.toThrow('SEND_MESSAGE');
      await eventually(async () => (await copies()) > 0);
    }
    kind = 'ok';
    expect(await admin.procedures.removeBroker('broker-b', quick)).toMatchObject({ movedDeadLetters: 1, remaining: [] });
    expect(await copies()).toBe(1);
    // Apache 4.9 would still have this offset if the target once had a dead-letter topic that was deleted.
    await admin.offsets.commit('billing_redrive', { topic: '%DLQ%billing', ...A, queueId: 0 }, 5);
    expect(await client.deadLetters().list(['billing'])).toMatchObject([{ pending: 1 }]);
  });

  it('keeps the reason of a dead letter that has used up its attempts', async () => {
    await create('orders', B);
    await send('orders', B, ['fails']);
    const subscriber = { group: 'billing', subscriptions: new Map([['orders', '*']]), maxReconsumeTimes: 0 };
    const consumer = client.pushConsumer({ ...subscriber, onMessage: () => ({ retry: true, reason: 'card declined' }) });
    await consumer.start();
    const reasons = async () => (await client.deadLetters().peek('billing')).letters.map(({ reason }) => reason);
    await eventually(async () => (await reasons()).length === 1);
    await consumer.shutdown();
    await create('%DLQ%retried', B);
    await send('%DLQ%retried', B, ['fails'], new Map([['retryReason', 'timed out']]));
    expect(await admin.procedures.removeBroker('broker-b', quick)).toMatchObject({ movedDeadLetters: 2 });
    await cluster.stopBroker('broker-b');
    expect(await reasons()).toEqual(['card declined']);
    expect((await client.deadLetters().peek('retried')).letters).toMatchObject([{ reason: 'timed out' }]);
  });

  it('reads switches that are given as strings', async () => {
    const [yes, no] = ['true', 'false'] as unknown as [boolean, boolean];
    await create('orders', B);
    await send('orders', B, ['1']);
    const before = await admin.metadata.export();
    await admin.procedures.removeBroker('broker-b', { ...quick, dryRun: yes, leaveUnread: true });
    expect(await admin.metadata.export()).toEqual(before);
    expect(await obstacleOf((options) => admin.procedures.drain('broker-b', { ...options, leaveUnread: no }))).toContain('1 message');
  });

  it('hands topics over, stays closed across a restart, and is undone by addBroker', async () => {
    for (const topic of ['orders', 'strict']) await create(topic, B);
    await send('orders', B, ['1']);
    await admin.orderConf.set('strict', new Map([['broker-b', 1]]));
    const before = await admin.metadata.export();
    const remaining = ['1 message in orders that no group consumes'];
    expect(await admin.procedures.removeBroker('broker-b', { dryRun: true })).toMatchObject({ remaining });
    await expect(admin.procedures.removeBroker('broker-b', quick)).rejects.toThrow('strict (it is strictly ordered)');
    expect(await admin.metadata.export()).toEqual(before);
    await obstacleOf((options) => admin.procedures.removeBroker('broker-b', { ...options, moveKeys: true }));
    expect(await admin.orderConf.get('strict')).toEqual(new Map([['broker-a', 1]]));
    await cluster.stopBroker('broker-b');
    await cluster.startBroker({ ...B, maxHashSlotNum: 100, maxIndexNum: 1000 });
    expect(await writersOf('orders')).toEqual(['broker-a']);
    expect(await admin.procedures.removeBroker('broker-b', { ...quick, leaveUnread: true })).toMatchObject({ remaining });
    await expect(admin.procedures.removeBroker('broker-a', quick)).rejects.toThrow('no other broker that accepts messages');
    await admin.procedures.addBroker('broker-b');
    expect([await writersOf('orders'), await writersOf('strict')]).toEqual([['broker-a', 'broker-b'], ['broker-a']]);
  });
});

describe('a send to a read-only topic', () => {
  it('names the missing write permission', async () => {
    await create('Closed', 'all', { perm: 4 });
    const producer = (await cluster.client()).producer({ group: 'P' });
    await producer.start();
    await expect(producer.send({ topic: 'Closed', body: 'x' })).rejects.toThrow('the topic or its brokers are read-only');
  });
});
