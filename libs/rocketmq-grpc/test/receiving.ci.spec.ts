import { once } from 'node:events';
import { connect } from 'node:net';
import { Duplex, PassThrough } from 'node:stream';
import { endpointOf, type Route } from 'rocketmq-core/internal/remoting';
import { PopMessage } from 'rocketmq-core/internal/protocol';
import { eventually } from 'rocketmq-core/internal/testing';
import { Bed } from './kit/bed.js';
import { bodiesOf, type Delivered, handleOf, names, type RawClient, receiving, seconds, subscribing } from './kit/raw-client.js';

const push = { autoRenew: true, invisibleDuration: undefined };
const attemptsOf = (messages: readonly Delivered[]) => messages.map(({ systemProperties }) => systemProperties.deliveryAttempt);

describe('receiving by gRPC', () => {
  let bed: Bed;
  let client: RawClient;

  beforeAll(async () => {
    bed = await Bed.start();
    client = bed.client();
  });
  afterAll(() => bed.stop());

  /** A push consumer that has the only message of a topic. Its group has the name of the topic. */
  async function holding(name: string, headers = {}, endpoint?: string) {
    const holder = bed.client(endpoint, headers);
    await client.send(name);
    return { holder, handle: handleOf((await holder.take(1, name, name, push))[0]) };
  }

  /** A receive that the gateway has begun to serve. */
  async function held(by: RawClient, name: string, terms = {}) {
    const call = by.begin('ReceiveMessage', receiving(name, name, terms));
    await by.poll(name, name);
    return call;
  }

  it('waits for a topic that does not exist yet', async () => {
    const call = await held(client, 'awaited');
    await client.send('awaited', 'first');
    expect(bodiesOf((await call.ended).messages)).toEqual(['first']);
  });

  it.each(['zlib', 'lz4', 'zstd'] as const)('unpacks %s, and keeps all fields of a remoting producer', async (compressType) => {
    const producer = bed.remoting.producer({ group: compressType, compressType });
    await producer.start();
    const body = 'x'.repeat(10_000);
    const { messageId } = await producer.send(
      { topic: compressType, body, tags: 't', keys: ['k'], properties: { traceparent: '00-1', p: 'v' } },
      { shardingKey: 's' },
    );
    const messages = await client.take(1, 'g', compressType);
    expect(bodiesOf(messages)).toEqual([body]);
    expect(messages).toMatchObject([
      { userProperties: { p: 'v' }, systemProperties: { messageId, tag: 't', keys: ['k'], traceContext: '00-1', messageGroup: 's' } },
    ]);
  });

  it('hands back what would make an unpacked response too large', async () => {
    const producer = bed.remoting.producer({ group: 'large' });
    await producer.start();
    for (let sent = 0; sent < 3; sent++) await producer.send({ topic: 'large', body: Buffer.alloc(2 ** 21) });
    expect(attemptsOf(await client.take(1, 'g', 'large'))).toEqual([1, 1]);
    expect(attemptsOf(await client.take(1, 'g', 'large'))).toEqual([1]);
  });

  it('lets a message of 4 MiB travel alone, and counts an attempt when the client cancels it', async () => {
    await bed.admin.topics.createOrUpdate({ topic: 'huge', readQueueNums: 1, writeQueueNums: 1 });
    for (const body of ['small', Buffer.alloc(2 ** 22)]) await client.send('huge', body);
    expect(await client.take(1, 'g', 'huge')).toHaveLength(1);
    const { stream } = client.begin('ReceiveMessage', receiving('g', 'huge'));
    await once(stream, 'response');
    stream.close(8);
    expect(attemptsOf(await client.take(1, 'g', 'huge'))).toEqual([2]);
  });

  it('filters by SQL, and by tags with equal hash codes', async () => {
    for (const tag of ['Aa', 'BB']) await client.send('tags', tag, { tag }, { kind: tag });
    expect(bodiesOf(await client.take(1, 'sql', 'tags', { filterExpression: { type: 'SQL', expression: "kind = 'BB'" } }))).toEqual(['BB']);
    const messages = await client.take(1, 'tags', 'tags', { filterExpression: { type: 'TAG', expression: 'BB' } });
    expect(bodiesOf(messages)).toEqual(['BB']);
    await client.ack('tags', 'tags', handleOf(messages[0]));
    await eventually(async () => (await bed.admin.groups.lag('tags')) === 0);
  });

  it('renews the message of a push consumer, whose first handle then works at any gateway', async () => {
    const { holder, handle } = await holding('renewed');
    await bed.pass(150_000, holder, client);
    expect(await client.poll('renewed', 'renewed')).toEqual([]);
    expect((await bed.client((await bed.addGateway(bed.broker)).endpoint).ack('renewed', 'renewed', handle)).code).toBe('OK');
    expect(await bed.admin.groups.lag('renewed')).toBe(0);
  });

  it('hands back the messages of a client that leaves, uncounted, and ends its receives', async () => {
    const { holder } = await holding('left');
    const call = await held(holder, 'left');
    await holder.call('NotifyClientTermination', { group: { name: 'left' } });
    expect((await call.ended).code).toBe('MESSAGE_NOT_FOUND');
    expect(attemptsOf(await client.take(1, 'left', 'left'))).toEqual([1]);
  });

  it('counts an attempt when the connection is gone', async () => {
    await (await holding('lost')).holder.close();
    await bed.pass(20_000, client);
    expect(attemptsOf(await client.take(1, 'lost', 'lost'))).toEqual([2]);
  });

  it.each([
    ['pooled', false, [2]],
    ['streamless', true, []],
  ])('after the end of the telemetry stream, trusts a connection only if calls follow: %s', async (name, isAlive, attempts) => {
    const { holder } = await holding(name);
    (await holder.telemetry(subscribing(name, name))).stream.destroy();
    // Another client on the same connection, as behind a proxy.
    for (let turn = 0; turn < 2; turn++) await holder.call('Heartbeat', {}, { 'x-mq-client-id': 'neighbour' });
    if (isAlive) await holder.call('Heartbeat', {});
    await bed.pass(7000, client);
    expect(attemptsOf((await client.receive(name, name, { longPollingTimeout: seconds(1) })).messages)).toEqual(attempts);
  });

  it('leaves half of the request timeout to an SDK that names no wait', async () => {
    const old = bed.client();
    await old.telemetry({ settings: { ...subscribing('old', 'old').settings, requestTimeout: seconds(10) } });
    const beganMs = bed.clock.monotonic();
    const { code } = await old.call('ReceiveMessage', receiving('old', 'old', { longPollingTimeout: undefined }), {
      'grpc-timeout': '11S',
    });
    expect([code, Math.round((bed.clock.monotonic() - beganMs) / 1000)]).toEqual(['MESSAGE_NOT_FOUND', 6]);
  });

  it('uses the words of Apache that programs look for', async () => {
    const { handle } = await holding('words');
    await client.ack('words', 'words', handle);
    const calls = [1, 50_000].map((time) => client.receive('words', 'words', { invisibleDuration: seconds(time) }));
    const texts = (await Promise.all([...calls, client.change('words', 'words', handle, 10)])).map(({ first }) => first.status?.message);
    expect(texts.join()).toMatch(/the invisibleTime is too small.*the invisibleTime is too large.*INVALID_RECEIPT_HANDLE/);
  });

  it.each([
    ['JAVA', 32, ['b2 c2 d1 e1']],
    ['HTTP', 3, ['b2 c2 d1', 'e1']],
    ['GO', 1, ['b2', 'c2', 'd1', 'e1']],
  ])('reads an ordered queue again from its first open message, for %s in batches of %d', async (name, batchSize, batches) => {
    const sdk = bed.client(undefined, { 'x-mq-language': name });
    await bed.admin.groups.createOrUpdate({ groupName: name, consumeMessageOrderly: true });
    for (const body of 'abcde') await sdk.send(name, body, { messageGroup: 'g' });
    const [a, b, c] = await sdk.take(3, name, name, { batchSize: 3 });
    await sdk.ack(name, name, handleOf(a), handleOf(c));
    await sdk.change(name, name, handleOf(b), 0);
    for (const batch of batches) {
      const messages = await sdk.take(1, name, name, { batchSize });
      expect(messages.map(({ body, systemProperties }) => `${String(body)}${systemProperties.deliveryAttempt}`).join(' ')).toBe(batch);
      await sdk.ack(name, name, ...messages.map(handleOf));
    }
    expect(await bed.admin.groups.lag(name)).toBe(0);
  });

  it('makes a dead letter of each ordered message that has had its attempts', async () => {
    await bed.admin.groups.createOrUpdate({ groupName: 'spent', consumeMessageOrderly: true, retryMaxTimes: 0 });
    for (const body of 'abc') await client.send('spent', body, { messageGroup: 'g' });
    for (const one of await client.take(2, 'spent', 'spent', { batchSize: 2 })) await client.change('spent', 'spent', handleOf(one), 0);
    expect(bodiesOf(await client.take(1, 'spent', 'spent'))).toEqual(['c']);
    await eventually(async () => (await bed.remoting.deadLetters().list(['spent']))[0]?.messages === 2);
  });

  it.each([
    ['ordered', 2],
    ['unordered', 1],
  ])('delivers a suspended %s message as attempt %d', async (name, attempt) => {
    await bed.admin.groups.createOrUpdate({ groupName: name, consumeMessageOrderly: name === 'ordered' });
    const { holder, handle: receiptHandle } = await holding(name);
    await holder.call('ChangeInvisibleDuration', { ...names(name, name), receiptHandle, invisibleDuration: seconds(0), suspend: true });
    expect(attemptsOf(await client.take(1, name, name))).toEqual([attempt]);
  });

  it('hands back a message that was popped for a cancelled call', async () => {
    await bed.createTopic('cancelled');
    (await held(client, 'cancelled')).stream.close(8);
    await client.send('cancelled');
    expect(attemptsOf(await client.take(1, 'cancelled', 'cancelled'))).toEqual([1]);
  });

  it('hands back a message whose broker answers too late', async () => {
    const [popped, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const stall = (handler: Route['handler']) => async (request: Parameters<Route['handler']>[0]) => {
      const reply = await handler(request);
      popped.resolve();
      await released.promise;
      return reply as { code: number };
    };
    const { gateway } = await bed.addBroker('slow', {
      broker: { namesrvAddr: '' },
      intercept: (route) => (route.command === PopMessage ? { ...route, handler: stall(route.handler) } : route),
    });
    const patient = bed.client(gateway.endpoint);
    await patient.send('late');
    const taken = patient.take(1, 'late', 'late');
    await popped.promise;
    await bed.clock.skip(9000);
    released.resolve();
    expect(attemptsOf(await taken)).toEqual([1]);
  });

  it('answers held receives at a stop, and leaves the messages with their consumer', async () => {
    const gateway = await bed.addGateway(bed.broker);
    const { holder, handle } = await holding('stopped', {}, gateway.endpoint);
    const commands = await holder.telemetry(subscribing('stopped', 'stopped'));
    const call = await held(holder, 'stopped');
    await gateway.stop(1000);
    expect([(await call.ended).code, (await commands.ended).grpcStatus]).toEqual(['MESSAGE_NOT_FOUND', 0]);
    expect(await client.poll('stopped', 'stopped')).toEqual([]);
    await client.ack('stopped', 'stopped', handle);
    expect(await bed.admin.groups.lag('stopped')).toBe(0);
  });

  it('gives the retries of Node’s push consumer the pauses of the group', async () => {
    const { holder, handle } = await holding('node', { 'x-mq-language': 'HTTP' });
    expect((await holder.telemetry(subscribing('node', 'node'))).first.settings?.backoffPolicy).toHaveProperty('exponentialBackoff');
    expect((await holder.change('node', 'node', handle, 0.001)).first.receiptHandle?.split(' ')[2]).toBe('1000');
  });

  it('makes one dead letter however often it is asked, and delivers it again when it is resent', async () => {
    const { holder, handle: receiptHandle } = await holding('dead');
    const forward = async () => (await holder.call('ForwardMessageToDeadLetterQueue', { ...names('dead', 'dead'), receiptHandle })).code;
    expect([await forward(), await forward()]).toEqual(['OK', 'OK']);
    expect(await client.take(1, 'g', '%DLQ%dead')).toMatchObject([{ systemProperties: { deadLetterQueue: { topic: 'dead' } } }]);
    await bed.remoting.deadLetters().redrive('dead');
    expect(attemptsOf(await holder.take(1, 'dead', 'dead'))).toEqual([1]);
  });

  it('delivers a dead letter to a group that has the same retry limit as the group that gave it up', async () => {
    for (const groupName of ['failing', 'repairing']) await bed.admin.groups.createOrUpdate({ groupName, retryMaxTimes: 0 });
    const { holder, handle: receiptHandle } = await holding('failing');
    await holder.call('ForwardMessageToDeadLetterQueue', { ...names('failing', 'failing'), receiptHandle });
    expect(await client.take(1, 'repairing', '%DLQ%failing')).toHaveLength(1);
  });

  it('returns a usable handle when it refuses to change the invisible time', async () => {
    const { holder, handle } = await holding('unchanged');
    const { code, first } = await holder.change('unchanged', 'unchanged', handle, 50_000);
    expect(code).toBe('ILLEGAL_INVISIBLE_TIME');
    expect((await holder.ack('unchanged', 'unchanged', first.receiptHandle ?? '')).code).toBe('OK');
  });

  it('gives an ordered queue to one consumer when a cancelled receive is repeated with its attempt id', async () => {
    await bed.admin.groups.createOrUpdate({ groupName: 'repeated', consumeMessageOrderly: true });
    await bed.createTopic('repeated');
    const [sdk, producer] = [bed.client(), bed.remoting.producer({ group: 'repeated' })];
    await producer.start();
    const terms = { ...push, attemptId: 'same', batchSize: 1 };
    (await held(sdk, 'repeated', terms)).stream.close(8);
    const repetition = await held(sdk, 'repeated', terms);
    await producer.sendBatch(['a', 'b'].map((body) => ({ topic: 'repeated', body })));
    expect(bodiesOf((await repetition.ended).messages)).toEqual(['a']);
    expect((await client.receive('repeated', 'repeated', { longPollingTimeout: seconds(1) })).messages).toEqual([]);
  });

  it('stops renewing a message whose response was lost with its connection, and goes on renewing one that arrived', async () => {
    const socket = connect(endpointOf(bed.gateway.endpoint));
    // `Duplex.from` accepts a pair of Node streams, although its type declarations allow only web streams.
    const createConnection = () => Duplex.from({ readable: socket.pipe(new PassThrough()), writable: socket } as never);
    const cutOff = bed.client(undefined, {}, { createConnection });
    const reconnected = bed.client(undefined, { 'x-mq-client-id': cutOff.id });
    await client.send('cut', 'arrived');
    await Promise.all([cutOff.take(1, 'cut', 'cut', push), once(cutOff.session, 'ping')]);
    await held(cutOff, 'cut', push);
    socket.unpipe().resume();
    await Promise.all([once(socket, 'data'), client.send('cut', 'lost')]);
    await bed.pass(2000, reconnected);
    socket.destroy();
    await bed.pass(70_000, reconnected, client);
    expect(bodiesOf(await client.take(1, 'cut', 'cut'))).toEqual(['lost']);
  });

  it('warns once when a group without order gets FIFO messages', async () => {
    for (const body of 'ab') await client.send('unordered', body, { messageGroup: 'g' });
    await client.take(2, 'unordered', 'unordered');
    expect(bed.logged.filter((line) => line.includes('FIFO messages without ordering'))).toHaveLength(1);
  });

  it('follows its settings for the invisible time and the wait', async () => {
    const settings = { minInvisibleTimeMillsForRecv: 100, grpcClientConsumerMaxLongPollingTimeoutMillis: 1000 };
    const quick = bed.client((await bed.addGateway(bed.broker, settings)).endpoint);
    const call = quick.receive('quiet', 'quiet', { invisibleDuration: seconds(0.1), longPollingTimeout: seconds(90) });
    await quick.poll('quiet', 'quiet');
    await bed.clock.skip(1000);
    expect((await call).code).toBe('MESSAGE_NOT_FOUND');
  });

  it('shows a client to the tools, and passes their questions on', async () => {
    const member = bed.client(undefined, { 'x-mq-language': 'GO' });
    const producer = bed.remoting.producer({ group: 'shown' });
    await producer.start();
    const { offsetMessageId } = await producer.send({ topic: 'shown', body: 'tried' });
    const commands = await member.telemetry(subscribing('shown', 'shown'));
    const choice = { group: 'shown', clientId: member.id };
    const connection = { clientId: member.id, language: 'GO', clientAddr: `127.0.0.1:${member.session.socket.localPort}` };
    expect(await bed.admin.groups.connections('shown', bed.broker.address)).toMatchObject({ connectionSet: [connection] });
    expect(await bed.admin.clients.runningInfo(choice)).toMatchObject({ subscriptionSet: [{ topic: 'shown' }] });
    const { samples = [] } = (await bed.broker.metrics()).find(({ name }) => name === 'rocketmq_consumer_connections') ?? {};
    expect(samples.find(({ labels }) => labels.get('consumer_group') === 'shown')?.labels.get('protocol_type')).toBe('grpc_v2');
    const result = bed.admin.clients.consumeDirectly(choice, offsetMessageId);
    const question = (await commands.response(1))?.verifyMessageCommand;
    expect(String(question?.message.body)).toBe('tried');
    commands.write({ status: { code: 'FAILED_TO_CONSUME_MESSAGE' }, verifyMessageResult: { nonce: question?.nonce } });
    expect(await result).toMatchObject({ consumeResult: 'CR_LATER' });
  });

  it('leaves no timer behind', async () => {
    await bed.stop();
    expect(bed.clock.timers.size).toBe(0);
  });
});
