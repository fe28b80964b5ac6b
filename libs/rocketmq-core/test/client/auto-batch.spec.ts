import type { ClientInstance, OutgoingMessage, Producer, ReceivedMessage, SendOptions } from '../../src/client/index.js';
import { ResponseCode } from '../../src/protocol/index.js';
import { Cluster, Inbox } from './cluster.js';

describe('a producer with autoBatch', () => {
  let cluster: Cluster;
  let client: ClientInstance;
  let producer: Producer;

  beforeEach(async () => {
    cluster = await Cluster.start(['broker-a'], { maxMessageSize: 8192 });
    client = await cluster.client();
    producer = client.producer({ group: 'P', autoBatch: true });
    await producer.start();
  });
  afterEach(() => cluster.stop());

  const sendMany = (count: number, more: Partial<OutgoingMessage> = {}, options: SendOptions = {}) =>
    Array.from({ length: count }, (_, n) => producer.send({ topic: 'T', body: `m${n}`, keys: `k${n}`, flag: n, ...more }, options));

  async function received(count: number): Promise<readonly ReceivedMessage[]> {
    const inbox = new Inbox<ReceivedMessage>();
    const options = { group: 'G', subscriptions: new Map([['T', '*']]), consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' } as const;
    await client.pushConsumer({ ...options, onMessage: (message) => inbox.add(message) }).start();
    return (await inbox.until(count)).toSorted((a, b) => a.flag - b.flag);
  }

  /** A broker adds CLUSTER only to single messages. */
  const isSingle = ({ properties }: ReceivedMessage) => properties.has('CLUSTER');

  it('sends the first message alone, joins the others, and gives each its result and all queues a share', async () => {
    await producer.send({ topic: 'T', body: 'finds the route', flag: 140 });
    const results = await Promise.all(sendMany(140));
    const messages = (await received(141)).slice(0, 140);
    expect(messages.filter(isSingle).map(({ flag }) => flag)).toEqual([0]);
    for (const [n, { messageId, offsetMessageId, queue, queueOffset, keys, body }] of messages.entries()) {
      expect(results[n]).toMatchObject({ status: 'SEND_OK', messageId, transactionId: messageId, offsetMessageId, queue, queueOffset });
      expect([keys, body.toString()]).toEqual([[`k${n}`], `m${n}`]);
    }
    expect(new Set(results.map(({ queue }) => queue.queueId)).size).toBe(4);
  });

  it('deals a short burst evenly to the queues, so that it reaches every consumer', async () => {
    await Promise.all(sendMany(1));
    const results = await Promise.all(sendMany(33));
    const shares = [0, 1, 2, 3].map((queueId) => results.filter(({ queue }) => queue.queueId === queueId).length);
    expect(shares.toSorted()).toEqual([8, 8, 8, 9]);
    expect((await received(34)).filter(isSingle)).toHaveLength(2);
  });

  it('keeps topics apart', async () => {
    const topics = ['T', 'U', 'T', 'U', 'T'];
    const results = await Promise.all(topics.map((topic) => producer.send({ topic, body: 'x' })));
    expect(results.map(({ queue }) => queue.topic)).toEqual(topics);
  });

  it('does not join sends that ask for more than a batch can do', async () => {
    const byOptions = [{ shardingKey: 'k' }, { timeoutMs: 5000 }, { signal: new AbortController().signal }];
    const byMessage = [{ waitStoreMsgOK: false }, { body: 'x'.repeat(4096) }, { properties: { __SHARDINGKEY: 'k' } }];
    for (const options of byOptions) await Promise.all(sendMany(6, {}, options));
    for (const more of byMessage) await Promise.all([...sendMany(5), ...sendMany(1, more)]);
    expect((await received(36)).every(isSingle)).toBe(true);
  });

  it('fails only the message that the broker refuses', async () => {
    await Promise.all(sendMany(1));
    const sends = [...sendMany(3), ...sendMany(1, { properties: { zero: '\0' } }), ...sendMany(12, { body: 'x'.repeat(3000) })];
    const settled = await Promise.allSettled(sends);
    expect(settled.splice(3, 1)).toMatchObject([{ reason: { responseCode: ResponseCode.MESSAGE_ILLEGAL, outcome: 'failed' } }]);
    expect(settled.map(({ status }) => status)).toEqual(Array(15).fill('fulfilled'));
  });

  it('fails a message whose properties leave no room for those of the broker, as without the option', async () => {
    await cluster.stop();
    cluster = await Cluster.start(['broker-a']);
    producer = (await cluster.client()).producer({ group: 'P', autoBatch: true });
    await producer.start();
    await Promise.all(sendMany(1));
    const settled = await Promise.allSettled([...sendMany(5), ...sendMany(1, { properties: { a: 'x'.repeat(32_690) } })]);
    expect(settled[5]).toMatchObject({ reason: { responseCode: ResponseCode.MESSAGE_ILLEGAL } });
  });

  it('fails every send of a batch that reaches no broker', async () => {
    await Promise.all(sendMany(1));
    await cluster.stopBroker();
    expect(await Promise.allSettled(sendMany(9))).toMatchObject(Array(9).fill({ reason: { outcome: 'failed' } }));
    expect(producer.inFlight).toBe(0);
  });

  it('counts each message as in flight, and sends all before a shutdown ends', async () => {
    const sends = sendMany(5);
    expect(producer.inFlight).toBe(5);
    await producer.shutdown();
    expect(producer.inFlight).toBe(0);
    expect(await Promise.all(sends)).toHaveLength(5);
  });
});
