// Requests whose callers have left, and requests during deployments.
import 'reflect-metadata';
import { inspect } from 'node:util';
import { jest } from '@jest/globals';
import { Controller, Injectable, Module, UseInterceptors, type CallHandler, type Type } from '@nestjs/common';
import { ModulesContainer, NestFactory } from '@nestjs/core';
import { Ctx } from '@nestjs/microservices';
import { CallRefused, PushConsumer } from 'rocketmq-core/client';
import { SystemClock } from 'rocketmq-core/internal/runtime';
import { concat, finalize, firstValueFrom, NEVER, of, Subject } from 'rxjs';
import { MemoryDatabase } from '../../src/database/stand-in/memory-database.js';
import { MemoryLimits } from '../../src/database/stand-in/foreign-transactions.js';
import {
  DeadLetterListener,
  Idempotent,
  Reject,
  Retry,
  RocketMQClient,
  RocketMQConnection,
  RocketMQContext,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQRecord,
  RocketMQServer,
  type RocketMQModuleOptions,
} from '../../src/index.js';
import { Arrivals, signal } from '../kit/listening.js';
import { onEvent, onRequest, PatternApps, seen, SOON } from '../kit/pattern-apps.js';

const apps = new PatternApps();

class SkewedClock extends SystemClock {
  aheadMs = 0;

  override now(): number {
    return super.now() + this.aheadMs;
  }
}

/** `ends` has the label under which the metrics count each delivery. */
async function started(type: Type, options: RocketMQModuleOptions = {}, kind: unknown = Controller) {
  const clock = new SkewedClock();
  const service = await apps.started(kind === Controller ? { controllers: [type] } : { providers: [type] }, {
    ...options,
    client: { clock },
  });
  const ends = new Arrivals<string>();
  service.connection.observers.add({ ended: ({ end, requestEnd }) => ends.add(requestEnd ?? end) });
  return { ...service, clock, ends, registry: service.app.get(RocketMQListenerRegistry) };
}

const ownClient = () => new RocketMQClient({ namesrvAddr: apps.testing.namesrvAddr });
const newStore = () =>
  new MemoryDatabase(
    {},
    new RocketMQConnection('unused', { namesrvAddr: apps.testing.namesrvAddr }),
    new MemoryLimits(new ModulesContainer()),
  );
const brief = (payload: unknown) => new RocketMQRecord(payload, { timeoutMs: 500 });

// This comes first, because later tests advance only the broker's clock.
describe('a request soon after a deployment', () => {
  it('is handled without a claim, unless a member has lately shared queues', async () => {
    const startWith = (loadBalancing: 'queue' | 'message') => {
      @Controller()
      class Prices {
        @onRequest('deployed', { group: 'deployed', loadBalancing })
        find(id: number) {
          return id;
        }
      }
      return started(Prices);
    };
    const { client, connection } = await startWith('message');
    const send = jest.spyOn(await connection.producer(), 'send');
    const passes = (ms: number) => new Promise<void>((resolve) => connection.clock.after(ms, resolve));
    const claimsAfterVisitOf = async (loadBalancing: 'queue' | 'message') => {
      const { app } = await startWith(loadBalancing);
      await passes(1000);
      await app.get(RocketMQServer).close();
      await passes(4000);
      send.mockClear();
      for (const id of [1, 2, 3]) expect(await firstValueFrom(client.send('deployed', id))).toBe(id);
      return send.mock.calls.filter(([{ properties }]) => inspect(properties).includes('claim')).length;
    };
    // A request that a busy machine delays by a second needs a claim too.
    expect(await claimsAfterVisitOf('message')).toBeLessThan(3);
    expect(await claimsAfterVisitOf('queue')).toBe(3);
  });
});

