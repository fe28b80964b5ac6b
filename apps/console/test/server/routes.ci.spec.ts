import type { ClientInstance, PushConsumerOptions } from 'rocketmq-core/client';
import { Inbox } from '../../../../libs/rocketmq-core/test/client/cluster.js';
import type { Input } from '../../src/api/index.js';
import { jsonRows } from '../cli/terminal.js';
import type { ApiClient } from './api-client.js';
import { ConsoleFixture } from './console-fixture.js';

const topic = 'orders';
const group = 'billing';
const oneQueue = { readQueueNums: 1, writeQueueNums: 1 };

let fixture: ConsoleFixture;
let api: ApiClient;
let client: ClientInstance;

beforeEach(async () => {
  const transactions = { transactionCheckInterval: 50, transactionTimeOut: 1, transactionCheckMax: 1 };
  fixture = await ConsoleFixture.start(['broker-a'], { updateBrokerConfigEnable: true, traceTopicEnable: true, ...transactions });
  api = await fixture.open();
  client = await fixture.cluster.client();
  await api.call('POST topic', { topic, ...oneQueue });
});
afterEach(() => fixture.stop());

/** Sends m0, m1 and so on, with the tags A and B in turn. */
async function send(count: number): Promise<void> {
  for (let n = 0; n < count; n++) await api.call('POST message', { topic, body: `m${n}`, tag: n % 2 ? 'B' : 'A', keys: [`k${n}`, 'all'] });
  await stored(count);
}

const stored = (count: number) =>
  fixture.until(
    () => api.call('GET topic', { topic }),
    ({ messages }) => messages === count,
  );

async function consume(onMessage: PushConsumerOptions['onMessage'] = () => undefined, expression = '*') {
  const subscriptions = new Map([[topic, expression]]);
  const consumer = (await fixture.cluster.client()).pushConsumer({
    group,
    subscriptions,
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    onMessage,
  });
  await consumer.start();
  return consumer;
}

describe('brokers', () => {
  it('have figures and a history of rates', async () => {
    await send(2);
    const { brokers } = await api.call('GET overview');
    expect(brokers).toMatchObject([
      { brokerName: 'broker-a', role: 'master', figures: { diskRatio: expect.any(Number), version: expect.stringMatching(/\d/) } },
    ]);
    const rates = await fixture.until(
      () => api.call('GET rates', { address: brokers[0]?.address }),
      ({ at }) => at.length >= 3,
    );
    expect(rates.inRate).toEqual(rates.at.map(() => expect.any(Number) as number));
  });

  it('have settings, and only registered addresses are asked', async () => {
    const { address } = fixture.cluster.broker();
    await api.call('PUT setting', { address, name: 'brokerPermission', value: '4' });
    expect((await api.call('GET settings', { address })).settings).toContainEqual(['brokerPermission', '4']);
    await expect(api.call('GET settings', { address: fixture.cluster.namesrvAddr })).rejects.toMatchObject({ code: 'not-found' });
    const { changeable } = await api.call('GET settings', { address });
    expect(['brokerPermission', 'listenPort'].map((name) => changeable?.includes(name))).toEqual([true, false]);
    const mask = { address, name: 'initAuthenticationUser', value: '******' };
    await expect(api.call('PUT setting', mask)).rejects.toMatchObject({ code: 'invalid-input' });
    expect(await api.call('GET users')).toEqual({ enabled: false, users: [], problems: [] });
  });

  it('stay listed until they are back, and the name server is named when it is away', async () => {
    await api.call('GET overview');
    await fixture.cluster.stopBroker();
    await fixture.until(
      () => api.call('GET overview'),
      ({ brokers }) => /no longer registered/.test(brokers[0]?.failure?.message ?? ''),
    );
    await fixture.until(
      () => api.call('GET rates'),
      ({ inRate }) => inRate.at(-1) === null,
    );
    const { address } = await fixture.cluster.startBroker({ brokerName: 'broker-a' });
    const back = await fixture.until(
      () => api.call('GET overview'),
      ({ brokers }) => brokers.some(({ figures }) => figures),
    );
    expect(back.brokers).toMatchObject([{ address }]);
    await fixture.cluster.nameServer.stop(0);
    await fixture.until(
      () => api.raw('api/groups'),
      ({ status, text }) => status === 503 && text.includes('namesrv-unreachable'),
    );
    expect(await api.raw('')).toMatchObject({ status: 200 });
  });

  it('do not hide each other when one is unreachable', async () => {
    await send(1);
    await fixture.registerBrokenBroker('broker-b', topic);
    const problems = [{ source: 'broker-b', code: 'broker-unreachable' }];
    const detail = await fixture.until(
      () => api.call('GET topic', { topic }),
      (found) => found.problems.length > 0,
    );
    expect(detail).toMatchObject({ messages: 1, problems });
    expect(await api.call('GET messages', { topic })).toMatchObject({ messages: [{ preview: 'm0' }], problems });
    expect(await api.call('GET groups')).toMatchObject({ problems });
    await expect(api.call('GET messages.csv', { topic })).rejects.toMatchObject({ code: 'broker-unreachable' });
  });
});

