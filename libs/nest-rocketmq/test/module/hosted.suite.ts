import 'reflect-metadata';
import { Injectable, type INestApplicationContext, Logger, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientInstance, createReply } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { type Command, GetMaxOffset, RequestCode } from '../../../rocketmq-core/src/protocol/index.js';
import { RemotingClient } from '../../../rocketmq-core/src/remoting/index.js';
import { silentLogger, SystemClock } from '../../../rocketmq-core/src/runtime/index.js';
import {
  defineTopics,
  type MessageOptions,
  payloadOf,
  Reject,
  RocketMQConnection,
  type RocketMQContext,
  RocketMQDeadLetters,
  RocketMQListenerRegistry,
  RocketMQModule,
  type RocketMQModuleOptions,
  RocketMQTemplate,
  type RuntimeListener,
  TransactionListener,
} from '../../src/index.js';

export interface HostedCluster {
  /** For applications. */
  readonly namesrvAddr: string;
  readonly adminAddr: string;
  stop(): Promise<void>;
}

/** Settings of both brokers. */
export const hostedConf = { recallMessageEnable: true, enableMixedMessageType: true, messageDelayLevel: '1s 1s 1s 1s' };

const PATIENCE_MS = 20_000;
const WORKS = /^works$/;
const PROXY_REFUSAL = /code 3: request type \d+ not supported.*connect to the name servers instead of a proxy/;
const types = ['NORMAL', 'FIFO', 'DELAY', 'TRANSACTION', 'PRIORITY', 'MIXED', 'untyped'];
const groups = ['plain', 'ordered', 'failing', 'sharing', 'recent', 'checked', 'asked', 'dead', 'relayed'];
/** The topics of the listeners have no messages from the other cases. */
const ownTopics = groups.map((group) => `for-${group}`);

@TransactionListener()
@Injectable()
class Committing {
  executeLocalTransaction = () => 'commit' as const;
  checkLocalTransaction = () => 'commit' as const;
}

interface World {
  readonly template: RocketMQTemplate;
  /** Starts a further application, which lasts until the end of the case. */
  readonly start: (options?: RocketMQModuleOptions) => Promise<INestApplicationContext>;
}
type Case = readonly [title: string, outcome: RegExp, run: (world: World) => Promise<unknown>];
type Send = (template: RocketMQTemplate, topic: string) => Promise<unknown>;

const fifo = { shardingKey: 'k', properties: { __SHARDINGKEY: 'k' } };
const single =
  (options: MessageOptions): Send =>
  (template, topic) =>
    template.send(topic, 1, options);
const batch =
  (options: MessageOptions): Send =>
  async (template, topic) => {
    await template.sendBatch(topic, [1, 2], options);
  };
const recall: Send = async (template, topic) => {
  const { recallHandle = '' } = await template.send(topic, 1, { delayMs: 600_000 });
  await template.recall(topic, recallHandle);
};

/** Transactions come last, because they keep a processor of Apache's broker busy. */
const sends: readonly (readonly [title: string, type: string, send: Send])[] = [
  ['a plain message', 'NORMAL', single({})],
  ['a message with a sharding key', 'NORMAL', single({ shardingKey: 'k' })],
  ['a batch', 'NORMAL', batch({})],
  ['a FIFO message', 'FIFO', single(fifo)],
  ['a FIFO batch', 'FIFO', batch(fifo)],
  ['a message with delayMs', 'DELAY', single({ delayMs: 600_000 })],
  ['a message with delayLevel', 'DELAY', single({ delayLevel: 1 })],
  ['a delayed FIFO message', 'DELAY', single({ ...fifo, delayMs: 600_000 })],
  ['a recalled message', 'DELAY', recall],
  ['a message with a priority', 'PRIORITY', single({ priority: 1 })],
  [
    'a transactional message',
    'TRANSACTION',
    (template, destination) => template.sendInTransaction({ destination, payload: 1 }, undefined, { listener: 'Committing' }),
  ],
];

const sendCases = sends.flatMap(([title, actual, send]) =>
  types.map((type): Case => {
    const expected = type === 'untyped' ? 'NORMAL' : type;
    const refusal = `responded with code 13: .*expected type is ${expected}, but actual type is ${actual}. Create a topic with message.type=${actual} for such messages$`;
    return [
      `${title} to the ${type} topic`,
      [actual, 'MIXED'].includes(expected) ? WORKS : new RegExp(refusal),
      ({ template }) => send(template, type),
    ];
  }),
);

/** Sends a message to the topic of a group, and resolves when its listener has had this many calls. */
const consume =
  (group: string, options: Partial<RuntimeListener> = {}, calls = 1): Case[2] =>
  async ({ template, start }) => {
    const topic = `for-${group}`;
    await template.send(topic, 1);
    let count = 0;
    const handler = () => {
      if ((count += 1) < calls) throw new Error('not yet');
    };
    const app = await start({ ensureTopics: 'check' });
    await app.get(RocketMQListenerRegistry).register({ id: group, group, topic, consumeFrom: 'first', handler, ...options });
    await eventually(() => count >= calls);
  };

