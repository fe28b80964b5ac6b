import 'reflect-metadata';
import { Controller, Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Payload } from '@nestjs/microservices';
import { join } from 'node:path';
import { filter, firstValueFrom } from 'rxjs';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { EmbeddedRocketMQ } from '../../src/embedded/index.js';
import { RocketMQHealthIndicator } from '../../src/health/index.js';
import {
  MissingTopicsError,
  rawCodec,
  RocketMQConnection,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  type ConnectionState,
} from '../../src/index.js';
import { Arrivals, Cluster, signal } from '../kit/listening.js';

const raw = { codec: rawCodec, consumeFrom: 'first' } as const;

describe('RocketMQModule', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start();
  });
  afterAll(() => cluster.stop());

  const becomes = (connection: RocketMQConnection, state: ConnectionState) =>
    firstValueFrom(connection.status.changes.pipe(filter((now) => now === state)));

  describe('started before its cluster', () => {
    const listening = (topic: string) => {
      const seen = new Arrivals<string>();
      @Injectable()
      class Listener {
        @RocketMQListener({ ...raw, topic, group: `${topic}-group` })
        take(@Payload() body: Buffer) {
          seen.add(body.toString());
        }
      }
      return { seen, Listener };
    };

    it.each(['retry', 'background'] as const)('comes up with it: %s', async (startup) => {
      const namesrvPort = await freeListenPort();
      const { seen, Listener } = listening(`late-${startup}`);
      const tried = signal();
      const logger = {
        log: () => undefined,
        error: () => undefined,
        warn: (line: string) => line.includes('retrying in') && tried.fire(),
      };
      const client = { mqClientApiTimeoutMs: 300, pollNameServerIntervalMs: 100 };
      const options = { namesrvAddr: `127.0.0.1:${namesrvPort}`, startup, client, ensureTopics: 'create' as const };
      @Module({ imports: [RocketMQModule.forRoot(options)], providers: [Listener] })
      class App {}
      const starting = NestFactory.createApplicationContext(App, { logger, abortOnError: false });
      const early = startup === 'background' ? await starting : undefined;
      await tried.fired;
      if (early !== undefined) {
        const health = new RocketMQHealthIndicator(early.get(RocketMQConnection), early.get(RocketMQListenerRegistry));
        const error = expect.stringContaining('cannot connect') as string;
        expect(await health.check()).toEqual({ rocketmq: { status: 'down', state: 'connecting', error } });
      }
      const late = await EmbeddedRocketMQ.start({ dataDir: join(cluster.folder, startup), namesrvPort, brokerPort: 0 });
      const app = await starting;
      const connection = app.get(RocketMQConnection);
      await becomes(connection, 'connected');
      expect(connection.status.error).toBeUndefined();
      await app.get(RocketMQTemplate).send(`late-${startup}`, 'x', { codec: rawCodec });
      expect(await seen.atLeast(1)).toEqual(['x']);
      await app.close();
      await late.onApplicationShutdown();
    });

    it.each([
      ['fail', {}],
      ['retry', { startupTimeoutMs: 100 }],
    ] as const)('does not come up without it: %s', async (startup, more) => {
      const namesrvAddr = `127.0.0.1:${await freeListenPort()}`;
      const options = { namesrvAddr, startup, client: { mqClientApiTimeoutMs: 100 }, ...more };
      @Module({ imports: [RocketMQModule.forRoot(options)] })
      class App {}
      const starting = NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
      await expect(starting).rejects.toThrow(
        new RegExp(`^no name server is responding: cannot connect to ${namesrvAddr}.* correct namesrvAddr$`),
      );
    });

    it('ends a start that waits for it without an error when the application is closed', async () => {
      @Module({ imports: [RocketMQModule.forRoot({ namesrvAddr: `127.0.0.1:${await freeListenPort()}` })] })
      class App {}
      const warned = signal();
      const logger = { log: () => undefined, error: () => undefined, warn: () => warned.fire() };
      const app = await NestFactory.create(App, { logger, abortOnError: false });
      const starting = app.init();
      await warned.fired;
      await app.close();
      await expect(starting).resolves.toBeDefined();
      app.useLogger(false);
    });

    it('can be closed while it still tries', async () => {
      const { Listener } = listening('never');
      const options = { namesrvAddr: `127.0.0.1:${await freeListenPort()}`, startup: 'background' as const };
      @Module({ imports: [RocketMQModule.forRoot(options)], providers: [Listener] })
      class App {}
      const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
      const connection = app.get(RocketMQConnection);
      expect(connection.status.state).toBe('connecting');
      await app.close();
      expect(connection.status.state).toBe('stopped');
    });
  });

  it('refuses a setting that no consumer takes, whatever its startup mode', async () => {
    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 't', group: 'g', concurrency: 0 })
      take() {
        return undefined;
      }
    }
    await expect(cluster.application([Listener], { startup: 'background' })).rejects.toThrow('concurrency');
  });

  describe('with listeners on controllers', () => {
    it('says how its server is, and when that changes', async () => {
      await cluster.createTopic('status');
      @Controller()
      class Listener {
        @RocketMQListener({ ...raw, topic: 'status', group: 'status' })
        take() {
          return undefined;
        }
      }
      @Module({ imports: [RocketMQModule.forRoot({ namesrvAddr: cluster.embedded.namesrvAddr })], controllers: [Listener] })
      class App {}
      const app = await NestFactory.create(App, { logger: false, abortOnError: false });
      const server = app.get(RocketMQServer);
      const states: string[] = [];
      server.status.subscribe((state) => states.push(state));
      const events: string[] = [];
      for (const event of ['connecting', 'connected', 'draining', 'stopped'] as const) server.on(event, () => events.push(event));
      app.connectMicroservice({ strategy: server });
      expect(() => server.unwrap()).toThrow('not listening yet');
      await app.startAllMicroservices();
      await app.init();
      await app.close();
      expect(states).toEqual(['connecting', 'connected', 'draining', 'stopped']);
      expect(events).toEqual(states);
    });
  });

  describe('runs the listeners of its role', () => {
    const listeners = () => {
      @Injectable()
      class Work {
        @RocketMQListener({ ...raw, topic: 'work', group: 'work', id: 'work' })
        work() {
          return undefined;
        }
        @RocketMQListener({ ...raw, topic: 'mail', group: 'mail', id: 'mail' })
        mail() {
          return undefined;
        }
      }
      return Work;
    };

    it.each([
      ['all', {}, ['work running', 'mail running']],
      ['none', { listeners: false }, ['work excluded', 'mail excluded']],
      ['those that it names', { role: ({ id }: { id: string }) => id === 'mail' }, ['mail running', 'work excluded']],
      ['none before it is told to', { autoStart: false }, ['work waiting', 'mail waiting']],
    ] as const)('%s', async (_what, options, expected) => {
      const app = await cluster.application([listeners()], options);
      const list = app.get(RocketMQListenerRegistry).list();
      expect(list.map(({ id, state }) => `${id} ${state}`)).toEqual(expected);
      await app.close();
    });
  });

  it('refuses a group of which one listener waits for its start and another does not', async () => {
    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'now', group: 'both' })
      now() {
        return undefined;
      }
      @RocketMQListener({ topic: 'later', group: 'both', autoStart: false })
      later() {
        return undefined;
      }
    }
    await expect(cluster.application([Listener])).rejects.toThrow('Listener.now and Listener.later share the group both, but only one');
  });

  it.each(['provider', 'controller'] as const)('runs no listeners where their settings are not: on a %s', async (kind) => {
    class Listener {
      @RocketMQListener('orders')
      byKey() {
        return undefined;
      }
      @RocketMQListener({ topic: 'orders', group: ({ get }) => get('SETTINGS_OF_WORKERS') })
      byResolver() {
        return undefined;
      }
      @RocketMQListener({ topic: 'orders', group: 'orders', connection: ({ get }) => get('SETTINGS_OF_WORKERS') })
      byConnection() {
        return undefined;
      }
      @RocketMQListener({ topic: 'mail', group: 'mail' })
      mail() {
        return undefined;
      }
    }
    (kind === 'provider' ? Injectable() : Controller())(Listener);
    const found = kind === 'provider' ? { providers: [Listener] } : { controllers: [Listener] };
    @Module({ imports: [RocketMQModule.forRoot({ namesrvAddr: cluster.embedded.namesrvAddr, listeners: false })], ...found })
    class App {}
    const app = await NestFactory.create(App, { logger: false, abortOnError: false });
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    await app.startAllMicroservices();
    await app.init();
    await app.get(RocketMQTemplate).send('orders', 1);
    expect(app.get(RocketMQListenerRegistry).list()).toMatchObject([{ id: 'Listener.mail', state: 'excluded' }]);
    await app.close();
  });

  describe('sees to its topics', () => {
    it.each(['create', 'check'] as const)('%s', async (ensureTopics) => {
      @Injectable()
      class Listener {
        @RocketMQListener({ ...raw, topic: ['ensured-a', 'ensured-b'], group: 'ensured' })
        take() {
          return undefined;
        }
      }
      const options = { ensureTopics, topics: ['ensured-c', { topic: 'ensured-d', readQueueNums: 3, writeQueueNums: 3 }] };
      const starting = cluster.application([Listener], options);
      if (ensureTopics === 'check') {
        await (await starting).close();
        await expect(cluster.application([Listener], { ...options, topics: ['other', 'ensured-a', 'another'] })).rejects.toThrow(
          new MissingTopicsError(['other', 'another'], 'default'),
        );
        return;
      }
      const app = await starting;
      const { topics } = app.get(RocketMQConnection).unwrap().admin();
      const queueNums = async (topic: string) => (await topics.route(topic))?.queueDatas[0]?.readQueueNums;
      expect(await Promise.all(['a', 'b', 'c', 'd'].map((name) => queueNums(`ensured-${name}`)))).toEqual([8, 8, 8, 3]);
      await app.close();
    });
  });
});