describe('topics', () => {
  it('are created, changed and deleted, and each change shows at once', async () => {
    const fifo = { topic: 'a%b|c' };
    await api.call('GET topics');
    await api.call('POST topic', { ...fifo, ...oneQueue, messageType: 'FIFO' });
    expect((await api.call('GET topics')).topics).toEqual(
      expect.arrayContaining([
        { ...fifo, kind: 'normal' },
        { topic: 'broker-a', kind: 'system' },
      ]),
    );
    await api.call('PUT topic', { ...fifo, readQueueNums: 2, writeQueueNums: 2, perm: 4 });
    expect(await api.call('GET topic', fifo)).toMatchObject({
      brokers: [{ perm: 4, messageType: 'FIFO' }],
      queues: [{ queueId: 0 }, { queueId: 1 }],
    });
    await api.call('DELETE topic', { topic });
    await fixture.until(
      () => api.raw(`api/topic?topic=${topic}`),
      ({ status }) => status === 404,
    );
  });

  it('are neither replaced nor created by accident', async () => {
    await expect(api.call('POST topic', { topic, ...oneQueue })).rejects.toMatchObject({ code: 'already-exists' });
    await expect(api.call('POST topic', { topic: 'new', ...oneQueue, brokerNames: ['x'] })).rejects.toMatchObject({ field: 'brokerNames' });
    await expect(api.call('PUT topic', { topic: 'new', ...oneQueue })).rejects.toMatchObject({ code: 'not-found' });
    await expect(api.call('POST message', { topic: 'new', body: 'x' })).rejects.toMatchObject({ code: 'not-found' });
    await expect(api.call('DELETE topic', { topic: 'TBW102' })).rejects.toMatchObject({ code: 'refused' });
  });
});

it('keeps every queue readable that is or was writable if the number of read queues is omitted', async () => {
  const parcels = { topic: 'parcels' };
  const readQueues = async () => (await client.admin().catalog.topics()).items.find(({ topic }) => topic === 'parcels')?.readQueues;
  await api.call('POST topic', { ...parcels, writeQueueNums: 3 });
  expect(await readQueues()).toBe(3);
  for (const writeQueueNums of [12, 2]) {
    await api.call('PUT topic', { ...parcels, writeQueueNums });
    expect(await readQueues()).toBe(12);
  }
  await api.call('DELETE topic', parcels);
});

it('changes the queues of an ordered topic with waiting messages only with moveKeys', async () => {
  const producer = client.producer({ group: 'shop' });
  await producer.start();
  await producer.send({ topic, body: 'x' }, { shardingKey: 'key' });
  const wider = { topic, readQueueNums: 2, writeQueueNums: 2 };
  await expect(api.call('PUT topic', wider)).rejects.toMatchObject({ code: 'refused', field: 'moveKeys' });
  await api.call('PUT topic', { ...wider, moveKeys: true });
  expect(await client.admin().topics.stats(topic)).toHaveLength(2);
});