describe('a request that has waited for its listener', () => {
  async function pausedPayments(topic: string) {
    const charges: unknown[] = [];
    @Controller()
    class Payments {
      @onRequest(topic, { group: topic })
      charge(id: unknown) {
        return charges.push(id);
      }
    }
    const service = await started(Payments);
    await service.registry.pause(topic);
    return { ...service, charges, resume: () => void service.registry.resume(topic) };
  }

  it('is skipped, counted and logged if its caller has timed out', async () => {
    const { client, connection, ends, charges, resume } = await pausedPayments('expired');
    expect(await seen(client.send('expired', brief(1)))).toMatchObject({ error: { name: 'NoReply' } });
    connection.clock.after(500, resume);
    expect(await ends.atLeast(1)).toEqual(['request expired']);
    expect(charges).toEqual([]);
    expect(apps.warnings.join()).toContain('timeout had expired');
  });

  it.each([
    [5000, 'returned'],
    [12_000, 'request expired'],
  ])('is judged by the broker’s clock if its caller cannot be asked: %d ms late', async (lateMs, end) => {
    const { clock, ends, resume } = await pausedPayments(`late-${lateMs}`);
    const client = ownClient();
    await seen(client.send(`late-${lateMs}`, brief(1)));
    await client.close();
    clock.aheadMs = end === 'returned' ? 3_600_000 : -3_600_000;
    await apps.testing.advance(lateMs);
    resume();
    expect(await ends.atLeast(1)).toEqual([end]);
  });

  it('is handled if its caller is waiting, however wrong the clock is', async () => {
    const { client, clock, resume } = await pausedPayments('skewed');
    clock.aheadMs = 3_600_000;
    resume();
    expect(await firstValueFrom(client.send('skewed', 1))).toBe(1);
  });

  it('still reaches its retry, a slower group and a dead-letter listener', async () => {
    const calls = new Arrivals<string>();
    @Controller()
    class Groups {
      @RocketMQListener({ topic: 'fanned', group: 'quick' })
      quick(@Ctx() context: RocketMQContext) {
        return context.getAttempt() === 1 ? Retry(SOON) : Reject('no');
      }
      @RocketMQListener({ topic: 'fanned', group: 'slower', autoStart: false, consumeFrom: 'first' })
      slower() {
        calls.add('slower');
      }
      @DeadLetterListener({ of: 'quick', autoStart: false })
      dead() {
        calls.add('dead');
      }
    }
    const { client, clock, connection, registry } = await started(Groups);
    expect(await seen(client.send('fanned', 1))).toMatchObject({ error: { message: 'no' } });
    await registry.start('slower');
    await calls.atLeast(1);
    await (await connection.producer()).shutdown();
    clock.aheadMs = 3_600_000;
    await registry.start('quick-dead-letters');
    expect(await calls.atLeast(2)).toEqual(['slower', 'dead']);
  });
});

describe('a group with a request handler', () => {
  it.each([
    ['request unwanted', 2000, (topic: string, group: string) => onRequest(topic, { group })],
    ['request expired', 60_000, (topic: string, group: string) => RocketMQListener({ topic, group })],
  ])('does not run an answered request again under a new name: %s', async (end, downMs, decorator) => {
    const [topic, charges] = [`renamed-${downMs}`, [] as number[]];
    const startAs = async (group: string) => {
      @Controller()
      class Payments {
        @decorator(topic, `${group}-${downMs}`)
        charge(id: number) {
          return charges.push(id);
        }
      }
      const ends = new Arrivals<unknown>();
      return { ...(await started(Payments, { observers: [{ ended: ({ requestEnd }) => ends.add(requestEnd) }] })), ends };
    };
    const { app, client } = await startAs('old');
    await seen(client.send(topic, 1));
    await app.get(RocketMQServer).close();
    await apps.testing.advance(downMs);
    expect(await (await startAs('new')).ends.atLeast(1)).toEqual([end]);
    await seen(client.send(topic, 2));
    expect(charges).toEqual([1, 2]);
  });

  it('responds while one of its processes is stopping with a slow event', async () => {
    const [begun, slowWork] = [signal(), signal()];
    @Controller()
    class Mixed {
      @onEvent('mixed.report')
      report() {
        begun.fire();
        return slowWork.fired;
      }
      @onRequest('mixed.find')
      find(id: number) {
        return id;
      }
    }
    const options = { defaultGroup: 'mixed' };
    const old = await started(Mixed, options);
    old.client.emit('mixed.report', 1);
    await begun.fired;
    const closed = old.app.get(RocketMQServer).close();
    const { client } = await started(Mixed, options);
    const ids = [1, 2, 3, 4, 5, 6, 7, 8];
    expect(await Promise.all(ids.map((id) => firstValueFrom(client.send<number>('mixed.find', id))))).toEqual(ids);
    slowWork.fire();
    await closed;
  });

  it('shares queues if the server cannot share messages', async () => {
    @Controller()
    class Proxied {
      @onRequest('no-pop', { group: 'no-pop' })
      find() {
        return 'found';
      }
    }
    const refusal = new CallRefused('POP_MESSAGE', 'proxy', { code: 3, remark: 'not supported' });
    const start = jest.spyOn(PushConsumer.prototype, 'start').mockRejectedValueOnce(refusal);
    const { client } = await started(Proxied).finally(() => start.mockRestore());
    expect(await firstValueFrom(client.send('no-pop', 1))).toBe('found');
  });
});

