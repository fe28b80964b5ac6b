import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { expectsReply, isInvalidInput, isNoReply, isSendFailed } from 'rocketmq-core/client';
import {
  cloudEventsCodec,
  rawCodec,
  RocketMQConnection,
  RocketMQRecordBuilder,
  RocketMQTemplate,
  type RocketMQConnectionOptions,
  type Sending,
} from '../../src/index.js';
import { Cluster } from '../kit/cluster.js';

const errorOf = (promise: Promise<unknown>): Promise<unknown> => promise.then(() => undefined).catch((error: unknown) => error);

describe('RocketMQTemplate', () => {
  let cluster: Cluster;
  const connections: RocketMQConnection[] = [];

  beforeAll(async () => {
    Logger.overrideLogger(['error']);
    cluster = await Cluster.start({ broker: { messageDelayLevel: '1s 2s', timerPrecisionMs: 100, recallMessageEnable: true } });
  });
  afterAll(async () => {
    await Promise.all(connections.map((connection) => connection.close()));
    await cluster.stop();
  });

  function templateWith(options: Omit<RocketMQConnectionOptions, 'namesrvAddr'> = {}): RocketMQTemplate {
    const connection = new RocketMQConnection('default', { namesrvAddr: cluster.namesrvAddr, ...options });
    connections.push(connection);
    return new RocketMQTemplate(connection);
  }

  it('sends a payload with everything a message may carry', async () => {
    const inbox = await cluster.inbox('all');
    const options = { keys: ['k1', 'k2'], properties: { source: 'test' }, flag: 7, shardingKey: 'c1' };
    const result = await templateWith().send('all:placed', { id: 1 }, options);
    expect(result.status).toBe('SEND_OK');
    const [message] = await inbox.first(1);
    expect(message).toMatchObject({ messageId: result.messageId, tags: 'placed', keys: ['k1', 'k2'], flag: 7 });
    expect(message?.body.toString()).toBe('{"id":1}');
    expect(message?.properties.get('source')).toBe('test');
    expect(message?.properties.get('queueKey')).toBe('c1');
  });

  it('sends with the messageId of the caller, also when it is a UUID', async () => {
    const inbox = await cluster.inbox('ids');
    const [uuid, digits] = ['0b6f3c1e-5d2a-4e7b-9c10-2f4a6b8d0e1f', 'AB'.repeat(16)];
    await templateWith().send('ids', 1, { messageId: uuid });
    await templateWith().sendBatch('ids', [new RocketMQRecordBuilder(2).setOptions({ messageId: digits }).build()]);
    expect((await inbox.first(2)).map(({ messageId }) => messageId).sort()).toEqual(['0B6F3C1E5D2A4E7B9C102F4A6B8D0E1F', digits]);
  });

  it.each<[string, string, (template: RocketMQTemplate) => Promise<unknown>]>([
    ['an id of another form', 'messageId', (one) => one.send('ids', 1, { messageId: 'order-7' })],
    ['one id for a batch', 'messageId', (one) => one.sendBatch('ids', [1, 2], { messageId: 'AB'.repeat(16) })],
    ['an id for a one-way message', 'messageId', (one) => one.sendOneway('ids', 1, { messageId: 'AB'.repeat(16) })],
    ['an id for a request', 'messageId', (one) => one.sendAndReceive('ids', 1, { messageId: 'AB'.repeat(16) })],
    ['a negative priority', 'priority', (one) => one.send('ids', 1, { priority: -1 })],
    ['a priority of ten digits', 'priority', (one) => one.send('ids', 1, { priority: 1e9 })],
    ['a priority with a delay', 'priority', (one) => one.send('ids', 1, { priority: 1, delayMs: 1 })],
    ['a priority with a sharding key', 'priority', (one) => one.send('ids', 1, { shardingKey: 'key', priority: 1 })],
  ])('refuses %s', async (_, field, send) => {
    expect(await errorOf(send(templateWith()))).toMatchObject({ name: 'InvalidInput', field });
  });

  it('takes a record wherever it takes a payload; what the call says counts more', async () => {
    const inbox = await cluster.inbox('records');
    const record = new RocketMQRecordBuilder({ id: 1 })
      .setTag('a')
      .setKeys('k1')
      .setProperty('x', '1')
      .setProperty('y', '1')
      .setOptions({ flag: 3 })
      .build();
    await templateWith().send('records', record, { tag: 'b', properties: { y: '2' } });
    const [message] = await inbox.first(1);
    expect(message).toMatchObject({ tags: 'b', keys: ['k1'], flag: 3 });
    expect([message?.properties.get('x'), message?.properties.get('y')]).toEqual(['1', '2']);
  });

  it('keeps messages of one key in one queue, in all its forms', async () => {
    const template = templateWith();
    await cluster.createTopic('ordered', 8);
    const queues = [
      (await template.send('ordered', 1, { shardingKey: 'customer-7' })).queue.queueId,
      (await template.send('ordered', 2, { shardingKey: 'customer-7' })).queue.queueId,
      ...(await template.sendBatch('ordered', [3, 4], { shardingKey: 'customer-7' })).map((item) => item.sent && item.result.queue.queueId),
      (await template.send('ordered', new RocketMQRecordBuilder(5).setShardingKey('customer-7').build())).queue.queueId,
    ];
    expect(new Set(queues).size).toBe(1);
    const chosen = await template.send('ordered', 6, { selector: (all) => all[5] ?? all[0]! });
    expect(chosen.queue.queueId).toBe(5);
  });

  it('sends the records of a batch to the queues of their keys, and says in their order what became of them', async () => {
    const template = templateWith();
    await cluster.createTopic('ordered-records', 8);
    const keys = ['a', 'b', 'c', 'd', 'e'];
    const record = (key: string) => new RocketMQRecordBuilder(key).setShardingKey(key).build();
    const queueOf = async (key: string) => (await template.send('ordered-records', key, { shardingKey: key })).queue.queueId;
    const expected = await Promise.all([...keys, ...keys].map(queueOf));
    const results = await template.sendBatch('ordered-records', [...keys, ...keys].map(record));
    expect(results.map((item) => item.sent && item.result.queue.queueId)).toEqual(expected);
    expect(new Set(expected).size).toBeGreaterThan(1);
    // More than the broker accepts.
    const trusting = templateWith({ producer: { maxMessageSize: 8_000_000, compressMsgBodyOverHowmuch: 8_000_000 } });
    const tooLarge = new RocketMQRecordBuilder('x'.repeat(5_000_000)).setShardingKey('large').build();
    const mixed = trusting.sendBatch('ordered-records', [record('a'), tooLarge, record('b')]);
    await expect(mixed).rejects.toMatchObject({ retrySafe: false, results: [{ sent: true }, { sent: false }, { sent: true }] });
  });

  it('sends nothing of a batch when something is wrong with one of its records, whatever their keys', async () => {
    const inbox = await cluster.inbox('checked-records');
    const connection = new RocketMQConnection('default', { namesrvAddr: cluster.namesrvAddr });
    const template = new RocketMQTemplate(connection);
    const record = (body: string, key: string) => new RocketMQRecordBuilder(body).setShardingKey(key).build();
    const batch = [record('first', 'a'), record('second', 'b')];
    expect(isInvalidInput(await errorOf(template.sendBatch('no spaces', batch)))).toBe(true);
    expect(isInvalidInput(await errorOf(template.sendBatch('checked-records', [...batch, record('x'.repeat(65 << 20), 'c')])))).toBe(true);
    await template.send('checked-records', 'last');
    expect((await inbox.first(1)).map(({ body }) => body.toString())).toEqual(['"last"']);
    await connection.close();
    await expect(template.sendBatch('checked-records', batch)).rejects.toMatchObject({ reason: 'closed' });
  });

  it('sends one way, and under the name of Spring', async () => {
    const inbox = await cluster.inbox('oneway');
    const template = templateWith();
    await template.sendOneway('oneway:a', 'first');
    await inbox.first(1);
    await template.send('oneway:b', 'second');
    expect((await inbox.first(2)).map(({ tags, body }) => [tags, body.toString()])).toEqual([
      ['a', '"first"'],
      ['b', '"second"'],
    ]);
  });

  it('sends a batch of payloads and records', async () => {
    const inbox = await cluster.inbox('batches');
    const payloads = [{ id: 1 }, new RocketMQRecordBuilder({ id: 2 }).setKeys('own').setTag('other').build()];
    const results = await templateWith().sendBatch('batches', payloads, { tag: 'common' });
    expect(results.map(({ sent }) => sent)).toEqual([true, true]);
    const messages = [...(await inbox.first(2))].sort((a, b) => a.body.compare(b.body));
    expect(messages.map(({ tags, keys }) => [tags, keys])).toEqual([
      ['common', []],
      ['common', ['own']],
    ]);
  });

  it('splits a batch by size, and says of each payload where it went', async () => {
    const inbox = await cluster.inbox('large-batches');
    const template = templateWith({ producer: { group: 'splitting', maxMessageSize: 4000 } });
    const payloads = ['1', '2', '3', '4', '5'].map((id) => id.repeat(1500));
    const results = await template.sendBatch('large-batches', payloads);
    const queues = results.map((item) => (item.sent ? item.result.queue.queueId : undefined));
    // Each request goes to the next queue of two.
    const [first, , second] = queues;
    expect(queues).toEqual([first, first, second, second, first]);
    expect([first, second].sort()).toEqual([0, 1]);
    const bodies = (await inbox.first(5)).map(({ body }) => body.toString());
    expect(bodies.sort()).toEqual(payloads.map((payload) => JSON.stringify(payload)));
    const tooLarge = template.sendBatch('large-batches', ['small', 'x'.repeat(5000)]);
    expect(isInvalidInput(await errorOf(tooLarge))).toBe(true);
    await template.send('large-batches', 'last');
    expect((await inbox.first(6))[5]?.body.toString()).toBe('"last"');
  });

  it.each([
    ['a level', () => ({ delayLevel: 1 })],
    ['a time from now', () => ({ delayMs: 1000 })],
    ['an instant', () => ({ deliverAt: new Date(Date.now() + 1000) })],
  ])('delays by %s, one message and a batch', async (what, delayOf) => {
    const dueAtMs = Date.now() + 1000;
    const delay = delayOf();
    const topic = `delayed-${what.replaceAll(' ', '-')}`;
    const inbox = await cluster.inbox(topic);
    const template = templateWith();
    await template.send(topic, 'late', delay);
    const batch = await template.sendBatch(topic, ['late', 'late'], delay);
    expect(batch.map(({ sent }) => sent)).toEqual([true, true]);
    await template.sendOneway(topic, 'late', delay);
    await template.send(topic, 'at once');
    const messages = await inbox.first(5);
    // A message that was delayed is stored again when its time has come.
    const late = messages.filter(({ body }) => body.toString() === '"late"');
    expect(late).toHaveLength(4);
    for (const { storeTimestamp } of late) expect(storeTimestamp).toBeGreaterThanOrEqual(dueAtMs);
  });

  it('sends a message with delay level 0 at once, also in a batch', async () => {
    const inbox = await cluster.inbox('level-zero');
    const template = templateWith();
    await template.send('level-zero', 'a', { delayLevel: 0 });
    await template.sendBatch('level-zero', ['b', 'c'], { delayLevel: 0 });
    expect((await inbox.first(3)).map(({ properties }) => properties.has('DELAY'))).toEqual([false, false, false]);
  });

  it('takes a delayed message back', async () => {
    const inbox = await cluster.inbox('recalled');
    const template = templateWith();
    const { recallHandle, messageId } = await template.send('recalled', 'never', { delayMs: 3000 });
    expect(await template.recall('recalled', recallHandle ?? '')).toBe(messageId);
    await template.send('recalled', 'later', { delayMs: 4000 });
    const [message] = await inbox.first(1);
    expect(message?.body.toString()).toBe('"later"');
  });

  it('asks and gets the decoded answer', async () => {
    await cluster.createTopic('prices');
    const client = await cluster.beside.start();
    const answering = await cluster.beside.producer();
    const consumer = client.pushConsumer({
      group: 'pricing',
      subscriptions: new Map([['prices', '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      onMessage: async (request) => {
        if (expectsReply(request))
          await answering.reply(request, JSON.stringify({ price: JSON.parse(request.body.toString()) as unknown }));
      },
    });
    await consumer.start();
    expect(await templateWith().sendAndReceive('prices:ask', 42, { timeoutMs: 20_000 })).toEqual({ price: 42 });
  });

  it('hands on the errors of the client', async () => {
    const template = templateWith();
    expect(isInvalidInput(await errorOf(template.send('no spaces', 1)))).toBe(true);
    expect(isInvalidInput(await errorOf(template.send('all', 1, { delayMs: 1, delayLevel: 1 })))).toBe(true);
    expect(isSendFailed(await errorOf(template.send('all', 1, { signal: AbortSignal.abort() })))).toBe(true);
    await cluster.createTopic('silent');
    expect(isNoReply(await errorOf(template.sendAndReceive('silent', 1, { timeoutMs: 500 })))).toBe(true);
    const ending = new AbortController();
    const asked = template.sendAndReceive('silent', 1, { signal: ending.signal });
    ending.abort();
    await expect(asked).rejects.toMatchObject({ reason: 'aborted' });
    const delayed = template.sendBatch('no spaces', [1], { delayMs: 5 });
    await expect(delayed).rejects.toMatchObject({ results: [{ sent: false, messageId: '', error: expect.any(Error) as Error }] });
  });

  it('sends nothing when the payload cannot be encoded', async () => {
    await expect(templateWith().send('all', 10n)).rejects.toThrow(TypeError);
    await expect(templateWith({ codec: rawCodec }).send('all', { id: 1 })).rejects.toThrow('a Buffer or a string');
  });

  it('writes with the codec of the connection, or of the call', async () => {
    const inbox = await cluster.inbox('codecs');
    const template = templateWith({ codec: rawCodec });
    await template.send('codecs', 'as it is');
    await inbox.first(1);
    await template.send('codecs', { id: 1 }, { codec: cloudEventsCodec({ source: '/orders' }), tag: 'placed' });
    const [raw, event] = await inbox.first(2);
    expect(raw?.body.toString()).toBe('as it is');
    expect(event?.body.toString()).toBe('{"id":1}');
    expect(event?.properties.get('CE_source')).toBe('/orders');
    expect(event?.properties.get('CE_type')).toBe('codecs.placed');
  });

  it('lets interceptors see and change every send, the first outermost', async () => {
    const inbox = await cluster.inbox('intercepted');
    const seen: string[] = [];
    const note = (name: string) => (sending: Sending, next: () => Promise<unknown>) => {
      seen.push(`${name} ${sending.kind} ${sending.messages.length}`);
      return next();
    };
    const template = templateWith({
      sendInterceptors: [
        note('outer'),
        ({ messages }, next) => next(messages.map((message) => ({ ...message, properties: { ...message.properties, traced: 'yes' } }))),
        note('inner'),
      ],
    });
    await template.send('intercepted', 1);
    await template.sendBatch('intercepted', [2, 3]);
    await template.sendOneway('intercepted', 4);
    expect(seen).toEqual(['outer send 1', 'inner send 1', 'outer batch 2', 'inner batch 2', 'outer oneway 1', 'inner oneway 1']);
    const messages = await inbox.first(4);
    expect(messages.map(({ properties }) => properties.get('traced'))).toEqual(['yes', 'yes', 'yes', 'yes']);
  });

  it('lets interceptors see a batch as one, also when its records have keys of their own', async () => {
    const inbox = await cluster.inbox('intercepted-records');
    const seen: number[] = [];
    const template = templateWith({
      sendInterceptors: [
        ({ messages }, next) => {
          seen.push(messages.length);
          return next(messages.map((message, at) => ({ ...message, tags: `${at}` })));
        },
      ],
    });
    const keys = ['a', 'b', 'a'];
    const records = keys.map((key, at) => new RocketMQRecordBuilder(at).setShardingKey(key).build());
    const results = await template.sendBatch('intercepted-records', records);
    expect([seen, results.map(({ sent }) => sent)]).toEqual([[3], [true, true, true]]);
    const about = (await inbox.first(3)).map(({ tags, body, properties }) => `${tags} ${body.toString()} ${properties.get('queueKey')}`);
    expect(about.sort()).toEqual(['0 0 a', '1 1 b', '2 2 a']);
  });
});
