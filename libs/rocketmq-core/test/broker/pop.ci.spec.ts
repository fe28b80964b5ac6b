import type { BrokerConfig } from '../../src/broker/index.js';
import {
  ConsumerSendMsgBack,
  decodeRecords,
  DeleteTopicInBroker,
  encodeBatchBody,
  GetTopicConfig,
  InvokeBrokerToResetOffset,
  Notification,
  PeekMessage,
  printProperties,
  ResponseCode,
  SendBatchMessage,
  UnregisterClient,
  UpdateAndCreateSubscriptiongroup,
  UpdateConsumerOffset,
} from '../../src/protocol/index.js';
import { eventually } from '../../testing/eventually.js';
import { BrokerFixture, subscriptionTo } from './broker-fixture.js';
import { LONG_MS, PopClient, type PoppedMessage } from './pop-client.js';
import { itFinds } from './pop-faults.js';

type Three = [PoppedMessage, PoppedMessage, PoppedMessage];

let fixture: BrokerFixture;
let consumer: PopClient;
let warnings: string[];

async function start(config: Partial<BrokerConfig> = {}, queues = 1, attributes = ''): Promise<void> {
  await fixture.start(config, { logger: { log: (level, message) => void (level === 'warn' && warnings.push(message)) } });
  consumer = new PopClient(fixture.client());
  await consumer.createTopic(queues, attributes);
}

const having = (properties: Record<string, string>) => ({ properties: printProperties(new Map(Object.entries(properties))) });
const maxPhysicalOffset = async () => (await consumer.client.send('Other', '')).header.msgId?.slice(-16);
const figure = async (name: string, topic?: string) =>
  (await fixture.broker.metrics())
    .find((metric) => metric.name === `rocketmq_${name}`)
    ?.samples.find(({ labels }) => labels.get('topic') === topic)?.value;

async function deadLetters(): Promise<string[]> {
  const reader = new PopClient(fixture.client(), '%DLQ%G', 'Reader');
  while ((await reader.client.call(GetTopicConfig, { topic: reader.topic })).code !== 0);
  return (await reader.pop({ pollTime: 5000 })).map(({ text, properties }) => `${text} of ${properties.get('DLQ_ORIGIN_TOPIC')}`);
}

beforeEach(() => {
  fixture = new BrokerFixture();
  warnings = [];
});
afterEach(() => fixture.close());

