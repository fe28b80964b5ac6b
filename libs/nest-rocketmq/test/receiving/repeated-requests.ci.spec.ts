// What the duplicate of a request gets from an idempotent handler. The stores have their own tests in backend/replies.suite.ts.
import 'reflect-metadata';
import { jest } from '@jest/globals';
import { Controller, Injectable, UseGuards, UseInterceptors, type CallHandler, type ExecutionContext } from '@nestjs/common';
import { ExecutionContextHost } from '@nestjs/core/helpers/execution-context-host.js';
import { InterceptorsConsumer } from '@nestjs/core/interceptors/interceptors-consumer.js';
import { RpcException } from '@nestjs/microservices';
import { eventually } from 'rocketmq-core/internal/testing';
import { catchError, defer, EMPTY, lastValueFrom, map, of, range } from 'rxjs';
import { z } from 'zod';
import {
  AlreadyHandledError,
  defineTopics,
  Idempotent,
  MemoryIdempotencyStore,
  Reject,
  RequestConflictError,
  RocketMQClient,
  RocketMQConnection,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQListenerRegistry,
  type Codec,
  type IdempotencyStore,
  type IdempotentOptions,
  type RocketMQContext,
  type RuntimeListener,
} from '../../src/index.js';
import { Arrivals, signal } from '../kit/listening.js';
import { failure, onRequest, PatternApps, seen } from '../kit/pattern-apps.js';

const apps = new PatternApps();
let topics = 0;

async function listening(handler: RuntimeListener<number>['handler'], options: IdempotentOptions = {}, codec?: Codec) {
  const started = await apps.started({}, codec && { codec });
  const topic = `repeated-${(topics += 1)}`;
  const idempotent = { store: new MemoryIdempotencyStore(), key: String, ...options };
  await started.app.get(RocketMQListenerRegistry).register({ id: topic, topic, group: topic, idempotent, handler });
  const ask = (value = 1, timeoutMs = 3000) =>
    started.template.sendAndReceive(topic, value, { timeoutMs }).catch((error: unknown) => error);
  return { ...started, topic, ask, stream: (value = 1) => seen(started.client.send(topic, value)) };
}

