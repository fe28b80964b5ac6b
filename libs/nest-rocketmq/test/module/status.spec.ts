import 'reflect-metadata';
import { Controller, Logger, Module, type LoggerService, type LogLevel } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { filter, firstValueFrom } from 'rxjs';
import { RocketMQTesting } from '../../testing/index.js';
import { EmbeddedRocketMQ } from '../../src/embedded/index.js';
import { RocketMQHealthIndicator } from '../../src/health/index.js';
import {
  RocketMQClient,
  RocketMQConnection,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQServer,
  type RocketMQModuleOptions,
} from '../../src/index.js';
import { itOnLinux } from '../../../rocketmq-core/test/kit/conditions.js';

@Controller()
class Listener {
  @RocketMQListener({ topic: 'status', group: 'status', consumer: { rebalanceIntervalMs: 500 } })
  take() {
    return undefined;
  }
}

async function listening(options: RocketMQModuleOptions, logger: LoggerService | LogLevel[] = ['fatal']) {
  Logger.overrideLogger(logger);
  @Module({ imports: [RocketMQModule.forRoot(options)], controllers: [Listener] })
  class App {}
  const app = await NestFactory.create(App, { logger, abortOnError: false });
  const server = app.get(RocketMQServer);
  app.connectMicroservice({ strategy: server });
  const states: string[] = [];
  const events: string[] = [];
  server.status.subscribe((state) => states.push(state));
  for (const event of ['connected', 'disconnected', 'reconnecting', 'rebalancing'] as const) server.on(event, () => events.push(event));
  await app.startAllMicroservices();
  await app.init();
  const becomes = (wanted: string) => firstValueFrom(server.status.pipe(filter((state) => state === wanted)));
  return { app, server, states, events, becomes };
}