describe('POP', () => {
  it('hands each message out once, and commits the lowest that is not acknowledged', async () => {
    await start();
    await consumer.send(['a', 'b', 'c', 'd']);
    const [a, b, c] = (await consumer.pop({ maxMsgNums: 3 })) as Three;
    expect([a.text, b.text, c.text]).toEqual(['a', 'b', 'c']);
    expect([await consumer.ack(b), await consumer.ack(b)]).toEqual([0, 0]);
    expect(await consumer.progress()).toEqual({ floor: 0, cursor: 3 });
    const figures = ['lag', 'inflight', 'ready'].map((name) => figure(`consumer_${name}_messages`, 'T'));
    expect(await Promise.all(figures)).toEqual([3, 2, 1]);
    await consumer.batchAck([a, c]);
    expect(await consumer.progress()).toEqual({ floor: 3, cursor: 3 });
    expect([await consumer.texts(), await consumer.texts()]).toEqual([['d'], []]);
  });

  it('appends nothing for messages that are renewed and acknowledged', async () => {
    await start();
    await consumer.send(['a']);
    const offsetOf = async () => Number.parseInt((await maxPhysicalOffset()) ?? '', 16);
    const [first, second] = [await offsetOf(), await offsetOf()];
    const message = await consumer.next();
    await consumer.change(message, LONG_MS);
    await consumer.ack(message);
    expect((await offsetOf()) - second).toBe(second - first);
  });

  it('reads all queues or one, within the size of a pull', async () => {
    await start({ maxTransferBytesOnMessageInMemory: 3000 }, 3);
    for (const queueId of [0, 1, 2]) await consumer.send([`${queueId}`], { queueId });
    expect(await consumer.texts({ queueId: 1 })).toEqual(['1']);
    expect((await consumer.texts()).sort()).toEqual(['0', '2']);
    for (const queueId of [0, 1, 2]) await consumer.send(['x'.repeat(4000)], { queueId });
    expect(await consumer.pop()).toHaveLength(1);
  });

  it('filters by tag and by SQL92, also across a stretch that one read does not cover', async () => {
    await start({ maxFilterMessageSize: 40 });
    await consumer.send(['1', '2', '3', '4', '5', '6'], having({ TAGS: 'A' }));
    await consumer.send(['b'], having({ TAGS: 'B' }));
    const message = await consumer.next({ expType: 'TAG', exp: 'B', maxMsgNums: 1 });
    expect([message.text, await consumer.progress()]).toEqual(['b', { floor: 6, cursor: 7 }]);
    for (const size of ['1', '9']) await consumer.send([size], having({ size }));
    expect(await consumer.texts({ expType: 'SQL92', exp: 'size > 5' })).toEqual(['9']);
  });

  it('begins at the last message when asked to, but at the start of a queue that is added later', async () => {
    await start({ initPopOffsetByCheckMsgInMem: false });
    await consumer.send(['a', 'b', 'c']);
    expect(await consumer.texts({ initMode: 1 })).toEqual(['c']);
    await consumer.createTopic(2);
    await consumer.send(['d', 'e'], { queueId: 1 });
    expect(await consumer.texts({ initMode: 1 })).toEqual(['d', 'e']);
  });

  it('reads the highest priority first', async () => {
    await start({}, 3, '+message.type=PRIORITY');
    for (const level of ['0', '2', '1']) await consumer.send([level, level], having({ _SYS_MSG_PRIORITY_: level }));
    expect(await consumer.texts({ maxMsgNums: 5 })).toEqual(['2', '2', '1', '1', '0']);
  });

  it('hands out the messages of a batch to a BatchCQ topic one by one', async () => {
    await start({}, 1, '+queue.type=BatchCQ');
    const body = encodeBatchBody(['a', 'b'].map((text) => ({ flag: 0, body: Buffer.from(text), properties: '' })));
    const header = { producerGroup: 'P', topic: 'T', defaultTopic: 'TBW102', defaultTopicQueueNums: 4, queueId: 0, sysFlag: 0 };
    await consumer.client.call(SendBatchMessage, { ...header, bornTimestamp: 1, flag: 0, batch: true }, { body });
    expect([await consumer.texts({ maxMsgNums: 1 }), await consumer.texts()]).toEqual([['a'], ['b']]);
  });

  it('follows a reset at once, and ignores the handles from before it', async () => {
    await start();
    await consumer.send(['a']);
    const before = await consumer.next();
    const held = consumer.next({ pollTime: 9000 });
    await consumer.untilHeld(1);
    await consumer.client.call(InvokeBrokerToResetOffset, { topic: 'T', group: 'G', timestamp: 0, isForce: true, queueId: 0, offset: 0 });
    const after = await held;
    await consumer.ack({ ...before, extraInfo: before.extraInfo.replace(`${before.popTime}`, `${after.popTime - 1}`) });
    expect([after.text, await consumer.progress()]).toEqual(['a', { floor: 0, cursor: 1 }]);
  });

  itFinds('a commit from elsewhere keeps cursor and leases')(
    'keeps its progress and its leases when a slower member that pulls commits',
    async () => {
      await start();
      await consumer.send(['a', 'b', 'c', 'd']);
      const puller = fixture.client('puller');
      await puller.subscribe('G');
      const progressAfter = async (commitOffset: number) => {
        await puller.call(UpdateConsumerOffset, { ...consumer.names, queueId: 0, commitOffset });
        return consumer.progress();
      };
      const [a, b, c] = (await consumer.pop({ maxMsgNums: 3 })) as Three;
      await consumer.ack(a);
      for (const offset of [0, 1, 2]) expect(await progressAfter(offset)).toEqual({ floor: 1, cursor: 3 });
      expect((await consumer.change(b, LONG_MS)).code).toBe(0);
      await consumer.batchAck([b, c]);
      expect(await progressAfter(2)).toEqual({ floor: 3, cursor: 3 });
      expect(await progressAfter(4)).toEqual({ floor: 4, cursor: 4 });
      expect(await consumer.texts()).toEqual([]);
    },
  );

  it('begins at the start of a queue when the offset of the group is beyond its end', async () => {
    await start();
    await consumer.send(['a']);
    await consumer.client.subscribe('G');
    await fixture.client('admin').call(UpdateConsumerOffset, { ...consumer.names, queueId: 0, commitOffset: 7 });
    expect(await consumer.texts()).toEqual(['a']);
  });
});