describe('the duplicate of a request', () => {
  it.each([
    ['nothing', () => undefined, null, []],
    ['an empty stream', () => EMPTY, null, []],
    ['null', () => null, null, [null]],
    ['false', () => false, false, [false]],
  ])('gets the same as the first caller from a handler that returns %s', async (_, handler, reply, values) => {
    const { ask, stream } = await listening(handler);
    expect([await ask(1), await ask(1), await stream(1)]).toEqual([reply, reply, { values }]);
    expect([await stream(2), await stream(2), await ask(2)]).toEqual([{ values }, { values }, reply]);
  });

  it('gets the bytes and properties that the codec has produced', async () => {
    const codec: Codec = {
      encode: (value) => ({ body: Buffer.from([0xff, Number(value)]), properties: { unit: 'cent' } }),
      decode: (body, { properties }) => (body[1] === 1 ? 1 : `${body.toString('hex')} ${properties.get('unit')}`),
    };
    const { ask } = await listening(() => 7, {}, codec);
    expect([await ask(), await ask()]).toEqual(['ff07 cent', 'ff07 cent']);
  });

  it('runs the handler again after an error', async () => {
    let calls = 0;
    const { ask } = await listening(() => ((calls += 1) === 1 ? Promise.reject(new RpcException('declined')) : calls));
    expect([await ask(), await ask(), await ask()]).toEqual([expect.any(RpcException), 2, 2]);
  });

  it('waits for a slow call for as long as its caller does', async () => {
    const begun = new Arrivals<true>();
    const ended = signal();
    const { ask, connection } = await listening(() => (begun.add(true), ended.fired.then(() => begun.items.length)));
    const replies = Promise.all([ask(1, 28_000), ask(1, 28_000)]);
    connection.clock.after(13_500, () => ended.fire());
    expect([await replies, apps.warnings]).toEqual([[1, 1], []]);
  });

  it('leaves room for other requests, and does not hold up a shutdown, while a crashed process has its key', async () => {
    const looks = new Arrivals<true>();
    const store: IdempotencyStore = {
      run: (entry, work) =>
        entry.key === '1' ? (looks.add(true), Promise.resolve({ leaseLeftMs: 600_000 })) : work().then(() => 'ran' as const),
    };
    const { app, topic, ask } = await listening((value) => value, { store });
    const { template } = await apps.started({});
    const left = Array.from({ length: 20 }, () => new AbortController());
    const duplicates = Promise.allSettled(left.map(({ signal }) => template.sendAndReceive(topic, 1, { timeoutMs: 600_000, signal })));
    await looks.atLeast(40);
    expect(await ask(2, 20_000)).toBe(2);
    await app.close();
    expect(app.get(RocketMQConnection).drainTimeoutMs).toBeGreaterThan(0);
    for (const caller of left) caller.abort();
    await duplicates;
  });

  it('gets the reply of a quick call although it has come in a burst', async () => {
    const { ask, connection } = await listening(() => new Promise((resolve) => connection.clock.after(50, () => resolve(7))));
    expect(new Set(await Promise.all(Array.from({ length: 20 }, () => ask(1, 20_000))))).toEqual(new Set([7]));
  });

  it('gets the reply from a custom store that saves it', async () => {
    const rows = new Map<string, string | undefined>();
    const store: IdempotencyStore = {
      async run({ key, reply }, work) {
        if (rows.has(key)) {
          if (reply) reply.stored = rows.get(key);
          return 'done';
        }
        await work();
        rows.set(key, reply?.produced);
        return 'ran';
      },
    };
    const { ask, template, topic } = await listening(Math.random, { store });
    expect(await ask()).toBe(await ask());
    await template.send(topic, 2).then(() => apps.testing.drain());
    expect(rows.get('2')).toBeUndefined();
    rows.set('1', '{"request":');
    expect([await ask(1), await ask(2)]).toEqual([expect.any(AlreadyHandledError), expect.any(AlreadyHandledError)]);
  });

  it('gets a reply in the form in which release 0.12.0 stores it', async () => {
    const run: IdempotencyStore['run'] = ({ reply }) => {
      reply!.stored = '{"request":"A","stream":"B","values":[["MQ=="],null,["Mg==",{"unit":"cent"}]],"isVoid":false}';
      return Promise.resolve('done');
    };
    const { ask, stream } = await listening(() => 0, { store: { run } });
    expect([await ask(), await stream()]).toEqual([2, { values: [1, undefined, 2] }]);
  });

  it('passes the guards although it has the message id of the first request', async () => {
    const guard = { canActivate: (context: ExecutionContext) => context.switchToRpc().getData<string>() === 'ann' };
    const ids: string[] = [];
    const key = (_: unknown, context: RocketMQContext) => (ids.push(context.getMessage().messageId), 'order');
    @Injectable()
    @UseGuards(guard)
    class Guarded {
      @Idempotent({ store: new MemoryIdempotencyStore(), key })
      @RocketMQListener({ topic: 'reused-id', group: 'reused-id' })
      pay() {
        return 'secret';
      }
    }
    const { client, connection } = await apps.started({ providers: [Guarded] });
    // As Java's producer does with a message object that is sent again.
    const producer = (await connection.producer()) as unknown as { check: (...args: unknown[]) => unknown };
    const check = producer.check.bind(producer);
    jest
      .spyOn(producer, 'check')
      .mockImplementation((message, options, kind) => check(message, options, { ...(kind as object), messageId: 'SAME' }));
    const ask = (user: string) => seen(client.send('reused-id', user));
    const reply = { values: ['secret'] };
    expect([await ask('ann'), await ask('eve'), await ask('ann')]).toMatchObject([
      reply,
      { values: [], error: { status: 'error' } },
      reply,
    ]);
    expect(ids).toEqual(['SAME', 'SAME', 'SAME']);
  });

  it('gets the reply with a copy of Nest whose stages are not recorded', async () => {
    let calls = 0;
    @Controller()
    class Copied {
      @Idempotent({ store: new MemoryIdempotencyStore(), key: String })
      @onRequest('unrecorded')
      pay() {
        return (calls += 1);
      }
    }
    const { client } = await apps.started({ controllers: [Copied] });
    const unrecorded: InterceptorsConsumer['intercept'] = async (...[[first], args, , , next]) =>
      first!.intercept(new ExecutionContextHost(args), { handle: () => defer(next) });
    const intercept = jest.spyOn(InterceptorsConsumer.prototype, 'intercept').mockImplementation(unrecorded);
    const replies = [await seen(client.send('unrecorded', 1)), await seen(client.send('unrecorded', 1))];
    const interceptions = intercept.mock.calls.length;
    intercept.mockRestore();
    expect([replies, interceptions]).toEqual([[{ values: [1] }, { values: [1] }], 2]);
  });

  it('passes the guards, but not the interceptors, on a controller and on a provider', async () => {
    const guard = { canActivate: (context: ExecutionContext) => context.switchToRpc().getData<{ user: string }>().user === 'ann' };
    const wrapper = { intercept: (_: unknown, next: CallHandler) => next.handle().pipe(map((data: unknown) => ({ data }))) };
    const once = () => Idempotent({ store: new MemoryIdempotencyStore(), key: () => 'order' });
    let calls = 0;
    @Controller()
    @UseGuards(guard)
    @UseInterceptors(wrapper)
    class Guarded {
      @once()
      @onRequest('guarded-controller')
      pay() {
        return (calls += 1);
      }
    }
    @Injectable()
    @UseGuards(guard)
    @UseInterceptors(wrapper)
    class GuardedProvider {
      @once()
      @RocketMQListener({ topic: 'guarded-provider', group: 'guarded-provider' })
      pay() {
        return (calls += 1);
      }
    }
    const { client } = await apps.started({ controllers: [Guarded], providers: [GuardedProvider] });
    for (const [at, topic] of ['guarded-controller', 'guarded-provider'].entries()) {
      const ask = (user: string) => seen(client.send(topic, { user }));
      const [refused, reply] = [await ask('eve'), { values: [{ data: at + 1 }] }];
      expect(refused).toMatchObject({ values: [], error: { status: 'error' } });
      expect([await ask('ann'), await ask('eve'), await ask('ann')]).toEqual([reply, refused, reply]);
    }
  });
});

