import { gzipSync } from 'node:zlib';
import { eventually } from 'rocketmq-core/internal/testing';
import { Bed } from './kit/bed.js';
import { bodiesOf, inSeconds, message, publishing, type RawClient } from './kit/raw-client.js';

const traceparent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;

describe('sending by gRPC', () => {
  let bed: Bed;
  let client: RawClient;

  beforeAll(async () => {
    bed = await Bed.start({ broker: { transactionTimeOut: 1000, transactionCheckInterval: 1000, maxMessageSize: 2 ** 20 } });
    client = bed.client();
  });
  afterAll(() => bed.stop());

  const routeOf = async (name: string, more = {}, headers = {}) =>
    (await client.call('QueryRoute', { topic: { name }, ...more }, headers)).first.messageQueues ?? [];

  it('gives an unknown topic the route that its first message then creates', async () => {
    const planned = await routeOf('new');
    expect(await bed.admin.topics.route('new')).toBeUndefined();
    expect((await client.send('new')).code).toBe('OK');
    expect(planned).toHaveLength(4);
    expect(await routeOf('new')).toEqual(planned);
  });

  it('names the endpoints of the client in a route, or else its authority', async () => {
    const endpoints = {
      scheme: 'IPv4',
      addresses: [
        { host: '127.0.0.7', port: 1 },
        { host: '127.0.0.8', port: 2 },
      ],
    };
    expect((await routeOf('new', { endpoints }))[0]?.broker.endpoints).toEqual(endpoints);
    expect((await routeOf('new', {}, { ':authority': '[::1]:7' }))[0]?.broker.endpoints).toEqual({
      scheme: 'IPv6',
      addresses: [{ host: '::1', port: 7 }],
    });
  });

  it('lists PRIORITY only to an SDK that knows it', async () => {
    const typesFor = async (version: string, language = 'JAVA') =>
      (
        await routeOf('new', {}, { 'x-mq-language': language, 'x-mq-client-version': version, 'x-mq-client-id': version })
      )[0]?.acceptMessageTypes.join();
    expect(await typesFor('5.0.8')).toBe('NORMAL,FIFO,DELAY,TRANSACTION');
    expect(await typesFor('5.2.1.0', 'DOTNET')).not.toContain('PRIORITY');
    expect(await typesFor('5.1.4', 'GO')).toContain('PRIORITY');
    expect(await typesFor('5.2.2')).toBe('NORMAL,FIFO,DELAY,TRANSACTION,PRIORITY');
  });

  it('follows a topic that shrinks and closes', async () => {
    await bed.admin.topics.createOrUpdate({ topic: 'shrunk', readQueueNums: 2, writeQueueNums: 1 });
    expect((await routeOf('shrunk')).map(({ permission }) => permission)).toEqual(['READ_WRITE', 'READ']);
    await bed.admin.topics.createOrUpdate({ topic: 'shrunk', readQueueNums: 2, writeQueueNums: 1, perm: 4 });
    await routeOf('shrunk');
    expect((await client.send('shrunk')).code).toBe('FORBIDDEN');
  });

  it('brings id, tag, keys, properties and trace to a remoting consumer, unpacked', async () => {
    const system = { messageId: 'ID-1', tag: '新', keys: ['a', 'b'], traceContext: traceparent, bodyEncoding: 'GZIP' };
    await client.send('mixed', gzipSync('packed'), system, { colour: 'grün "x"' });
    const consumer = bed.remoting.simpleConsumer({ group: 'remoting', subscriptions: new Map([['mixed', '*']]) });
    await consumer.start();
    const [got] = await consumer.receive();
    expect([got?.messageId, got?.tags, got?.keys, String(got?.body)]).toEqual(['ID-1', '新', ['a', 'b'], 'packed']);
    expect(Object.fromEntries(got?.properties ?? [])).toMatchObject({ colour: 'grün "x"', traceparent });
    await consumer.shutdown();
  });

  it.each([
    ['a body that unpacks beyond the limit', gzipSync(Buffer.alloc(2 ** 21)), { bodyEncoding: 'GZIP' }, 'MESSAGE_BODY_TOO_LARGE'],
    ['a body that is not packed', 'plain', { bodyEncoding: 'GZIP' }, 'MESSAGE_CORRUPTED'],
    ['a negative priority', 'body', { priority: -1 }, 'BAD_REQUEST'],
    ['a lite topic', 'body', { liteTopic: 'chat' }, 'NOT_IMPLEMENTED'],
  ])('refuses %s, and stores none of the messages beside it', async (_, body, system, code) => {
    expect((await client.call('SendMessage', { messages: [message('refused'), message('refused', body, system)] })).code).toBe(code);
    expect(await bed.admin.topics.route('refused')).toBeUndefined();
  });

  it('names the remedy for a wrong type, unless the check is off', async () => {
    await bed.createTopic('typed', 'FIFO');
    expect((await client.send('typed')).first.status?.message).toContain('-t typed -a +message.type=MIXED');
    const lenient = bed.client((await bed.addGateway(bed.broker, { enableTopicMessageTypeCheck: false })).endpoint);
    expect((await lenient.send('typed')).code).toBe('OK');
    expect((await lenient.telemetry(publishing('typed'))).first.settings?.publishing).not.toHaveProperty('validateMessageType');
  });

  it('delivers higher priorities first', async () => {
    await bed.createTopic('urgent', 'PRIORITY');
    for (const priority of [0, 3, 1]) await client.send('urgent', String(priority), { priority });
    await client.take(3, 'other', 'urgent');
    expect(await client.take(3, 'g', 'urgent', { batchSize: 1 })).toMatchObject(
      [3, 1, 0].map((priority) => ({ systemProperties: { priority } })),
    );
  });

  it('commits once, at any gateway, and asks the producer about an open transaction', async () => {
    const commands = await client.telemetry(publishing());
    const other = bed.client((await bed.addGateway(bed.broker)).endpoint);
    const half = async (body: string) => (await client.send('tx', body, { messageType: 'TRANSACTION' })).first.entries?.[0]?.transactionId;
    const end = async (transactionId: unknown, resolution: string) =>
      (await other.call('EndTransaction', { topic: { name: 'tx' }, transactionId, resolution })).code;
    const id = await half('committed');
    expect([await end(id, 'COMMIT'), await end(id, 'COMMIT'), await end(await half('rolled back'), 'ROLLBACK')]).toEqual([
      'OK',
      'OK',
      'OK',
    ]);
    await half('checked');
    await eventually(() => bed.pass(2000, client).then(() => commands.responses.length > 1));
    const check = commands.responses[1]?.recoverOrphanedTransactionCommand;
    expect(String(check?.message.body)).toBe('checked');
    expect(await end(check?.transactionId, 'COMMIT')).toBe('OK');
    expect(bodiesOf([...(await client.take(2, 'g', 'tx')), ...(await client.poll('g', 'tx'))]).sort()).toEqual(['checked', 'committed']);
  });

  it.each([
    ['COMMIT', 'ROLLBACK'],
    ['ROLLBACK', 'COMMIT'],
  ])('refuses a %s after a %s', async (second, first) => {
    const half = (await client.send('contested', 'body', { messageType: 'TRANSACTION' })).first.entries?.[0];
    const end = async (resolution: string) =>
      (await client.call('EndTransaction', { ...half, topic: { name: 'contested' }, resolution })).code;
    expect([await end(first), await end(second)]).toEqual(['OK', 'BAD_REQUEST']);
  });

  it('confirms only one of two opposite verdicts that arrive together', async () => {
    const { gateway } = await bed.addBroker('flushing', { broker: { namesrvAddr: '', flushDiskType: 'SYNC_FLUSH' } });
    const producer = bed.client(gateway.endpoint);
    const half = (await producer.send('raced', 'body', { messageType: 'TRANSACTION' })).first.entries?.[0];
    const end = async (resolution: string) =>
      (await producer.call('EndTransaction', { ...half, topic: { name: 'raced' }, resolution })).code;
    expect((await Promise.all(['COMMIT', 'ROLLBACK'].map(end))).sort()).toEqual(['BAD_REQUEST', 'OK']);
  });

  it('delivers a delayed message at its time, unless it was recalled', async () => {
    const deliveryTimestamp = inSeconds(60);
    const recallHandle = (await client.send('later', 'recalled', { deliveryTimestamp })).first.entries?.[0]?.recallHandle;
    await client.send('later', 'kept', { deliveryTimestamp });
    expect((await client.call('RecallMessage', { topic: { name: 'later' }, recallHandle })).code).toBe('OK');
    expect(await client.poll('g', 'later')).toEqual([]);
    await bed.pass(60_000, client);
    const messages = [...(await client.take(1, 'g', 'later')), ...(await client.poll('g', 'later'))];
    expect(bodiesOf(messages)).toEqual(['kept']);
    expect(messages[0]?.systemProperties).toMatchObject({
      messageType: 'DELAY',
      deliveryTimestamp: { seconds: deliveryTimestamp.seconds },
    });
  });
});