describe('a signal that many requests share', () => {
  it('keeps nothing of a finished request, and aborts the running and the later ones', async () => {
    const shutdown = new AbortController();
    @Controller()
    class Prices {
      @onRequest('shared-signal')
      find(isLast: boolean) {
        if (isLast) shutdown.abort();
        return 'found';
      }
    }
    const { client } = await started(Prices);
    const ask = (isLast: boolean) => seen(client.send('shared-signal', new RocketMQRecord(isLast, { signal: shutdown.signal })));
    const retained = () => inspect({ ...shutdown.signal });
    await ask(false);
    const before = retained();
    expect(await ask(false)).toEqual({ values: ['found'] });
    expect(retained()).toBe(before);
    const aborted = { error: { reason: 'aborted' } };
    expect([await ask(true), await ask(false)]).toMatchObject([aborted, aborted]);
  });
});

describe('a handler whose caller has left', () => {
  it.each([Controller, Injectable])('is unsubscribed from a silent stream, and its key is released: %p', async (kind) => {
    const topic = `silent-${kind.name}`;
    const ended = signal();
    const streams = [NEVER.pipe(finalize(ended.fire)), of('again')];
    @kind()
    class Silent {
      @Idempotent({ store: newStore(), key: () => 'same' })
      @RocketMQListener({ topic, group: topic })
      @UseInterceptors({ intercept: (_: unknown, next: CallHandler) => next.handle() })
      watch() {
        return Promise.resolve(streams.shift());
      }
    }
    const { client, ends } = await started(Silent, {}, kind);
    await seen(client.send(topic, brief(1)));
    await ended.fired;
    expect(await ends.atLeast(1)).toEqual(['stream abandoned']);
    expect(await seen(client.send(topic, 1))).toEqual({ values: ['again'] });
  });

  it('is unsubscribed when a value cannot be delivered', async () => {
    const source = new Subject<number>();
    @Controller()
    class Ticks {
      @onRequest('closed.ticks')
      watch() {
        return concat(of(0), source);
      }
    }
    const { ends } = await started(Ticks);
    const client = ownClient();
    await firstValueFrom(client.send('closed.ticks', 1));
    await client.close();
    source.next(1);
    expect(await ends.atLeast(1)).toEqual(['stream abandoned']);
    expect(source.observed).toBe(false);
  });

  it('runs to its end if it returns a promise', async () => {
    const work = signal();
    @Controller()
    class Slow {
      @onRequest('slow.promise')
      run() {
        return work.fired;
      }
    }
    const { client, connection, ends } = await started(Slow);
    await seen(client.send('slow.promise', brief(1)));
    connection.clock.after(2000, work.fire);
    expect(await ends.atLeast(1)).toEqual(['returned']);
  });
});

describe('@Idempotent on a pattern handler', () => {
  const key = (id: string) => id;

  it('skips duplicates of events and requests, also in an inherited method', async () => {
    const store = newStore();
    const calls: string[] = [];
    class Base {
      @onRequest('once.charge')
      @Idempotent({ store, key, scope: 'charge' })
      charge() {
        calls.push('charge');
        return 'charged';
      }
    }
    @Controller()
    class Orders extends Base {
      @Idempotent({ store, key, scope: 'mail' })
      @onEvent('once.placed')
      mail() {
        calls.push('mail');
      }
      @Idempotent({ store, key, scope: 'ship' })
      @onEvent('once.placed')
      ship() {
        calls.push('ship');
      }
    }
    const { client, ends } = await started(Orders);
    expect(await seen(client.send('once.charge', 'a'))).toEqual({ values: ['charged'] });
    expect(await seen(client.send('once.charge', 'a'))).toEqual({ values: ['charged'] });
    for (const count of [4, 6]) {
      client.emit('once.placed', 'a');
      await ends.atLeast(count);
    }
    expect(calls.sort()).toEqual(['charge', 'mail', 'ship']);
    expect(apps.warnings.join()).not.toContain('no effect');
  });

  it('is refused if two handlers of one event would share their keys', async () => {
    const store = newStore();
    @Controller()
    class Rivals {
      @Idempotent({ store })
      @onEvent('once.shared')
      mail() {}
      @Idempotent({ store })
      @onEvent('once.shared')
      ship() {}
    }
    await expect(started(Rivals)).rejects.toThrow(/Rivals.mail and Rivals.ship .* different scopes/);
  });

  it('is refused by a server that cannot access the methods, in either order of the decorators', async () => {
    @Controller()
    class Hidden {
      @Idempotent()
      @onEvent('above')
      above() {}
      @onRequest('below')
      @Idempotent()
      below() {}
    }
    @Module({ controllers: [Hidden] })
    class App {}
    const strategy = RocketMQServer.standalone({ namesrvAddr: apps.testing.namesrvAddr, defaultGroup: 'hidden' });
    const service = await NestFactory.createMicroservice(App, { strategy, abortOnError: false });
    await expect(service.listen()).rejects.toThrow(/above has @Idempotent.*RocketMQHandlersModule.*below has @Idempotent/);
    await service.close();
  });
});
