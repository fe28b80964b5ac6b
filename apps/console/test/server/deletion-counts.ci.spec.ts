import { ClientInstance, type Producer, type PushConsumerOptions } from 'rocketmq-core/client';
import { popRetryTopics } from 'rocketmq-core/internal/protocol';
import { eventually } from 'rocketmq-core/internal/testing';
import type { PendingList } from '../../src/api/index.js';
import { runLine } from '../cli/terminal.js';
import { ApiClient } from './api-client.js';
import { ConsoleFixture, root, withLogin } from './console-fixture.js';

const topic = 'orders';
const HOUR_MS = 3_600_000;

let fixture: ConsoleFixture;
let api: ApiClient;
let client: ClientInstance;
let producer: Producer;

const send = (body: string, to = topic) => producer.send({ topic: to, body });
const failing =
  (delayMs: number): NonNullable<PushConsumerOptions['onMessage']> =>
  ({ body }) =>
    body.toString() === 'poison' ? { deadLetter: true } : { retry: true, delayMs };
/** The broker moves a popped message to the retry topic when its delay has passed. */
const popping = { loadBalancing: 'message', onMessage: failing(500) } as const;

/** Runs the group until it has received this many messages. */
async function consume(group: string, count: number, options: Partial<PushConsumerOptions> = {}): Promise<void> {
  let received = 0;
  const onMessage: PushConsumerOptions['onMessage'] = (...args) => {
    received += 1;
    return (options.onMessage ?? failing(HOUR_MS))(...args);
  };
  const consumer = client.pushConsumer({ group, subscriptions: new Map([[topic, '*']]), ...options, onMessage });
  await consumer.start();
  await eventually(() => received >= count);
  await consumer.shutdown();
}

/** `billing` owns queues and `mail` shares messages. Each has three retries, one dead letter and a backlog of two. */
async function leaveEveryKind(): Promise<void> {
  for (const body of ['a', 'b', 'c', 'poison']) await send(body);
  await consume('billing', 4);
  await consume('mail', 4, popping);
  await eventually(
    'the letters',
    stock,
    (found) => found['billing letters'] === 1 && found['mail letters'] === 1 && found['mail retries'] === 3 && found['mail backlog'] === 0,
  );
  for (const body of ['d', 'e']) await send(body);
  await producer.send({ topic, body: 'later', delayTimeLevel: 18 });
  const listeners = { default: { executeLocalTransaction: () => 'unknown' as const, checkLocalTransaction: () => 'unknown' as const } };
  const transactions = client.transactionProducer({ group: 'payments', listeners });
  await transactions.start();
  await transactions.sendInTransaction({ topic, body: 'half' }, undefined);
}

/** What can still be reached, as other calls than those of the deletion see it. */
async function stock(): Promise<Record<string, number>> {
  const admin = client.admin();
  const waiting = (await admin.delayed.list()).items;
  const waitingFor = (...topics: string[]) => waiting.filter((one) => topics.includes(one.topic)).length;
  const groups = (await admin.catalog.groups()).items.map(({ group }) => group);
  const hasTopic = (await admin.topics.route(topic)) !== undefined;
  const found: Record<string, number> = {
    delayed: waitingFor(topic),
    transactions: hasTopic ? (await admin.transactions.open({ topic })).items.length : 0,
  };
  for (const group of ['billing', 'mail']) {
    const exists = groups.includes(group);
    found[`${group} backlog`] = exists && hasTopic ? await admin.groups.lag(group, topic) : 0;
    found[`${group} retries`] =
      waitingFor(`%RETRY%${group}`, ...popRetryTopics(group, topic)) + (exists ? await admin.groups.retryLag(group, topic) : 0);
    found[`${group} letters`] = (await client.deadLetters().list([group]))[0]?.pending ?? 0;
  }
  return found;
}

async function lostBy(deletion: () => Promise<unknown>): Promise<Record<string, number>> {
  const before = await stock();
  await deletion();
  const after = await stock();
  const lost = Object.entries(before).map(([name, count]) => [name, count - (after[name] ?? 0)] as const);
  return Object.fromEntries(lost.filter(([, count]) => count > 0));
}

/** The counts by the names of `stock`. @param owner the group whose retries and letters are destroyed */
function named({ pending }: PendingList, owner: string): Record<string, number> {
  const nameOf = (one: PendingList['pending'][number]) => {
    if (one.kind === 'backlog') return `${one.group} backlog`;
    return { retries: `${owner} retries`, deadLetters: `${owner} letters` }[one.kind as string] ?? one.kind;
  };
  return Object.fromEntries(pending.map((one) => [nameOf(one), one.count]));
}

