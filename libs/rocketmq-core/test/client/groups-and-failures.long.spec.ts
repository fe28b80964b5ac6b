import type { ClientInstance, Producer, PushConsumer, PushConsumerOptions, ReceivedMessage } from '../../src/client/index.js';
import { eventually } from '../../testing/eventually.js';
import { Cluster, Inbox } from './cluster.js';

const queuesOf = (consumer: PushConsumer, topic = 'T') =>
  consumer
    .figures()
    .filter(({ queue }) => queue.topic === topic)
    .map(({ queue }) => `${queue.brokerName}:${queue.queueId}`)
    .sort();

describe('groups and failures', () => {
  let cluster: Cluster;
  let client: ClientInstance;
  let producer: Producer;

  async function start(brokers?: string[]): Promise<void> {
    cluster = await Cluster.start(brokers);
    client = await cluster.client();
    producer = client.producer({ group: 'P' });
    await producer.start();
  }
  afterEach(() => cluster.stop());

  async function consume(from: ClientInstance, options: Partial<PushConsumerOptions> = {}) {
    const inbox = new Inbox<ReceivedMessage>();
    const consumer = from.pushConsumer({
      group: 'G',
      subscriptions: new Map([['T', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: (message) => inbox.add(message),
      ...options,
    });
    await consumer.start();
    return { inbox, consumer };
  }

  it.each(['AVG', 'AVG_BY_CIRCLE'] as const)('shares queues by %s when members come and go', async (allocateMessageQueueStrategy) => {
    await start();
    await producer.send({ topic: 'T', body: 'creates the topic' });
    const first = await consume(client, { allocateMessageQueueStrategy });
    await eventually(() => queuesOf(first.consumer).length === 4);
    const second = await consume(await cluster.client(), { allocateMessageQueueStrategy });
    await eventually(() => queuesOf(first.consumer).length === 2 && queuesOf(second.consumer).length === 2);
    expect(new Set([...queuesOf(first.consumer), ...queuesOf(second.consumer)]).size).toBe(4);
    await first.consumer.shutdown();
    await eventually(() => queuesOf(second.consumer).length === 4);
  });

  it('loses nothing while members come and go, and repeats little', async () => {
    await start(['broker-a', 'broker-b']);
    await client.admin().topics.createOrUpdate({ topic: 'T', readQueueNums: 4, writeQueueNums: 4 });
    const all = new Inbox<ReceivedMessage>();
    const onMessage = (message: ReceivedMessage) => all.add(message);
    const clients = [await cluster.client(), await cluster.client(), await cluster.client()];
    const consumers: PushConsumer[] = [];
    const sending = (async () => {
      for (let i = 0; i < 600; i += 1) await producer.send({ topic: 'T', body: `${i}` });
    })();
    for (const one of clients) consumers.push((await consume(one, { onMessage })).consumer);
    await eventually(() => all.items.length > 100);
    await consumers[1]!.shutdown();
    await sending;
    const distinct = () => new Set(all.items.map((message) => message.body.toString())).size;
    await eventually(() => distinct() === 600);
    expect(all.items.length).toBeLessThan(1200);
  });

  it('hands over what it has not consumed, from the last commit on', async () => {
    await start();
    for (let i = 0; i < 8; i += 1) await producer.send({ topic: 'T', body: `${i}` });
    const begun = new Inbox<string>();
    const { consumer } = await consume(client, {
      concurrency: 2,
      onMessage: (message) => {
        begun.add(message.messageId);
        return new Promise<never>(() => undefined);
      },
    });
    await begun.until(2);
    await consumer.shutdown(0);
    const { inbox } = await consume(await cluster.client());
    expect(new Set((await inbox.until(8)).map((message) => message.body.toString())).size).toBe(8);
  });

  it('has one consumer of a group in a client, any number in several', async () => {
    await start();
    await consume(client);
    await expect(consume(client)).rejects.toMatchObject({ name: 'InvalidInput', field: 'group' });
    await consume(await cluster.client());
  });

  it('sends to another broker when one is gone', async () => {
    await start(['broker-a', 'broker-b']);
    await client.admin().topics.createOrUpdate({ topic: 'T' });
    await producer.send({ topic: 'T', body: 'warm' });
    await cluster.stopBroker('broker-a');
    for (let i = 0; i < 6; i += 1) expect((await producer.send({ topic: 'T', body: `${i}` })).queue.brokerName).toBe('broker-b');
  });

  it('calls a chosen queue away as long as its broker is, not wrong', async () => {
    await start(['broker-a', 'broker-b']);
    await client.admin().topics.createOrUpdate({ topic: 'T' });
    await cluster.stopBroker('broker-b');
    const watching = (await cluster.client({ pollNameServerIntervalMs: 50 })).producer({ group: 'watching' });
    await watching.start();
    const send = () => watching.send({ topic: 'T', body: 'x' }, { queue: { topic: 'T', brokerName: 'broker-b', queueId: 0 } });
    const away = { name: 'SendFailed', reason: 'unavailable', retriable: true, outcome: 'failed', attempts: 1 };
    await expect(send()).rejects.toMatchObject(away);
    await cluster.startBroker({ brokerName: 'broker-b' });
    await eventually(() =>
      send().then(
        () => true,
        () => false,
      ),
    );
  });

  it('says that nothing was stored when no broker can be reached', async () => {
    await start();
    await producer.send({ topic: 'T', body: 'warm' });
    await cluster.stopBroker();
    const error = await producer.send({ topic: 'T', body: 'x' }).catch((reason: unknown) => reason);
    expect(error).toMatchObject({ name: 'SendFailed', reason: 'connection', attempts: 3, outcome: 'failed', retrySafe: true });
  });

  it('delivers again what failed, with the attempts counted', async () => {
    await start();
    const attempts = new Inbox<number>();
    const { consumer } = await consume(client, {
      onMessage: (message, { attempt }) => {
        attempts.add(attempt);
        if (attempt === 1) throw new Error('the first time fails');
      },
    });
    await producer.send({ topic: 'T', body: 'x', properties: { own: 'kept' } });
    await attempts.until(1);
    // The message is handed back, or retried here after five seconds. In both cases the offset stays below it until a broker has stored it.
    const [first] = consumer.figures().filter(({ queue, heldCount }) => queue.topic === 'T' && heldCount > 0);
    if (first !== undefined) expect(first.commitOffset ?? 0).toBe(0);
    expect((await attempts.until(2))[1]).toBe(2);
  });

  it('finds a topic that appears after the consumer', async () => {
    await start();
    const { inbox } = await consume(client);
    await client.admin().topics.createOrUpdate({ topic: 'T' });
    await producer.send({ topic: 'T', body: 'x' });
    await inbox.until(1);
  });

  it('consumes on when its broker comes back at the same address', async () => {
    await start();
    await producer.send({ topic: 'T', body: '1' });
    const { inbox } = await consume(client);
    await inbox.until(1);
    const listenPort = Number(cluster.broker().address.split(':')[1]);
    await cluster.stopBroker();
    await cluster.startBroker({ brokerName: 'broker-a', listenPort });
    await eventually(() =>
      producer.send({ topic: 'T', body: '2' }).then(
        () => true,
        () => false,
      ),
    );
    const messages = await inbox.until(2);
    expect(messages.at(-1)!.body.toString()).toBe('2');
  });

  it('goes where the broker says when it has not the offset of the group', async () => {
    await start();
    const { queue } = await producer.send({ topic: 'T', body: '1' });
    const { offsets, groups } = client.admin();
    await groups.createOrUpdate({ groupName: 'G' });
    await offsets.commit('G', queue, 1000);
    const { inbox, consumer } = await consume(client);
    await eventually(async () => (await offsets.consumerOffset('G', queue)) === 1 && queuesOf(consumer).length === 4);
    await producer.send({ topic: 'T', body: '2' }, { queue });
    expect((await inbox.until(2)).map((message) => message.body.toString())).toEqual(['1', '2']);
  });

  it('keeps the order and the offsets of a queue whose messages end out of order', async () => {
    await start();
    const { queue } = await producer.send({ topic: 'T', body: 'slow' });
    for (const body of ['b', 'c', 'd']) await producer.send({ topic: 'T', body }, { queue });
    const seen = new Inbox<string>();
    let endSlow: () => void = () => undefined;
    const { consumer } = await consume(client, {
      onMessage: (message) => {
        seen.add(message.body.toString());
        return message.body.toString() === 'slow' ? new Promise<void>((resolve) => (endSlow = resolve)) : undefined;
      },
    });
    await seen.until(4);
    const figures = () => consumer.figures().find((one) => one.queue.topic === 'T' && one.queue.queueId === queue.queueId);
    await eventually(() => figures()?.heldCount === 1);
    expect(figures()?.commitOffset).toBe(0);
    endSlow();
    await eventually(() => figures()?.heldCount === 0);
    await consumer.shutdown();
    expect(await client.admin().offsets.consumerOffset('G', queue)).toBe(4);
  });

  it('survives a name server that is down, once it knows the routes', async () => {
    await start();
    const lonely = await cluster.client({ namesrvAddresses: [cluster.namesrvAddr, '127.0.0.1:1'] });
    const sending = lonely.producer({ group: 'P2' });
    await sending.start();
    for (let i = 0; i < 4; i += 1) await sending.send({ topic: `T${i}`, body: 'x' });
    await cluster.nameServer.stop(0);
    await sending.send({ topic: 'T0', body: 'x' });
  });

  it('cannot start a consumer without a name server, and can try again', async () => {
    await start();
    const lost = await cluster.client({ namesrvAddr: '127.0.0.1:1' });
    const consumer = lost.pushConsumer({ group: 'G', subscriptions: new Map([['T', '*']]), onMessage: () => undefined });
    await expect(consumer.start()).rejects.toMatchObject({ reason: 'connection' });
    await expect(consumer.start()).rejects.toMatchObject({ reason: 'connection' });
    expect(consumer.state).toBe('created');
  });

  it('tells the brokers when a group leaves', async () => {
    await start();
    await producer.send({ topic: 'T', body: 'x' });
    const { consumer } = await consume(client);
    const admin = client.admin();
    const { address } = cluster.broker();
    const connections = await admin.groups.connections('G', address);
    expect(connections?.connectionSet.map(({ clientId }) => clientId)).toEqual([client.clientId]);
    expect([...connections!.subscriptionTable.keys()].sort()).toEqual(['%RETRY%G', 'T']);
    await consumer.shutdown();
    expect(await admin.groups.connections('G', address)).toBeUndefined();
  });
});
