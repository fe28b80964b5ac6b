import { readFileSync, writeFileSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import {
  CloneGroupOffset,
  decodeConsumerOffsetSerializeWrapper,
  decodeRecords,
  decodeSubscriptionGroupConfig,
  decodeTopicConfigAndQueueMapping,
  DeleteSubscriptiongroup,
  DeleteTopicInBroker,
  encodeSubscriptionGroupConfig,
  GetMaxOffset,
  GetSubscriptiongroupConfig,
  GetTopicConfig,
  InvokeBrokerToResetOffset,
  QueryConsumerOffset,
  ResponseCode,
  UpdateAndCreateSubscriptiongroup,
  UpdateAndCreateTopic,
  UpdateAndGetGroupForbidden,
  UpdateConsumerOffset,
} from '../../src/protocol/index.js';
import { withoutChecksum } from '../../testing/disk-pictures.js';
import { FakeClock, freeListenPort, MemoryFileSystem, SeededRandom } from '../../testing/index.js';
import { BrokerFixture, subscriptionTo, TestClient } from './broker-fixture.js';

let fixture: BrokerFixture;
beforeEach(() => {
  fixture = new BrokerFixture();
});
afterEach(() => fixture.close());

const configFile = (name: string) => join(fixture.root, 'config', name);
const textOf = (name: string) => readFileSync(configFile(name), 'utf8');

const topicHeader = (topic: string, more: { attributes?: string } = {}) => ({
  topic,
  defaultTopic: 'TBW102',
  readQueueNums: 2,
  writeQueueNums: 2,
  perm: 6,
  topicFilterType: 'SINGLE_TAG',
  order: false,
  ...more,
});

describe('a restart', () => {
  it('keeps messages, topics, groups and offsets', async () => {
    await fixture.start();
    const client = fixture.client();
    await client.call(UpdateAndCreateTopic, topicHeader('Made', { attributes: '+message.type=NORMAL' }));
    const group = { ...groupConfig('Careful'), retryMaxTimes: 3 };
    await client.call(UpdateAndCreateSubscriptiongroup, {}, { body: encodeSubscriptionGroupConfig(group) });
    await client.call(UpdateAndGetGroupForbidden, { group: 'Careful', topic: 'Made', readable: false });
    for (const body of ['a', 'b', 'c']) await client.send('Auto', body);
    await client.subscribe('G', subscriptionTo('Auto'));
    await client.call(UpdateConsumerOffset, { consumerGroup: 'G', topic: 'Auto', queueId: 0, commitOffset: 2 });
    await fixture.stop();

    await fixture.start();
    const later = fixture.client();
    const pulled = await later.pull('Auto', 0);
    expect(decodeRecords(pulled.body ?? Buffer.alloc(0)).map(({ body }) => body.toString())).toEqual(['a', 'b', 'c']);
    expect(await later.call(QueryConsumerOffset, { consumerGroup: 'G', topic: 'Auto', queueId: 0 })).toMatchObject({
      header: { offset: 2 },
    });
    const made = decodeTopicConfigAndQueueMapping((await later.call(GetTopicConfig, { topic: 'Made' })).body);
    expect(made).toMatchObject({ readQueueNums: 2, perm: 6 });
    expect(made.attributes.get('message.type')).toBe('NORMAL');
    const kept = decodeSubscriptionGroupConfig((await later.call(GetSubscriptiongroupConfig, { group: 'Careful' })).body);
    expect(kept.retryMaxTimes).toBe(3);
    expect(textOf('subscriptionGroup.json')).toContain('"forbiddenTable":{\n\t\t"Careful":{\n\t\t\t"Made":4');
    const next = await later.send('Auto', 'd');
    expect(next.header.queueOffset).toBe(3);
  });

  it('finds no offsets of a topic that was deleted, not even after a kill', async () => {
    await fixture.start();
    await fixture.client().subscribe('G', subscriptionTo('Deleted'));
    for (const topic of ['Deleted', 'Kept']) {
      await fixture.client().send(topic, 'a');
      const header = { consumerGroup: 'G', topic, queueId: 0, commitOffset: 1 };
      expect((await fixture.client().call(UpdateConsumerOffset, header)).code).toBe(ResponseCode.SUCCESS);
    }
    await fixture.stop();
    expect(textOf('consumerOffset.json')).toContain('Deleted@G');

    await fixture.start();
    expect((await fixture.client().call(DeleteTopicInBroker, { topic: 'Deleted' })).code).toBe(ResponseCode.SUCCESS);
    expect(textOf('consumerOffset.json')).not.toContain('Deleted@G');
    expect(textOf('consumerOffset.json')).toContain('Kept@G');
  });

  it.each<[string, (client: TestClient) => Promise<unknown>, object]>([
    ['a reset', (client) => client.call(InvokeBrokerToResetOffset, { topic: 'T', group: 'G', timestamp: 0, isForce: true }), { 'T@G': 0 }],
    ['a copy', (client) => client.call(CloneGroupOffset, { srcGroup: 'G', destGroup: 'H' }), { 'T@G': 1, 'T@H': 1 }],
    ['the deletion of a group', (client) => client.call(DeleteSubscriptiongroup, { groupName: 'G', cleanOffset: true }), {}],
  ])('finds the offsets as %s has left them, also after a kill', async (_, change, expected) => {
    await fixture.start();
    await fixture.client().send('T', 'a');
    await fixture.client().subscribe('G', subscriptionTo('T'));
    await fixture.client().call(UpdateConsumerOffset, { consumerGroup: 'G', topic: 'T', queueId: 0, commitOffset: 1 });
    await fixture.stop();

    await fixture.start();
    expect(await change(fixture.client())).toMatchObject({ code: ResponseCode.SUCCESS });
    const { offsetTable } = decodeConsumerOffsetSerializeWrapper(textOf('consumerOffset.json'));
    expect(Object.fromEntries([...offsetTable].map(([key, queues]) => [key, queues.get(0)]))).toEqual(expected);
  });

  const groupConfig = (groupName: string) => ({
    attributes: new Map<string, string>(),
    brokerId: 0,
    consumeBroadcastEnable: true,
    consumeEnable: true,
    consumeFromMinEnable: true,
    consumeMessageOrderly: false,
    consumeTimeoutMinute: 15,
    groupName,
    groupRetryPolicy: { type: 'CUSTOMIZED' as const },
    groupSysFlag: 0,
    notifyConsumerIdsChangedEnable: true,
    retryMaxTimes: 16,
    retryQueueNums: 1,
    whichBrokerWhenConsumeSlowly: 1,
  });

  it('keeps what another release has written into the files', async () => {
    await fixture.start();
    await fixture.client().call(UpdateAndCreateTopic, topicHeader('Made'));
    await fixture.stop();
    const text = withoutChecksum(textOf('topics.json'));
    writeFileSync(configFile('topics.json'), text.replace(/("Made":\{\s*"attributes":\{)/, '$1"lite.future":"yes"'));
    await fixture.start();
    await fixture.client().call(UpdateAndCreateTopic, topicHeader('Other'));
    expect(textOf('topics.json')).toContain('"lite.future":"yes"');
  });

  it('uses the backup of a table with a wrong checksum, and keeps the damaged file', async () => {
    await fixture.start();
    for (const topic of ['First', 'Second']) await fixture.client().call(UpdateAndCreateTopic, topicHeader(topic));
    await fixture.stop();
    writeFileSync(configFile('topics.json'), textOf('topics.json').replace('"First"', '"Firsu"'));
    await fixture.start();
    expect((await fixture.client().call(GetTopicConfig, { topic: 'First' })).code).toBe(ResponseCode.SUCCESS);
    expect(textOf('topics.json.damaged')).toContain('Firsu');
  });

  it('uses the backup of a file that a crash has emptied', async () => {
    await fixture.start();
    const client = fixture.client();
    await client.call(UpdateAndCreateTopic, topicHeader('First'));
    await client.call(UpdateAndCreateTopic, topicHeader('Second'));
    await fixture.stop();
    truncateSync(configFile('topics.json'));
    await fixture.start();
    const later = fixture.client();
    expect((await later.call(GetTopicConfig, { topic: 'First' })).code).toBe(ResponseCode.SUCCESS);
  });

  it('does not start with an empty table where a file and its backup cannot be read, and lets go of the store', async () => {
    await fixture.start();
    const client = fixture.client();
    await client.call(UpdateAndCreateTopic, topicHeader('First'));
    await client.call(UpdateAndCreateTopic, topicHeader('Second'));
    await fixture.stop();
    const good = textOf('topics.json');
    for (const name of ['topics.json', 'topics.json.bak']) writeFileSync(configFile(name), '{"topicConfigTable":');
    await expect(fixture.start()).rejects.toThrow('topics.json');
    writeFileSync(configFile('topics.json'), good);
    await fixture.start();
  });

  it('leaves out names that would become folders', async () => {
    await fixture.start();
    await fixture.client().call(UpdateAndCreateTopic, topicHeader('Honest'));
    await fixture.stop();
    writeFileSync(configFile('topics.json'), withoutChecksum(textOf('topics.json')).replaceAll('"Honest"', '"../../Honest"'));
    await fixture.start();
    const answer = await fixture.client().call(GetTopicConfig, { topic: '../../Honest' });
    expect(answer.code).toBe(ResponseCode.TOPIC_NOT_EXIST);
  });
});

describe('a power cut', () => {
  it('finds the first offset of a group after a power cut that directly follows its commit', async () => {
    const clock = new FakeClock();
    const files = new MemoryFileSystem();
    const settings = { storePathRootDir: '/store' };
    await clock.until(fixture.start(settings, { clock, files }));
    const client = fixture.client();
    const group = { consumerGroup: 'G', topic: 'Auto', queueId: 0 };
    await client.subscribe('G', subscriptionTo('Auto'));
    for (const body of ['a', 'b', 'c']) await client.send('Auto', body);
    await client.call(UpdateConsumerOffset, { ...group, commitOffset: 2 });
    const after = files.picture('nothing', new SeededRandom(1));
    await clock.until(fixture.stop());

    await clock.until(fixture.start(settings, { clock, files: after }));
    expect(await fixture.client().call(QueryConsumerOffset, group)).toMatchObject({ header: { offset: 2 } });
    await clock.until(fixture.stop());
  });

  it('answers the first commit of a group in time although its disk has stalled', async () => {
    const clock = new FakeClock();
    const files = new MemoryFileSystem();
    await clock.until(fixture.start({ storePathRootDir: '/store' }, { clock, files }));
    const client = fixture.client();
    const group = { consumerGroup: 'G', topic: 'Auto', queueId: 0 };
    await client.subscribe('G', subscriptionTo('Auto'));
    await client.send('Auto', 'a');
    const release = files.holdSyncs();
    const committed = client.call(UpdateConsumerOffset, { ...group, commitOffset: 1 });
    // Requests of one connection arrive in order.
    expect(await client.call(QueryConsumerOffset, group)).toMatchObject({ header: { offset: 1 } });
    await clock.advance(2000);
    expect(await committed).toMatchObject({ code: ResponseCode.SUCCESS });
    release();
    await clock.until(fixture.stop());
  });

  it('leaves no offset ahead of the messages that it counts', async () => {
    const clock = new FakeClock();
    const files = new MemoryFileSystem();
    const settings = { storePathRootDir: '/store', flushIntervalCommitLog: 3_600_000 };
    await clock.until(fixture.start(settings, { clock, files }));
    const client = fixture.client();
    const group = { consumerGroup: 'G', topic: 'Auto', queueId: 0 };
    await client.subscribe('G', subscriptionTo('Auto'));
    for (const body of ['a', 'b', 'c']) await client.send('Auto', body);
    await client.call(UpdateConsumerOffset, { ...group, commitOffset: 3 });
    await clock.advance(5000);
    const after = files.picture('nothing', new SeededRandom(1));
    await clock.until(fixture.stop());

    await clock.until(fixture.start(settings, { clock, files: after }));
    const offset = await fixture.client().call(QueryConsumerOffset, group);
    const end = await fixture.client().call(GetMaxOffset, { topic: 'Auto', queueId: 0 });
    expect([offset.header.offset, end.header.offset]).toEqual([3, 3]);
    await clock.until(fixture.stop());
  });
});

describe('a broker', () => {
  it('refuses an address that others reach unless that is wanted', async () => {
    await expect(fixture.start({ bindAddress: '0.0.0.0' })).rejects.toThrow('allowAnonymous=true');
    await fixture.start({ bindAddress: '0.0.0.0', allowAnonymous: true, brokerIP1: '127.0.0.1' });
    expect(fixture.broker.address).toMatch(/^127\.0\.0\.1:\d+$/);
  });

  it('refuses names that cannot be topics', async () => {
    await expect(fixture.start({ brokerName: 'no/name' })).rejects.toThrow('brokerName');
    await expect(fixture.start({ brokerIP1: '10.0.7' })).rejects.toThrow('brokerIP1');
  });

  it('refuses an unknown role also when an application asks for it in code', async () => {
    await expect(fixture.start({ brokerRole: 'LEADER' as 'SLAVE' })).rejects.toThrow(
      'brokerRole=LEADER is invalid: expected one of ASYNC_MASTER',
    );
  });

  it('does not share its store', async () => {
    await fixture.start();
    const other = new BrokerFixture();
    await expect(other.start({ storePathRootDir: fixture.root })).rejects.toThrow('locked');
    await other.close();
  });

  it('is up between start and stop', async () => {
    const broker = await fixture.start();
    expect(broker.health()).toEqual({ status: 'up' });
    await Promise.all([broker.stop(1000), broker.stop(1000)]);
    expect(broker.health()).toMatchObject({ status: 'down' });
  });

  it('serves everything but what waits on its VIP port', async () => {
    const listenPort = await freeListenPort();
    await fixture.start({ listenPort });
    const vip = new TestClient(() => `127.0.0.1:${listenPort - 2}`, 'vip');
    expect((await vip.send('BenchmarkTest', 'x')).code).toBe(ResponseCode.SUCCESS);
    expect((await vip.pull('BenchmarkTest', 0)).code).toBe(ResponseCode.REQUEST_CODE_NOT_SUPPORTED);
    expect((await fixture.client().pull('BenchmarkTest', 0)).code).toBe(ResponseCode.SUCCESS);
    await vip.close();
  });
});
