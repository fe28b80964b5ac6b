// Gives each place that moves a message every result that the write of its copy can have. The places are listed in docs/internals/invariants.md.
import 'reflect-metadata';
import { randomUUID } from 'node:crypto';
import { jest } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { type ClientInstance, type ConsumeResult, movePileUp, type OutgoingMessage, type PushConsumerOptions } from 'rocketmq-core/client';
import { eventually, type FakeClock } from 'rocketmq-core/testing';
import {
  propertyOf,
  SCHEDULE_TOPIC,
  TIMER_TOPIC,
  TRANS_CHECK_MAX_TIME_TOPIC,
  TRANS_HALF_TOPIC,
} from '../../rocketmq-core/src/protocol/index.js';
import { type AppendOutcome, MessageStore } from '../../rocketmq-core/src/store/index.js';
import { Bed } from '../../rocketmq-grpc/test/kit/bed.js';
import { RocketMQHealthIndicator } from '../src/health/index.js';
import { OutboxRelay, RocketMQConnection, RocketMQListenerRegistry, RocketMQModule, type SendInterceptor } from '../src/index.js';
import { ConnectionTransport } from '../src/outbox/connection-transport.js';
import { SimulatedTable } from './relay/simulated-table.js';

const UNEXPECTED = 'an unexpected result';
const RESULTS = ['ok', 'slave-not-available', 'flush-disk-timeout', 'flush-slave-timeout', UNEXPECTED];

interface Write {
  readonly topic: string;
  readonly id?: string | undefined;
  readonly isBatch?: boolean;
  readonly isByBroker?: boolean | undefined;
}

interface Place {
  /** Whether a client sees the result. The broker's store never returns `slave-not-available`, so only clients accept it. */
  readonly isClient?: true;
  readonly isCopy: (write: Write, firstId: string | undefined) => boolean;
  /** Resolves when the source has been given up, if a client can tell. */
  readonly run: () => Promise<unknown>;
}

let bed: Bed;
let connection: RocketMQConnection;
let client: ClientInstance;
let count = 0;
/** The topic and the group of the current test. */
let name: string;
let warnings: string[];
let resultOf: (write: Write) => string;
const stops: (() => Promise<unknown>)[] = [];

const idOf = ({ properties }: { readonly properties: string | { readonly text: string } }) =>
  propertyOf(typeof properties === 'string' ? properties : properties.text, 'UNIQ_KEY');

function replaceResults(): void {
  const replaced = (outcome: AppendOutcome, write: Write) => ({ ...outcome, kind: resultOf(write) }) as AppendOutcome;
  // eslint-disable-next-line @typescript-eslint/unbound-method -- both are called with their store
  const { appendThen, appendBatch } = MessageStore.prototype;
  jest.spyOn(MessageStore.prototype, 'appendThen').mockImplementation(function (this: MessageStore, draft, done) {
    const write = { topic: draft.topic, id: idOf(draft), isByBroker: draft.isCopy };
    appendThen.call(this, draft, (outcome) => done(replaced(outcome, write)));
  });
  jest.spyOn(MessageStore.prototype, 'appendBatch').mockImplementation(async function (this: MessageStore, draft) {
    return replaced(await appendBatch.call(this, draft), { topic: draft.topic, id: draft.messages.map(idOf)[0], isBatch: true });
  });
}

function connect(sendInterceptors: SendInterceptor[] = []): RocketMQConnection {
  const logger = { log: (level: string, text: string) => void (level === 'warn' && warnings.push(text)) };
  const made = new RocketMQConnection(name, { namesrvAddr: bed.namesrv.address, client: { logger }, sendInterceptors });
  stops.unshift(() => made.close());
  return made;
}

beforeAll(async () => {
  bed = await Bed.start({
    broker: { messageDelayLevel: '1s 1h 1h', transactionTimeOut: 100, transactionCheckInterval: 500, transactionCheckMax: 1 },
    // An unexpected result has no response code, and reaches the client as a success without any fields.
    intercept: (route) => {
      const handler: typeof route.handler = async (request) => {
        const reply = await route.handler(request);
        return reply?.code === undefined ? { code: 0 } : reply;
      };
      return route.lane === 'send' ? { ...route, handler } : route;
    },
  });
});
beforeEach(async () => {
  [name, warnings, resultOf] = [`case-${(count += 1)}`, [], () => 'ok'];
  replaceResults();
  connection = connect();
  client = await connection.start();
  await createTopic(name);
});
afterEach(async () => {
  for (const stop of stops.splice(0)) await stop();
  jest.restoreAllMocks();
});
afterAll(() => bed.stop());

