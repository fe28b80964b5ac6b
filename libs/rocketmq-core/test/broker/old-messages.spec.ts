import { nextMillisecond } from '../../testing/eventually.js';
import { SlowReadFileSystem } from '../../testing/slow-read-file-system.js';
import {
  ConsumerSendMsgBack,
  decodeConsumeStats,
  decodeConsumeStatsList,
  decodeKVTable,
  decodeQueryConsumeQueueResponseBody,
  decodeQueryConsumeTimeSpanBody,
  decodeRecord,
  decodeRecords,
  decodeResetOffsetBody,
  decodeTopicStatsTable,
  EndTransaction,
  GetBrokerConsumeStats,
  GetBrokerRuntimeInfo,
  GetConsumeStats,
  GetEarliestMsgStoretime,
  GetMinOffset,
  GetTopicStatsInfo,
  InvokeBrokerToResetOffset,
  parseOffsetMessageId,
  printProperties,
  QueryConsumeQueue,
  QueryConsumerOffset,
  QueryConsumeTimeSpan,
  QueryMessage,
  ResponseCode,
  SearchOffsetByTimestamp,
  SysFlag,
  UpdateConsumerOffset,
  ViewMessageById,
  type MessageExt,
} from '../../src/protocol/index.js';
import { BrokerFixture, subscriptionTo, type TestClient } from './broker-fixture.js';

const fixture = new BrokerFixture();
const files = new SlowReadFileSystem();
const position = { topic: 'Old', queueId: 0 };
const COMMITTED = 2;
let client: TestClient;
let old: readonly MessageExt[];
let half: { readonly queueOffset: number; readonly physicalOffset: number };
/** Synchronous reads of bytes that were there before the broker was started. */
const coldReads: string[] = [];

const placeOf = (messageId = '') => parseOffsetMessageId(messageId)?.physicalOffset ?? -1;

/** Behind the last byte of each file that holds messages, or leads to them. */
function usedSizes(): ReadonlyMap<string, number> {
  const sizes = new Map<string, number>();
  const look = (path: string): void => {
    const names = files.listSync(path);
    for (const name of names) look(`${path}/${name}`);
    if (names.length > 0) return;
    const bytes = files.readFileSync(path) ?? Buffer.alloc(0);
    sizes.set(path, bytes.findLastIndex((byte) => byte !== 0) + 1);
  };
  for (const folder of ['commitlog', 'consumequeue']) look(`${fixture.root}/${folder}`);
  return sizes;
}

beforeAll(async () => {
  await fixture.start({}, { files });
  client = fixture.client('admin');
  for (const body of ['a', 'b', 'c', 'd', 'e']) {
    await client.send('Old', body, { properties: printProperties(new Map([['KEYS', `key-${body}`]])) });
  }
  const prepared = printProperties(new Map(Object.entries({ TRAN_MSG: 'true', PGROUP: 'P', UNIQ_KEY: 'u' })));
  const { header } = await client.send('Old', 'half', { sysFlag: SysFlag.TRANSACTION_PREPARED, properties: prepared });
  half = { queueOffset: header.queueOffset ?? -1, physicalOffset: placeOf(header.msgId) };
  old = decodeRecords((await client.pull('Old', 0)).body ?? Buffer.alloc(0));
  await client.subscribe('G', subscriptionTo('Old'));
  await client.call(UpdateConsumerOffset, { ...position, consumerGroup: 'G', commitOffset: COMMITTED });
  await nextMillisecond();
  await fixture.stop();
  const sizes = usedSizes();
  await fixture.start({}, { files });
  // Where a queue begins is looked up once after a start.
  for (let queueId = 0; queueId < 4; queueId += 1) await client.call(GetMinOffset, { topic: 'Old', queueId });
  files.onReadSync = (path, from) => {
    if (from < (sizes.get(path) ?? 0)) coldReads.push(`${path} at ${from}`);
  };
});
afterEach(() => expect(coldReads.splice(0)).toEqual([]));
afterAll(() => fixture.close());

const stored = (queueOffset: number) => old[queueOffset]?.storeTimestamp;

