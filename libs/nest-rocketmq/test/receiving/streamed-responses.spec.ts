// Responses of several values under retries, redeliveries, limits and other kinds of replier.
import 'reflect-metadata';
import { Catch, Controller, Injectable, UseFilters, UseInterceptors, type CallHandler } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { Ctx } from '@nestjs/microservices';
import { createReply, type ReceivedMessage } from 'rocketmq-core/client';
import { REPLY_GROUP } from 'rocketmq-core/internal/protocol';
import { concat, finalize, map, of, range, Subject, throwError } from 'rxjs';
import { MemoryDatabase } from '../../src/database/stand-in/memory-database.js';
import { MemoryLimits } from '../../src/database/stand-in/foreign-transactions.js';
import {
  AlreadyHandledError,
  Idempotent,
  Retry,
  RetryException,
  RocketMQConnection,
  RocketMQContext,
  RocketMQListener,
  RocketMQRecord,
} from '../../src/index.js';
import { Arrivals } from '../kit/listening.js';
import { failure, onRequest, PatternApps, seen, SOON } from '../kit/pattern-apps.js';

const apps = new PatternApps();

describe('a streamed response', () => {
  it('sends each value at once, and applies the time limit to each', async () => {
    const source = new Subject<number>();
    const subscribed = new Arrivals<true>();
    @Injectable()
    class Ticks {
      @RocketMQListener({ topic: 'ticks', group: 'ticks' })
      ticks() {
        subscribed.add(true);
        return concat(of(0), source);
      }
    }
    const { client, connection } = await apps.started({ providers: [Ticks] });
    const responses = client.send<number>('ticks', new RocketMQRecord(1, { timeoutMs: 2000 }));
    const values: number[] = [];
    const error = await new Promise((resolve) => {
      const next = (value: number) => {
        values.push(value);
        if (value < 3) connection.clock.after(1200, () => source.next(value + 1));
      };
      responses.subscribe({ next, error: resolve });
    });
    source.complete();
    expect(values).toEqual([0, 1, 2, 3]);
    expect(error).toMatchObject({ name: 'NoReply', reason: 'timeout' });
    expect(subscribed.items).toHaveLength(1);
  });

  it('comes from a provider with enhancers, too', async () => {
    @Injectable()
    class Piped {
      @RocketMQListener({ topic: 'piped', group: 'piped' })
      @UseInterceptors({ intercept: (_: unknown, next: CallHandler) => concat(of(0), next.handle()) })
      values() {
        return of(undefined, 2);
      }
    }
    const { client } = await apps.started({ providers: [Piped] });
    expect(await seen(client.send('piped', 1))).toEqual({ values: [0, undefined, 2] });
  });

  it('comes from the next attempt after a retry, unless a part of it has been sent', async () => {
    @Controller()
    class Retried {
      @onRequest('retried.early')
      early(@Ctx() context: RocketMQContext) {
        return context.getAttempt() === 1 ? Retry(SOON) : of(1, 2);
      }
      @onRequest('retried.late')
      late(@Ctx() context: RocketMQContext) {
        return concat(of(1), context.getAttempt() === 1 ? throwError(() => new RetryException('again', SOON)) : of(2));
      }
    }
    const { client } = await apps.started({ controllers: [Retried] });
    expect(await seen(client.send('retried.early', 1))).toEqual({ values: [1, 2] });
    const error = failure('the handler failed after sending part of its response');
    expect(await seen(client.send('retried.late', 1))).toEqual({ values: [1], error });
  });

  it('ends with an error instead of a gap, and when the stream is too fast or too slow', async () => {
    const endless = new Subject<number>();
    const unsubscribed = new Arrivals<true>();
    @Controller()
    class Limits {
      @onRequest('limits:unwritable')
      unwritable() {
        return of(1, 2n, 3);
      }
      @onRequest('limits:large')
      large() {
        return 'x'.repeat(5 * 1024 * 1024);
      }
      @onRequest('limits:fast')
      fast() {
        return range(0, 1e9);
      }
      @onRequest('limits:endless', { handlerTimeoutMs: 1000 })
      endless() {
        return concat(of(1), endless).pipe(finalize(() => unsubscribed.add(true)));
      }
    }
    const { client, template } = await apps.started({ controllers: [Limits] }, { producer: { maxMessageSize: 4 << 20 } });
    const internal = failure('Internal server error');
    const done = expect.any(AlreadyHandledError) as unknown;
    expect(await seen(client.send('limits:unwritable', 1))).toEqual({ values: [1], error: done });
    expect(await seen(client.send('limits:large', 1))).toEqual({ values: [], error: done });
    await expect(template.sendAndReceive('limits:large', 1)).rejects.toThrow('its work is done, but its reply could not be sent');
    expect((await seen(client.send('limits:fast', 1))).error).toEqual(failure(expect.stringContaining('more than 10000 are waiting')));
    expect(await seen(client.send('limits:endless', 1))).toEqual({ values: [1], error: internal });
    endless.next(2);
    expect(await unsubscribed.atLeast(1)).toEqual([true]);
  });

  it('has each value as it was emitted, although the handler changes the object while it waits to be sent', async () => {
    @Controller()
    class Progress {
      @onRequest('progress')
      progress() {
        const state = { done: 0 };
        return range(1, 3).pipe(map((done) => Object.assign(state, { done })));
      }
    }
    const { client } = await apps.started({ controllers: [Progress] });
    expect(await seen(client.send('progress', 1))).toEqual({ values: [{ done: 1 }, { done: 2 }, { done: 3 }] });
  });

  it.each([Controller, Injectable])('has no values of a transaction that was rolled back: %p', async (kind) => {
    const topic = `transactional-${kind.name}`;
    const store = new MemoryDatabase(
      {},
      new RocketMQConnection('unused', { namesrvAddr: apps.testing.namesrvAddr }),
      new MemoryLimits(new ModulesContainer()),
    );
    const on = (tag: string) => RocketMQListener({ topic, group: topic, selector: { tag } });
    const failing = concat(
      of(1, 2),
      throwError(() => new Error('failed')),
    );
    @Catch()
    class Fallback {
      catch = () => of('fallback');
    }
    @kind()
    class Inserts {
      @Idempotent({ store })
      @on('committed')
      committed() {
        return of(1, 2);
      }
      @Idempotent({ store })
      @on('failed')
      failed() {
        return failing;
      }
      @UseFilters(new Fallback())
      @Idempotent({ store })
      @on('filtered')
      filtered() {
        return failing;
      }
    }
    const { client } = await apps.started(kind === Controller ? { controllers: [Inserts] } : { providers: [Inserts] });
    expect(await seen(client.send(`${topic}:committed`, 1))).toEqual({ values: [1, 2] });
    expect(await seen(client.send(`${topic}:failed`, 1))).toEqual({ values: [], error: failure('Internal server error') });
    expect(await seen(client.send(`${topic}:filtered`, 1))).toEqual({ values: ['fallback'] });
  });

  type Reply = readonly [body: string, properties?: Record<string, string>];
  const part = (stream: string, index: number, isLast = false): Reply => [
    `"${stream}${index}"`,
    { NEST_REPLY_STREAM: stream, NEST_REPLY_INDEX: String(index), ...(!isLast && { NEST_REPLY_MORE: 'true' }) },
  ];
  const inGroup = (group: string, [body, properties]: Reply): Reply => [body, { ...properties, [REPLY_GROUP]: group }];
  const alreadyHandled: Reply = ['{"code":"ROCKETMQ_ALREADY_HANDLED"}', { ...part('b', 0, true)[1], NEST_REPLY_ERROR: 'true' }];
  const noReply = expect.objectContaining({ name: 'NoReply' }) as unknown;

  it.each<[string, Reply[], object]>([
    ['drops a repeated reply', [part('a', 0), part('a', 0), part('a', 1, true)], { values: ['a0', 'a1'] }],
    ['ignores a second delivery', [part('a', 0), part('b', 0), part('b', 1, true), part('a', 1, true)], { values: ['a0', 'a1'] }],
    ['fails when its handler has restarted', [part('a', 0), part('b', 0), part('b', 1, true)], { values: ['a0'], error: noReply }],
    ['is not ended by a single reply to a second delivery', [part('a', 0), ['"one"'], part('a', 1, true)], { values: ['a0', 'a1'] }],
    [
      'fails at once when its redelivery finds no stored reply',
      [inGroup('g:partial', part('a', 0)), inGroup('g', alreadyHandled)],
      { values: ['a0'], error: expect.any(AlreadyHandledError) as unknown },
    ],
    [
      'is not ended when another group finds no stored reply',
      [inGroup('g:partial', part('a', 0)), inGroup('other', alreadyHandled), inGroup('g', part('a', 1, true))],
      { values: ['a0', 'a1'] },
    ],
    ['may be a single reply, as Java sends it', [['"one"']], { values: ['one'] }],
    ['may be a single error', [[JSON.stringify(failure('no')), { NEST_REPLY_ERROR: 'true' }]], { values: [], error: failure('no') }],
    [
      'fails at a value that cannot be decoded',
      [part('a', 0), ['{', part('a', 1)[1]], part('a', 2, true)],
      { values: ['a0'], error: expect.objectContaining({ name: 'SyntaxError' }) as unknown },
    ],
  ])('%s', async (title, replies, expected) => {
    const topic = title.replaceAll(/\W+/g, '-');
    await apps.testing.createTopic(topic);
    const { client, connection } = await apps.started({});
    const producer = await connection.producer();
    const onMessage = async (request: ReceivedMessage) => {
      for (const [body, properties] of replies) await producer.send(createReply(request, body, { properties }));
    };
    await connection
      .unwrap()
      .pushConsumer({ group: topic, subscriptions: new Map([[topic, '*']]), onMessage })
      .start();
    expect(await seen(client.send(topic, new RocketMQRecord(1, { timeoutMs: 2000 })))).toEqual(expected);
  });
});