async function start(config = {}): Promise<void> {
  fixture = await ConsoleFixture.start(['broker-a'], config);
  api = await fixture.open();
  client = new ClientInstance({ ...fixture.options.connection, credentials: { accessKey: root.username, secretKey: root.password } });
  await client.start();
  await client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
  producer = client.producer({ group: 'shop' });
  await producer.start();
}

afterEach(async () => {
  await client.shutdown();
  await fixture.stop();
});

it('counts what the deletion of a topic makes unreachable, and shows what survives separately', async () => {
  await start();
  await leaveEveryKind();
  const counted = await api.call('GET topic/pending', { topic });
  expect(named(counted, 'mail')).toEqual({ 'billing backlog': 2, 'mail backlog': 2, 'mail retries': 3, delayed: 1, transactions: 1 });
  expect(counted.orphaned?.map(({ group, kind, count }) => `${group} ${kind} ${count}`).toSorted()).toEqual([
    'billing deadLetters 1',
    'billing retries 3',
    'mail deadLetters 1',
  ]);
  expect(await lostBy(() => api.call('DELETE topic', { topic, force: true }))).toEqual(named(counted, 'mail'));
});

it('counts what the deletion of a group makes unreachable', async () => {
  await start();
  await leaveEveryKind();
  for (const group of ['billing', 'mail']) {
    const counted = named(await api.call('GET group/pending', { group }), group);
    expect(counted).toEqual({ [`${group} backlog`]: 2, [`${group} retries`]: 3, [`${group} letters`]: 1 });
    expect(await lostBy(() => api.call('DELETE group', { group, force: true }))).toEqual(counted);
  }
});

it('needs force for waiting POP retries, but not for the retries and letters that survive', async () => {
  await start();
  const remove = () => runLine(`topic delete ${topic}`, { env: { NAMESRV_ADDR: fixture.cluster.namesrvAddr } });
  for (const body of ['a', 'poison']) await send(body);
  await consume('billing', 2);
  await consume('mail', 2, popping);
  await eventually('the retry', stock, (found) => found['mail retries'] === 1 && found['mail backlog'] === 0);
  expect(await remove()).toMatchObject({ code: 2, stderr: expect.stringContaining('because it has 1 waiting retry:') });
  await api.call('DELETE group', { group: 'mail', force: true });
  const stderr = expect.stringMatching(/billing keeps its waiting retries from orders \(1\)[^]*pending dead letters from orders \(1\)/);
  expect(await remove()).toMatchObject({ code: 0, stderr });
});

it("counts a listener's backlog among the dead letters of a group, and the states of letters as what they are", async () => {
  await start();
  const letters = '%DLQ%billing';
  await send('poison');
  await consume('billing', 1);
  await consume('alerts', 1, { subscriptions: new Map([[letters, '*']]), onMessage: () => undefined });
  await send('poison');
  await consume('billing', 1);
  await client.deadLetters().dismiss('billing');
  const pendingOf = async (group: string) => (await api.call('GET group/pending', { group })).pending;
  expect(await pendingOf('billing')).toEqual([{ kind: 'backlog', group: 'alerts', topic: letters, count: 1 }]);
  expect(await pendingOf('billing_redrive')).toMatchObject([{ kind: 'letterStates' }]);
});

it('shows a user the counts that are permitted, names the others, and still needs force', async () => {
  await start(withLogin);
  await leaveEveryKind();
  await api.call('POST session', root);
  const user = { username: 'team', password: 'secret-of-team' };
  await api.call('POST user', user);
  for (const resource of [`Topic:${topic}`, 'Group:billing'])
    await api.call('PUT policy', { username: user.username, resource, actions: ['All'], decision: 'Allow' });
  const team = new ApiClient(api.url);
  await team.call('POST session', user);
  const backlog = { kind: 'backlog', group: 'billing', topic, count: 2 };
  const ofTopic = await team.call('GET topic/pending', { topic });
  expect(ofTopic.pending).toEqual([backlog]);
  expect(ofTopic.uncounted.map(({ kind }) => kind).toSorted()).toEqual(['backlog', 'delayed', 'retries', 'transactions']);
  const ofGroup = await team.call('GET group/pending', { group: 'billing' });
  expect(ofGroup.pending).toContainEqual(backlog);
  expect(ofGroup.uncounted).toContainEqual(expect.objectContaining({ kind: 'retries' }));
  await expect(team.call('DELETE topic', { topic })).rejects.toThrow(
    /2 messages that group billing .* delayed messages.* could not be counted/,
  );
  await team.call('DELETE topic', { topic, force: true });
});