describe('a held POP', () => {
  it('gets the next message when it is the oldest, while the others go on waiting', async () => {
    await start();
    const oldest = consumer.next();
    await consumer.untilHeld(1);
    const younger = consumer.next();
    await consumer.untilHeld(2);
    await consumer.send(['a']);
    expect([(await oldest).text, await consumer.heldCount(), await figure('pop_held_requests')]).toEqual(['a', 1, 1]);
    await consumer.send(['b']);
    expect((await younger).text).toBe('b');
  });

  it('of each group gets the message, also when the groups are too many for one turn', async () => {
    await start();
    const held = Array.from({ length: 70 }, (_, at) => new PopClient(consumer.client, 'T', `G${at}`).texts({ pollTime: 9000 }));
    while ((await figure('pop_held_requests')) !== held.length) await consumer.heldCount();
    await consumer.send(['a']);
    expect(await Promise.all(held)).toEqual(held.map(() => ['a']));
  });

  it('ends empty with its time, when its consumer leaves, and at once beyond the limit', async () => {
    await start({ popPollingSize: 1 });
    expect((await consumer.answer({ pollTime: 200 })).code).toBe(ResponseCode.POLLING_TIMEOUT);
    const held = consumer.answer({ pollTime: LONG_MS });
    await consumer.untilHeld(1);
    expect((await consumer.answer({ pollTime: LONG_MS })).code).toBe(ResponseCode.POLLING_FULL);
    await consumer.client.call(UnregisterClient, { clientID: 'client', consumerGroup: 'G' });
    expect((await held).code).toBe(ResponseCode.POLLING_TIMEOUT);
  });

  it('takes no message after its connection has closed', async () => {
    await start();
    const other = new PopClient(fixture.client('other'));
    const held = other.answer({ pollTime: LONG_MS }).catch(() => undefined);
    await consumer.untilHeld(1);
    await Promise.all([other.client.close(), held, consumer.untilHeld(0)]);
    await consumer.send(['a']);
    expect(await consumer.texts()).toEqual(['a']);
  });

  it('is refused when its group may no longer consume', async () => {
    await start();
    const held = consumer.answer({ pollTime: LONG_MS });
    await consumer.untilHeld(1);
    await consumer.client.call(UpdateAndCreateSubscriptiongroup, {}, { body: Buffer.from('{"groupName":"G","consumeEnable":false}') });
    await consumer.send(['a']);
    expect((await held).code).toBe(ResponseCode.NO_PERMISSION);
  });

  it('learns of the deletion of its topic and of the stop of the broker', async () => {
    await start();
    const deleted = consumer.answer({ pollTime: LONG_MS });
    await consumer.untilHeld(1);
    await consumer.client.call(DeleteTopicInBroker, { topic: 'T' });
    expect((await deleted).code).toBe(ResponseCode.TOPIC_NOT_EXIST);
    await consumer.createTopic(1);
    const stopped = consumer.answer({ pollTime: LONG_MS });
    await consumer.untilHeld(1);
    await fixture.stop();
    expect((await stopped).code).toBe(ResponseCode.POLLING_TIMEOUT);
  });

  it('waits while its queue is at the limit, and goes on with the next acknowledgement', async () => {
    await start({ popInflightMessageThreshold: 2 });
    await consumer.send(['a', 'b', 'c', 'd']);
    const [, b] = (await consumer.pop()) as Three;
    const held = consumer.texts({ pollTime: 500 });
    await consumer.untilHeld(1);
    expect([await figure('pop_limited_total'), warnings.filter((line) => line.includes('until it acknowledges')).length]).toEqual([1, 1]);
    await consumer.ack(b);
    expect(await held).toEqual(['c']);
  });

  itFinds('leases have no limit')('gets one message at a time when the broker has twice its limit in flight', async () => {
    await start({ popInflightMessageTotalMax: 2 });
    await consumer.send(['a', 'b', 'c', 'd']);
    await consumer.pop();
    const other = new PopClient(consumer.client, 'T', 'H');
    expect([await other.texts(), await other.texts()]).toEqual([['a'], []]);
  });
});

