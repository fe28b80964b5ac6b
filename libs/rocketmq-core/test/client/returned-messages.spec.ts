import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ClientInstance, ConsumeResult, ReceivedMessage } from '../../src/client/index.js';
import { printProperties, SendMessage } from '../../src/protocol/index.js';
import { eventually } from '../../testing/eventually.js';
import { freeListenPort } from '../../testing/free-ports.js';
import { Cluster, Inbox } from './cluster.js';

describe('a message that is returned to its broker', () => {
  let folder: string;
  let cluster: Cluster;
  let client: ClientInstance;
  let inbox: Inbox<ReceivedMessage>;

  const startBroker = (store: string, listenPort: number) =>
    cluster.startBroker({ brokerName: 'broker-a', storePathRootDir: join(folder, store), listenPort, messageDelayLevel: '1s' });

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'rocketmq-returned-'));
    cluster = await Cluster.start([]);
    await startBroker('store', await freeListenPort());
    client = await cluster.client();
    inbox = new Inbox();
    for (const topic of ['orders', 'audits']) await client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
  });
  afterEach(async () => {
    await cluster.stop();
    rmSync(folder, { recursive: true });
  });

  /** Sends properties that our producer would refuse. */
  async function send(topic: string, properties: Record<string, string>): Promise<void> {
    const producer = { producerGroup: 'shop', defaultTopic: 'TBW102', defaultTopicQueueNums: 1, sysFlag: 0, flag: 0, bornTimestamp: 0 };
    const header = { ...producer, topic, queueId: 0, properties: printProperties(new Map(Object.entries(properties))) };
    await client['remoting'].invoke(cluster.broker().address, SendMessage, header, { body: Buffer.from('body'), timeoutMs: 10_000 });
  }

  async function failOnce(failure: ConsumeResult | Promise<ConsumeResult>) {
    const onMessage = (message: ReceivedMessage) => {
      inbox.add(message);
      return inbox.items.length === 1 ? failure : undefined;
    };
    const subscriptions = new Map([['orders', '*']]);
    const consumer = client.pushConsumer({ group: 'billing', subscriptions, consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET', onMessage });
    await consumer.start();
    return consumer;
  }

  it('is retried under its own topic when its sender has copied the properties of another retry', async () => {
    await send('orders', { RETRY_TOPIC: 'audits' });
    await failOnce({ retry: true });
    expect((await inbox.until(2)).map(({ topic }) => topic)).toEqual(['orders', 'orders']);
  });

  it('becomes a dead letter of its own topic when its sender has copied the properties of another retry', async () => {
    await send('orders', { RETRY_TOPIC: 'audits' });
    await failOnce({ deadLetter: true });
    await eventually(async () => (await client.deadLetters().list(['billing']))[0]?.messages === 1);
    expect((await client.deadLetters().peek('billing')).letters).toMatchObject([{ originTopic: 'orders' }]);
  });

  it('is not mistaken for the message that has taken its offset after the end of the log was lost', async () => {
    const failure = Promise.withResolvers<ConsumeResult>();
    await send('orders', { UNIQ_KEY: 'order' });
    const consumer = await failOnce(failure.promise);
    await inbox.until(1);
    // A pull would notice that the queue is empty, and abort the call.
    consumer.pause();
    const port = Number(cluster.broker().address.split(':')[1]);
    await cluster.stopBroker();
    cpSync(join(folder, 'store', 'config'), join(folder, 'replica', 'config'), { recursive: true });
    await startBroker('replica', port);
    await send('audits', { UNIQ_KEY: 'audit' });
    await eventually(async () => (await client.admin().members.ofGroup('billing')).items.length === 1);
    failure.resolve({ retry: true });
    await eventually(() => consumer.figures().every(({ heldCount }) => heldCount === 0));
    consumer.resume();
    expect((await inbox.until(2)).map(({ messageId }) => messageId)).toEqual(['order', 'order']);
  });
});