const listen =
  (ensureTopics: 'check' | 'create', topic: string, group: string): Case[2] =>
  async ({ start }) =>
    (await start({ ensureTopics })).get(RocketMQListenerRegistry).register({ id: group, group, topic, handler: () => undefined });

async function consumeMissingGroup({ start }: World): Promise<void> {
  const warnings: string[] = [];
  const logger = { log: (_level: string, _text: string, fields?: object) => void warnings.push(JSON.stringify(fields ?? {})) };
  const app = await start({ client: { logger } });
  await app.get(RocketMQListenerRegistry).register({ id: 'unknown', group: 'unknown', topic: 'NORMAL', handler: () => undefined });
  const remedyIn = (texts: readonly string[]) => texts.find((text) => text.includes('"remedy"'));
  throw new Error(
    remedyIn(
      await eventually(
        'a problem with a remedy',
        () => Promise.resolve(warnings),
        (texts) => remedyIn(texts) !== undefined,
        { timeoutMs: 25_000 },
      ),
    ),
  );
}

async function countDeadLetters({ template, start }: World): Promise<unknown> {
  const app = await start();
  await template.send('for-dead', 1);
  await app
    .get(RocketMQListenerRegistry)
    .register({ id: 'dead', group: 'dead', topic: 'for-dead', consumeFrom: 'first', handler: () => Reject('never') });
  await eventually('a dead letter', () => app.get(RocketMQConnection).unwrap().admin().topics.route('%DLQ%dead'), Boolean);
  return app.get(RocketMQDeadLetters).list({ groups: ['dead'] });
}

async function reply({ start }: World): Promise<unknown> {
  const producer = await (await start()).get(RocketMQConnection).producer();
  const properties = new Map([
    ['CLUSTER', 'DefaultCluster'],
    ['CORRELATION_ID', '1'],
    ['REPLY_TO_CLIENT', 'someone'],
  ]);
  return producer.send(createReply({ properties }, 'answer'));
}

/** The outbox relay sends the rows of one key like this, and `@Idempotent` relies on each of them keeping its id. */
async function sendTogether({ start }: World): Promise<void> {
  const [topic, ids] = ['for-relayed', ['A', 'B', 'C'].map((digit) => digit.repeat(32))];
  const app = await start();
  const producer = await app.get(RocketMQConnection).producer();
  const messages = ids.map((messageId) => ({ message: { topic, body: '1' }, messageId }));
  await producer.sendTogether(messages, { shardingKey: 'k' });
  const received: string[] = [];
  const handler = (_: unknown, context: RocketMQContext) => void received.push(context.getMessage().messageId);
  await app
    .get(RocketMQListenerRegistry)
    .register({ id: 'relayed', group: 'relayed', topic, consumeFrom: 'first', orderly: true, handler });
  await eventually(() => received.length >= ids.length);
  expect(received).toEqual(ids);
}

const typed = defineTopics({
  normal: { topic: 'NORMAL', type: 'normal', payload: payloadOf<number>() },
  fifo: { topic: 'FIFO', type: 'fifo', payload: payloadOf<number>() },
  delay: { topic: 'DELAY', type: 'delay', payload: payloadOf<number>() },
  priority: { topic: 'PRIORITY', type: 'priority', payload: payloadOf<number>() },
});

async function sendTyped({ template }: World): Promise<void> {
  await template.send(typed.normal, 1, { shardingKey: 'k' });
  await template.send(typed.fifo, 1, { shardingKey: 'k' });
  await template.send(typed.delay, 1, { delayMs: 600_000, shardingKey: 'k' });
  expect(await template.sendBatch(typed.fifo, [1, 2], { shardingKey: 'k' })).toMatchObject([{ sent: true }, { sent: true }]);
  const queue = { queueId: 1 };
  expect(await template.sendBatch(typed.priority, [1, 2], { priority: 1 })).toMatchObject([{ result: { queue } }, { result: { queue } }]);
}