describe('a message that is not acknowledged', () => {
  it('comes again from the retry topic, and becomes a dead letter after the retries of its group', async () => {
    await start();
    await consumer.client.call(UpdateAndCreateSubscriptiongroup, {}, { body: Buffer.from('{"groupName":"G","retryMaxTimes":2}') });
    await consumer.client.subscribe('G', subscriptionTo('T'));
    await consumer.send(['a']);
    const first = await consumer.next({ invisibleTime: 100 });
    const second = await consumer.next({ invisibleTime: 100 });
    const third = await consumer.next({ invisibleTime: 100 });
    expect([first, second, third].map(({ topic, failures }) => `${topic} ${failures}`)).toEqual(['T 0', '%RETRY%G_T 1', '%RETRY%G_T 2']);
    expect(Object.fromEntries(third.properties)).toMatchObject({ ORIGIN_GROUP: 'G', RETRY_TOPIC: 'T', '1ST_POP_TIME': `${first.popTime}` });
    const held = consumer.pop({ pollTime: 1000 });
    expect([await held, await deadLetters()]).toEqual([[], ['a of T']]);
    while ((await consumer.progress('%RETRY%G_T'))?.floor !== 3);
    expect([await consumer.progress(), await figure('pop_retry_messages_total')]).toEqual([{ floor: 1, cursor: 1 }, 3]);
  });

  it('follows the limit of the request, and is acknowledged in the retry topic of version 2', async () => {
    await start({ enableRetryTopicV2: true });
    await consumer.send(['a', 'b']);
    const [a, b] = (await consumer.pop()) as Three;
    await consumer.change(a, 0);
    const retry = await consumer.next();
    await consumer.batchAck([retry], { r: '2' });
    expect([retry.topic, await consumer.progress(retry.topic)]).toEqual(['%RETRY%G+T', { floor: 1, cursor: 1 }]);
    await consumer.change(b, 0);
    expect([await consumer.pop({ pollTime: 500, maxReconsumeTimes: 0 }), await deadLetters()]).toEqual([[], ['b of T']]);
  });

  itFinds('an acknowledgement counts whatever its popTime')(
    'is acknowledged by any handle of its delivery, and by none of an earlier one',
    async () => {
      await start();
      await consumer.send(['a']);
      const first = await consumer.next();
      await consumer.change(first, 0, true);
      const second = await consumer.next();
      expect([second.topic, second.failures, second.popTime > first.popTime]).toEqual(['T', 0, true]);
      expect([await consumer.ack(first), (await consumer.change(first, 0)).code]).toEqual([0, ResponseCode.NO_MESSAGE]);
      expect(await consumer.progress()).toEqual({ floor: 0, cursor: 1 });
      await consumer.change(second, 2 * LONG_MS);
      await consumer.ack(second);
      expect([await consumer.progress(), (await consumer.change(second, 0)).code]).toEqual([
        { floor: 1, cursor: 1 },
        ResponseCode.NO_MESSAGE,
      ]);
    },
  );

  it('stays invisible for the time that its consumer asks for', async () => {
    await start();
    await consumer.send(['a', 'b']);
    const [a, b] = (await consumer.pop()) as Three;
    await consumer.change(a, 2000);
    await consumer.change(a, LONG_MS);
    await consumer.change(b, 3000);
    expect(await consumer.texts({ pollTime: 9000 })).toEqual(['b']);
  });

  it('reaches only its own group when two retry topics have the same name', async () => {
    await start();
    const [one, two] = [new PopClient(consumer.client, 'B_C', 'A'), new PopClient(consumer.client, 'C', 'A_B')];
    for (const each of [one, two]) {
      await each.send([each.topic]);
      await each.change(await each.next(), 0);
    }
    const retries = [await two.pop({ pollTime: 5000 }), await one.pop({ pollTime: 5000 })].flat();
    expect(retries.map(({ topic, text }) => `${topic} ${text}`)).toEqual(['%RETRY%A_B_C C', '%RETRY%A_B_C B_C']);
  });

  it('avoids the retry topic of a group with the name <group>_<topic>, which also outlives the topic', async () => {
    await start();
    await consumer.client.subscribe('G_T');
    await consumer.send(['a']);
    await consumer.change(await consumer.next(), 0);
    expect((await consumer.next()).topic).toBe('%RETRY%G+T');
    await consumer.client.call(DeleteTopicInBroker, { topic: 'T' });
    const codes = ['%RETRY%G_T', '%RETRY%G+T'].map(async (topic) => (await consumer.client.call(GetTopicConfig, { topic })).code);
    expect(await Promise.all(codes)).toEqual([0, ResponseCode.TOPIC_NOT_EXIST]);
  });

  it('is copied with its own properties when it has no room for more', async () => {
    await start();
    await consumer.send(['a'], having({ filler: 'x'.repeat(32_640) }));
    await consumer.change(await consumer.next(), 0);
    const { text, failures, properties } = await consumer.next();
    expect([text, failures, properties.has('ORIGIN_GROUP')]).toEqual(['a', 1, false]);
  });

  it('moves to the retry topic of its group, with its count and after its pause, when the group pulls again', async () => {
    await start();
    const { client } = consumer;
    await client.subscribe('G', subscriptionTo('T'), subscriptionTo('%RETRY%G'));
    await consumer.send(['pausing', 'waiting']);
    const [pausing, waiting] = (await consumer.pop()) as Three;
    await consumer.change(pausing, 0);
    await consumer.next({ invisibleTime: 3000 });
    await consumer.change(waiting, 0);
    await eventually(async () => (await consumer.progress())?.floor === 2);
    await client.call(UpdateConsumerOffset, { ...consumer.names, queueId: 0, commitOffset: 2 });
    await eventually(async () => (await consumer.progress('%RETRY%G_T'))?.floor === 3);
    const pulled = decodeRecords((await client.pull('%RETRY%G', 0)).body ?? Buffer.alloc(0));
    expect(pulled.map(({ body, reconsumeTimes, properties }) => [body.toString(), reconsumeTimes, properties.get('RETRY_TOPIC')])).toEqual([
      ['waiting', 1, 'T'],
      ['pausing', 2, 'T'],
    ]);
  });

  it('can be made a dead letter by its consumer', async () => {
    await start();
    await consumer.send(['a']);
    await consumer.change(await consumer.next(), 0);
    await consumer.client.call(ConsumerSendMsgBack, { group: 'G', offset: (await consumer.next()).physicalOffset, delayLevel: -1 });
    expect(await deadLetters()).toEqual(['a of T']);
  });
});

