// A program against the client of a release: leaves messages in every state that a store can hold.
// It runs against the release to make its store, and against the servers of today for the names of their metrics.
import { startClient } from './cluster.mjs';

const BODY = 'a body that repeats itself so that it can be compressed, '.repeat(4);
/** Levels of the default `messageDelayLevel`: 10 minutes, 1 hour. */
const [TEN_MINUTES, ONE_HOUR] = [14, 17];

/** `connection`: options of a client. `look` is awaited while producers and a consumer are connected. */
export async function fillStore(core, connection, look = () => undefined) {
  const instance = await startClient(core, { ...connection, instanceName: 'fill' });
  try {
    await leaveMessages(instance);
    await look();
  } finally {
    await instance.shutdown(5000);
  }
}

async function leaveMessages(instance) {
  await configure(instance.admin());
  const producer = instance.producer({ group: 'shop', compressMsgBodyOverHowmuch: 100, sendMsgTimeoutMs: 60_000 });
  await producer.start();
  const send = (topic, body, more = {}, options = {}) => producer.send({ topic, body, keys: body, tags: 'A', ...more }, options);

  for (let at = 0; at < 10; at++) await send('orders', `order-${at}`, { properties: { number: String(at) } });
  for (let at = 0; at < 6; at++) await send('steps', `step-${at}`, {}, { shardingKey: 'one' });
  await producer.sendBatch(['a', 'b', 'c'].map((name) => ({ topic: 'batches', body: `batch-${name}`, keys: name })));
  await send('batches', BODY, { keys: 'compressed' });
  await send('delayed', 'by-level', { delayTimeLevel: TEN_MINUTES });
  await send('delayed', 'by-time', { delayMs: 3_600_000 });
  await send('failing', 'fails-once');
  await send('dying', 'dies');
  await sendInTransactions(instance);

  await consume(instance, { group: 'billing', topic: 'orders', count: 4, orderly: false });
  await consume(instance, { group: 'stepping', topic: 'steps', count: 2, orderly: true });
  await consume(instance, { group: 'retrying', topic: 'failing', count: 1, result: { retry: true, delayLevel: ONE_HOUR } });
  await consume(instance, { group: 'burying', topic: 'dying', count: 1, result: { retry: true }, maxReconsumeTimes: 0 });
  const idle = { group: 'idle', subscriptions: new Map([['archive', '*']]), onMessage: () => undefined };
  await instance.pushConsumer(idle).start();
}

/** Topics and groups whose settings are not the defaults. */
async function configure({ topics, groups, orderConf }) {
  for (const topic of ['orders', 'batches', 'delayed', 'failing', 'dying', 'paid'])
    await topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
  await topics.createOrUpdate({ topic: 'steps', readQueueNums: 3, writeQueueNums: 3, order: true });
  await topics.createOrUpdate({ topic: 'archive', readQueueNums: 2, writeQueueNums: 2, perm: 4 });
  await orderConf.set('steps', new Map([['broker-a', 3]]));
  await groups.createOrUpdate({ groupName: 'billing', retryMaxTimes: 5, consumeBroadcastEnable: false });
  await groups.createOrUpdate({ groupName: 'stepping', consumeMessageOrderly: true });
}

/** One is committed, one rolled back, and one stays a half message, because its listener always answers `unknown`. */
async function sendInTransactions(instance) {
  const listener = {
    executeLocalTransaction: (_message, state) => state,
    checkLocalTransaction: () => 'unknown',
  };
  const producer = instance.transactionProducer({ group: 'payments', listeners: { payments: listener }, sendMsgTimeoutMs: 60_000 });
  await producer.start();
  for (const state of ['commit', 'rollback', 'unknown'])
    await producer.sendInTransaction({ topic: 'paid', body: `to-${state}`, keys: state }, state, { listener: 'payments' });
  await producer.shutdown(1000);
}

/** Consumes so many messages and stops: what the listener still holds stays unconsumed. */
async function consume(instance, { group, topic, count, result, ...options }) {
  let finish;
  const enough = new Promise((resolve) => (finish = resolve));
  let seen = 0;
  const onMessage = async (_message, { signal }) => {
    seen++;
    if (seen > count) return new Promise((resolve) => signal.addEventListener('abort', () => resolve({ retry: true })));
    if (seen === count) finish();
    return result;
  };
  const subscriptions = new Map([[topic, '*']]);
  const consumer = instance.pushConsumer({
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    concurrency: 1,
    group,
    subscriptions,
    onMessage,
    ...options,
  });
  await consumer.start();
  await enough;
  // A held message takes the whole deadline. A failed one ends the wait as soon as the broker has it back.
  await consumer.shutdown(result === undefined ? 500 : 60_000);
}

/** Leaves a topic with one message, whose two earlier messages are still in the log but were deleted with the topic. */
export async function fillRecreatedTopic(instance) {
  const { topics } = instance.admin();
  const producer = instance.producer({ group: 'shop', sendMsgTimeoutMs: 60_000 });
  await producer.start();
  const create = () => topics.createOrUpdate({ topic: 'recreated', readQueueNums: 1, writeQueueNums: 1 });
  await create();
  for (const body of ['deleted-0', 'deleted-1']) await producer.send({ topic: 'recreated', body });
  await topics.delete('recreated', 'all', { force: true });
  await create();
  await producer.send({ topic: 'recreated', body: 'kept' });
  await producer.shutdown(1000);
}

/** Users of each type and status, with policies of each type and decision. */
export async function fillUsers({ users, acls }) {
  await users.create({ username: 'shop', password: 'secret-of-shop' });
  await users.create({ username: 'operator', password: 'secret-of-operator', userType: 'Super' });
  await users.create({ username: 'retired', password: 'secret-of-retired' });
  await acls.put('retired', [{ resource: 'Topic:*', actions: ['Get'], decision: 'Allow' }]);
  await users.update({ username: 'retired', userStatus: 'disable' });
  await acls.put('shop', [
    { resource: 'Topic:order*', actions: ['Pub', 'Sub', 'Get'], decision: 'Allow', sourceIps: ['127.0.0.0/8', '10.0.0.7'] },
    { resource: 'Topic:paid', actions: ['All'], decision: 'Deny' },
    { resource: 'Group:billing', actions: ['Sub'], decision: 'Allow' },
    { resource: 'Topic:*', actions: ['Get'], decision: 'Allow', policyType: 'Default' },
  ]);
}

/** With such long names, few rows take a table beyond the 64 KiB from which it has a journal. */
const fillerName = (number) => `filler-${number}-`.padEnd(120, 'x');
const FILLERS = 170;

export async function fillTables({ topics, groups }) {
  for (let number = 0; number < FILLERS; number++) {
    await topics.createOrUpdate({ topic: fillerName(number), readQueueNums: 1, writeQueueNums: 1 });
    await groups.createOrUpdate({ groupName: fillerName(number) });
  }
}

/** Adds, changes and removes a row of both large tables. After a kill only their journals have these changes. */
export async function changeTables({ topics, groups }) {
  await topics.createOrUpdate({ topic: 'journaled', readQueueNums: 5, writeQueueNums: 5 });
  await topics.createOrUpdate({ topic: fillerName(0), readQueueNums: 2, writeQueueNums: 2 });
  await topics.delete(fillerName(1));
  await groups.createOrUpdate({ groupName: 'journaled', retryMaxTimes: 7 });
  await groups.createOrUpdate({ groupName: fillerName(0), retryMaxTimes: 2 });
  await groups.delete(fillerName(1));
}