it('marks the dead letter of a rejected request as answered, but not that of an event', async () => {
  const { app, topic, ask, template } = await listening(() => Reject('locked'));
  await Promise.all([ask(1), template.send(topic, 2)]);
  const peek = () => app.get(RocketMQDeadLetters).peek(topic);
  const { letters } = await eventually('the letters', peek, (page) => page.letters.length === 2);
  expect(letters.map(({ reason }) => reason).sort()).toEqual(['(answered) returned Reject: locked', 'returned Reject: locked']);
});

describe('another request with a used key', () => {
  const conflict = expect.any(RequestConflictError) as unknown;
  const sameKey = { key: () => 'order' };
  const asking = async (options: IdempotentOptions, codec?: Codec) => {
    let calls = 0;
    const { template, topic, client } = await listening(() => (calls += 1), { ...sameKey, ...options }, codec);
    const ask = (payload: unknown, more = {}) => template.sendAndReceive(topic, payload, more).catch((error: unknown) => error);
    return { ask, stream: (payload: unknown) => seen(client.send(topic, payload)), calls: () => calls };
  };

  it('does not run if its payload or tag differs, whatever the order of its fields and its labels are', async () => {
    const { ask, stream, calls } = await asking({});
    const order = { to: 'ada', lines: [{ sku: 1, cents: 5 }] };
    const labels = { keys: ['again'], properties: { traceparent: '00-1' } };
    expect([await ask(order), await ask({ lines: [{ cents: 5, sku: 1 }], to: 'ada' }, labels)]).toEqual([1, 1]);
    const others = [await ask({ ...order, to: 'bob' }), await ask(order, { tag: 'refund' }), await stream({ to: 'ada' })];
    expect(others).toEqual([conflict, conflict, { values: [], error: conflict }]);
    expect([await ask(order), calls()]).toEqual([1, 1]);
  });

  it('gets the reply with ignorePayload, unless its tag differs', async () => {
    const { ask } = await asking({ ignorePayload: true });
    expect([await ask({ at: 1 }), await ask({ at: 2 }), apps.warnings]).toEqual([1, 1, []]);
    expect(await ask({ at: 1 }, { tag: 'refund' })).toEqual(conflict);
  });

  it('is not told that its work is done if the first reply was too large to store', async () => {
    const { template, topic } = await listening(() => 'a long reply', { ...sameKey, replyBytesMax: 1 });
    const ask = (value: number) => template.sendAndReceive(topic, value).catch((error: unknown) => error);
    expect([await ask(1), await ask(1), await ask(2)]).toEqual(['a long reply', expect.any(AlreadyHandledError), conflict]);
  });

  it('is a repeat although its codec gives each message another body', async () => {
    const codec: Codec = {
      encode: (value) => Buffer.from(JSON.stringify([value, Math.random()])),
      decode: (body) => (JSON.parse(String(body)) as unknown[])[0],
    };
    const { ask } = await asking({}, codec);
    expect([await ask('ada'), await ask('ada'), await ask('bob')]).toEqual([1, 1, conflict]);
  });

  it('is a repeat although its schema generates a default, and the handler changes the payload', async () => {
    const { pay } = defineTopics({
      pay: { topic: 'defaults', payload: z.object({ cents: z.number(), nonce: z.number().default(Math.random) }) },
    });
    @Injectable()
    class Payments {
      @Idempotent({ store: new MemoryIdempotencyStore(), ...sameKey })
      @RocketMQListener(pay, { group: 'defaults' })
      pay(order: { cents: number; nonce: number }) {
        return (order.cents += 1);
      }
    }
    const { template } = await apps.started({ providers: [Payments] });
    const ask = (cents: number) => template.sendAndReceive(pay, { cents }).catch((error: unknown) => error);
    expect([await ask(1), await ask(1), await ask(2)]).toEqual([2, 2, conflict]);
  });

  it('does not run if it has another pattern of the same method', async () => {
    @Controller()
    class Payments {
      @Idempotent({ store: new MemoryIdempotencyStore(), ...sameKey })
      @onRequest(['pay-by-card', 'pay-by-invoice'])
      pay() {
        return 'paid';
      }
    }
    const { client } = await apps.started({ controllers: [Payments] });
    const replies = [await seen(client.send('pay-by-card', 1)), await seen(client.send('pay-by-invoice', 1))];
    expect(replies).toEqual([{ values: ['paid'] }, { values: [], error: conflict }]);
  });

  it("runs if the first one got an interceptor's value for an error", async () => {
    let calls = 0;
    @Injectable()
    class Payments {
      @Idempotent({ store: new MemoryIdempotencyStore(), ...sameKey })
      @UseInterceptors({ intercept: (_: unknown, next: CallHandler) => next.handle().pipe(catchError(() => of('failed'))) })
      @RocketMQListener({ topic: 'wrapped', group: 'wrapped' })
      pay() {
        return (calls += 1) === 1 ? new Error('the bank is down') : calls;
      }
    }
    const { template } = await apps.started({ providers: [Payments] });
    const ask = () => template.sendAndReceive('wrapped', 1);
    expect([await ask(), await ask(), await ask()]).toEqual(['failed', 2, 2]);
  });
});

