// Gives each place that moves a message every result that the write of its copy can have. The places are listed in docs/internals/invariants.md.
import 'reflect-metadata';
import { randomUUID } from 'node:crypto';
import { jest } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { type ClientInstance, type ConsumeResult, movePileUp, type OutgoingMessage, type PushConsumerOptions } from 'rocketmq-core/client';
import { eventually, type FakeClock } from 'rocketmq-core/internal/testing';
import { MemberSubscriptions } from '../../../rocketmq-core/src/client/consumer/members/member-subscriptions.js';
import { ProcessQueue } from '../../../rocketmq-core/src/client/consumer/push/delivery/process-queue.js';
import { Forwarder, type ForwarderParts } from '../../../rocketmq-core/src/client/consumer/push/forwarding/forwarder.js';
import { subscribe } from '../../../rocketmq-core/src/client/consumer/subscription-table.js';
import { subscriptionData } from '../../../rocketmq-core/src/client/instance/group-table.js';
import {
  parseOffsetMessageId,
  propertyOf,
  REVIVE_TOPIC_PREFIX,
  SCHEDULE_TOPIC,
  TIMER_TOPIC,
  TRANS_CHECK_MAX_TIME_TOPIC,
  TRANS_HALF_TOPIC,
} from '../../../rocketmq-core/src/protocol/index.js';
import { type AppendOutcome, MessageStore } from '../../../rocketmq-core/src/store/index.js';
import { storedMessage } from '../../../rocketmq-core/testing/stored-message.js';
import { Bed } from '../../../rocketmq-grpc/test/kit/bed.js';
import { RocketMQHealthIndicator } from '../../src/health/index.js';
import { RocketMQConnection, RocketMQListenerRegistry, RocketMQModule, RocketMQTemplate, type SendInterceptor } from '../../src/index.js';
import { OutboxRelay } from '../../src/database/outbox/relay-loop.js';
import { ConnectionTransport } from '../../src/database/outbox/connection-transport.js';
import { SimulatedTable } from '../database/relay/simulated-table.js';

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
        return (reply as { code?: number } | undefined)?.code === undefined ? { code: 0 } : reply;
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

