import 'reflect-metadata';
import { type INestApplicationContext, Logger } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { RpcException } from '@nestjs/microservices';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeListenPort } from 'rocketmq-core/internal/testing';
import { concat, firstValueFrom, from, of, toArray } from 'rxjs';
import { EmbeddedRocketMQ } from '../../src/embedded/index.js';
import { RocketMQClient, RocketMQListenerRegistry, RocketMQModule, RocketMQRecord, RocketMQTemplate } from '../../src/index.js';
import { signal } from '../kit/listening.js';

const failure = (call: Promise<unknown>) => call.catch((error: unknown) => error);

let dataDir: string;
let brokerPort: number;
let servers: EmbeddedRocketMQ;
const opened: Pick<INestApplicationContext, 'close'>[] = [];

beforeEach(async () => {
  Logger.overrideLogger(false);
  dataDir = await mkdtemp(join(tmpdir(), 'nest-rocketmq-'));
  brokerPort = await freeListenPort();
  servers = await EmbeddedRocketMQ.start({ dataDir, namesrvPort: 0, brokerPort });
});

afterEach(async () => {
  for (const one of opened.splice(0)) await one.close();
  await servers.onApplicationShutdown();
  await rm(dataDir, { recursive: true, force: true });
});

it('a value, an error and a stream reach their callers after a restart of the broker, without waitForBrokerMs', async () => {
  const options = { namesrvAddr: servers.namesrvAddr, producer: { group: 'shop' } };
  const imports = [RocketMQModule.forRoot({ ...options, ensureTopics: 'create' })];
  const app = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: false, abortOnError: false });
  opened.push(app);
  const [allCalled, gone] = [signal(), signal()];
  const calls: string[] = [];
  const called = (kind: string) => {
    if (calls.push(kind) === 3) allCalled.fire();
    return gone.fired;
  };
  const handlers = {
    value: () => called('value').then(() => 7),
    error: () => called('error').then(() => Promise.reject(new RpcException('sold out'))),
    stream: () => concat(of(1), from(called('stream').then(() => 2)), of(3)),
  };
  for (const [name, handler] of Object.entries(handlers))
    await app.get(RocketMQListenerRegistry).register({ id: name, topic: name, group: name, handler });
  const client = new RocketMQClient(options);
  opened.push(client);
  const ask = (name: string) => failure(firstValueFrom(client.send(name, new RocketMQRecord(0, { timeoutMs: 120_000 })).pipe(toArray())));
  const answers = Promise.all(Object.keys(handlers).map(ask));
  await allCalled.fired;
  await servers.onApplicationShutdown();
  gone.fire();
  // The outage outlasts the ordinary attempts of a send.
  await failure(app.get(RocketMQTemplate).send('mails', 1, { shardingKey: 'k' }));
  servers = await EmbeddedRocketMQ.start({ dataDir, namesrvPort: Number(options.namesrvAddr.split(':').at(-1)), brokerPort });
  expect(await answers).toMatchObject([[7], { message: 'sold out' }, [1, 2, 3]]);
});