describe('the status of a connection', () => {
  beforeAll(() => void Logger.overrideLogger(['warn']));

  it('tells that its queues move to another member of the group, and that they are back', async () => {
    const testing = await RocketMQTesting.start({ topics: ['status'] });
    const { app, states, events, becomes } = await listening({ namesrvAddr: testing.namesrvAddr });
    const { clients } = (await app.get(RocketMQConnection).start()).admin();
    await expect(clients.offsets('status', 'status')).resolves.toBeDefined();
    const moved = becomes('rebalancing');
    await testing.rebalance('status');
    await moved;
    await becomes('connected');
    await app.close();
    await testing.stop();
    expect([...new Set(states)]).toEqual(['connecting', 'connected', 'rebalancing', 'draining', 'stopped']);
    expect(events.slice(0, 3)).toEqual(['connected', 'rebalancing', 'connected']);
  });

  it('says that two processes of a group subscribe to different messages, in the log and to its health', async () => {
    const testing = await RocketMQTesting.start({ topics: ['status'] });
    const warnings: string[] = [];
    const logger = { log: () => undefined, error: () => undefined, warn: (line: string) => void warnings.push(line) };
    const { app } = await listening({ namesrvAddr: testing.namesrvAddr }, logger);
    const other = new RocketMQConnection('other', { namesrvAddr: testing.namesrvAddr });
    const consumer = (await other.start()).pushConsumer({
      group: 'status',
      subscriptions: new Map([['status', 'paid']]),
      onMessage: () => undefined,
    });
    await consumer.start();
    const indicator = new RocketMQHealthIndicator(app.get(RocketMQConnection), app.get(RocketMQListenerRegistry));
    const { rocketmq: health } = await eventually(
      'degraded',
      () => indicator.check(),
      ({ rocketmq }) => rocketmq.status === 'degraded' && 'error' in rocketmq,
    );
    expect(health.error).toContain('are both in the group status, but have different subscriptions');
    expect(warnings).toContainEqual(expect.stringContaining('members of a consumer group have different subscriptions'));
    await other.close();
    await app.close();
    await testing.stop();
  });

  itOnLinux('says why no broker answers, in the log and to its health', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'nest-status-'));
    const ports = { namesrvPort: 0, brokerPort: await freeListenPort() };
    const first = await EmbeddedRocketMQ.start({ dataDir, ...ports, stopTimeoutMs: 100 });
    const beside = new RocketMQConnection('beside', { namesrvAddr: first.namesrvAddr });
    await (await beside.start()).admin().topics.createOrUpdate({ topic: 'status' });
    await beside.close();
    await first.onApplicationShutdown();
    // The broker registers the address of a server that closes each connection, as brokers with TLS do.
    const closing = createServer((socket) => void socket.destroy()).listen(ports.brokerPort, '127.0.0.2');
    await once(closing, 'listening');
    const second = await EmbeddedRocketMQ.start({ dataDir, ...ports, stopTimeoutMs: 100, broker: { brokerIP1: '127.0.0.2' } });
    const errors: string[] = [];
    const logger = { log: () => undefined, warn: () => undefined, error: (line: string) => void errors.push(line) };
    const { app, becomes } = await listening({ namesrvAddr: second.namesrvAddr }, logger);
    await becomes('disconnected');
    const indicator = new RocketMQHealthIndicator(app.get(RocketMQConnection), app.get(RocketMQListenerRegistry));
    const { rocketmq: health } = await indicator.check();
    expect(health).toMatchObject({ status: 'down', state: 'disconnected' });
    expect(health.error).toMatch(/^broker 127\.0\.0\.2:\d+ is not responding: ./);
    expect(errors).toContainEqual(expect.stringContaining('the broker is not responding to this client {"address":"127.0.0.2:'));
    await app.close();
    await second.onApplicationShutdown();
    closing.close();
    await rm(dataDir, { recursive: true, force: true });
  });

  it('tells that the broker is lost, also to its health, and that it is back', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'nest-status-'));
    const ports = { namesrvPort: await freeListenPort(), brokerPort: await freeListenPort() };
    const first = await EmbeddedRocketMQ.start({ dataDir, ...ports, stopTimeoutMs: 100 });
    const { namesrvAddr } = first;
    const client = new RocketMQClient({ namesrvAddr });
    const clientStates: string[] = [];
    client.status.subscribe((state) => clientStates.push(state));
    await client.connect();
    // Only now the client uses a broker. When the broker knows the client, it has answered its heartbeat.
    await firstValueFrom(client.emit('status', { id: 1 }));
    const { clients } = client.unwrap().admin();
    await eventually(
      'the producer is known',
      () => clients.producerConnections('nest-producer', first.brokerAddr),
      ({ connectionSet }) => connectionSet.length > 0,
    );
    const { app, states, becomes } = await listening({ namesrvAddr });
    const connection = app.get(RocketMQConnection);
    const indicator = new RocketMQHealthIndicator(connection, app.get(RocketMQListenerRegistry));
    const clientBecomes = (wanted: string) => firstValueFrom(client.status.pipe(filter((state) => state === wanted)));

    const lost = [becomes('disconnected'), clientBecomes('disconnected')];
    await first.onApplicationShutdown();
    await Promise.all(lost);
    expect(await indicator.check()).toMatchObject({ rocketmq: { status: 'down', state: 'disconnected' } });
    const back = [becomes('connected'), clientBecomes('connected')];
    const second = await EmbeddedRocketMQ.start({ dataDir, ...ports, stopTimeoutMs: 100 });
    await Promise.all(back);
    expect(await indicator.check()).toMatchObject({ rocketmq: { status: 'up' } });
    connection.status.reaches('reconnecting');
    expect(await indicator.check()).toMatchObject({ rocketmq: { status: 'degraded', state: 'reconnecting' } });
    connection.status.reaches('connected');
    await client.close();
    await app.close();
    await second.onApplicationShutdown();
    await rm(dataDir, { recursive: true, force: true });
    const courses = states.filter((state) => !['rebalancing', 'reconnecting'].includes(state));
    const steps = courses.filter((state, at) => state !== courses[at - 1]);
    expect(steps).toEqual(['connecting', 'connected', 'disconnected', 'connected', 'draining', 'stopped']);
    expect(clientStates).toEqual(['connecting', 'connected', 'disconnected', 'connected', 'disconnected']);
  });
});
