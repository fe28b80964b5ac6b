import { jest } from '@jest/globals';
import type { PushConsumerOptions, ReceivedMessage } from '../../src/client/index.js';
import { SimulatedCluster } from './simulated-cluster.js';

let cluster: SimulatedCluster;
afterEach(() => cluster.stop());

/** No message counts as being in memory, so a new group starts at the end, as it does once retention has deleted the first message. */
const OLD_QUEUES = { accessMessageInMemoryMaxRatio: 0 };
const QUEUE = { topic: 'orders', brokerName: 'broker-a', queueId: 0 };
const LATER_IDS = [100, 101, 102, 103, 104, 105, 106, 107];
const modes = Object.entries<Partial<PushConsumerOptions>>({
  concurrent: {},
  orderly: { orderly: true },
  popping: { loadBalancing: 'message' },
  broadcasting: { messageModel: 'BROADCASTING' },
});

function listener(mode: Partial<PushConsumerOptions>) {
  const ids: number[] = [];
  const onMessage = ({ body }: ReceivedMessage) => void ids.push(Number(body.toString()));
  const options: Partial<PushConsumerOptions> = { consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET', ...mode, onMessage };
  const received = async () => {
    await cluster.scheduler.advance(15_000, () => ids.length >= LATER_IDS.length);
    return ids.sort((a, b) => a - b);
  };
  return { options, received };
}

const sendLater = () => cluster.send(LATER_IDS.length, { first: 100 });

describe('a new group on an old topic', () => {
  beforeEach(async () => {
    cluster = await SimulatedCluster.start(2, OLD_QUEUES);
    await cluster.send(8);
  });

  it.each(modes)('receives what is sent after its %s consumer has started and stopped at once', async (_, mode) => {
    const { options, received } = listener(mode);
    const { consume } = cluster.service();
    await cluster.scheduler.until(consume(options).then((consumer) => consumer.shutdown()));
    await sendLater();
    await cluster.scheduler.until(consume(options));
    expect(await received()).toEqual(LATER_IDS);
  });

  it('keeps the time of its first start if each process asks for the current time', async () => {
    const { options, received } = listener({ consumeFromWhere: 'CONSUME_FROM_TIMESTAMP' });
    const { consume, clock } = cluster.service();
    await cluster.scheduler.advance(1000);
    await cluster.scheduler.until(consume({ ...options, consumeTimestamp: clock.now() }).then((consumer) => consumer.shutdown()));
    await sendLater();
    await cluster.scheduler.advance(1000);
    await cluster.scheduler.until(consume({ ...options, consumeTimestamp: clock.now() }));
    expect(await received()).toEqual(LATER_IDS);
  });

  it('receives what is sent after a running lite pull consumer has subscribed and stopped at once', async () => {
    const { options, received } = listener({});
    const { client, consume } = cluster.service();
    const consumer = client.litePullConsumer({ group: 'billing', consumeFromWhere: 'CONSUME_FROM_LAST_OFFSET' });
    await cluster.scheduler.until(client.start().then(() => consumer.start()));
    await cluster.scheduler.until(consumer.subscribe('orders').then(() => consumer.shutdown()));
    await sendLater();
    await cluster.scheduler.until(consume(options));
    expect(await received()).toEqual(LATER_IDS);
  });

  it.each(modes)('receives what is sent to a broker that was silent when its %s consumer started', async (_, mode) => {
    const other = await cluster.addBroker(2);
    await cluster.send(8);
    await cluster.scheduler.advance(15_000);
    other.pause();
    const { options, received } = listener(mode);
    await cluster.scheduler.until(cluster.service().consume(options));
    other.resume();
    await sendLater();
    expect(await received()).toEqual(LATER_IDS);
  });

  it('keeps the start of its first member when a slower member stores a later one', async () => {
    const { client, consume } = cluster.service();
    await cluster.scheduler.until(consume(listener({}).options).then((consumer) => consumer.shutdown()));
    await sendLater();
    const committed = () => cluster.scheduler.until(client.admin().offsets.consumerOffset('billing', QUEUE));
    const start = await committed();
    const end = await cluster.scheduler.until(client.admin().offsets.max(QUEUE));
    const storing = client['calls'].commitOffset('10.0.0.1:10911', { group: 'billing', queue: QUEUE, ifAbsent: true }, end, {
      timeoutMs: 1000,
    });
    await cluster.scheduler.until(storing);
    expect(start).toBeLessThan(end);
    expect(await committed()).toBe(start);
  });
});

describe('a new group without consumeFromWhere', () => {
  const EARLIER_IDS = [0, 1, 2, 3, 4, 5, 6, 7];
  const unset = { consumeFromWhere: undefined } as unknown as Partial<PushConsumerOptions>;

  beforeEach(async () => {
    cluster = await SimulatedCluster.start(2, OLD_QUEUES);
    await cluster.send(EARLIER_IDS.length);
  });

  it.each(modes.slice(0, 3))('receives the existing messages with a %s consumer', async (_, mode) => {
    const { options, received } = listener({ ...mode, ...unset });
    await cluster.scheduler.until(cluster.service().consume(options));
    expect(await received()).toEqual(EARLIER_IDS);
  });

  it('receives the existing messages with a lite pull consumer and with a simple consumer', async () => {
    const { client } = cluster.service();
    await cluster.scheduler.until(client.start());
    const pulling = client.litePullConsumer({ group: 'pulling' });
    const simple = client.simpleConsumer({ group: 'simple', subscriptions: new Map([['orders', '*']]) });
    await cluster.scheduler.until(pulling.subscribe('orders').then(() => Promise.all([pulling.start(), simple.start()])));
    expect(await cluster.scheduler.until(pulling.poll())).not.toHaveLength(0);
    expect(await cluster.scheduler.until(simple.receive())).not.toHaveLength(0);
  });

  it('receives only later messages when it broadcasts', async () => {
    const { options, received } = listener({ messageModel: 'BROADCASTING', ...unset });
    await cluster.scheduler.until(cluster.service().consume(options));
    await sendLater();
    expect(await received()).toEqual(LATER_IDS);
  });

  it('continues from the offsets that the group has', async () => {
    const { options, received } = listener({});
    const { consume } = cluster.service();
    await cluster.scheduler.until(consume(options).then((consumer) => consumer.shutdown()));
    await sendLater();
    await cluster.scheduler.until(consume({ ...options, ...unset }));
    expect(await received()).toEqual(LATER_IDS);
  });

  it.each(modes.slice(0, 3))('has a lag after its %s consumer has started and stopped on an empty topic', async (_, mode) => {
    const { client, consume } = cluster.service();
    await cluster.scheduler.until(client.start().then(() => client.admin().topics.createOrUpdate({ topic: 'empty' })));
    const consumer = await cluster.scheduler.until(
      consume({ ...listener({ ...mode, ...unset }).options, subscriptions: new Map([['empty', '*']]) }),
    );
    await cluster.scheduler.advance(10_000);
    await cluster.scheduler.until(consumer.shutdown());
    const producer = client.producer({ group: 'shop' });
    await cluster.scheduler.until(producer.start().then(() => producer.send({ topic: 'empty', body: '1' })));
    await cluster.scheduler.advance(1000);
    expect(await cluster.scheduler.until(client.admin().groups.lag('billing'))).toBe(1);
  });
});

describe('a new group on a quiet broker', () => {
  const HOUR_MS = 3_600_000;

  /** Starts a consumer whose clock is ahead, so that the 8 stored messages have that age. */
  async function warningsAfter(hours: number, mode: Partial<PushConsumerOptions> = {}): Promise<string[]> {
    const warnings: string[] = [];
    const { consume, clock } = cluster.service({ log: (level, text) => void (level === 'warn' && warnings.push(text)) });
    const nowMs = clock.now() + hours * HOUR_MS;
    jest.spyOn(clock, 'now').mockReturnValue(nowMs);
    await cluster.scheduler.until(consume(listener(mode).options).then((consumer) => consumer.shutdown()));
    return warnings;
  }

  async function start(config = {}): Promise<void> {
    cluster = await SimulatedCluster.start(2, config);
    await cluster.send(8);
  }

  it.each(modes.slice(0, 3))(
    'warns once when its %s consumer starts with messages that are older than the retention time',
    async (_, mode) => {
      await start();
      const warning =
        /group billing .* topic orders, which has 8 messages from more than 72 h ago, the oldest from 90 days ago.*consumeFrom/;
      expect(await warningsAfter(90 * 24, mode)).toEqual([expect.stringMatching(warning)]);
      expect(await warningsAfter(90 * 24, mode)).toEqual([]);
    },
  );

  it.each(modes.slice(0, 3))('warns when its %s consumer starts at the beginning by default', async (_, mode) => {
    await start();
    const warnings = await warningsAfter(90 * 24, { ...mode, consumeFromWhere: undefined });
    expect(warnings).toEqual([expect.stringMatching(/topic orders, which has 8 messages from more than 72 h ago.*consumeFrom/)]);
  });

  it('does not warn if it has asked for old messages or does not receive them', async () => {
    await start();
    expect(await warningsAfter(100, { group: 'first', consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' })).toEqual([]);
    expect(await warningsAfter(100, { group: 'timed', consumeFromWhere: 'CONSUME_FROM_TIMESTAMP', consumeTimestamp: 1 })).toEqual([]);
    expect(await warningsAfter(100, { group: 'broadcast', messageModel: 'BROADCASTING' })).toEqual([]);
  });

  it('compares the age with the retention time of the broker', async () => {
    await start({ fileReservedTime: 168 });
    expect(await warningsAfter(167, { group: 'early' })).toEqual([]);
    expect(await warningsAfter(169, { group: 'late' })).toEqual([expect.stringContaining('more than 168 h ago')]);
  });

  it('stores the beginning of a young queue, which may be old when the group returns', async () => {
    await start();
    await warningsAfter(0);
    const { client } = cluster.service();
    await cluster.scheduler.until(client.start());
    const query = { group: 'billing', queue: QUEUE, onlyCommitted: true };
    expect(await cluster.scheduler.until(client['calls'].consumerOffset('10.0.0.1:10911', query, { timeoutMs: 1000 }))).toBe(0);
  });
});