const cases: readonly Case[] = [
  ['sends to topics that declare their types', WORKS, sendTyped],
  ['a send to a missing topic', /no route for topic missing: create the topic/, ({ template }) => template.send('missing', 1)],
  ['a batch of the outbox relay, with its ids and its order', WORKS, sendTogether],
  ['a listener', WORKS, consume('plain')],
  ['an ordered listener', WORKS, consume('ordered', { orderly: true })],
  ['a listener that fails once', WORKS, consume('failing', {}, 2)],
  ['a listener that starts at a time', WORKS, consume('recent', { consumeFrom: { timestamp: new Date(1000) } })],
  ['a listener that shares messages', /code 3.*loadBalancing 'queue'/, consume('sharing', { loadBalancing: 'message' })],
  ['a listener of a missing group', /create the group with/, consumeMissingGroup],
  ['creating what exists', WORKS, listen('create', 'for-checked', 'checked')],
  ['creating a topic', /does not have the topics new\. Create the missing/, listen('create', 'new', 'checked')],
  ['creating a group', /does not have the groups new\. Create the missing/, listen('create', 'for-checked', 'new')],
  ['checking a missing group', /does not have the groups new\. Create the missing/, listen('check', 'for-checked', 'new')],
  [
    'a request',
    /proxy does not forward replies: connect to the name servers/,
    ({ template }) => template.sendAndReceive('for-asked', 1, { timeoutMs: 3000 }),
  ],
  ['a reply', /responded with code 3: .*connect to the name servers instead of a proxy/, reply],
  ['counting dead letters', PROXY_REFUSAL, countDeadLetters],
  [
    'resetting offsets',
    PROXY_REFUSAL,
    async ({ start }) => (await start()).get(RocketMQConnection).unwrap().admin().offsets.reset('plain', 'for-plain'),
  ],
  ...sendCases,
];

/** The proxy registers these, but reads a POP as a pull and drops the other two. A listener that shares messages fails on both. */
const popCodes: readonly number[] = [RequestCode.POP_MESSAGE, RequestCode.ACK_MESSAGE, RequestCode.CHANGE_MESSAGE_INVISIBLETIME];

/** One table for the option `hosted` and for Apache's proxy: the same cases must work, and the same must fail with the same remedy. */
export function describeHosted(title: string, startCluster: () => Promise<HostedCluster>): void {
  describe(`a hosted cluster: ${title}`, () => {
    const apps: INestApplicationContext[] = [];
    let cluster: HostedCluster;
    let sender: INestApplicationContext;

    async function start(options: RocketMQModuleOptions = {}, providers: (typeof Committing)[] = []) {
      const client = { mqClientApiTimeoutMs: PATIENCE_MS, ...options.client };
      const producer = { group: 'shop', sendMsgTimeoutMs: PATIENCE_MS };
      @Module({ imports: [RocketMQModule.forRoot({ namesrvAddr: cluster.namesrvAddr, producer, ...options, client })], providers })
      class App {}
      const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
      apps.push(app);
      return app;
    }

    beforeAll(async () => {
      Logger.overrideLogger(false);
      cluster = await startCluster();
      await createResources(cluster.adminAddr);
      sender = await start({}, [Committing]);
      apps.length = 0;
    }, 360_000);
    afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));
    afterAll(async () => {
      await sender.close();
      await cluster.stop();
    });

    it('serves only the requests of producers and pulling consumers, and only with the name of a broker', async () => {
      const { served, withoutName } = await askEveryCode(cluster.namesrvAddr);
      expect(served).toEqual([10, 11, 14, 15, 29, 30, 31, 34, 35, 36, 37, 38, 41, 42, 46, 105, 203, 310, 320, 361, 370]);
      expect(withoutName).toMatchObject({ code: 15, remark: expect.stringContaining('bname') as string });
    });

    it.each(cases)('%s: %s', async (_, outcome, run) => {
      const ended = run({ template: sender.get(RocketMQTemplate), start }).then(() => 'works', String);
      expect(await ended).toMatch(outcome);
    });
  });
}

async function createResources(namesrvAddr: string): Promise<void> {
  const client = new ClientInstance({ namesrvAddr });
  const admin = client.admin();
  for (const topic of [...types, ...ownTopics]) {
    const attributes = /^[A-Z]/.test(topic) ? new Map([['+message.type', topic]]) : undefined;
    await admin.topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2, ...(attributes && { attributes }) });
  }
  for (const groupName of groups) await admin.groups.createOrUpdate({ groupName });
  for (const topic of [...types, ...ownTopics]) await eventually(`a route to ${topic}`, () => admin.topics.route(topic), Boolean);
  await client.shutdown();
}

/** Sends each request code without fields. A server that knows the code refuses that in some other way than with code 3. */
async function askEveryCode(address: string) {
  const client = new RemotingClient({ clock: new SystemClock(), logger: silentLogger });
  const limits = { timeoutMs: PATIENCE_MS };
  const served: number[] = [];
  try {
    for (const code of [...new Set(Object.values(RequestCode))].sort((a, b) => a - b)) {
      if (popCodes.includes(code)) continue;
      const blank: Command = { ...GetMaxOffset, code, request: {}, requestRows: [], response: {}, responseRows: [] };
      if ((await client.invoke(address, blank, {}, limits)).code !== 3) served.push(code);
    }
    return { served, withoutName: await client.invoke(address, GetMaxOffset, { topic: 'NORMAL', queueId: 0 }, limits) };
  } finally {
    await client.close(0);
  }
}