describe('groups', () => {
  it('show their lag, and are reset, changed and deleted', async () => {
    await send(5);
    await client.admin().groups.createOrUpdate({ groupName: group, retryMaxTimes: 3 });
    await client.admin().offsets.commit(group, { topic, brokerName: 'broker-a', queueId: 0 }, 2);
    await fixture.until(
      () => api.call('GET group/lag', { group }),
      ({ lag }) => lag.at(-1) === 3,
    );
    expect((await api.call('GET groups')).groups[0]).toEqual({
      group,
      system: false,
      lag: 3,
      isStanding: true,
      topics: [topic],
      members: 0,
    });
    expect(await api.call('GET group/reset', { group, topic, to: 'last' })).toMatchObject({ skipped: 3, queues: [{ from: 2, to: 5 }] });
    expect(await api.call('GET group/reset', { group, topic, to: 1 })).toMatchObject({ repeated: 2, skipped: 0 });
    await api.call('POST group/reset', { group, topic, to: 'first' });
    await api.call('PUT group', { group, consumeEnable: false });
    expect(await api.call('GET group', { group })).toMatchObject({ lag: 5, settings: { consumeEnable: false, retryMaxTimes: 3 } });
    expect((await api.call('GET group/pending', { group })).pending).toEqual([{ kind: 'backlog', count: 5, group, topic }]);
    await expect(api.call('DELETE group', { group })).rejects.toThrow(`5 messages that group ${group} has not consumed`);
    await api.call('DELETE group', { group, force: true });
    await expect(api.call('GET group', { group })).rejects.toMatchObject({ code: 'not-found' });
    expect((await client.admin().groups.configs(fixture.cluster.broker().address)).has(group)).toBe(false);
  });

  it('list the topics that no member reads, until their subscription is removed', async () => {
    const idle = async () => (await api.call('GET group/idle-subscriptions', { group })).subscriptions;
    const consumer = client.pushConsumer({ group, subscriptions: new Map([[topic, '*']]), onMessage: () => undefined });
    await consumer.start();
    await expect(api.call('DELETE group/subscription', { group, topic })).rejects.toThrow('stop it first');
    await consumer.shutdown();
    await send(2);
    expect(await idle()).toEqual([{ topic, lag: 2 }]);
    await api.call('DELETE group/subscription', { group, topic });
    expect(await idle()).toEqual([]);
  });

  it('show each retrying message once, with its attempt, error and next time', async () => {
    await send(2);
    await consume(({ tags }, { attempt }) => {
      const later = tags === 'A' ? { delayLevel: 18 } : { delayMs: 5_000_000 };
      return { retry: true, reason: `busy ${attempt}`, ...(attempt === 1 ? { delayLevel: 1 } : later) };
    });
    const { messages } = await fixture.until(
      () => api.call('GET retries', { group, topic }),
      (list) => list.messages.filter(({ reconsumeTimes }) => reconsumeTimes === 2).length === 2,
    );
    expect(messages).toMatchObject(Array(2).fill({ group, topic, reason: 'busy 2', dueAt: expect.any(Number) }));
    expect(await api.call('GET failures')).toEqual({
      groups: [{ group, retrying: 2, deadLetters: 0, lastError: 'busy 2' }],
      truncated: false,
      problems: [],
    });
    expect((await api.call('GET message', messages[0]?.place)).failure).toEqual({
      kind: 'retry',
      group,
      originTopic: topic,
      reason: 'busy 2',
    });
    expect((await api.call('GET retries', { topic: 'other' })).messages).toEqual([]);
  });

  it('mark members that contradict each other', async () => {
    await Promise.all([consume(undefined, 'A'), consume(undefined, 'B')]);
    const detail = await fixture.until(
      () => api.call('GET group', { group }),
      ({ members, queues }) => members.length === 2 && queues.some(({ clientId }) => clientId),
    );
    expect(detail.contradictions).toEqual([topic]);
    expect(detail.members.map(({ subscriptions }) => subscriptions?.[0]?.expression).sort()).toEqual(['A', 'B']);
  });
});

