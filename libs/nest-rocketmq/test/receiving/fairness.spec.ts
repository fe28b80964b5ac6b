import 'reflect-metadata';
import { Controller, Injectable, Logger, Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, MessagePattern, Payload, Server, Transport, type CustomTransportStrategy } from '@nestjs/microservices';
import {
  MessageAttempt,
  OrderlyListener,
  rawCodec,
  ROCKETMQ_TRANSPORT,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  RocketMQServer,
  RocketMQTemplate,
  type RocketMQModuleOptions,
} from '../../src/index.js';
import type { MessageQueue } from 'rocketmq-core/client';
import { Arrivals, Cluster, signal } from '../kit/listening.js';

const raw = { codec: rawCodec, consumeFrom: 'first' } as const;

/** A transport that runs no handlers and records which ones it got. */
class OtherTransport extends Server implements CustomTransportStrategy {
  override transportId = Symbol('other');
  listen(callback: () => void) {
    callback();
  }
  close() {
    return undefined;
  }
  on() {
    return undefined;
  }
  unwrap<T>(): T {
    throw new Error('there is nothing');
  }
  get patterns() {
    return [...this.messageHandlers.keys()];
  }
}

describe('neighbours', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start();
  });
  afterAll(() => cluster.stop());

  it('goes on with one group while all places of another are taken', async () => {
    for (const topic of ['slow', 'quick']) await cluster.createTopic(topic);
    const stuck = signal();
    const began = new Arrivals<string>();
    const quick = new Arrivals<string>();
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'slow', group: 'slow', concurrency: 2 })
      async wait(@Payload() body: Buffer) {
        began.add(body.toString());
        await stuck.fired;
      }
      @RocketMQListener({ ...raw, topic: 'quick', group: 'quick' })
      take(@Payload() body: Buffer) {
        quick.add(body.toString());
      }
    }
    const app = await cluster.application([Listener]);
    await cluster.send('slow', ['1', '2', '3', '4']);
    await began.atLeast(2);
    await cluster.send('quick', ['a', 'b', 'c']);
    await quick.atLeast(3);
    expect(began.items).toHaveLength(2);
    stuck.fire();
    await began.atLeast(4);
    await app.close();
  });

  it('goes on with one listener of a group while all places of another are taken, though far more waits for it', async () => {
    for (const topic of ['stuck', 'lively']) await cluster.createTopic(topic, 1);
    const stuck = signal();
    const began = new Arrivals<string>();
    const lively = new Arrivals<string>();
    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'stuck', group: 'mixed', concurrency: 2 })
      async wait(@Payload() body: Buffer) {
        began.add(body.toString());
        await stuck.fired;
      }
      @RocketMQListener({ ...raw, topic: 'lively', group: 'mixed', concurrency: 1 })
      take(@Payload() body: Buffer) {
        lively.add(body.toString());
      }
    }
    const app = await cluster.application([Listener]);
    await cluster.send(
      'stuck',
      Array.from({ length: 50 }, (_, i) => `${i}`),
    );
    await began.atLeast(2);
    await cluster.send('lively', ['a', 'b', 'c']);
    await lively.atLeast(3);
    expect(began.items).toHaveLength(2);
    expect(app.get(RocketMQListenerRegistry).list()).toMatchObject([
      { name: 'Listener.wait', concurrency: 2, running: 2 },
      { name: 'Listener.take', concurrency: 1 },
    ]);
    stuck.fire();
    await began.atLeast(50);
    await app.close();
  });

  it('goes on with the other queues of an ordered topic while one is stuck', async () => {
    await cluster.createTopic('lanes', 3);
    const stuck = signal();
    const begun = new Arrivals<string>();
    const ended = new Arrivals<string>();
    @Injectable()
    class Listener {
      @OrderlyListener({ ...raw, topic: 'lanes', group: 'lanes', consumer: { suspendCurrentQueueTimeMs: 10 } })
      async take(@Payload() body: Buffer, @MessageAttempt() attempt: number) {
        begun.add(body.toString());
        if (body.toString() === 'stuck 1') await stuck.fired;
        if (body.toString() === 'failing 1' && (attempt < 3 || ended.items.length < 3)) throw new Error('not yet');
        ended.add(body.toString());
      }
    }
    const app = await cluster.application([Listener]);
    const template = app.get(RocketMQTemplate);
    for (const [lane, name] of ['stuck', 'failing', 'free'].entries()) {
      for (const number of [1, 2, 3]) {
        const selector = (queues: readonly MessageQueue[]) => queues.find(({ queueId }) => queueId === lane) as MessageQueue;
        await template.send('lanes', `${name} ${number}`, { selector, codec: rawCodec });
      }
    }
    const free = ['free 1', 'free 2', 'free 3'];
    const failing = ['failing 1', 'failing 2', 'failing 3'];
    expect(await ended.atLeast(6)).toEqual([...free, ...failing]);
    expect(begun.items.filter((body) => body.startsWith('stuck'))).toEqual(['stuck 1']);
    stuck.fire();
    expect((await ended.atLeast(9)).slice(6)).toEqual(['stuck 1', 'stuck 2', 'stuck 3']);
    await app.close();
  });

  /** A hybrid application with another transport, and the warnings of its start. */
  async function besideAnother(controller: Type, order: 'microservices first' | 'init first', options: RocketMQModuleOptions = {}) {
    const warnings: string[] = [];
    const note = (line: string) => void warnings.push(line);
    Logger.overrideLogger({ log: () => undefined, error: () => undefined, warn: note });
    const module = RocketMQModule.forRoot({ namesrvAddr: cluster.embedded.namesrvAddr, startup: 'fail', ...options });
    @Module({ imports: [module], controllers: [controller] })
    class App {}
    const app = await NestFactory.create(App, { abortOnError: false });
    const other = new OtherTransport();
    app.connectMicroservice({ strategy: app.get(RocketMQServer) });
    app.connectMicroservice({ strategy: other });
    if (order === 'init first') await app.init();
    await app.startAllMicroservices();
    await app.init();
    Logger.overrideLogger(['fatal']);
    return { app, other, warnings };
  }

  it('gives its handlers to no other transport of a hybrid application', async () => {
    for (const topic of ['ours', 'ours-too']) await cluster.createTopic(topic);
    const seen = new Arrivals<string>();
    @Controller()
    class Handlers {
      @RocketMQListener({ ...raw, topic: 'ours', group: 'ours' })
      take(@Payload() body: Buffer) {
        seen.add(body.toString());
      }
      @EventPattern('ours-too', ROCKETMQ_TRANSPORT, { ...raw, group: 'ours-too' })
      bare(data: unknown) {
        return data;
      }
      @EventPattern('theirs')
      other(data: unknown) {
        seen.add(String(data));
      }
    }
    const { app, other, warnings } = await besideAnother(Handlers, 'microservices first');
    await cluster.send('ours', ['x']);
    expect(await seen.atLeast(1)).toEqual(['x']);
    expect(other.patterns).toEqual(['theirs']);
    const registry = app.get(RocketMQListenerRegistry);
    expect(registry.list().map(({ id }) => id)).toEqual(['Handlers.take', 'ours-too']);
    expect(warnings).toEqual([
      'Handlers.other, the handler for theirs, will not consume messages, because the handler has no consumer group: ' +
        'add { group } to its extras, or set defaultGroup for the connection',
    ]);
    await app.close();
  });

  it.each(['microservices first', 'init first'] as const)(
    'shares the handlers that name no transport with another one: %s',
    async (order) => {
      for (const topic of ['shared', 'shared-asked']) await cluster.createTopic(topic);
      @Controller()
      class Handlers {
        @EventPattern('shared', { group: 'shared' })
        take(data: unknown) {
          return data;
        }
        @MessagePattern({ topic: 'shared-asked' })
        answer(data: unknown) {
          return data;
        }
        @EventPattern('elsewhere', { group: 'elsewhere', connection: 'second' })
        elsewhere(data: unknown) {
          return data;
        }
        @EventPattern('theirs', Transport.TCP)
        theirs(data: unknown) {
          return data;
        }
      }
      const { app, other, warnings } = await besideAnother(Handlers, order, { defaultGroup: 'rest' });
      const groups = app
        .get(RocketMQListenerRegistry)
        .list()
        .map(({ group }) => group);
      await app.close();
      expect([groups, other.patterns]).toEqual([
        ['shared', 'rest'],
        ['shared', '{"topic":"shared-asked"}', 'elsewhere'],
      ]);
      expect(warnings).toEqual([expect.stringMatching(/^Handlers.theirs will not consume from RocketMQ/)]);
    },
  );
});