async function createTopic(topic: string): Promise<void> {
  await bed.admin.topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
  await eventually('the route', () => bed.admin.topics.route(topic), Boolean);
}

const until = (holds: () => boolean | Promise<boolean>) => eventually(String(holds), async () => holds(), Boolean, { pauseMs: 500 });
const send = async (more: Partial<OutgoingMessage> = {}) => (await connection.producer()).send({ topic: name, body: 'order', ...more });
const subscription = () => ({ group: name, subscriptions: new Map([[name, '*']]), consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' }) as const;

async function relay({ rows = 1, key = '', attributes = {}, through = connection, isCustomStore = false, isCustomSend = false } = {}) {
  const { clock } = through;
  const table = new SimulatedTable(clock as FakeClock);
  for (let row = 0; row < rows; row += 1)
    table.insert({ id: randomUUID(), topic: name, body: Buffer.from('order'), orderingKey: key || undefined, attributes })();
  const running = new OutboxRelay({
    store: table.store(isCustomStore),
    send: async (message, _, messageId) => (await through.producer()).send(message, { messageId }),
    transport: isCustomSend ? undefined : new ConnectionTransport(through, { sent: 0 }),
    options: { backoffMaxMs: 1000 },
    logger: { log: () => undefined },
    clock,
  });
  stops.unshift(() => running.stop());
  running.start();
  await until(() => table.rows.size === 0);
}

async function consume(result: ConsumeResult, options: Pick<PushConsumerOptions, 'orderly'> = {}): Promise<void> {
  await createTopic(`%RETRY%${name}`);
  await send();
  const consumer = client.pushConsumer({ ...subscription(), ...options, onMessage: () => result });
  await consumer.start();
  await until(() => consumer.offsetsOf(name)[0]?.[1] === 1);
  await consumer.shutdown();
}

const REJECTED = { deadLetter: true, reason: 'unpaid' } as const;

async function resend(): Promise<void> {
  await consume(REJECTED);
  await until(async () => (await client.deadLetters().redrive(name)).redriven === 1);
}

async function move(): Promise<void> {
  await Promise.all([send(), createTopic(`${name}-wide`)]);
  const moving = await movePileUp(client, { group: name, from: name, to: `${name}-wide` });
  await until(() => moving.moved === 1);
}

async function transact(local: 'commit' | 'unknown', checked: 'commit' | 'unknown'): Promise<void> {
  const listeners = { orders: { executeLocalTransaction: () => local, checkLocalTransaction: () => checked } };
  const producer = client.transactionProducer({ group: name, listeners });
  await producer.start();
  await producer.sendInTransaction({ topic: name, body: 'order' }, undefined);
  if (checked === 'commit') await until(async () => (await bed.client().take(1, name, name)).length === 1);
}

async function abandonLease(): Promise<void> {
  await send();
  await bed.admin.groups.createOrUpdate({ groupName: name, retryMaxTimes: 0 });
  const grpc = bed.client();
  await until(async () => {
    const messages = await grpc.poll(name, name);
    for (const { systemProperties } of messages) await grpc.change(name, name, systemProperties.receiptHandle ?? '', 0.1);
    return messages.length === 0 && (await bed.admin.groups.lag(name)) === 0;
  });
}

async function forwardByGateway(): Promise<void> {
  await send();
  const grpc = bed.client();
  const [message] = await grpc.take(1, name, name);
  const request = { group: { name }, topic: { name }, receiptHandle: message?.systemProperties.receiptHandle };
  await until(async () => (await grpc.call('ForwardMessageToDeadLetterQueue', request)).code === 'OK');
}

/** @param pattern a topic, in which `*` stands for the name of the test */
const to = (pattern: string) => (write: Write) => write.topic === pattern.replace('*', name);
const ofClient = (isCopy: Place['isCopy'], run: Place['run']): Place => ({ isClient: true, isCopy, run });
const swallow: SendInterceptor = (_, next) => next().catch(() => undefined);
const HOUR_MS = 3_600_000;

const places: Record<string, Place> = {
  'the relay': ofClient(to('*'), relay),
  'a batch of the relay': ofClient(
    // The relay may repeat the messages of a batch one by one.
    ({ isBatch, id }, firstId) => (firstId === undefined ? isBatch === true : id === firstId),
    () => relay({ rows: 3, key: 'ada', isCustomStore: true }),
  ),
  'a delayed message of the relay': ofClient(to(TIMER_TOPIC), () =>
    relay({ attributes: { deliverAt: Date.now() + HOUR_MS }, isCustomStore: true }),
  ),
  'a relay whose interceptor catches errors': ofClient(to('*'), () => relay({ through: connect([swallow]) })),
  'a relay with a custom send': ofClient(to('*'), () => relay({ isCustomSend: true })),
  'a retry with an exact delay': ofClient(
    ({ topic }) => [TIMER_TOPIC, SCHEDULE_TOPIC].includes(topic),
    () => consume({ retry: true, delayMs: HOUR_MS + 1 }),
  ),
  'a dead letter': ofClient(to('%DLQ%*'), () => consume(REJECTED)),
  'an ordered dead letter': ofClient(to('%DLQ%*'), () => consume(REJECTED, { orderly: true })),
  'a resent dead letter': ofClient(to('%RETRY%*'), resend),
  'the move of a pile-up': ofClient(to('*-wide'), move),
  'a retry that the broker copies': { isCopy: to(SCHEDULE_TOPIC), run: () => consume({ retry: true }) },
  'a delay level': { isCopy: to('*'), run: () => send({ delayTimeLevel: 1 }) },
  'the timer': { isCopy: to('*'), run: () => send({ delayMs: 1000 }) },
  'the dead letter of an expired lease': { isCopy: to('%DLQ%*'), run: abandonLease },
  'a committed transaction': { isCopy: to('*'), run: () => transact('commit', 'commit') },
  'a checked transaction': {
    isCopy: ({ topic, isByBroker }) => topic === TRANS_HALF_TOPIC && isByBroker === true,
    run: () => transact('unknown', 'commit'),
  },
  'an abandoned transaction': { isCopy: to(TRANS_CHECK_MAX_TIME_TOPIC), run: () => transact('unknown', 'unknown') },
  'a dead letter of the gateway': { isCopy: to('%DLQ%*'), run: forwardByGateway },
};

describe.each(Object.entries(places))('%s', (_, { isClient, isCopy, run }) => {
  const copiesAfter = (result: string) => (result === 'ok' || (result === 'slave-not-available' && isClient) ? 1 : 2);

  it.each(RESULTS.map((result) => [copiesAfter(result), result] as const))(
    'ends after attempt %d, with the same id, if the first attempt gets %s',
    async (copies, result) => {
      const ids: Write['id'][] = [];
      resultOf = (write) => (isCopy(write, ids[0]) && ids.push(write.id) === 1 ? result : 'ok');
      await run();
      if (isClient === undefined) await until(() => ids.length >= copies);
      expect(ids[0]).toMatch(/^[\dA-F]{32}/);
      expect(ids).toStrictEqual(Array.from({ length: copies }, () => ids[0]));
    },
  );
});

describe('a status that lasts', () => {
  const problems = async () => (await connection.problems.read()).problems;

  it.each(RESULTS.slice(1, -1))('resolves direct sends with %s, warns once, and is a problem until a send is confirmed', async (result) => {
    const status = result.toUpperCase().replaceAll('-', '_');
    const imports = [RocketMQModule.forRoot(connection.options)];
    const app = await (await Test.createTestingModule({ imports }).compile()).init();
    stops.unshift(() => app.close());
    connection = app.get(RocketMQConnection);
    resultOf = () => result;
    expect([await send(), await send()]).toMatchObject([{ status }, { status }]);
    expect(warnings).toEqual([expect.stringContaining(status)]);
    resultOf = () => 'ok';
    await send({ waitStoreMsgOK: false });
    expect(await problems()).toEqual([{ kind: 'unconfirmed', text: warnings[0] }]);
    const health = new RocketMQHealthIndicator(connection, app.get(RocketMQListenerRegistry));
    expect((await health.check()).rocketmq).toEqual({ status: 'up', warning: warnings[0] });
    await send();
    expect(await problems()).toEqual([]);
  });

  it('lets only one message of a backlog probe the broker after each pause', async () => {
    const rows = 20;
    const endMs = connection.clock.monotonic() + 3500;
    let unconfirmed = 0;
    resultOf = () => (connection.clock.monotonic() < endMs && (unconfirmed += 1) > 0 ? 'flush-slave-timeout' : 'ok');
    await relay({ rows, isCustomStore: true });
    expect(unconfirmed).toBeGreaterThan(rows);
    expect(unconfirmed).toBeLessThanOrEqual(rows + 3);
  });
});
