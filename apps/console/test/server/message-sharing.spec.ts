import type { AdminClient, ClientInstance, ReceivedMessage } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { jsonRows } from '../cli/terminal.js';
import type { ApiClient } from './api-client.js';
import { ConsoleFixture } from './console-fixture.js';

describe.each([
  ['_', false],
  ['+', true],
])('a group that shares messages, with retries in %%RETRY%%group%stopic', (separator, enableRetryTopicV2) => {
  const retries = `%RETRY%render${separator}jobs`;
  let fixture: ConsoleFixture;
  let client: ClientInstance;
  let admin: AdminClient;
  let api: ApiClient;
  let held: ReceivedMessage;
  let failed: ReceivedMessage;

  const rocketmq = (line: string) => jsonRows(line, { env: { NAMESRV_ADDR: fixture.cluster.namesrvAddr } });

  // Of five messages, one waits for its retry, one is in flight, and three are not delivered yet.
  beforeAll(async () => {
    fixture = await ConsoleFixture.start(['broker-a'], { enableRetryTopicV2 });
    client = await fixture.cluster.client();
    admin = client.admin();
    await admin.topics.createOrUpdate({ topic: 'jobs', readQueueNums: 1, writeQueueNums: 1 });
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    for (let job = 0; job < 5; job++) await producer.send({ topic: 'jobs', body: String(job) });
    const subscriptions = new Map([['jobs', '*']]);
    const consumer = client.simpleConsumer({
      group: 'render',
      subscriptions,
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      invisibleTimeMs: 3_600_000,
    });
    await consumer.start();
    await eventually(async () => (await admin.groups.lag('render', 'jobs')) === 5);
    [failed, held] = (await consumer.receive({ maxMessages: 2 })) as [ReceivedMessage, ReceivedMessage];
    await consumer.changeInvisibleTime(failed, 0);
    await eventually(async () => (await admin.groups.lag('render', 'jobs')) === 4 && (await admin.groups.retryLag('render', 'jobs')) === 1);
    api = await fixture.open();
  });

  afterAll(() => fixture.stop());

  it('has its lag, its messages in flight and its retries in the console', async () => {
    expect(await api.call('GET group', { group: 'render' })).toMatchObject({
      lag: 5,
      inFlight: 1,
      retries: 1,
      queues: [
        { topic: retries, lag: 1, inFlight: 0, isShared: true },
        { topic: 'jobs', lag: 4, inFlight: 1, isShared: true },
      ],
    });
    const { groups } = await api.call('GET groups', {});
    expect(groups.filter(({ system }) => !system)).toMatchObject([{ group: 'render', lag: 5, topics: ['jobs'] }]);
    expect(await api.call('GET topic', { topic: retries })).toMatchObject({ kind: 'retry', messages: 1, groups: ['render'] });
  });

  it('is one group in consumerProgress', async () => {
    expect(await rocketmq('consumerProgress')).toMatchObject([{ group: 'render', consumers: 1, type: 'POP', lag: 5 }]);
    expect(await rocketmq('consumerProgress -g render')).toMatchObject([{ lag: 5, inflight: 1 }]);
  });

  it('shows which message it has retried', async () => {
    expect(await admin.messages.consumption(failed)).toMatchObject([{ group: 'render', state: 'retried', retries: 1 }]);
    expect(await admin.messages.consumption(held)).toMatchObject([{ group: 'render', state: 'pending' }]);
  });

  it('holds up a drain with its retries', async () => {
    await admin.offsets.reset('render', 'jobs');
    const waiting = new AbortController();
    const onWait = (what: string) => what.includes('render') && waiting.abort();
    const drained = admin.procedures.drain('broker-a', { settleMs: 0, onWait, signal: waiting.signal });
    await expect(drained).rejects.toThrow('1 message that group render has not consumed');
  });

  it('loses its retry topic with deleteSubGroup -c', async () => {
    await rocketmq('deleteSubGroup -c DefaultCluster -g render -r true --force');
    expect(await admin.topics.config(retries, fixture.cluster.broker().address)).toBeUndefined();
  });
});

describe('a group that shares messages and keeps failing', () => {
  let fixture: ConsoleFixture;
  beforeAll(async () => {
    fixture = await ConsoleFixture.start(['broker-a']);
  });
  afterAll(() => fixture.stop());

  it('has its paused retries listed with their next attempt, and not those that have succeeded', async () => {
    const client = await fixture.cluster.client();
    await client.admin().topics.createOrUpdate({ topic: 'jobs', readQueueNums: 1, writeQueueNums: 1 });
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    for (const body of ['a', 'b', 'c']) await producer.send({ topic: 'jobs', body });
    const consumer = client.simpleConsumer({
      group: 'render',
      subscriptions: new Map([['jobs', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    });
    await consumer.start();
    const receiveAll = async () => {
      const messages: ReceivedMessage[] = [];
      while (messages.length < 3) messages.push(...(await consumer.receive({ maxMessages: 3 })));
      return messages;
    };
    for (const message of await receiveAll()) await consumer.changeInvisibleTime(message, 0);
    const [paused, ...succeeded] = await receiveAll();
    await consumer.changeInvisibleTime(paused!, 3_600_000);
    for (const message of succeeded) await consumer.ack(message);

    const api = await fixture.open();
    expect((await api.call('GET failures')).groups).toEqual([{ group: 'render', retrying: 1, deadLetters: 0 }]);
    const { messages } = await api.call('GET retries', { group: 'render' });
    expect(messages).toMatchObject([{ messageId: paused!.messageId, topic: 'jobs', reconsumeTimes: 2 }]);
    expect(messages[0]!.dueAt).toBeGreaterThanOrEqual(messages[0]!.storedAt + 3_600_000);
  });
});
