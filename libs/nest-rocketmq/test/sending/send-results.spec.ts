import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { isSendFailed, type SendFailed } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { lastValueFrom } from 'rxjs';
import { z } from 'zod';
import {
  defineTopics,
  jsonCodec,
  Reject,
  RocketMQClient,
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQOutbox,
  RocketMQRecord,
  RocketMQTemplate,
  TransactionListener,
  type Destination,
  type MessageOptions,
  type TransactionState,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';

@TransactionListener({ topic: 'refunds' })
class Refunds {
  executeLocalTransaction(): TransactionState {
    throw new Error('the bank is closed');
  }
  checkLocalTransaction(): TransactionState {
    return 'rollback';
  }
}

class Ushers {
  @RocketMQListener({ topic: 'tickets', group: 'ushers', consumeFrom: 'first' })
  admit() {
    return Reject('sold out');
  }
}

let app: TestingModule;
let testing: RocketMQTesting;
let template: RocketMQTemplate;
let connection: RocketMQConnection;
let client: RocketMQClient;

beforeAll(async () => {
  const module = RocketMQTestingModule.forRoot({
    topics: ['seats', 'refunds', 'tickets'],
    broker: { autoCreateTopicEnable: false },
    standInDatabase: true,
    options: { producer: { group: 'theatre' } },
  });
  app = await Test.createTestingModule({ imports: [module], providers: [Refunds, Ushers] }).compile();
  app.useLogger(false);
  await app.init();
  [testing, template, connection] = [app.get(RocketMQTesting), app.get(RocketMQTemplate), app.get(RocketMQConnection)];
  client = new RocketMQClient({ connection });
});
afterEach(() => void jest.restoreAllMocks());
afterAll(() => client.close().then(() => app.close()));

const seat = z.object({ row: z.number().min(1) });
const typed = (payload: typeof seat, codec = jsonCodec) => defineTopics({ seats: { topic: 'seats', payload, codec } }).seats;
const slowSeat = seat.refine(() => Promise.resolve(true));
const failureOf = (sent: Promise<unknown>) =>
  sent.then(
    () => Promise.reject(new Error('it was sent')),
    (error: SendFailed) => error,
  );
const transaction = (work: (transaction: unknown) => Promise<unknown>) => app.get<RocketMQDatabase>(RocketMQDatabase).transaction(work);

describe.each([
  ['no schema', 'seats'],
  ['a schema', typed(seat)],
  ['an asynchronous schema', typed(slowSeat)],
  ['an asynchronous schema and a custom codec', typed(slowSeat, { ...jsonCodec, encode: (...args) => jsonCodec.encode(...args) })],
])('a send to a topic with %s', (schema, topic: Destination<{ row: number }>) => {
  type Send = (payload: { row: number }, options: MessageOptions, transaction?: unknown) => Promise<unknown>;
  const first = new RocketMQRecord({ row: 9 }, { messageId: 'AB'.repeat(16) });
  const sends = Object.entries<Send>({
    send: (payload, options) => template.send(topic, payload, options),
    sendOneway: (payload, options) => template.sendOneway(topic, payload, options),
    sendBatch: (payload, options) => template.sendBatch(topic, [payload], options),
    'sendBatch with ids': (payload, options) => template.sendBatch(topic, [first, new RocketMQRecord(payload, options)]),
    emit: (payload, options) => lastValueFrom(client.emit(topic, new RocketMQRecord(payload, options))),
  });
  const add: Send = (payload, options, tx) => app.get<RocketMQOutbox<unknown>>(RocketMQOutbox).add(tx, topic, payload, options);

  it.each<readonly [string, boolean, Send]>([
    ...sends.flatMap(([name, send]) => [false, true].map((isJoined) => [name, isJoined, send] as const)),
    ['outbox.add', true, add],
  ])('takes the payload and the options when %s is called (in a transaction: %s)', async (name, isJoined, send) => {
    const tag = `${schema} ${name} ${isJoined}`;
    const [payload, options] = [{ row: 1 }, { tag, keys: ['a'], properties: { hall: 'a' } }];
    const sendAndChange = (tx?: unknown) => {
      const sent = send(payload, options, tx);
      [payload.row, options.tag, options.keys[0], options.properties.hall] = [2, 'b', 'b', 'b'];
      return sent;
    };
    await (isJoined ? transaction(sendAndChange) : sendAndChange());
    const message = await testing.waitFor('seats', (one) => one.tag === tag);
    expect([message.payload, message.keys, message.properties.get('hall')]).toEqual([{ row: 1 }, ['a'], 'a']);
  });
});

it.each([seat, slowSeat])("prefers the schema's error to the codec's (%#)", async (schema) => {
  await expect(template.send(typed(schema), { row: 1n as never })).rejects.toThrow('the payload of seats is not valid');
});

it.each([seat, slowSeat])('calls a custom codec only with a valid payload (%#)', async (schema) => {
  const encode = jest.fn((payload: unknown) => Buffer.from(JSON.stringify(payload)));
  const [topic, valid] = [typed(schema, { ...jsonCodec, encode }), { row: 1 }];
  await expect(template.send(topic, { row: 0 })).rejects.toThrow('is not valid');
  await template.send(topic, valid);
  expect(encode.mock.calls.map(([payload]) => payload === valid)).toEqual([true]);
});

describe('a batch whose messages have their own ids and one sharding key', () => {
  const records = [1, 0, 2].map((row) => new RocketMQRecord({ row }, { messageId: `C${row}`.repeat(16), shardingKey: 'hall' }));

  it('keeps its order even if the first message is the slowest', async () => {
    const uneven = seat.refine(({ row }) => new Promise((resolve) => (row === 1 ? setImmediate(resolve, true) : resolve(true))));
    const { results = [], retrySafe } = await failureOf(template.sendBatch(typed(uneven), records));
    expect(retrySafe).toBe(false);
    const offsets = results.map((item) => item.sent && item.result.queueOffset);
    expect(offsets).toEqual([offsets[0], false, Number(offsets[0]) + 1]);
  });

  it('stops at a lost connection, and reports that the rest is safe to send again', async () => {
    testing.faults.dropAcks(Infinity);
    const { results = [] } = await failureOf(template.sendBatch('seats:cut', records)).finally(() => testing.faults.clear());
    expect(results.map((item) => !item.sent && isSendFailed(item.error) && item.error.outcome)).toEqual(['unknown', 'failed', 'failed']);
    expect((await testing.published('seats:cut')).at(-1)?.payload).toEqual({ row: 1 });
  });
});

it('sends the rest of a batch whose selector chooses a failing queue for one message', async () => {
  const selector = <Queue>(queues: readonly Queue[], { tags }: { readonly tags?: string }) => {
    testing.faults.dropAcks(tags === 'away' ? Infinity : 0);
    return queues[tags === 'away' ? 0 : 1] as Queue;
  };
  const { results } = await failureOf(
    template.sendBatch('seats', [new RocketMQRecord(1, { tag: 'away' }), 2], { selector, delayMs: 1000 }),
  );
  testing.faults.clear();
  expect(results).toMatchObject([{ sent: false, error: { retriable: true } }, { sent: true }]);
});

it("connects before it calls a subclass's dispatchEvent", async () => {
  class Inspecting extends RocketMQClient {
    protected override dispatchEvent<T>(packet: { pattern: unknown; data: unknown }): Promise<T> {
      this.unwrap();
      return super.dispatchEvent<T>(packet);
    }
  }
  const inspecting = new Inspecting({ connection });
  expect(await lastValueFrom(inspecting.emit('seats', 1))).toMatchObject({ status: 'SEND_OK' });
  await inspecting.close();
});

describe('a send that fails without throwing', () => {
  const problemsOf = async (topic: string) =>
    (await connection.problems.read()).problems.filter(({ text }) => text.includes(topic)).map(({ kind }) => kind);
  const keyed = ['a', 'b'].map((shardingKey) => new RocketMQRecord(1, { shardingKey }));

  it.each<[string, (topic: string) => unknown]>([
    ['plain-batch', (topic) => void template.sendBatch(topic, [1, 2])],
    ['keyed-batch', (topic) => void template.sendBatch(topic, keyed)],
    ['delayed-batch', (topic) => void template.sendBatch(topic, [1, 2], { delayMs: 1000 })],
    ['refused-send', (topic) => void template.send(topic, Promise.resolve(1))],
    ['refused-oneway', (topic) => void template.sendOneway(topic, Promise.resolve(1))],
    ['refused-half', (destination) => void template.sendInTransaction({ destination, payload: Promise.resolve(1) })],
    ['ignored-event', (topic) => client.emit(topic, 1)],
    ['abandoned-event', (topic) => client.emit(topic, 1).subscribe().unsubscribe()],
    ['refunds', (destination) => template.sendInTransaction({ destination, payload: 1 })],
  ])('is logged once and reported as a problem: %s', async (topic, send) => {
    const logs = [jest.spyOn(Logger.prototype, 'warn'), jest.spyOn(Logger.prototype, 'error')];
    await send(topic);
    await eventually(async () => (await problemsOf(topic)).includes('send-failed'));
    expect(logs.flatMap(({ mock }) => mock.calls).filter((call) => JSON.stringify(call).includes(topic))).toHaveLength(1);
  });

  it('is a problem if it ends a redrive', async () => {
    await template.send('tickets', 1);
    await testing.waitFor('%DLQ%ushers');
    const { ended } = await app.get(RocketMQDeadLetters).redrive('ushers', { select: () => Promise.reject(new Error('no list')) });
    expect([ended, await problemsOf('ushers')]).toEqual(['failed', ['send-failed']]);
  });

  it('is left to the subscriber of an event', async () => {
    await expect(lastValueFrom(client.emit('awaited', 1))).rejects.toThrow('awaited');
    expect(await problemsOf('awaited')).toEqual([]);
  });

  it.each<[string, (topic: string) => Promise<unknown>]>([
    ['awaited-batch', (topic) => template.sendBatch(topic, [1])],
    ['joined-batch', (topic) => transaction(() => template.sendBatch(topic, [1n], { delayMs: 1000 }))],
    ['producer-batch', async (topic) => (await connection.producer()).sendBatch([{ topic, body: '1' }])],
  ])('is left to the caller, whose error has the results: %s', async (topic, send) => {
    const error = await failureOf(send(topic));
    expect(error).toMatchObject({ name: 'SendFailed', retrySafe: true, results: [{ sent: false, error: error.cause }] });
    expect(await problemsOf(topic)).toEqual([]);
  });

  it('is left to a caller that awaits or returns a refused send', async () => {
    const refused = () => template.send('refused', Promise.resolve(1));
    await expect((async () => await refused())()).rejects.toThrow('await it first');
    await expect(Promise.resolve().then(refused)).rejects.toThrow('await it first');
    expect((await connection.problems.read()).problems.filter(({ text }) => text.includes('refused '))).toEqual([]);
  });

  it('is a problem for two minutes', async () => {
    void template.sendBatch('missing', [1]);
    await eventually(async () => (await problemsOf('missing')).includes('send-failed'));
    await testing.advance(120_000);
    expect(await problemsOf('missing')).toEqual([]);
  });
});
