import 'reflect-metadata';
import { Injectable, Module, Scope, UseGuards, type CanActivate } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { join } from 'node:path';
import type { ReceivedMessage } from 'rocketmq-core/client';
import {
  Ack,
  DeadLetterListener,
  Idempotent,
  MemoryIdempotencyStore,
  Message,
  MessageAttempt,
  Messages,
  MessageSignal,
  OrderlyListener,
  rawCodec,
  Reject,
  Retry,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQModule,
  type Outcome,
} from '../../src/index.js';
import { Arrivals, Cluster, signal } from '../kit/listening.js';
import { Replaced } from '../kit/replaced.decorator.js';

const raw = { codec: rawCodec, consumeFrom: 'first' } as const;

class Refuse implements CanActivate {
  canActivate(): boolean {
    return false;
  }
}

describe('listeners on an embedded broker', () => {
  let cluster: Cluster;

  beforeAll(async () => {
    // Retries use the delay levels from 3 on.
    cluster = await Cluster.start({ messageDelayLevel: '1s 1s 1s 1s', enablePropertyFilter: true, timerPrecisionMs: 100 });
  });
  afterAll(() => cluster.stop());

  it('listens on what factories and values provide, once for each instance', async () => {
    await cluster.createTopic('made', 1);
    const seen = new Arrivals<string>();
    class Mailer {
      constructor(private readonly name: string) {}
      @RocketMQListener({ ...raw, topic: 'made', group: ({ get }) => `made-${get<{ suffix: string }>('settings').suffix}` })
      take(@Payload() body: Buffer) {
        seen.add(`${this.name} ${body.toString()}`);
      }
    }
    const app = await cluster.application([
      { provide: 'settings', useValue: { suffix: 'a' } },
      { provide: Mailer, useFactory: () => new Mailer('factory') },
      { provide: 'the same', inject: [Mailer], useFactory: (mailer: Mailer) => mailer },
      { provide: 'alias', useExisting: Mailer },
    ]);
    expect(app.get(RocketMQListenerRegistry).list()).toMatchObject([{ name: 'Mailer.take', group: 'made-a' }]);
    await cluster.send('made', ['1']);
    expect(await seen.atLeast(1)).toEqual(['factory 1']);
    await app.close();
  });

  it('finds the listeners of a class once, though another provider has it in a wrapping', async () => {
    @Injectable()
    class Wrapped {
      @RocketMQListener({ ...raw, topic: 'made', group: 'wrapped' })
      take() {}
    }
    const traced = { provide: 'traced', inject: [Wrapped], useFactory: (wrapped: Wrapped) => new Proxy(wrapped, {}) };
    const app = await cluster.application([Wrapped, traced]);
    expect(app.get(RocketMQListenerRegistry).list()).toHaveLength(1);
    await app.close();
  });

  it('does not start with guards that Nest would pass over', async () => {
    class Guarded {
      @UseGuards(Refuse)
      @RocketMQListener({ ...raw, topic: 'made', group: 'guarded' })
      take() {}
    }
    await expect(cluster.application([{ provide: 'guarded', useValue: new Guarded() }])).rejects.toThrow(
      'register the class itself as the provider',
    );
  });

  it('takes its names from the module, from providers and from resolvers', async () => {
    await cluster.createTopic('configured-a');
    await cluster.createTopic('configured-b');
    const seen = new Arrivals<string>();

    @Injectable()
    class Names {
      readonly group = 'configured-group';
      readonly topic = 'configured-b';
    }
    @Injectable()
    class Listener {
      @RocketMQListener('byKey')
      byKey(@Payload() body: Buffer) {
        seen.add(`key ${body.toString()}`);
      }
      @RocketMQListener({ ...raw, topic: ({ get }) => get(Names).topic, group: ({ get }) => get(Names).group })
      byResolver(@Payload() body: Buffer) {
        seen.add(`resolver ${body.toString()}`);
      }
      @RocketMQListener({ ...raw, listener: 'feature', group: 'configured-group' })
      byFeature(@Payload() body: Buffer) {
        seen.add(`feature ${body.toString()}`);
      }
    }
    @Module({ imports: [RocketMQModule.forFeature({ listeners: { feature: { topic: 'configured-c' } } })] })
    class Feature {}
    const listeners = { byKey: { ...raw, topic: 'configured-a', group: 'configured-group' } };
    const app = await cluster.application([Listener, Names], { listeners, ensureTopics: 'create' }, [Feature]);
    for (const topic of ['configured-a', 'configured-b', 'configured-c']) await cluster.send(topic, ['x']);
    expect([...(await seen.atLeast(3))].sort()).toEqual(['feature x', 'key x', 'resolver x']);
    await app.close();
  });

  it('takes the group whose dead letters are meant from the module, too', async () => {
    @Injectable()
    class Listener {
      @DeadLetterListener('letters')
      byKey() {
        return undefined;
      }
      @DeadLetterListener({ of: () => 'mail', listener: 'few' })
      bySettings() {
        return undefined;
      }
    }
    const listeners = { letters: { deadLettersOf: 'billing', group: 'clerks' }, few: { concurrency: 2 } };
    const app = await cluster.application([Listener], { listeners, autoStart: false });
    expect(app.get(RocketMQListenerRegistry).list()).toMatchObject([
      { id: 'Listener.byKey', topics: ['%DLQ%billing'], group: 'clerks' },
      { id: 'Listener.bySettings', topics: ['%DLQ%mail'], group: 'mail-dead-letters', concurrency: 2 },
    ]);
    await app.close();
    const orders = { letters: { topic: 'orders', group: 'billing' }, few: {} };
    await expect(cluster.application([Listener], { listeners: orders })).rejects.toThrow('Listener.byKey has no source group');
  });

  it('makes a new transient provider for each message, and refuses a transient controller', async () => {
    await cluster.createTopic('transient');
    const seen = new Arrivals<string>();
    let made = 0;
    @Injectable({ scope: Scope.TRANSIENT })
    class Listener {
      private readonly number = (made += 1);
      @RocketMQListener({ ...raw, topic: 'transient', group: 'transient' })
      take(@Payload() body: Buffer) {
        seen.add(`${body.toString()} ${this.number}`);
      }
    }
    const app = await cluster.application([Listener]);
    await cluster.send('transient', ['a']);
    await seen.atLeast(1);
    await cluster.send('transient', ['b']);
    expect(await seen.atLeast(2)).toEqual(['a 1', 'b 2']);
    await app.close();
    await expect(cluster.microservice(Listener, Scope.TRANSIENT)).rejects.toThrow('Listener.take is a listener on a transient controller');
  });

  it('refuses a listener that another decorator has put out of sight, and takes an override for none', async () => {
    class Hidden {
      @Replaced(false)
      @RocketMQListener({ ...raw, topic: 'hidden', group: 'hidden' })
      take() {
        return undefined;
      }
    }
    await expect(cluster.application([Hidden])).rejects.toThrow('Hidden.take would never be called');
    await expect(cluster.microservice(Hidden)).rejects.toThrow('Hidden.take would never be called');
    class Silent extends Hidden {
      override take() {
        return undefined;
      }
    }
    const app = await cluster.application([Silent]);
    expect(app.get(RocketMQListenerRegistry).list()).toEqual([]);
    await app.close();
  });

  it('hands batches over and takes an outcome for each message', async () => {
    await cluster.createTopic('batches', 1);
    await cluster.send('batches', ['ok', 'again', 'never', 'fine']);
    const calls = new Arrivals<string[]>();
    const letters = new Arrivals<string>();

    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'batches', group: 'batching', consumeFrom: 'first', batch: { size: 10 }, codec: rawCodec })
      take(@Payload() bodies: readonly Buffer[], @Messages() messages: readonly ReceivedMessage[]): readonly Outcome[] {
        calls.add(bodies.map((body, at) => `${body.toString()} ${messages[at]?.reconsumeTimes}`));
        return bodies.map((body) => ({ again: Retry({ delayLevel: 1 }), never: Reject() })[body.toString()] ?? Ack);
      }
      @DeadLetterListener({ of: 'batching', codec: rawCodec })
      bury(@Payload() body: Buffer) {
        letters.add(body.toString());
      }
    }
    const app = await cluster.application([Listener], { client: { pollNameServerIntervalMs: 100 } });
    const [first, second] = await calls.atLeast(2);
    expect(first).toEqual(['ok 0', 'again 0', 'never 0', 'fine 0']);
    expect(second).toEqual(['again 1']);
    expect(await letters.atLeast(1)).toEqual(['never']);
    await app.close();
  });

  it('keeps payloads and messages of a batch together when a message cannot be decoded', async () => {
    await cluster.createTopic('damaged-batch', 1);
    await cluster.send('damaged-batch', ['{', '1', '2']);
    const calls = new Arrivals<unknown>();
    const letters = new Arrivals<string>();

    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'damaged-batch', group: 'damaged-batch', consumeFrom: 'first', batch: { size: 10 } })
      take(@Payload() payloads: readonly number[], @Messages() messages: readonly ReceivedMessage[]) {
        calls.add(messages.map(({ body }, at) => [body.toString(), payloads[at]]));
      }
      @DeadLetterListener({ of: 'damaged-batch', codec: rawCodec })
      bury(@Payload() body: Buffer) {
        letters.add(body.toString());
      }
    }
    const app = await cluster.application([Listener], { client: { pollNameServerIntervalMs: 100 } });
    expect(await calls.atLeast(1)).toEqual([
      [
        ['1', 1],
        ['2', 2],
      ],
    ]);
    expect(await letters.atLeast(1)).toEqual(['{']);
    await app.close();
  });

  it('lets a batch fill for a while, beside a listener of the group that takes messages one by one', async () => {
    for (const topic of ['filling', 'single']) await cluster.createTopic(topic, 1);
    const batches = new Arrivals<readonly string[]>();
    const single = new Arrivals<string>();

    @Injectable()
    class Listener {
      // Longer than the time limit of the test, so only a full batch can arrive.
      @RocketMQListener({ ...raw, topic: 'filling', group: 'filling', batch: { size: 3, waitMs: 600_000 } })
      take(@Payload() bodies: readonly Buffer[]) {
        batches.add(bodies.map(String));
      }
      @RocketMQListener({ ...raw, topic: 'single', group: 'filling' })
      one(@Payload() body: Buffer) {
        single.add(body.toString());
      }
    }
    const app = await cluster.application([Listener]);
    for (const body of ['1', '2']) await cluster.send('filling', [body]);
    await cluster.send('single', ['a', 'b']);
    expect(await single.atLeast(2)).toEqual(['a', 'b']);
    expect(batches.items).toEqual([]);
    for (const body of ['3', '4']) await cluster.send('filling', [body]);
    expect(await batches.atLeast(1)).toEqual([['1', '2', '3']]);
    // Waiting messages are not acknowledged, so the next process gets them.
    await app.close();
    const next = await cluster.application([Listener]);
    for (const body of ['5', '6']) await cluster.send('filling', [body]);
    expect(await batches.atLeast(2)).toEqual([
      ['1', '2', '3'],
      ['4', '5', '6'],
    ]);
    await next.close();
  });

  it('keeps the order of a queue over failures, and gives a message up in the end', async () => {
    await cluster.createTopic('ordered', 1);
    await cluster.send('ordered', ['1', '2', '3']);
    const seen = new Arrivals<string>();

    @Injectable()
    class Listener {
      @OrderlyListener({ ...raw, topic: 'ordered', group: 'ordering', maxReconsumeTimes: 2, consumer: { suspendCurrentQueueTimeMs: 10 } })
      take(@Payload() body: Buffer, @MessageAttempt() attempt: number) {
        seen.add(`${body.toString()}.${attempt}`);
        if (body.toString() === '2') return Retry({ delayMs: 10 });
        if (body.toString() === '1' && attempt === 1) throw new Error('once');
        return undefined;
      }
    }
    const app = await cluster.application([Listener]);
    expect(await seen.atLeast(6)).toEqual(['1.1', '1.2', '2.1', '2.2', '2.3', '3.1']);
    await app.close();
  });

  it('selects by an expression over the properties', async () => {
    await cluster.createTopic('selected');
    const seen = new Arrivals<string>();

    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'selected', group: 'selecting', selector: { sql: 'size > 3' } })
      take(@Payload() body: Buffer) {
        seen.add(body.toString());
      }
    }
    const app = await cluster.application([Listener]);
    await cluster.send('selected', ['small'], { properties: { size: '2' } });
    await cluster.send('selected', ['big'], { properties: { size: '5' } });
    expect(await seen.atLeast(1)).toEqual(['big']);
    await app.close();
  });

  it('gets every message in every process when it is broadcast to', async () => {
    await cluster.createTopic('broadcast');
    const seen = new Arrivals<string>();
    const listener = (name: string) => {
      @Injectable()
      class Listener {
        @RocketMQListener({
          ...raw,
          topic: 'broadcast',
          group: 'broadcasting',
          broadcasting: true,
          consumer: { localOffsetStoreDir: join(cluster.folder, name) },
        })
        take(@Payload() body: Buffer) {
          seen.add(`${name} ${body.toString()}`);
        }
      }
      return Listener;
    };
    const apps = [await cluster.application([listener('first')]), await cluster.application([listener('second')])];
    await cluster.send('broadcast', ['x']);
    expect([...(await seen.atLeast(2))].sort()).toEqual(['first x', 'second x']);
    for (const app of apps) await app.close();
  });

  it('gives a handler up that takes too long, tells its signal, and delivers again', async () => {
    await cluster.createTopic('slow');
    const aborted = signal<unknown>();
    const seen = new Arrivals<number>();

    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, topic: 'slow', group: 'slow', handlerTimeoutMs: 50, retry: { backoff: [1000] } })
      async take(@Message() message: ReceivedMessage, @MessageSignal() stop: AbortSignal) {
        seen.add(message.reconsumeTimes);
        if (message.reconsumeTimes > 0) return;
        await new Promise((resolve) => stop.addEventListener('abort', resolve));
        aborted.fire(stop.reason);
        await new Promise(() => undefined);
      }
    }
    const app = await cluster.application([Listener]);
    await cluster.send('slow', ['x']);
    expect(String(await aborted.fired)).toContain('Listener.take timed out after 50 ms');
    expect(await seen.atLeast(2)).toEqual([0, 1]);
    await app.close();
  });

  it.each([
    ['plain', () => undefined],
    ['idempotent', Idempotent({ store: new MemoryIdempotencyStore() })],
  ] as const)('waits in order for a handler that takes too long, and delivers again: %s', async (kind, decorate: MethodDecorator) => {
    const topic = `late-${kind}`;
    await cluster.createTopic(topic, 1);
    await cluster.send(topic, ['1', '2']);
    const seen = new Arrivals<string>();

    @Injectable()
    class Listener {
      @decorate
      @OrderlyListener({ ...raw, topic, group: topic, handlerTimeoutMs: 50, consumer: { suspendCurrentQueueTimeMs: 10 } })
      async take(@Payload() body: Buffer, @MessageAttempt() attempt: number, @MessageSignal() stop: AbortSignal) {
        seen.add(`${body.toString()}.${attempt}`);
        if (body.toString() !== '1' || attempt > 1) return;
        // Like a handler that obeys its signal: it returns without finishing its work.
        await new Promise((resolve) => stop.addEventListener('abort', resolve));
        seen.add('stopped');
      }
    }
    const app = await cluster.application([Listener]);
    expect(await seen.atLeast(4)).toEqual(['1.1', 'stopped', '1.2', '2.1']);
    await app.close();
  });

  it('delivers a dead letter again when its listener fails, however often the message had failed', async () => {
    await cluster.createTopic('dying');
    const seen = new Arrivals<string>();
    const failures = { maxReconsumeTimes: 1, retry: { backoff: [1000] } };

    @Injectable()
    class Listener {
      @RocketMQListener({ ...raw, ...failures, topic: 'dying', group: 'dying' })
      take() {
        throw new Error('never');
      }
      @DeadLetterListener({ of: 'dying', codec: rawCodec, ...failures })
      bury(@Message() { topic, reconsumeTimes }: ReceivedMessage, @MessageAttempt() attempt: number) {
        seen.add(`${topic} ${reconsumeTimes} ${attempt}`);
        if (attempt === 1) throw new Error('not yet');
      }
    }
    const app = await cluster.application([Listener], { client: { pollNameServerIntervalMs: 100 } });
    await cluster.send('dying', ['x']);
    expect(await seen.atLeast(2)).toEqual(['%DLQ%dying 2 1', '%DLQ%dying 1 2']);
    await app.close();
  });

  it('makes a dead letter of what it cannot read, after one look', async () => {
    await cluster.createTopic('unreadable');
    const letters = new Arrivals<string>();
    const seen = new Arrivals<unknown>();

    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'unreadable', group: 'reading', consumeFrom: 'first' })
      take(payload: unknown) {
        seen.add(payload);
      }
      @DeadLetterListener({ of: () => 'reading', codec: rawCodec })
      bury(@Payload() body: Buffer, @Message() { reconsumeTimes }: ReceivedMessage) {
        letters.add(`${body.toString()} ${reconsumeTimes}`);
      }
    }
    const app = await cluster.application([Listener], { client: { pollNameServerIntervalMs: 100 } });
    await cluster.send('unreadable', ['{', '{"id":1}']);
    expect(await seen.atLeast(1)).toEqual([{ id: 1 }]);
    expect(await letters.atLeast(1)).toEqual(['{ 1']);
    await app.close();
  });
});
