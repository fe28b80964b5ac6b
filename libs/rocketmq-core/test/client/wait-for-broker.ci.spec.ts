import type { ClientOptions, Producer, ProducerOptions, SendFailed, SendOptions, SendResult } from '../../src/client/index.js';
import { eventually } from '../../testing/index.js';
import { Cluster } from './cluster.js';

const topic = 'mails';
const message = { topic, body: 'x' };
const waiting = { group: 'shop', waitForBrokerMs: 60_000, sendMsgTimeoutMs: 1000 };
const range = (length: number) => Array.from({ length }, (_, at) => at);

let cluster: Cluster;
let listenPort: number;
beforeEach(async () => {
  cluster = await Cluster.withFixedPort('a');
  listenPort = Number(cluster.broker('a').address.split(':').at(-1));
  await (await cluster.client()).admin().topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
});
afterEach(() => cluster.stop());

const startBroker = () => cluster.startBroker({ brokerName: 'a', listenPort });
const failure = (send: Promise<unknown>) =>
  send.then(
    () => Promise.reject(new Error('the send has succeeded')),
    (error: SendFailed) => error,
  );

async function producerOf(options: Partial<ProducerOptions> = {}, client: ClientOptions = {}): Promise<Producer> {
  const producer = (await cluster.client(client)).producer({ ...waiting, ...options });
  await producer.start();
  return producer;
}

/** A producer that knows the route, while the broker is away. */
async function strandedProducer(options?: Partial<ProducerOptions>, client?: ClientOptions): Promise<Producer> {
  const producer = await producerOf(options, client);
  await producer.send(message);
  await cluster.stopBroker('a');
  return producer;
}

/** Returns when the outage has lasted longer than `sendMsgTimeoutMs`. */
const outlastTimeout = (producer: Producer) => failure(producer.send(message, { timeoutMs: 2 * waiting.sendMsgTimeoutMs }));

