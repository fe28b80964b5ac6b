import 'reflect-metadata';
import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { HealthCheckService, TerminusModule } from '@nestjs/terminus';
import { join } from 'node:path';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { EmbeddedRocketMQ } from '../../src/embedded/index.js';
import { RocketMQHealthIndicator, RocketMQHealthModule } from '../../src/health/index.js';
import { rawCodec, RocketMQConnection, RocketMQListener, RocketMQListenerRegistry } from '../../src/index.js';
import { Arrivals, Cluster, signal } from '../kit/listening.js';

const raw = { codec: rawCodec, consumeFrom: 'first' } as const;

describe('an application in operation', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start({ messageDelayLevel: '1s 1s 1s 1s' });
  });
  afterAll(() => cluster.stop());

  it('is up, degraded when it is behind, and down when it ends, for terminus', async () => {
    await cluster.createTopic('healthy');
    const seen = new Arrivals<string>();
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'healthy', group: 'healthy', consumer: { persistConsumerOffsetIntervalMs: 50 } })
      take(@Payload() body: Buffer) {
        seen.add(body.toString());
      }
    }
    const app = await cluster.application([Listener], {}, [
      TerminusModule.forRoot({ logger: false }),
      RocketMQHealthModule.register({ lagMax: 1 }),
    ]);
    const indicator = app.get(RocketMQHealthIndicator);
    const health = app.get(HealthCheckService);
    const check = () => health.check([() => indicator.check()]);
    expect(await check()).toMatchObject({ status: 'ok', details: { rocketmq: { status: 'up', lag: { healthy: 0 } } } });

    const registry = app.get(RocketMQListenerRegistry);
    await registry.pause('healthy');
    await cluster.send('healthy', ['1', '2']);
    await eventually(
      'degraded',
      () => indicator.check('mq'),
      ({ mq }) => mq.status === 'degraded',
    );
    expect(await check()).toMatchObject({ status: 'degraded', details: { rocketmq: { lag: { healthy: 2 } } } });
    await registry.resume('healthy');
    await eventually(
      'up again',
      () => indicator.check('mq'),
      ({ mq }) => mq.status === 'up',
    );
    await app.close();
    expect(await indicator.check()).toEqual({ rocketmq: { status: 'down', state: 'stopped' } });
  });

  it('keeps a listener stopped when another one joins its group', async () => {
    for (const topic of ['stopped', 'joining-it']) await cluster.createTopic(topic, 1);
    const seen = new Arrivals<string>();
    const handler = (body: Buffer) => void seen.add(body.toString());
    const app = await cluster.application([]);
    const registry = app.get(RocketMQListenerRegistry);
    await registry.register({ ...raw, id: 'stopped', topic: 'stopped', group: 'stopped', handler });
    await registry.stop('stopped');
    await registry.register({ ...raw, id: 'joining', topic: 'joining-it', group: 'stopped', handler });
    expect(registry.list().map(({ state }) => state)).toEqual(['waiting', 'waiting']);
    await cluster.send('stopped', ['while stopped']);
    await registry.start('joining');
    expect(await seen.atLeast(1)).toEqual(['while stopped']);
    await app.close();
  });

  it('lets no cluster that comes back start what was stopped or paused', async () => {
    const namesrvPort = await freeListenPort();
    const options = { namesrvAddr: `127.0.0.1:${namesrvPort}`, startup: 'background', ensureTopics: 'create' } as const;
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'a', group: 'stopped-early' })
      stopped() {}
      @RocketMQListener({ ...raw, topic: 'a', group: 'paused-early' })
      paused() {}
      @RocketMQListener({ ...raw, topic: 'a', group: 'left-alone' })
      alone() {}
    }
    const client = { mqClientApiTimeoutMs: 300, pollNameServerIntervalMs: 100 };
    const app = await cluster.application([Listener], { ...options, client });
    const registry = app.get(RocketMQListenerRegistry);
    await registry.stop('stopped-early');
    await registry.pause('paused-early');
    const late = await EmbeddedRocketMQ.start({ dataDir: join(cluster.folder, 'late'), namesrvPort, brokerPort: 0 });
    await eventually(
      'connected',
      () => Promise.resolve(app.get(RocketMQConnection).status.state),
      (state) => state === 'connected',
    );
    expect(registry.list().map(({ state }) => state)).toEqual(['waiting', 'paused', 'running']);
    await app.close();
    await late.onApplicationShutdown();
  });

  it('begins no more calls once it ends, though a listener that was stopped still has one', async () => {
    for (const topic of ['slow', 'quick']) await cluster.createTopic(topic, 1);
    const isCalled = signal();
    const mayEnd = signal();
    const seen = new Arrivals<string>();
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'slow', group: 'slow' })
      async slow() {
        isCalled.fire();
        await mayEnd.fired;
      }
      @RocketMQListener({ ...raw, topic: 'quick', group: 'quick' })
      quick(@Payload() body: Buffer) {
        seen.add(body.toString());
      }
    }
    const app = await cluster.application([Listener]);
    await cluster.send('slow', ['1']);
    await isCalled.fired;
    await cluster.send('quick', ['before']);
    await seen.atLeast(1);
    const stopped = app.get(RocketMQListenerRegistry).stop('slow');
    const closed = app.close();
    await eventually(
      'draining',
      () => Promise.resolve(app.get(RocketMQConnection).status.state),
      (state) => state === 'draining',
    );
    // Far more round trips than a message needs.
    for (let i = 0; i < 100; i += 1) await cluster.send('quick', [`after ${i}`]);
    mayEnd.fire();
    await Promise.all([stopped, closed]);
    expect(seen.items).toEqual(['before']);
  });

  it('is down when its name servers do not answer in time', async () => {
    const connection = new RocketMQConnection('default', { namesrvAddr: cluster.embedded.namesrvAddr });
    connection.probe = () => Promise.resolve();
    const registry = { list: () => [] } as unknown as RocketMQListenerRegistry;
    const indicator = new RocketMQHealthIndicator(connection, registry, { timeoutMs: 20 });
    expect(await indicator.check()).toEqual({ rocketmq: { status: 'down', state: 'created' } });
    connection.status.become('connected');
    expect(await indicator.check()).toEqual({ rocketmq: { status: 'up' } });
    connection.probe = () => new Promise(() => undefined);
    expect(await indicator.check()).toEqual({ rocketmq: { status: 'down', state: 'connected', error: 'no response within 20 ms' } });
    connection.status.become('crashed', new Error('why'));
    expect(await indicator.check()).toEqual({ rocketmq: { status: 'down', state: 'crashed', error: 'why' } });
    await connection.close();
  });
});