describe('RocketMQListenerRegistry', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start();
  });
  afterAll(() => cluster.stop());

  it('lists, pauses, resumes, scales, stops and starts, and knows the lag', async () => {
    await cluster.createTopic('registered', 1);
    const seen = new Arrivals<string>();
    @Injectable()
    class Listener {
      @RocketMQListener({
        ...raw,
        topic: 'registered',
        group: 'registered',
        id: 'orders',
        concurrency: 3,
        consumer: { persistConsumerOffsetIntervalMs: 50 },
      })
      take(@Payload() body: Buffer) {
        seen.add(body.toString());
      }
      @RocketMQListener({ ...raw, topic: 'registered-too', group: 'registered' })
      other() {
        return undefined;
      }
    }
    const app = await cluster.application([Listener]);
    const registry = app.get(RocketMQListenerRegistry);
    expect(registry.get('orders')).toEqual({
      id: 'orders',
      name: 'Listener.take',
      connection: 'default',
      group: 'registered',
      topics: ['registered'],
      selector: { tag: '*' },
      orderly: false,
      state: 'running',
      concurrency: 3,
      running: 0,
      sharedWith: ['Listener.other'],
    });
    await registry.setConcurrency('orders', 5);
    expect([registry.get('orders')?.concurrency, registry.get('Listener.other')?.concurrency]).toEqual([5, 20]);
    await registry.setConcurrency('registered', 4);
    expect(registry.list().map(({ concurrency }) => concurrency)).toEqual([4, 4]);
    await expect(registry.setConcurrency('orders', 0)).rejects.toThrow('concurrency is 0');
    await registry.setConcurrency('orders', 5);

    await registry.pause('orders');
    expect(registry.get('orders')?.state).toBe('paused');
    await cluster.send('registered', ['1', '2']);
    await eventually(
      'the lag',
      () => registry.lag('orders'),
      (lag) => lag === 2,
    );
    expect(await registry.lag('registered')).toBe(2);
    expect(seen.items).toEqual([]);
    await registry.resume('registered');
    await seen.atLeast(2);
    await eventually(
      'the lag',
      () => registry.lag('orders'),
      (lag) => lag === 0,
    );

    await registry.stop('orders');
    expect(registry.get('orders')?.state).toBe('waiting');
    await cluster.send('registered', ['3']);
    await registry.start('orders');
    expect(registry.list()).toMatchObject([
      { state: 'running', concurrency: 5 },
      { state: 'running', concurrency: 4 },
    ]);
    expect((await seen.atLeast(3))[2]).toBe('3');
    expect(() => registry.pause('nobody')).toThrow('connection default has no listener or group nobody in this process');
    await app.close();
    expect(registry.get('orders')?.state).toBe('drained');
  });
});