describe('messages', () => {
  const found = async (query: Omit<Input<'GET messages'>, 'topic'>) =>
    (await api.call('GET messages', { topic, ...query })).messages.map(({ preview }) => preview).join();

  it('are found newest first by tag, text, time, key and id', async () => {
    await send(4);
    const { messages, next } = await api.call('GET messages', { topic, limit: 3 });
    expect(await found({ cursor: next })).toBe('m0');
    expect(await found({ tag: 'B' })).toBe('m3,m1');
    expect(await found({ text: '2' })).toBe('m2');
    expect([await found({ text: 'M2' }), await found({ text: 'M2', ignoreCase: true })]).toEqual(['', 'm2']);
    expect(await found({ end: 1 })).toBe('');
    await fixture.until(
      () => found({ key: 'k3' }),
      (bodies) => bodies === 'm3',
    );
    expect(await found({ key: 'all', tag: 'A' })).toBe('m2,m0');
    expect(await api.call('GET messages', { topic, key: 'all', limit: 1 })).toMatchObject({
      messages: [{ preview: 'm3' }],
      next: expect.any(String),
    });
    expect(await found({ id: messages[1]?.messageId })).toBe('m2');
    expect(await found({ id: messages[1]?.offsetMessageId })).toBe('m2');
    for (const idOrKey of ['k2', messages[1]!.messageId, messages[1]!.offsetMessageId])
      expect(await api.call('GET messages/find', { idOrKey })).toMatchObject({ messages: [{ preview: 'm2' }], problems: [] });
    await expect(found({ cursor: 'nonsense' })).rejects.toMatchObject({ code: 'invalid-input' });
  });

  it('show their bytes, producer, consumers and trace', async () => {
    const producer = (await fixture.cluster.client({ enableMsgTrace: true })).producer({ group: 'shop' });
    await producer.start();
    const { queue, queueOffset } = await producer.send({ topic, body: Buffer.of(255, 0), properties: { region: 'eu' } });
    const place = { ...queue, queueOffset };
    await consume();
    const track = await fixture.until(
      () => api.call('GET message/track', place),
      ({ groups, trace }) => groups.length > 0 && trace.length > 0,
    );
    expect(track).toMatchObject({ groups: [{ group }], trace: [{ type: 'Pub', group: 'shop', success: true }], problems: [] });
    expect(await api.call('GET message', place)).toMatchObject({
      bodyBase64: '/wA=',
      properties: expect.arrayContaining([['region', 'eu']]),
    });
    expect(await api.call('GET messages.csv', { topic })).toContain('"base64","/wA="');
    await expect(api.call('GET message', { ...place, queueOffset: 9 })).rejects.toMatchObject({ code: 'not-found' });
    await fixture.until(
      () => api.call('GET topic/producers', { topic }),
      ({ producers }) => producers.some((one) => one.group === 'shop'),
    );
  });

  it('stay text in an export', async () => {
    const bodies = ['=1+1', '+1', '-1', '@SUM(A1)', '\t=1', ' \n=1', '=a",=b\r\n=c'];
    for (const body of bodies) await api.call('POST message', { topic, body, tag: '=tag', keys: ['@key'] });
    await stored(bodies.length);
    const { headers, text } = await api.raw(`api/messages.csv?topic=${topic}`);
    expect(headers).toMatchObject({ 'content-disposition': 'attachment', 'content-type': 'text/csv; charset=utf-8' });
    expect(text).toContain(`,"'=tag","'@key",`);
    for (const body of bodies) expect(text).toContain(`,"'${body.replaceAll('"', '""')}"\r\n`);
  });

  it('are listed while they are delayed', async () => {
    await api.call('POST message', { topic, body: 'later', delayMs: 3_600_000 });
    const { messages } = await fixture.until(
      () => api.call('GET delayed'),
      (list) => list.messages.length > 0,
    );
    expect(await api.call('GET message', messages[0]?.place)).toMatchObject({ preview: 'later' });
    expect(messages).toMatchObject([{ topic, dueAt: expect.any(Number) }]);
    expect(await api.call('GET delayed', { topic: 'other' })).toMatchObject({ messages: [], truncated: false });
  });

  it('are reported as a problem after their transaction was given up, until it is checked again', async () => {
    let state: 'unknown' | 'commit' = 'unknown';
    const listeners = { default: { executeLocalTransaction: () => state, checkLocalTransaction: () => state } };
    const producer = client.transactionProducer({ group: 'shop', listeners });
    await producer.start();
    await producer.sendInTransaction({ topic, body: 'half' }, undefined);
    const { messages } = await fixture.until(
      () => api.call('GET transactions'),
      (list) => list.messages[0]?.givenUp === true,
    );
    expect(messages).toMatchObject([{ topic, producerGroup: 'shop', preview: 'half' }]);
    const env = { NAMESRV_ADDR: client.namesrvAddresses.join(';') };
    const problems = async () => [(await (await fixture.open()).call('GET failures')).reported, await jsonRows('problems', { env })];
    const problem = {
      kind: 'abandoned-transaction',
      text: expect.stringContaining(`1 transaction of the producer group shop on the topic ${topic}`),
    };
    expect(await problems()).toMatchObject([[problem], [problem]]);
    state = 'commit';
    await api.call('POST transaction/check', { topic, brokerName: 'broker-a', offsetMessageId: messages[0]!.offsetMessageId });
    await stored(1);
    expect(await problems()).toEqual([undefined, []]);
  });
});