describe('old messages are not read synchronously', () => {
  it('for a message by its offset and out of its queue', async () => {
    const offset = old[1]?.physicalOffset ?? -1;
    const { body } = await client.call(ViewMessageById, { offset });
    expect(decodeRecord(body ?? Buffer.alloc(0)).body.toString()).toBe('b');
    const entries = await client.call(QueryConsumeQueue, { ...position, index: 1, count: 2, consumerGroup: 'G' });
    const places = decodeQueryConsumeQueueResponseBody(entries.body).queueData?.map(({ physicOffset }) => physicOffset);
    expect(places).toEqual(old.slice(1, 3).map(({ physicalOffset }) => physicalOffset));
  });

  it('except for the one small read with which a query tries the page cache', async () => {
    const query = { topic: 'Old', key: 'key-c', maxNum: 8, beginTimestamp: 0, endTimestamp: Date.now() + 1000 };
    const found = await client.call(QueryMessage, query);
    expect(decodeRecords(found.body ?? Buffer.alloc(0)).map((message) => message.body.toString())).toEqual(['c']);
    expect(coldReads.splice(0).length).toBeLessThanOrEqual(1);
  });

  it('for the times of a queue', async () => {
    const timestamp = stored(0) ?? -1;
    expect((await client.call(SearchOffsetByTimestamp, { ...position, timestamp })).header.offset).toBe(0);
    expect((await client.call(SearchOffsetByTimestamp, { ...position, timestamp: Date.now() + 1000 })).header.offset).toBe(old.length);
    expect((await client.call(GetEarliestMsgStoretime, position)).header.timestamp).toBe(stored(0));
    const { offsetTable } = decodeTopicStatsTable((await client.call(GetTopicStatsInfo, { topic: 'Old' })).body);
    const first = [...offsetTable].find(([{ queueId }]) => queueId === 0)?.[1];
    expect(first).toEqual({ minOffset: 0, maxOffset: old.length, lastUpdateTimestamp: stored(old.length - 1) });
  });

  it('for how far a group is', async () => {
    const expected = { brokerOffset: old.length, consumerOffset: COMMITTED, lastTimestamp: stored(COMMITTED - 1) };
    const one = decodeConsumeStats((await client.call(GetConsumeStats, { consumerGroup: 'G', topic: 'Old' })).body);
    expect([...one.offsetTable].find(([{ queueId }]) => queueId === 0)?.[1]).toMatchObject(expected);
    const all = decodeConsumeStatsList((await client.call(GetBrokerConsumeStats, { isOrder: false })).body);
    const [ofGroup] = all.consumeStatsList.flatMap((groups) => [...groups].flatMap(([group, stats]) => (group === 'G' ? stats : [])));
    expect([...(ofGroup?.offsetTable ?? [])].find(([{ queueId }]) => queueId === 0)?.[1]).toMatchObject(expected);
    const { body } = await client.call(QueryConsumeTimeSpan, { topic: 'Old', group: 'G' });
    const span = decodeQueryConsumeTimeSpanBody(body).consumeTimeSpanSet.find(({ messageQueue }) => messageQueue?.queueId === 0);
    const times = { minTimeStamp: stored(0), maxTimeStamp: stored(old.length - 1), consumeTimeStamp: stored(COMMITTED - 1) };
    expect(span).toMatchObject(times);
    expect((await client.call(QueryConsumerOffset, { ...position, consumerGroup: 'New' })).header.offset).toBe(0);
  });

  it('for what the broker describes itself', async () => {
    const metrics = await fixture.broker.metrics();
    const valueOf = (name: string) => metrics.find((metric) => metric.name === `rocketmq_${name}`)?.samples[0]?.value;
    expect(valueOf('consumer_lag_messages')).toBe(old.length - COMMITTED);
    expect(valueOf('consumer_lag_latency_milliseconds')).toBeGreaterThan(0);
    expect(valueOf('storage_message_reserve_time_milliseconds')).toBeGreaterThan(0);
    const { table } = decodeKVTable((await client.call(GetBrokerRuntimeInfo, {})).body);
    expect(table.get('earliestMessageTimeStamp')).toBe(String(stored(0)));
  });

  it('for a message that is sent back, except for one small read that tries the page cache', async () => {
    const offset = old[3]?.physicalOffset ?? -1;
    const sentBack = await client.call(ConsumerSendMsgBack, { offset, group: 'G', delayLevel: -1, originTopic: 'Old' });
    expect(sentBack.code).toBe(ResponseCode.SUCCESS);
    const [dead] = decodeRecords((await client.pull('%DLQ%G', 0)).body ?? Buffer.alloc(0));
    expect(dead?.body.toString()).toBe('d');
    expect(coldReads.splice(0).length).toBeLessThanOrEqual(1);
  });

  it('for the end of a transaction', async () => {
    const { queueOffset: tranStateTableOffset, physicalOffset: commitLogOffset } = half;
    const header = { producerGroup: 'P', tranStateTableOffset, commitLogOffset, msgId: 'u', fromTransactionCheck: true };
    const end = () => client.call(EndTransaction, { ...header, commitOrRollback: SysFlag.TRANSACTION_COMMIT });
    // Both look the half up before either has ended it.
    const ends = await Promise.all([end(), end()]);
    expect(ends.map(({ code }) => code)).toEqual([ResponseCode.SUCCESS, ResponseCode.SUCCESS]);
    const { body } = await client.pull('Old', old.length);
    expect(decodeRecords(body ?? Buffer.alloc(0)).map((message) => message.body.toString())).toEqual(['half']);
  });

  it('for a reset by time', async () => {
    const header = { group: 'G', topic: 'Old', timestamp: stored(0) ?? -1, isForce: true };
    const { body } = await client.call(InvokeBrokerToResetOffset, { ...header, queueId: 0 });
    expect([...decodeResetOffsetBody(body).offsetTable].map(([, offset]) => offset)).toEqual([0]);
  });
});