describe('a request whose reply was not stored', () => {
  it('stores a reply of exactly replyBytesMax, and warns about a larger one', async () => {
    const { ask, stream } = await listening((length) => 'x'.repeat(length), { replyBytesMax: 10 });
    expect([await ask(8), await ask(8), apps.warnings]).toEqual(['x'.repeat(8), 'x'.repeat(8), []]);
    expect([await ask(9), await ask(9)]).toEqual(['x'.repeat(9), expect.any(AlreadyHandledError)]);
    expect(await stream(9)).toEqual({ values: [], error: expect.any(AlreadyHandledError) as unknown });
    expect(apps.warnings).toEqual([expect.stringContaining('larger than replyBytesMax (10)')]);
  });

  it('counts all values of a stream together', async () => {
    const { stream } = await listening(() => range(0, 4), { replyBytesMax: 3 });
    expect([await stream(), await stream()]).toEqual([
      { values: [0, 1, 2, 3] },
      { values: [], error: expect.any(AlreadyHandledError) as unknown },
    ]);
  });

  it('stores only as many values as a redelivery can send together with the end of the stream', async () => {
    const { ask } = await listening((count) => range(1, count), { replyBytesMax: 1 << 20 });
    expect([await ask(9999, 20_000), await ask(9999, 20_000)]).toEqual([9999, 9999]);
    expect([await ask(10_000, 20_000), await ask(10_000)]).toEqual([10_000, expect.any(AlreadyHandledError)]);
  });

  it('stores nothing with replyBytesMax: 0, and logs no warning', async () => {
    const { ask } = await listening((value) => (value === 1 ? 'token' : undefined), { replyBytesMax: 0 });
    const done = expect.any(AlreadyHandledError) as unknown;
    expect([await ask(1), await ask(1), await ask(2), await ask(2), apps.warnings]).toEqual(['token', done, null, done, []]);
  });

  it.each([-1, 4 * 1024 * 1024 + 1])('refuses replyBytesMax: %i', async (replyBytesMax) => {
    await expect(listening(() => 1, { replyBytesMax })).rejects.toThrow('replyBytesMax');
    await listening(() => 1, { replyBytesMax: 4 * 1024 * 1024 });
  });

  it('does not tell the caller of a second handler that the work of that handler is done', async () => {
    const { ask, topic } = await listening(() => of(1), { replyBytesMax: 0 });
    await ask();
    @Controller()
    class Gateway {
      private readonly client: RocketMQClient;
      constructor(connection: RocketMQConnection) {
        this.client = new RocketMQClient({ connection });
      }
      @onRequest('gateway.awaits')
      awaits() {
        return lastValueFrom(this.client.send(topic, 1));
      }
      @onRequest('gateway.returns')
      returns() {
        return this.client.send(topic, 1);
      }
    }
    const { client } = await apps.started({ controllers: [Gateway] });
    expect(await seen(client.send('gateway.awaits', 1))).toEqual({ values: [], error: failure('Internal server error') });
    await expect(lastValueFrom(client.send('gateway.returns', 1))).rejects.not.toBeInstanceOf(AlreadyHandledError);
  });
});
