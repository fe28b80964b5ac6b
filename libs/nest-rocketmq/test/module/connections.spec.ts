import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Controller, Inject, Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Payload } from '@nestjs/microservices';
import { filter, firstValueFrom } from 'rxjs';
import {
  connectionToken,
  InjectRocketMQTemplate,
  MessageTopic,
  RocketMQClient,
  RocketMQListener,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  serverToken,
  type RocketMQConnection,
} from '../../src/index.js';
import type { MessageQueue } from 'rocketmq-core/client';
import { eventually, FakeClock, freeListenPort } from 'rocketmq-core/internal/testing';
import { Arrivals, Cluster, signal } from '../kit/listening.js';

describe('connections to two clusters', () => {
  let main: Cluster;
  let other: Cluster;

  beforeAll(async () => {
    [main, other] = await Promise.all([Cluster.start(), Cluster.start()]);
  });
  afterAll(() => Promise.all([main.stop(), other.stop()]));

  it('keeps named connections apart', async () => {
    await Promise.all([main.createTopic('named'), other.createTopic('named')]);
    const got = new Arrivals<string>();
    const here = { topic: 'named', consumeFrom: 'first' } as const;
    const there = { ...here, connection: 'second' };

    @Injectable()
    class Provider {
      constructor(
        @InjectRocketMQTemplate() readonly first: RocketMQTemplate,
        @InjectRocketMQTemplate('second') readonly second: RocketMQTemplate,
      ) {}
      @RocketMQListener({ ...here, group: 'provider' })
      onFirst(payload: string) {
        got.add(`provider, first: ${payload}`);
      }
      @RocketMQListener({ ...there, group: 'provider' })
      onSecond(payload: string) {
        got.add(`provider, second: ${payload}`);
      }
    }
    @Controller()
    class Served {
      @RocketMQListener({ ...here, group: 'controller' })
      onFirst(payload: string) {
        got.add(`controller, first: ${payload}`);
      }
      @RocketMQListener({ ...there, group: 'controller' })
      onSecond(payload: string) {
        got.add(`controller, second: ${payload}`);
      }
    }
    @Module({
      imports: [
        RocketMQModule.forRoot({ namesrvAddr: main.embedded.namesrvAddr }),
        RocketMQModule.forRootAsync({ connection: 'second', useFactory: () => ({ namesrvAddr: other.embedded.namesrvAddr }) }),
      ],
      providers: [Provider],
      controllers: [Served],
    })
    class App {}

    const app = await NestFactory.create(App, { logger: ['fatal'], abortOnError: false });
    for (const strategy of [app.get(RocketMQServer), app.get<RocketMQServer>(serverToken('second'))]) app.connectMicroservice({ strategy });
    const { first, second } = app.get(Provider);
    await first.send('named', 'here');
    await second.send('named', 'there');
    await app.startAllMicroservices();
    await app.init();
    await got.atLeast(4);
    await app.close();
    const listeners = ['controller', 'provider'];
    expect(got.items.toSorted()).toEqual(listeners.flatMap((one) => [`${one}, first: here`, `${one}, second: there`]));
  });

  it.each([
    ['default', {}],
    ['second', { connection: 'second' }],
  ])('refuses to start with two of the name %s', async (name, named) => {
    const modules = [main, other].map(({ embedded: { namesrvAddr } }) =>
      RocketMQModule.forRoot({ namesrvAddr, ...named, isGlobal: false }),
    );
    @Module({ imports: modules })
    class App {}
    const starting = NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    await expect(starting).rejects.toThrow(`2 modules provide the RocketMQ connection ${name}`);
  });

  // Nest awaits the hooks of one module after the other.
  it.each([
    ['default', 'second'],
    ['second', 'default'],
  ])('ends both at once: %s does not keep %s waiting', async (slow, fast) => {
    const topic = `ending-${slow}`;
    await main.createTopic(topic);
    const running = signal();
    const finish = signal();
    @Injectable()
    class Slow {
      @RocketMQListener({ topic, group: topic, connection: slow, consumeFrom: 'first' })
      async take() {
        running.fire();
        await finish.fired;
      }
    }
    const { namesrvAddr } = main.embedded;
    const connections = ['default', 'second'].map((connection) => RocketMQModule.forRoot({ connection, namesrvAddr }));
    @Module({ imports: connections, providers: [Slow] })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: ['fatal'], abortOnError: false });
    await main.send(topic, ['1']);
    await running.fired;
    const statusOf = (name: string) => app.get<RocketMQConnection>(connectionToken(name)).status;
    const stopped = firstValueFrom(statusOf(fast).changes.pipe(filter((state) => state === 'stopped')));
    const closed = app.close();
    await stopped;
    expect(statusOf(slow).state).toBe('draining');
    finish.fire();
    await closed;
  });

  it('closes both at once, with what the running handlers have left of the time for a shutdown', async () => {
    await main.createTopic('one-countdown');
    const running = signal();
    const finish = signal();
    @Injectable()
    class Slow {
      @RocketMQListener({ topic: 'one-countdown', group: 'one-countdown', consumeFrom: 'first' })
      async take() {
        running.fire();
        await finish.fired;
      }
    }
    const clock = new FakeClock();
    const { namesrvAddr } = main.embedded;
    const connections = ['default', 'second'].map((connection) =>
      RocketMQModule.forRoot({ connection, namesrvAddr, client: { clock }, drainTimeoutMs: 10_000 }),
    );
    @Module({ imports: connections, providers: [Slow] })
    class App {}
    const app = await clock.until(NestFactory.createApplicationContext(App, { logger: ['fatal'], abortOnError: false }));
    await main.send('one-countdown', ['1']);
    await clock.until(running.fired);
    const log: string[] = [];
    for (const name of ['default', 'second']) {
      const client = app.get<RocketMQConnection>(connectionToken(name)).unwrap();
      const shutdown = client.shutdown.bind(client);
      jest.spyOn(client, 'shutdown').mockImplementation(async (deadlineMs) => {
        log.push(`closing within ${deadlineMs} ms`);
        await shutdown(deadlineMs);
        log.push('closed');
      });
    }
    const closed = app.close();
    await clock.advance(3000);
    finish.fire();
    await clock.until(closed);
    expect(log.slice(0, 3)).toEqual(['closing within 7000 ms', 'closing within 7000 ms', 'closed']);
  });

  it.each([
    ['default', 'second'],
    ['second', 'default'],
  ])('consumes nothing from %s once the start has failed because of %s', async (working, dead) => {
    const topic = `failed-${dead}`;
    await main.createTopic(topic);
    const states: string[] = [];
    @Injectable()
    class Listener {
      constructor(@Inject(connectionToken(working)) connection: RocketMQConnection) {
        connection.status.changes.subscribe((state) => states.push(state));
      }
      @RocketMQListener({ topic, group: topic, connection: working })
      take() {
        return undefined;
      }
    }
    const { namesrvAddr } = main.embedded;
    const nobody = `127.0.0.1:${await freeListenPort()}`;
    const connections = [
      RocketMQModule.forRoot({ connection: working, namesrvAddr }),
      RocketMQModule.forRoot({ connection: dead, namesrvAddr: nobody, startup: 'fail' }),
    ];
    @Module({ imports: connections, providers: [Listener] })
    class App {}
    const starting = NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    await expect(starting).rejects.toThrow(`cannot connect to ${nobody}`);
    expect(states).toContain('connected');
    expect(states.at(-1)).toBe('stopped');
    const { groups, topics } = (await main.beside.start()).admin();
    const [broker = ''] = await topics.brokersOf(topic);
    expect((await groups.connections(topic, broker))?.connectionSet ?? []).toEqual([]);
  });

  it('are two clients where both reach one cluster: members of a group share its queues', async () => {
    await main.createTopic('halves', 2);
    const got = new Arrivals<string>();
    const here = { topic: 'halves', group: 'halves', consumeFrom: 'first' } as const;
    @Injectable()
    class Both {
      @RocketMQListener(here)
      onFirst(payload: number) {
        got.add(`first ${payload}`);
      }
      @RocketMQListener({ ...here, connection: 'second' })
      onSecond(payload: number) {
        got.add(`second ${payload}`);
      }
    }
    const { namesrvAddr } = main.embedded;
    const client = { pollNameServerIntervalMs: 100 };
    const connections = ['default', 'second'].map((connection) => RocketMQModule.forRoot({ connection, namesrvAddr, client }));
    @Module({ imports: connections, providers: [Both] })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: ['fatal'], abortOnError: false });
    const { groups, topics } = (await main.beside.start()).admin();
    const [broker = ''] = await topics.brokersOf('halves');
    const members = await eventually(
      'two members',
      async () => [...((await groups.connections('halves', broker))?.connectionSet ?? [])].map(({ clientId }) => clientId),
      (ids) => ids.length === 2,
    );
    expect(new Set(members).size).toBe(2);
    const producer = await main.beside.producer();
    // Each consumer gets the messages of its queues, so the test sends until both have one.
    await eventually(
      'messages for both',
      async () => {
        for (const queueId of [0, 1]) {
          const selector = (queues: readonly MessageQueue[]) => queues.find((queue) => queue.queueId === queueId) as MessageQueue;
          await producer.send({ topic: 'halves', body: `${queueId}` }, { selector });
        }
        return new Set(got.items.map((line) => line.split(' ')[0])).size;
      },
      (count) => count === 2,
    );
    await app.close();
  });

  it('may have a namespace, however they are made: the module, a transport alone and a client proxy', async () => {
    const { namesrvAddr } = main.embedded;
    const options = { namesrvAddr, client: { namespace: 'dev' } };
    await main.createTopic('spaced');
    await main.createTopic('dev%spaced');
    const got = new Arrivals<string>();
    @Controller()
    class Served {
      @RocketMQListener({ topic: 'spaced', group: 'transport', consumeFrom: 'first' })
      take(@Payload() payload: string, @MessageTopic() topic: string) {
        got.add(`transport: ${payload} of ${topic}`);
      }
    }
    @Injectable()
    class Provider {
      @RocketMQListener({ topic: 'spaced', group: 'module', consumeFrom: 'first' })
      take(@Payload() payload: string, @MessageTopic() topic: string) {
        got.add(`module: ${payload} of ${topic}`);
      }
    }
    @Module({ imports: [RocketMQModule.forRoot(options)], providers: [Provider] })
    class App {}
    @Module({ controllers: [Served] })
    class Service {}
    const app = await NestFactory.createApplicationContext(App, { logger: ['fatal'], abortOnError: false });
    const service = await NestFactory.createMicroservice(Service, { logger: ['fatal'], strategy: RocketMQServer.standalone(options) });
    await service.listen();
    await main.send('spaced', ['without']);
    const proxy = new RocketMQClient(options);
    await firstValueFrom(proxy.emit('spaced', 'proxy'));
    await app.get(RocketMQTemplate).send('spaced', 'template');
    await got.atLeast(4);
    await Promise.all([app.close(), service.close(), proxy.close()]);
    const listeners = ['module', 'transport'];
    expect(got.items.toSorted()).toEqual(listeners.flatMap((one) => [`${one}: proxy of spaced`, `${one}: template of spaced`]));
  });
});