describe('an ordered POP', () => {
  const ordered = (attemptId: string, more = {}) => consumer.pop({ order: true, attemptId, maxMsgNums: 3, ...more });
  const shown = (messages: readonly PoppedMessage[]) => messages.map(({ text, failures }) => `${text}${failures}`).join(' ');

  it('blocks its queue for other attempts, and repeats itself for the same one', async () => {
    await start();
    await consumer.send(['a', 'b', 'c', 'd']);
    const lost = (await ordered('one')) as Three;
    expect([shown(await ordered('two')), shown(await ordered('one'))]).toEqual(['', 'a0 b0 c0']);
    const held = ordered('two', { pollTime: 500 });
    await consumer.untilHeld(1);
    for (const message of lost) await consumer.ack(message);
    expect(shown(await held)).toBe('d0');
  });

  it('repeats the open messages in place before new ones, and does not count a suspension', async () => {
    await start();
    await consumer.send(['a', 'b', 'c', 'd']);
    const [a, b, c] = (await ordered('one')) as Three;
    await consumer.ack(b);
    await consumer.change(a, 100);
    await consumer.change(c, 0, true);
    expect(shown(await ordered('two', { pollTime: 5000 }))).toBe('a1 c0');
  });

  it('makes only the first message of a failing batch a dead letter', async () => {
    await start();
    await consumer.send(['a', 'b']);
    const attempts: string[] = [];
    for (const id of ['1', '2', '3']) attempts.push(shown(await ordered(id, { invisibleTime: 100, pollTime: 5000, maxReconsumeTimes: 1 })));
    expect([attempts, await deadLetters()]).toEqual([['a0 b0', 'a1 b1', 'b0'], ['a of T']]);
  });
});

describe('looking without taking', () => {
  const notify = async (more = {}) =>
    (await consumer.client.call(Notification, { ...consumer.names, queueId: -1, pollTime: 0, bornTime: 0, ...more })).header.hasMsg;

  it('peeks at the messages that were not handed out', async () => {
    await start();
    const peek = () => consumer.client.call(PeekMessage, { ...consumer.names, queueId: -1, maxMsgNums: 1 });
    expect((await peek()).code).toBe(ResponseCode.PULL_NOT_FOUND);
    await consumer.send(['a', 'b', 'c']);
    await consumer.pop({ maxMsgNums: 1 });
    const { header, body = Buffer.alloc(0) } = await peek();
    expect([header.restNum, decodeRecords(body).map((record) => record.body.toString())]).toEqual([2, ['b']]);
    expect(await consumer.texts()).toEqual(['b', 'c']);
  });

  it('notifies of a message that the filter and the order let through', async () => {
    await start();
    await consumer.send(['a'], having({ TAGS: 'A' }));
    expect([await notify({ exp: 'B' }), await notify({ exp: 'A' })]).toEqual([false, true]);
    const held = notify({ exp: 'B', pollTime: 5000 });
    while ((await figure('pop_held_requests')) !== 1) await consumer.heldCount();
    await consumer.send(['b'], having({ TAGS: 'B' }));
    expect(await held).toBe(true);
    await consumer.pop({ order: true, attemptId: 'one', maxMsgNums: 1 });
    expect([await notify({ order: true }), await notify({ order: true, attemptId: 'one' })]).toEqual([false, true]);
  });
});
