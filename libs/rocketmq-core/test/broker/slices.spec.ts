import { jest } from '@jest/globals';
import { newTopicConfig } from '../../src/broker/tables/topic-table.js';
import * as protocol from '../../src/protocol/index.js';
import { JsonWriter } from '../../src/protocol/json/json-writer.js';
import { SystemClock } from '../../src/runtime/index.js';
import { ConsumeQueue } from '../../src/store/consume-queue/consume-queue.js';
import { MessageStore } from '../../src/store/index.js';
import { RecoveryProgress } from '../../src/store/recovery-progress.js';
import { TimerWheel } from '../../src/store/timer/timer-wheel.js';
import { eventually, FakeClock, MemoryFileSystem } from '../../testing/index.js';
import { BrokerFixture, subscriptionTo } from './broker-fixture.js';

const TOPICS = 1000;
const QUEUES = 300;
const fixture = new BrokerFixture();
const client = fixture.client();
const files = new MemoryFileSystem();
let onTurn = (): unknown => undefined;

class TurnClock extends SystemClock {
  override nextTurn(callback: () => void): void {
    onTurn();
    super.nextTurn(callback);
  }
}

const start = () =>
  fixture.start(
    { storePathRootDir: '/store', maxHashSlotNum: 64, maxIndexNum: 1024 },
    { files, clock: new TurnClock(), timerWheelSlots: 4000 },
  );

beforeAll(async () => {
  await start();
  const topics = Array.from({ length: TOPICS }, (_, i) => `T${i}`);
  const topicConfigList = [newTopicConfig('Wide', QUEUES), ...topics.map((topic) => newTopicConfig(topic, 1))];
  await client.call(protocol.UpdateAndCreateTopicList, {}, { body: protocol.encodeCreateTopicListRequestBody({ topicConfigList }) });
  await client.subscribe('G', ...topics.map((topic) => subscriptionTo(topic)));
  await Promise.all(
    topics.map((topic) => client.call(protocol.UpdateConsumerOffset, { consumerGroup: 'G', topic, queueId: 0, commitOffset: 0 })),
  );
  for (let queueId = 0; queueId < QUEUES; queueId += 1) await client.send('Wide', 'x', { queueId });
});
afterEach(() => jest.restoreAllMocks());
afterAll(() => fixture.close());

const queueEnds = () => jest.spyOn(MessageStore.prototype, 'maxQueueOffset');
const jsonObjects = () => jest.spyOn(JsonWriter.prototype, 'open');

it.each<[string, () => { mock: { calls: unknown[] } }, () => Promise<unknown>]>([
  ['a scrape', queueEnds, () => fixture.broker.metrics()],
  ['the lag sample', queueEnds, () => client.call(protocol.GetBrokerConsumeStats, { isOrder: false, sumByTopic: true })],
  ['the list of topics', jsonObjects, () => client.call(protocol.GetAllTopicConfig, {})],
  ['a backup', jsonObjects, () => client.call(protocol.BeginBackup, {})],
  [
    'a reset',
    () => jest.spyOn(MessageStore.prototype, 'queueOffsetByTime'),
    () => client.call(protocol.InvokeBrokerToResetOffset, { topic: 'Wide', group: 'G', timestamp: 0, isForce: true }),
  ],
  ['a recovery', () => jest.spyOn(ConsumeQueue.prototype, 'recover'), () => fixture.stop().then(start)],
  [
    'the deletion of a topic',
    () => jest.spyOn(ConsumeQueue.prototype, 'drop'),
    () => client.call(protocol.DeleteTopicInBroker, { topic: 'Wide' }),
  ],
])('%s does at most half of its steps in one slice', async (_, spyOnStep, run) => {
  const { calls } = spyOnStep().mock;
  const totals: number[] = [];
  onTurn = () => totals.push(calls.length);
  await run();
  const slices = [...totals, calls.length].map((total, i) => total - (totals[i - 1] ?? 0));
  expect(calls.length).toBeGreaterThanOrEqual(QUEUES);
  expect(Math.max(...slices)).toBeLessThanOrEqual(calls.length / 2);
});

it('a scrape counts the waiting timer messages by period without reading the wheel, also after a restart', async () => {
  const valuesOf = async (name: string) =>
    (await fixture.broker.metrics()).find((metric) => metric.name === name)?.samples.map(({ value }) => value);
  for (const delay of ['800', '3000', '3000'])
    await client.send('T0', 'x', { properties: protocol.printProperties(new Map([['TIMER_DELAY_SEC', delay]])) });
  await eventually(async () => (await valuesOf('rocketmq_timer_dequeue_lag'))?.[0] === 3);
  const before = await valuesOf('rocketmq_timer_message_snapshot');
  await fixture.stop().then(start);
  const slotAt = jest.spyOn(TimerWheel.prototype, 'slotAt');
  expect(before).toEqual([0, 0, 0, 1, 2, 0, 0, 0]);
  expect(await valuesOf('rocketmq_timer_message_snapshot')).toEqual(before);
  expect(slotAt).not.toHaveBeenCalled();
});

it('a long recovery logs its progress every five seconds', async () => {
  const clock = new FakeClock();
  const lines: unknown[] = [];
  const progress = new RecoveryProgress(clock, { log: (_level, _message, fields) => void lines.push(fields) });
  await progress.forEach('loading', Array(12).keys(), () => clock.advance(1000));
  expect(lines).toEqual([5, 10].map((done) => ({ step: 'loading', done, total: 12 })));
});
