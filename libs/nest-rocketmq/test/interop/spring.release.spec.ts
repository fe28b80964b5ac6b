// A Nest application shares its topics with a service on rocketmq-spring.
import 'reflect-metadata';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Logger, Module, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { SystemClock } from 'rocketmq-core/internal/runtime';
import { eventually } from 'rocketmq-core/internal/testing';
import { compiledClasses } from '../../../rocketmq-core/test/kit/java-artifacts.js';
import { javaRun } from '../../../rocketmq-core/test/kit/java-cluster.js';
import { EmbeddedRocketMQ } from '../../src/embedded/index.js';
import {
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQDatabaseModule,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQTemplate,
} from '../../src/index.js';
import { inOrder, received, type FeatureCluster } from '../features/feature-world.js';
import { Arrivals } from '../kit/listening.js';
import { startApache } from './apache-cluster.js';

const HOUR_MS = 3_600_000;
const IDS = ['0', '1', '2', '3', '4', '5', '6', '7'];
const STARTER = { kind: 'spring-boot-starter', version: '2.3.6' } as const;

const clockAhead = (ms: number) => Object.assign(new SystemClock(), { now: () => Date.now() + ms });
const listenerOf = (topic: string) => ({ id: topic, topic, group: topic, consumeFrom: 'first' }) as const;

async function startSlowBroker(): Promise<FeatureCluster> {
  const dataDir = await mkdtemp(join(tmpdir(), 'rocketmq-spring-'));
  const servers = await EmbeddedRocketMQ.start({ dataDir, namesrvPort: 0, brokerPort: 0, clock: clockAhead(-HOUR_MS) });
  return { namesrvAddr: servers.namesrvAddr, stop: () => servers.onApplicationShutdown().then(() => rm(dataDir, { recursive: true })) };
}

describe.each([
  ['our broker, whose clock is an hour behind', startSlowBroker, 0],
  ['Apache 5.5.1, with a listener whose clock is an hour ahead', () => startApache({}), HOUR_MS],
])('a Nest application beside rocketmq-spring on %s', (_, startCluster, aheadMs) => {
  const warnings: string[] = [];
  let cluster: FeatureCluster;
  let app: INestApplicationContext;
  let lines: readonly string[];

  beforeAll(async () => {
    Logger.overrideLogger({ log: () => undefined, error: () => undefined, warn: (text: string) => warnings.push(text) });
    cluster = await startCluster();
    const { namesrvAddr } = cluster;
    const client = { clock: clockAhead(aheadMs), mqClientApiTimeoutMs: 60_000 };
    const connected = RocketMQModule.forRoot({
      namesrvAddr,
      client,
      producer: { group: 'shop', sendMsgTimeoutMs: 60_000 },
    });
    @Module({ imports: [connected, RocketMQDatabaseModule.inMemory(undefined, {})] })
    class App {}
    app = await NestFactory.createApplicationContext(App, { abortOnError: false });
    const { topics } = (await app.get(RocketMQConnection).start()).admin();
    for (const topic of ['keyless', 'keyed', 'orders', 'lines', 'prices']) {
      await topics.createOrUpdate({ topic, readQueueNums: 2, writeQueueNums: 2 });
      await eventually(async () => (await topics.route(topic)) !== undefined);
    }
    await app.get(RocketMQListenerRegistry).register({ ...listenerOf('prices'), handler: () => 300 });
    await app.get(RocketMQDatabase).transaction(() => app.get(RocketMQTemplate).send('orders', [1, 2, 3]));
    const classes = [compiledClasses('shop', STARTER.kind, STARTER.version)];
    ({ lines } = await javaRun({ ...STARTER, mainClass: 'shop.Neighbour', classes, nameServers: namesrvAddr }));
  }, 480_000);

  afterAll(async () => {
    await app.close().finally(() => cluster.stop());
    Logger.overrideLogger(false);
  });

  async function payAndConsume(topic: string) {
    const seen = new Arrivals<string>();
    for (const id of IDS) await app.get(RocketMQTemplate).send(topic, `paid ${id}`, { shardingKey: id });
    await app
      .get(RocketMQListenerRegistry)
      .register<string>({ ...listenerOf(topic), orderly: true, orderBy: 'key', handler: (event) => void seen.add(event) });
    const events = await inOrder(seen, 2 * IDS.length);
    return { events, reports: warnings.filter((text) => text.includes(`${topic} has messages with and without a sharding key`)) };
  }

  it('answers a request from Spring', () => {
    // On a busy machine, Java reports how long its first lookup of the route has taken (DefaultMQProducerImpl.prepareSendRequest).
    const output = lines.filter((text) => !text.includes('prepare send request'));
    expect([...output, ...warnings].filter((text) => /^answer|request/.test(text))).toEqual(['answer 300']);
  });

  it('reports once that the messages of syncSendOrderly have no key', async () => {
    expect((await payAndConsume('keyless')).reports).toHaveLength(1);
  });

  it('keeps the order without a warning if Spring sets the header queueKey', async () => {
    const { events, reports } = await payAndConsume('keyed');
    for (const id of IDS) expect(events.filter((event) => event.endsWith(id))).toEqual([`created ${id}`, `paid ${id}`]);
    expect(reports).toEqual([]);
  });

  it('handles each part of an outbox message that Java has split', async () => {
    const seen = new Arrivals<number>();
    await app
      .get(RocketMQListenerRegistry)
      .register<number>({ ...listenerOf('lines'), idempotent: {}, handler: (line) => void seen.add(line) });
    expect(await received(seen, 3)).toEqual([1, 2, 3]);
  });
});
