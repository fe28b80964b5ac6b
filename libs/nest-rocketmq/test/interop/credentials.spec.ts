import 'reflect-metadata';
import { Injectable, Logger, Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  ClientInstance,
  createReply,
  isNoPermission,
  type Credentials,
  type ReceivedMessage,
  type TransactionListener,
} from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { type SecuredCluster, startSecuredCluster, users } from '../../../rocketmq-core/test/kit/java-secured-cluster.js';
import { RocketMQListener, RocketMQModule, RocketMQTemplate } from '../../src/index.js';
import { startFailing } from '../kit/failing-application.js';

const versions = ['5.5.1', '4.9.7'] as const;
const wrong: Credentials = { accessKey: users.shop.accessKey, secretKey: 'secret-of-yesterday' };
const topics = ['plain', 'asked', 'deals', 'nested', 'failing'];
const errorOf = (work: Promise<unknown>): Promise<unknown> => work.then(() => 'it did not fail').catch((error: unknown) => error);

describe.each(versions)('our clients at Apache brokers %s with access control', (version) => {
  const clients: ClientInstance[] = [];
  let cluster: SecuredCluster;
  let namesrvAddr: string;
  let shop: ClientInstance;
  let admin: ClientInstance;

  async function loggedIn(credentials: Credentials | undefined): Promise<ClientInstance> {
    const client = new ClientInstance({ namesrvAddr, credentials, mqClientApiTimeoutMs: 20_000 });
    clients.push(client);
    await client.start();
    return client;
  }

  /** Starts a consumer at the first message. @returns the messages that arrive, as they arrive */
  async function consume(client: ClientInstance, topic: string, onMessage: (message: ReceivedMessage) => unknown = () => undefined) {
    const texts: string[] = [];
    const consumer = client.pushConsumer({
      group: `${topic}-readers`,
      subscriptions: new Map([[topic, '*']]),
      consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
      maxReconsumeTimes: 1,
      onMessage: async (message) => {
        texts.push(message.body.toString());
        await onMessage(message);
      },
    });
    await consumer.start();
    const arrived = (count: number) =>
      eventually(
        `${count} messages of ${topic}`,
        () => Promise.resolve(texts.length),
        (length) => length >= count,
      );
    return { texts, arrived };
  }

  beforeAll(async () => {
    Logger.overrideLogger(false);
    cluster = await startSecuredCluster(version, { messageDelayLevel: '1s 1s 1s', transactionTimeOut: 500, transactionCheckInterval: 500 });
    namesrvAddr = cluster.nameServers;
    admin = await loggedIn(users.admin);
    shop = await loggedIn(users.shop);
    for (const topic of topics) await admin.admin().topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
    for (const topic of topics)
      await eventually(
        `a route to ${topic}`,
        () => admin.admin().topics.route(topic),
        (route) => route !== undefined,
      );
  });
  afterAll(async () => {
    await Promise.all(clients.map((client) => client.shutdown(1000)));
    await cluster.stop();
  });

  it('accept what a user sends and consumes, with its retry and its dead letter', async () => {
    const producer = shop.producer({ group: 'shop' });
    await producer.start();
    const { arrived } = await consume(shop, 'plain', () => {
      throw new Error('not today');
    });
    await producer.sendOneway({ topic: 'plain', body: 'ü' });
    await arrived(2);
    const letters = admin.deadLetters();
    await eventually(
      'a dead letter',
      () => letters.list(['plain-readers']),
      ([row]) => row?.messages === 1,
    );
  });

  it('let an operator with the documented permissions dismiss and resend that dead letter', async () => {
    const group = 'plain-readers';
    const hasPolicies = version === '5.5.1';
    const operator = hasPolicies ? { accessKey: 'operator', secretKey: 'secret-of-the-operator' } : users.shop;
    if (hasPolicies) {
      const resources = [`Topic:%DLQ%${group}`, `Group:${group}`, `Group:${group}_redrive`, 'Group:TOOLS_CONSUMER'];
      await admin.admin().users.create({ username: operator.accessKey, password: operator.secretKey });
      await admin.admin().acls.put(
        operator.accessKey,
        resources.map((resource) => ({ resource, actions: ['Get', 'Sub'], decision: 'Allow' })),
      );
    }
    const letters = (await loggedIn(operator)).deadLetters();
    expect([await letters.dismiss(group), await letters.restore(group)]).toEqual([1, 1]);
    expect(await letters.redrive(group, { from: 'pending' })).toEqual({ seen: 1, redriven: 1, left: 0, unroutable: 0, ended: 'all' });
    expect((await letters.peek(group)).letters[0]).toMatchObject({ state: 'resent', reason: hasPolicies ? 'not today' : undefined });
  });

  it("say that a retry is assumed when the user may not read the group's retry limit", async () => {
    const hasPolicies = version === '5.5.1';
    const keys = hasPolicies ? { accessKey: 'reader', secretKey: 'secret-of-the-reader' } : users.shop;
    if (hasPolicies) {
      await admin.admin().users.create({ username: keys.accessKey, password: keys.secretKey });
      await admin.admin().acls.put(
        keys.accessKey,
        ['Topic:failing', 'Group:failing-readers'].map((resource) => ({ resource, actions: ['Sub'], decision: 'Allow' })),
      );
    }
    const producer = admin.producer({ group: 'failing' });
    await producer.start();
    await producer.send({ topic: 'failing', body: '{}' });
    const app = await startFailing(namesrvAddr, keys, { topic: 'failing', group: 'failing-readers' });
    try {
      // The limit has certainly been asked for by the second attempt. Version 4.9 lets every user list the groups.
      const [, second] = await app.reports.atLeast(2);
      const line = app.lines.find((text) => text.includes('(attempt 2)'));
      expect(second).toEqual({ fate: 'retry', isFateAssumed: hasPolicies ? true : undefined });
      expect(line?.includes("unless it has reached the group's retry limit, which could not be read")).toBe(hasPolicies);
    } finally {
      await app.close();
    }
  });

  it('tell a correct login from a wrong one', async () => {
    const [broker] = (await admin.admin().topics.route('plain'))!.brokerDatas;
    const [address = ''] = broker!.brokerAddrs.values();
    const check = (client: ClientInstance) => client.admin().users.checkLogin(address);
    expect([await check(shop), await check(await loggedIn(wrong))]).toEqual([true, false]);
  });

  it('carry a request and its reply', async () => {
    const producer = shop.producer({ group: 'asking' });
    await producer.start();
    await consume(shop, 'asked', (request) => producer.send(createReply(request, `${request.body.toString()}!`)));
    const reply = await producer.request({ topic: 'asked', body: 'ready' }, { timeoutMs: 20_000 });
    expect(reply.body.toString()).toBe('ready!');
  });

  it.each([
    ['a wrong key', wrong],
    ['no key', undefined],
  ])('refuse %s with one error, whatever is asked', async (_what, credentials) => {
    const client = await loggedIn(credentials);
    const producer = client.producer({ group: 'stranger' });
    await producer.start();
    const refusals = [
      await errorOf(client.checkAccess()),
      await errorOf(producer.send({ topic: 'plain', body: 'x' })),
      await errorOf(client.admin().topics.createOrUpdate({ topic: 'mine', readQueueNums: 1, writeQueueNums: 1 })),
    ];
    expect(refusals.map(isNoPermission)).toEqual([true, true, true]);
    expect(refusals[1]).toMatchObject({ name: 'SendFailed', outcome: 'failed', responseCode: 16 });
    const [status] = await eventually(
      'the broker is known to refuse',
      () => Promise.resolve(client.unreachableBrokers),
      ({ length }) => length === 1,
    );
    expect(status?.reason).toContain('code 16');
  });

  it('let a reader consume and not send, also in a Nest application', async () => {
    const received: string[] = [];
    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'nested', group: 'nested-readers', consumeFrom: 'first' })
      take(text: string) {
        received.push(text);
      }
    }
    const application = (credentials: Credentials, providers: Type[] = []) => {
      @Module({ imports: [RocketMQModule.forRoot({ namesrvAddr, client: { credentials, mqClientApiTimeoutMs: 20_000 } })], providers })
      class App {}
      return NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    };
    const sending = await application(users.shop);
    await sending.get(RocketMQTemplate).send('nested', 'hello');
    const reading = await application(users.reader, [Listener]);
    await eventually(
      'the message',
      () => Promise.resolve(received),
      ({ length }) => length === 1,
    );
    expect(isNoPermission(await errorOf(reading.get(RocketMQTemplate).send('nested', 'x')))).toBe(true);
    expect(isNoPermission(await errorOf(application(wrong)))).toBe(true);
    await Promise.all([sending.close(), reading.close()]);
  });

  it('ask a user about its transaction', async () => {
    const { texts, arrived } = await consume(shop, 'deals');
    const listener: TransactionListener = { executeLocalTransaction: () => 'unknown', checkLocalTransaction: () => 'commit' };
    const producer = shop.transactionProducer({ group: 'deals', listeners: { listener } });
    await producer.start();
    await producer.sendInTransaction({ topic: 'deals', body: 'deal' }, undefined);
    await arrived(1);
    expect(texts).toEqual(['deal']);
  });
});