describe('dead letters', () => {
  let inbox: Inbox<string>;
  const pending = async () => (await api.call('GET dead-letter-groups')).groups[0]?.pending;

  async function resend(request: Omit<Input<'POST resend'>, 'group'>) {
    await api.call('POST resend', { group, to: 'topic', ...request });
    return (
      await fixture.until(
        () => api.call('GET resends'),
        ({ jobs }) => jobs[0]?.state !== 'running',
      )
    ).jobs[0];
  }

  beforeEach(async () => {
    inbox = new Inbox();
    await send(4);
    await consume(({ body, tags, properties }) =>
      properties.has('redrivenFrom') ? inbox.add(body.toString()) : { deadLetter: true, reason: `bad ${tags}` },
    );
    await fixture.until(pending, (count) => count === 4);
  });

  it('are resent by the filter of their list, and the others stay pending', async () => {
    const { messages } = await api.call('GET dead-letters', { group, reason: 'bad A', limit: 1 });
    expect(messages).toMatchObject([{ topic, tag: 'A', reason: 'bad A' }]);
    expect((await api.call('GET dead-letters.csv', { group, tag: 'B' })).match(/"bad .","\w+"/g)).toEqual(
      Array(2).fill('"bad B","pending"'),
    );
    expect(await resend({ id: messages[0]?.messageId, dryRun: true })).toMatchObject({ state: 'done', resent: 1 });
    expect(await resend({ reason: 'bad B' })).toMatchObject({ state: 'done', total: 4, seen: 4, resent: 2 });
    expect((await inbox.until(2)).toSorted()).toEqual(['m1', 'm3']);
    expect(await pending()).toBe(2);
    expect(await resend({})).toMatchObject({ resent: 2 });
    expect(await resend({ tag: 'A' })).toMatchObject({ resent: 0 });
    expect(await resend({ tag: 'A', from: 'first' })).toMatchObject({ resent: 2 });
    expect((await api.call('GET groups')).groups.filter(({ system }) => !system)).toMatchObject([{ group }]);
  });

  it('are selected, dismissed and restored, and show their state wherever they appear', async () => {
    const { messages } = await api.call('GET dead-letters', { group });
    const { place, messageId } = messages.find(({ preview }) => preview === 'm0')!;
    const places = [{ brokerName: place.brokerName, queueId: place.queueId, queueOffset: place.queueOffset }];
    expect([(await resend({ places, to: 'group' }))?.resent, (await resend({ places }))?.resent]).toEqual([1, 0]);
    expect((await api.call('GET dead-letters/reasons', { group, state: 'pending' })).reasons).toEqual([
      { pattern: 'bad B', count: 2 },
      { pattern: 'bad A', count: 1 },
    ]);
    expect(await api.call('POST dead-letters/dismiss', { group, pattern: 'bad B' })).toEqual({ changed: 2 });
    expect((await api.call('GET failures')).groups).toMatchObject([{ group, deadLetters: 1, lastError: 'bad A' }]);
    expect((await api.call('GET message', place)).failure).toMatchObject({ group, originTopic: topic, reason: 'bad A', state: 'resent' });
    const found = await api.call('GET messages/find', { idOrKey: messageId });
    expect(found.messages.map((row) => row.place.topic)).toEqual([place.topic, topic]);
    expect((await api.call('GET message/track', found.messages[1]?.place)).groups).toMatchObject([{ letter: { place, state: 'resent' } }]);
    expect(await api.call('POST dead-letters/restore', { group })).toEqual({ changed: 2 });
    expect(await pending()).toBe(3);
  });

  it('are resent at a rate until a stop or the shutdown, and the next resend continues', async () => {
    const slow = { group, to: 'topic', ratePerSecond: 0.001 } as const;
    const { id } = await api.call('POST resend', slow);
    await inbox.until(1);
    await expect(api.call('POST resend', slow)).rejects.toMatchObject({ code: 'already-running' });
    expect(await api.call('DELETE resend', { id })).toMatchObject({ state: 'stopped', resent: 1, total: 4 });
    await api.call('POST resend', slow);
    await inbox.until(2);
    await fixture.closeConsoles();
    expect(fixture.clock.timerCount).toBe(0);
    api = await fixture.open();
    expect(await resend({})).toMatchObject({ state: 'done', resent: 2, total: 2 });
    expect((await inbox.until(4)).toSorted()).toEqual(['m0', 'm1', 'm2', 'm3']);
  });
});

it('sends a message to the queue of its sharding key, or else to the preferred queue', async () => {
  await api.call('PUT topic', { topic, readQueueNums: 8, writeQueueNums: 8 });
  const producer = client.producer({ group: 'shop' });
  await producer.start();
  const preferredQueue = { brokerName: 'broker-a', queueId: 7 };
  const send = async (properties: Record<string, string>) =>
    (await api.call('POST message', { topic, body: 'x', properties, preferredQueue })).place!;
  for (const [name, shardingKey] of Object.entries({ queueKey: 'a', __SHARDINGKEY: 'b' })) {
    const { queue } = await producer.send({ topic, body: 'x' }, { shardingKey });
    const place = await send({ [name]: shardingKey });
    expect(place).toMatchObject(queue);
    const { properties } = await api.call('GET message', place);
    expect(properties.filter(([, value]) => value === shardingKey)).toEqual([[name, shardingKey]]);
  }
  expect(await send({})).toMatchObject(preferredQueue);
});