describe('with waitForBrokerMs', () => {
  it.each<[string, ClientOptions, boolean]>([
    ['the broker restarts', {}, false],
    ['the broker and the name server restart', { pollNameServerIntervalMs: 200 }, true],
  ])('every kind of send succeeds when %s', async (_, options, restartsAll) => {
    const client = await cluster.client(options);
    const listeners = { only: { executeLocalTransaction: () => 'commit' as const, checkLocalTransaction: () => 'commit' as const } };
    const transactions = client.transactionProducer({ ...waiting, group: 'payments', listeners });
    await transactions.start();
    const batching = await producerOf({ autoBatch: true }, options);
    const producer = await strandedProducer({}, options);
    if (restartsAll) await cluster.restartNameServer();
    const sends = Promise.all([
      producer.send(message),
      producer.send(message, { shardingKey: 'k' }),
      producer.send(message, { selector: (queues) => queues[1] ?? { topic, brokerName: '', queueId: 0 } }),
      producer.send(message, { queue: { topic, brokerName: 'a', queueId: 0 } }),
      producer.send({ ...message, delayMs: 60_000 }),
      producer.send({ topic: 'created-by-its-first-send', body: 'x' }),
      transactions.sendInTransaction(message, undefined),
      ...range(3).map(() => batching.send(message)),
    ]);
    const others = Promise.all([producer.sendBatch([message, message]), producer.sendOneway(message)]);
    await outlastTimeout(producer);
    await startBroker();
    expect((await sends).map(({ status }) => status)).toEqual(range(10).map(() => 'SEND_OK'));
    expect((await others)[0].map(({ sent }) => sent)).toEqual([true, true]);
  });

  it('a send finds a broker that has returned at another address', async () => {
    const producer = await strandedProducer();
    const sent = producer.send(message);
    await cluster.startBroker({ brokerName: 'a' });
    expect((await sent).status).toBe('SEND_OK');
  });

  it('a request gets its reply after the restart', async () => {
    const replier = await producerOf();
    const consumer = (await cluster.client()).pushConsumer({
      group: 'repliers',
      subscriptions: new Map([[topic, '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: async (request) => void (await replier.reply(request, 'pong')),
    });
    await consumer.start();
    const producer = await producerOf();
    await cluster.stopBroker('a');
    const reply = producer.request(message);
    await outlastTimeout(producer);
    await startBroker();
    expect(String((await reply).body)).toBe('pong');
  });

  it.each<SendOptions>([{ shardingKey: 'k' }, { queue: { topic, brokerName: 'a', queueId: 1 } }])(
    'the sends with %j keep their order',
    async (options) => {
      const producer = await strandedProducer();
      const send = () => range(50).map(() => producer.send(message, options));
      const early = send();
      await outlastTimeout(producer);
      const late = send();
      await startBroker();
      const offsets = (await Promise.all([...early, ...late, ...send()])).map(({ queueOffset }) => queueOffset);
      expect(offsets).toEqual(offsets.toSorted((a, b) => a - b));
    },
  );

  it('a send fails when the time is over, and names the option', async () => {
    const producer = await strandedProducer({ waitForBrokerMs: 1500 });
    const errors = await Promise.all(range(3).map(() => failure(producer.send(message))));
    const expected = { reason: 'connection', outcome: 'failed', message: expect.stringContaining('as long as waitForBrokerMs allows') };
    expect(errors).toMatchObject([expected, expected, expected]);
  });

  it('a signal ends its own send, and the others continue to wait', async () => {
    const producer = await strandedProducer();
    const controller = new AbortController();
    const { signal } = controller;
    const aborted = [{}, {}, { shardingKey: 'k' }, { shardingKey: 'k' }].map((key) => failure(producer.send(message, { ...key, signal })));
    const others = Promise.all([producer.send(message), producer.send(message, { shardingKey: 'k' })]);
    await outlastTimeout(producer);
    controller.abort();
    expect((await Promise.all(aborted)).map(({ reason, outcome }) => `${reason} ${outcome}`)).toEqual(range(4).map(() => 'aborted failed'));
    await startBroker();
    expect(await others).toHaveLength(2);
  });

  it('a shutdown ends the waiting sends at its deadline', async () => {
    const producer = await strandedProducer();
    const sends = [producer.send(message), producer.sendOneway(message), producer.request(message)];
    const keyed = range(2).map(() => producer.send(message, { shardingKey: 'k' }));
    const errors = Promise.all([...sends, ...keyed].map(failure));
    await producer.shutdown(100);
    const expected = { reason: 'closed', outcome: 'failed', message: expect.stringContaining('shut down while the message was waiting') };
    expect(await errors).toMatchObject(range(5).map(() => expected));
  });

  it.each([
    [{ inFlightMax: 10 }, 10, 1],
    [{ inFlightBytesMax: 1024 * 1024, compressMsgBodyOverHowmuch: 1024 * 1024 }, 2, 400_000],
  ])('no more sends wait than %j allows', async (limits, count, size) => {
    const producer = await strandedProducer(limits);
    const send = () => producer.send({ topic, body: Buffer.alloc(size) });
    const admitted = Promise.all(range(count).map(send));
    expect(await failure(send())).toMatchObject({ reason: 'overload', outcome: 'failed' });
    await startBroker();
    expect(await admitted).toHaveLength(count);
  });

  it.each<[string, Partial<ProducerOptions>, SendOptions]>([
    ['plain', {}, {}],
    ['keyed', {}, { shardingKey: 'k' }],
    ['joined', { autoBatch: true }, {}],
  ])('%s sends that wait at their limit delay no send to another broker', async (_, options, key) => {
    await cluster.startBroker({ brokerName: 'b' });
    const healthy = { topic: 'elsewhere', body: 'x' };
    const queue = { topic: healthy.topic, brokerName: 'b', queueId: 0 };
    await (await cluster.client()).admin().topics.createOrUpdate({ topic: healthy.topic });
    const producer = await strandedProducer({ ...options, inFlightMax: 10, autoCreateTopic: false });
    const admitted = Promise.all(range(10).map(() => producer.send(message, key)));
    expect(await Promise.all(range(30).map(() => producer.send(healthy, { queue })))).toHaveLength(30);
    expect(await failure(producer.send(message, key))).toMatchObject({
      reason: 'overload',
      message: expect.stringContaining('inFlightMax'),
    });
    await startBroker();
    expect(await admitted).toHaveLength(10);
    expect([producer.inFlight, producer.inFlightBytes, producer.writable]).toEqual([0, 0, true]);
  });

  it('a source that awaits whenWritable pauses during the outage, and keeps its messages in order', async () => {
    const producer = await strandedProducer({ inFlightMax: 10 });
    const sends: Promise<SendResult>[] = [];
    const source = (async () => {
      while (sends.length < 50) {
        await producer.whenWritable();
        sends.push(producer.send(message, { shardingKey: 'k' }));
      }
    })();
    expect(await failure(eventually(() => !producer.writable).then(() => producer.whenWritable({ timeoutMs: 2000 })))).toMatchObject({
      reason: 'overload',
    });
    expect(sends).toHaveLength(10);
    await startBroker();
    await source;
    const offsets = (await Promise.all(sends)).map(({ queueOffset }) => queueOffset);
    expect(offsets).toEqual(offsets.toSorted((a, b) => a - b));
  });

  it('a send that waiting cannot help fails without a wait', async () => {
    const producer = await producerOf({ autoCreateTopic: false, waitForBrokerMs: 0x7fffffff });
    await (await cluster.client()).admin().topics.createOrUpdate({ topic: 'closed', perm: 4 });
    const refused = [{ topic: 'unknown' }, { topic: 'closed' }, { topic, delaySec: 30 * 86_400 }];
    const errors = await Promise.all(refused.map((one) => failure(producer.send({ ...one, body: 'x' }))));
    expect(errors.map(({ message: text }) => /create the topic|read-only|timerMaxDelaySec/.exec(text)?.[0])).toEqual([
      'create the topic',
      'read-only',
      'timerMaxDelaySec',
    ]);
  });

  it('the first send of a key creates a topic that is certainly new', async () => {
    const producer = await producerOf();
    expect((await producer.send({ topic: 'new', body: 'x' }, { shardingKey: 'k' })).status).toBe('SEND_OK');
  });

  it('a caller that repeats the send itself does not wait', async () => {
    const producer = await strandedProducer({ waitForBrokerMs: 0x7fffffff });
    expect((await failure(producer.send(message, { failsFast: true }))).message).not.toContain('waitForBrokerMs');
  });
});

it('without waitForBrokerMs, a send fails after its three attempts and names the option and the outbox', async () => {
  const producer = await strandedProducer({ waitForBrokerMs: undefined });
  await eventually(async () => (await failure(producer.send(message))).outcome === 'failed');
  const advice = expect.stringMatching(/waitForBrokerMs.*outbox/);
  expect(await failure(producer.send(message, { timeoutMs: 60_000 }))).toMatchObject({
    reason: 'connection',
    attempts: 3,
    message: advice,
  });
  expect(await failure(producer.sendOneway(message))).toMatchObject({ reason: 'connection', attempts: 1, message: advice });
});

it('the producer of a tool does not advise an option that its user cannot set', async () => {
  const producer = await strandedProducer({ waitForBrokerMs: undefined, isBuiltIn: true });
  expect((await failure(producer.send(message))).message).not.toMatch(/waitForBrokerMs|outbox/);
  await expect(producer.sendBatch([message])).rejects.toMatchObject({ message: expect.not.stringMatching(/waitForBrokerMs|outbox/) });
});