async function relay({ rows = 1, key = '', attributes = {}, through = connection, isCustomStore = false } = {}) {
  const { clock } = through;
  const table = new SimulatedTable(clock as FakeClock);
  for (let row = 0; row < rows; row += 1)
    table.insert({ id: randomUUID(), topic: name, body: Buffer.from('order'), orderingKey: key || undefined, attributes })();
  const running = new OutboxRelay({
    store: table.store(isCustomStore),
    transport: new ConnectionTransport(through, { sent: 0 }),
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
    for (const { systemProperties } of messages) await grpc.change(name, name, systemProperties.receiptHandle, 0.1);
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

/** The other member fails and counts no attempts, as a Java consumer does. @returns the attempts that were counted locally */
async function forward(reconsumeTimes: number): Promise<number | undefined> {
  await createTopic(`%RETRY%${name}`);
  const { queue, messageId, offsetMessageId } = await send({ tags: 'other' });
  const taking = (tag: string) => new MemberSubscriptions([subscriptionData(subscribe(name, tag, 1))]);
  const fail = () => Promise.resolve({ kind: 'failed', report: undefined } as const);
  const ignore = () => undefined;
  const processQueue = new ProcessQueue(queue);
  const consumer = client.pushConsumer({ ...subscription(), onMessage: ignore });
  const forwarder = new Forwarder(processQueue, {
    group: name,
    order: 'none',
    peers: { own: taking('own'), differing: new Map([['java', taking('other')]]), isKnown: true, isStopped: false, whenKnown: ignore },
    takers: { deliver: fail, cancel: fail },
    submit: ignore,
    progress: ignore,
    redelivery: (consumer as unknown as { parts: ForwarderParts }).parts.redelivery,
    attempts: { isFailing: false, failed: ignore, passed: ignore },
    clock: bed.clock,
  });
  const place = { topic: name, queueOffset: 0, physicalOffset: parseOffsetMessageId(offsetMessageId)?.physicalOffset ?? -1 };
  const message = storedMessage({ ...place, reconsumeTimes, properties: { TAGS: 'other', UNIQ_KEY: messageId } });
  const cached = processQueue.put([message], { minOffset: 0, maxOffset: 1 });
  forwarder.deliver(cached);
  await until(() => processQueue.count === 0);
  return cached[0]?.localFailures;
}

async function expireLease(): Promise<void> {
  const { queue } = await send();
  const grpc = bed.client();
  await until(async () => {
    // After an unconfirmed copy, the original is delivered again as a first attempt.
    for (const { systemProperties } of await grpc.poll(name, name))
      if (systemProperties.deliveryAttempt === 1) await grpc.change(name, name, systemProperties.receiptHandle, 0.1);
    return (await bed.admin.offsets.consumerOffset(name, queue)) === 1;
  });
}

async function revive(): Promise<void> {
  const checkpoint = { c: name, t: name, q: 0, so: (await send()).queueOffset, n: 1, pt: Date.now() - 60_000, it: 1000 };
  await send({ topic: `${REVIVE_TOPIC_PREFIX}DefaultCluster`, tags: 'ck', body: JSON.stringify(checkpoint) });
}

/** @param pattern a topic, in which `*` stands for the name of the test */
const to = (pattern: string) => (write: Write) => write.topic === pattern.replaceAll('*', name);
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
  'a retry with an exact delay': ofClient(
    ({ topic }) => [TIMER_TOPIC, SCHEDULE_TOPIC].includes(topic),
    () => consume({ retry: true, delayMs: HOUR_MS + 1 }),
  ),
  'a dead letter': ofClient(to('%DLQ%*'), () => consume(REJECTED)),
  'an ordered dead letter': ofClient(to('%DLQ%*'), () => consume(REJECTED, { orderly: true })),
  'a resent dead letter': ofClient(to('%RETRY%*'), resend),
  'the move of a pile-up': ofClient(to('*-wide'), move),
  'a retry that the broker copies': { isCopy: to(SCHEDULE_TOPIC), run: () => consume({ retry: true }) },
  'the retry of a forwarded message': { isCopy: to(SCHEDULE_TOPIC), run: () => forward(0) },
  'the dead letter of a forwarded message': ofClient(to('%DLQ%*'), () => forward(16)),
  'the retry of an expired lease': { isCopy: to('%RETRY%*_*'), run: expireLease },
  'a POP checkpoint of Apache': { isCopy: to('%RETRY%*_*'), run: revive },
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

describe('custom code in a relay', () => {
  type Send = () => Promise<unknown>;
  it.each<[string, 'own' | 'copy', number, (own: Send, copy: Send) => Promise<unknown>]>([
    ['ignores the failure of a later copy', 'copy', 1, (own, copy) => own().finally(() => copy().catch(String))],
    ['does not wait for either send', 'copy', 1, (own, copy) => Promise.resolve(void [own(), copy()].map((sent) => sent.catch(String)))],
    ['returns the result of a fallback', 'own', 1, (own, copy) => own().catch(copy)],
    ['sends a copy after it has ignored a failure', 'own', 2, (own, copy) => own().catch(String).finally(copy)],
  ])('judges an interceptor that %s (failing send: %s, passes: %d)', async (_, failing, expected, intercept) => {
    let passes = 0;
    await createTopic(`${name}-copy`);
    const interceptor: SendInterceptor = ({ messages }, next) => {
      passes += 1;
      const to = (topic: string) => () => next(messages.map((message) => ({ ...message, topic })));
      resultOf = ({ topic }) => (passes === 1 && (topic === name) === (failing === 'own') ? UNEXPECTED : 'ok');
      return intercept(to(name), to(`${name}-copy`));
    };
    await relay({ through: connect([interceptor]) });
    expect(passes).toBe(expected);
  });
});

describe('a status that lasts', () => {
  const problems = async () => (await connection.problems.read()).problems;

  it.each(RESULTS.slice(1, -1))('reports %s to direct sends, warns once, and is a problem until a send is confirmed', async (result) => {
    const status = result.toUpperCase().replaceAll('-', '_');
    const imports = [RocketMQModule.forRoot(connection.options)];
    const app = await (await Test.createTestingModule({ imports }).compile()).init();
    stops.unshift(() => app.close());
    connection = app.get(RocketMQConnection);
    resultOf = () => result;
    const template = app.get(RocketMQTemplate);
    const failure = { name: 'SendFailed', outcome: 'unknown', result: { status } };
    const batchFailure = {
      outcome: 'unknown',
      results: [
        { sent: false, error: failure },
        { sent: false, error: failure },
      ],
    };
    expect(await Promise.allSettled([send(), template.send(name, 1), template.sendBatch(name, [1, 2])])).toMatchObject(
      status === 'SLAVE_NOT_AVAILABLE'
        ? [{ value: { status } }, { value: { status } }, { value: [{ result: { status } }, { result: { status } }] }]
        : [{ reason: failure }, { reason: failure }, { reason: batchFailure }],
    );
    expect(warnings).toEqual([expect.stringContaining(status)]);
    resultOf = () => 'ok';
    await send({ waitStoreMsgOK: false });
    expect(await problems()).toEqual([{ kind: 'unconfirmed', text: warnings[0] }]);
    const health = new RocketMQHealthIndicator(connection, app.get(RocketMQListenerRegistry));
    expect((await health.check()).rocketmq).toEqual({ status: 'up', warning: warnings[0] });
    await send();
    expect(await problems()).toEqual([]);
  });

  it('uses no attempt of a message whose retry is not confirmed', async () => {
    await Promise.all([createTopic(`%RETRY%${name}`), send()]);
    resultOf = () => 'flush-slave-timeout';
    const failures: number[] = [];
    const consumer = client.pushConsumer({
      ...subscription(),
      onMessage: ({ reconsumeTimes }) => (failures.push(reconsumeTimes) === 1 ? { retry: true } : undefined),
    });
    await consumer.start();
    await until(() => failures.length === 2);
    expect(failures).toEqual([0, 0]);
  });

  it('uses no attempt of a forwarded message whose retry is not confirmed', async () => {
    let copies = 0;
    resultOf = ({ topic }) => (topic === SCHEDULE_TOPIC && (copies += 1) <= 2 ? 'flush-slave-timeout' : 'ok');
    expect([await forward(0), copies]).toEqual([0, 3]);
  });

  it('lets only one message of a backlog probe the broker after each pause', async () => {
    const rows = 20;
    const endMs = connection.clock.monotonic() + 3500;
    let unconfirmed = 0;
    // The broker still writes the transaction records of earlier tests, which must not be counted.
    resultOf = ({ topic }) =>
      topic === name && connection.clock.monotonic() < endMs && (unconfirmed += 1) > 0 ? 'flush-slave-timeout' : 'ok';
    await relay({ rows, isCustomStore: true });
    expect(unconfirmed).toBeGreaterThan(rows);
    expect(unconfirmed).toBeLessThanOrEqual(rows + 3);
  });
});

/** These places leave the repeat to their caller. Each function prepares a request, which resolves with true if it reports success. */
const requests: [title: string, accepted: number, prepare: () => Promise<() => Promise<boolean>>][] = [
  ['a send of the gateway', 1, () => Promise.resolve(async () => (await bed.client().send(name)).code === 'OK')],
  [
    'the state record of a dead letter',
    2,
    () => consume(REJECTED).then(() => async () => (await client.deadLetters().dismiss(name)) === 1),
  ],
  [
    'a recall',
    1,
    async () => {
      const { recallHandle = '', messageId } = await send({ delayMs: HOUR_MS });
      return async () => (await (await connection.producer()).recall(name, recallHandle)) === messageId;
    },
  ],
  [
    'a half message',
    1,
    async () => {
      const executeLocalTransaction = jest.fn(() => 'rollback' as const);
      const listeners = { orders: { executeLocalTransaction, checkLocalTransaction: () => 'rollback' as const } };
      const producer = client.transactionProducer({ group: name, listeners });
      await producer.start();
      const hasRun = () => executeLocalTransaction.mock.calls.length > 0;
      return () => producer.sendInTransaction({ topic: name, body: 'order' }, undefined).then(hasRun, hasRun);
    },
  ],
  [
    'a resumed transaction',
    1,
    async () => {
      const { transactions } = bed.admin;
      const abandoned = async () => (await transactions.givenUp()).items[0]?.message.offsetMessageId ?? '';
      if ((await abandoned()) === '') await transact('unknown', 'unknown');
      await until(async () => (await abandoned()) !== '');
      const id = await abandoned();
      return () => transactions.resumeCheck(name, id).then(() => true);
    },
  ],
];

describe.each(requests)('%s', (_, accepted, prepare) => {
  it.each(RESULTS.map((result, at) => [at < accepted ? 'succeeds' : 'fails', result]))('%s if its write gets %s', async (end, result) => {
    const request = await prepare();
    resultOf = () => result;
    expect(await request().catch(() => false)).toBe(end === 'succeeds');
  });
});

it('reports an unconfirmed send that nobody awaits, instead of ending the process', async () => {
  resultOf = () => 'flush-disk-timeout';
  void new RocketMQTemplate(connection).send(name, 'order');
  await until(() => client.failedSends.problems.length > 0);
  expect(client.failedSends.problems).toMatchObject([{ reason: expect.stringContaining('FLUSH_DISK_TIMEOUT') }]);
});
