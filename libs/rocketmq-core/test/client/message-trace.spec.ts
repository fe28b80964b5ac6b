import type { ClientInstance, MessageTrace, ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster, Inbox } from './cluster.js';

const settings = {
  traceTopicEnable: true,
  recallMessageEnable: true,
  messageDelayLevel: '1s 1s',
  transactionTimeOut: 200,
  transactionCheckInterval: 100,
};

describe('message traces', () => {
  let cluster: Cluster;
  let reader: ClientInstance;

  async function start(config: object = {}): Promise<void> {
    cluster = await Cluster.start(['broker-a'], { ...settings, ...config });
    reader = await cluster.client();
  }
  afterEach(() => cluster.stop());

  const tracesOf = (messageId: string, traceTopic?: string): Promise<readonly MessageTrace[]> =>
    reader.admin().traces.ofMessage(messageId, traceTopic === undefined ? {} : { traceTopic });
  const stepsOf = async (messageId: string) => (await tracesOf(messageId)).map(({ type, group }) => `${type} ${group}`);

  async function consume(client: ClientInstance, onMessage: (message: ReceivedMessage) => unknown) {
    const inbox = new Inbox<ReceivedMessage>();
    const consumer = client.pushConsumer({
      group: 'G',
      subscriptions: new Map([['T', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: (message) => {
        inbox.add(message);
        return onMessage(message) as undefined;
      },
    });
    await consumer.start();
    return inbox;
  }

  it('tell of a message that a group shares', async () => {
    await start();
    const client = await cluster.client({ enableMsgTrace: true });
    const producer = client.producer({ group: 'P' });
    await producer.start();
    const { messageId } = await producer.send({ topic: 'T', body: 'hello' });
    const subscriber = { subscriptions: new Map([['T', '*']]), consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' } as const;
    const simple = client.simpleConsumer({ ...subscriber, group: 'S' });
    await simple.start();
    await simple.receive();
    const inbox = new Inbox<ReceivedMessage>();
    await client.pushConsumer({ ...subscriber, group: 'G', loadBalancing: 'message', onMessage: (message) => inbox.add(message) }).start();
    await inbox.until(1);
    await client.shutdown();
    expect((await stepsOf(messageId)).sort()).toEqual(['Pub P', 'SubAfter G', 'SubAfter S', 'SubBefore G', 'SubBefore S']);
  });

  it('tell the way of a message: sent, failed, consumed', async () => {
    await start();
    const client = await cluster.client({ enableMsgTrace: true, namespace: 'dev' });
    const producer = client.producer({ group: 'P' });
    await producer.start();
    const inbox = await consume(client, ({ reconsumeTimes }) => {
      if (reconsumeTimes === 0) throw new Error('not yet');
    });
    const sent = await producer.send({ topic: 'T', body: 'hello', tags: 'A', keys: ['k1', 'k2'] });
    const batch = await producer.sendBatch([
      { topic: 'T', body: '1' },
      { topic: 'T', body: '2' },
    ]);
    await inbox.until(6);
    await client.shutdown();
    const traces = await tracesOf(sent.messageId);
    expect(traces).toMatchObject([
      {
        type: 'Pub',
        topic: 'T',
        group: 'P',
        tags: 'A',
        keys: 'k1 k2',
        storeHost: cluster.broker().address,
        bodyLength: 5,
        kind: 'normal',
        offsetMessageId: sent.offsetMessageId,
        success: true,
      },
      { type: 'SubBefore', group: 'G', reconsumeTimes: 0 },
      { type: 'SubAfter', group: 'G', success: false, end: 'exception' },
      { type: 'SubBefore', group: 'G', reconsumeTimes: 1 },
      { type: 'SubAfter', group: 'G', success: true, end: 'success' },
    ]);
    const second = batch[1]?.sent === true ? batch[1].result.messageId : '';
    expect(await stepsOf(second)).toEqual(['Pub P', 'SubBefore G', 'SubAfter G', 'SubBefore G', 'SubAfter G']);
    expect(await tracesOf('unknown')).toEqual([]);
  });

  it('tell of transactions, recalls and polled messages, in a topic of their own', async () => {
    await start();
    const client = await cluster.client({ enableMsgTrace: true, customizedTraceTopic: 'mine', namespace: 'dev' });
    const checked = new Inbox<string>();
    const listener = {
      executeLocalTransaction: () => 'unknown' as const,
      checkLocalTransaction: ({ messageId }: ReceivedMessage) => {
        checked.add(messageId);
        return 'commit' as const;
      },
    };
    const producer = client.transactionProducer({ group: 'P', listeners: { default: listener } });
    await producer.start();
    const { messageId } = await producer.sendInTransaction({ topic: 'T', body: 'x', keys: 'k' }, undefined);
    await checked.until(1);
    const delayed = await producer.send({ topic: 'T', body: 'later', delayMs: 60_000 });
    await producer.recall('T', delayed.recallHandle ?? '');
    const consumer = client.litePullConsumer({ group: 'L', consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' });
    await consumer.start();
    await consumer.subscribe('T');
    await eventually(async () => (await consumer.poll()).length > 0);
    await client.shutdown();
    expect(await tracesOf(messageId, 'mine')).toMatchObject([
      { type: 'Pub', kind: 'half' },
      { type: 'EndTransaction', state: 'unknown', fromCheck: false, keys: 'k' },
      { type: 'EndTransaction', state: 'commit', fromCheck: true, keys: 'k' },
      { type: 'SubBefore', group: 'L' },
      { type: 'SubAfter', group: 'L', success: true },
    ]);
    const alike = await cluster.client({ customizedTraceTopic: 'mine', namespace: 'dev' });
    expect(await alike.admin().traces.ofMessage(messageId)).toHaveLength(5);
    expect(await tracesOf(delayed.messageId, 'mine')).toMatchObject([
      { type: 'Pub', kind: 'delayed' },
      { type: 'Recall', topic: 'T', success: true },
    ]);
  });

  it('are not written where the broker has switched them off, nor without the option', async () => {
    await start({ traceOn: false });
    for (const enableMsgTrace of [true, false]) {
      const client = await cluster.client({ enableMsgTrace });
      const producer = client.producer({ group: 'P' });
      await producer.start();
      const inbox = await consume(client, () => undefined);
      await producer.send({ topic: 'T', body: 'x' });
      await inbox.until(1);
      await client.shutdown();
    }
    const stats = await reader.admin().topics.stats('RMQ_SYS_TRACE_TOPIC');
    expect(stats.map(([, { maxOffset }]) => maxOffset)).toEqual([0]);
  });

  it('fail no message when their topic does not exist', async () => {
    await start({ traceTopicEnable: false, autoCreateTopicEnable: false });
    await reader.admin().topics.createOrUpdate({ topic: 'T' });
    const warnings: string[] = [];
    const logger = { log: (level: string, message: string) => void (level === 'warn' && warnings.push(message)) };
    const client = await cluster.client({ enableMsgTrace: true, logger });
    const producer = client.producer({ group: 'P' });
    await producer.start();
    await expect(producer.send({ topic: 'T', body: 'x' })).resolves.toMatchObject({ status: 'SEND_OK' });
    await client.shutdown();
    expect(warnings).toContain('message traces were lost');
  });

  it('show the end of a delivery that an older Java client wrote without time and group', async () => {
    await start();
    const producer = reader.producer({ group: 'P' });
    await producer.start();
    const records = [
      ['SubBefore', 5000, 'DefaultRegion', 'billing', 'first', 'ID', 0, 'order-7'],
      ['SubAfter', 'first', 'ID', 12, false, 'order-7', 2],
      ['SubBefore', 6000, 'DefaultRegion', 'mail', 'second', 'ID', 0, 'order-7'],
      ['SubAfter', 'second', 'ID', 12, false, 'order-7'],
    ];
    for (const fields of records) await producer.send({ topic: 'RMQ_SYS_TRACE_TOPIC', keys: 'ID', body: `${fields.join('\u0001')}\u0002` });
    const traces = await eventually(
      'all records',
      () => tracesOf('ID'),
      (found) => found.length === records.length,
    );
    expect(traces).toMatchObject([
      { type: 'SubBefore' },
      { type: 'SubAfter', group: 'billing', timestamp: 5000, end: 'exception' },
      { type: 'SubBefore' },
      { type: 'SubAfter', group: 'mail', timestamp: 6000, end: 'failed' },
    ]);
  });
});
