import 'reflect-metadata';
import { jest } from '@jest/globals';
import { type CallHandler, Injectable, type INestApplicationContext, Module, UseInterceptors } from '@nestjs/common';
import { LazyModuleLoader } from '@nestjs/core';
import { eventually } from 'rocketmq-core/internal/testing';
import { finalize, timeout } from 'rxjs';
import { RocketMQHealthIndicator, type RocketMQHealthOptions } from '../../src/health/index.js';
import {
  currentDelivery,
  OrderlyListener,
  rawCodec,
  RocketMQConnection,
  RocketMQListener,
  RocketMQListenerRegistry,
} from '../../src/index.js';
import { Arrivals, Cluster, signal } from '../kit/listening.js';

const raw = { codec: rawCodec, consumeFrom: 'first' } as const;

describe('the health of an application with a listener in trouble', () => {
  let cluster: Cluster;
  let app: INestApplicationContext;
  const registry = () => app.get(RocketMQListenerRegistry);
  const createGroup = async (groupName: string) => (await cluster.beside.start()).admin().groups.createOrUpdate({ groupName });
  const health = async (options: RocketMQHealthOptions = {}) =>
    (await new RocketMQHealthIndicator(app.get(RocketMQConnection), registry(), options).check()).rocketmq;
  const becomes = (wanted: string) => eventually(wanted, health, ({ status }) => status === wanted);

  async function listen(group: string, more = {}): Promise<Arrivals<string>> {
    const seen = new Arrivals<string>();
    await registry().register({ ...raw, id: group, group, topic: 'orders', handler: (body) => seen.add(String(body)), ...more });
    return seen;
  }

  beforeEach(async () => {
    cluster = await Cluster.start({ autoCreateSubscriptionGroup: false, enablePropertyFilter: false });
    await cluster.createTopic('orders', 1);
    await createGroup('billing');
  });
  afterEach(async () => {
    await app.close();
    await cluster.stop();
  });

  it.each(['queue', 'message'] as const)(
    'is degraded with cause and remedy until the group of the listener exists (loadBalancing: %s)',
    async (loadBalancing) => {
      app = await cluster.application([]);
      await Promise.all([listen('billing', { loadBalancing }), listen('forgotten', { loadBalancing })]);
      const cause = { queue: 'the group forgotten does not exist .*', message: '.* group \\[forgotten] does not exist\\.' }[loadBalancing];
      const error = expect.stringMatching(`^forgotten is not receiving messages: ${cause} To fix this: .*updateSubGroup[^;]*$`);
      expect(await becomes('degraded')).toEqual({ status: 'degraded', error });
      expect(registry().get('billing')?.problem).toBeUndefined();
      await createGroup('forgotten');
      await becomes('up');
    },
  );

  it.each([false, true])('is degraded while a message keeps failing (orderly: %s)', async (orderly) => {
    app = await cluster.application([]);
    const fixed = signal();
    let calls = 0;
    const handler = () => (++calls <= 3 ? Promise.reject(new Error('no account')) : fixed.fired);
    await listen('billing', { orderly, handler, retry: { backoff: [10] } });
    await cluster.send('orders', ['one']);
    await eventually(() => calls === 4);
    expect(await health()).toEqual({ status: 'degraded', error: expect.stringContaining('group billing') });
    fixed.fire();
    expect(await becomes('up')).toEqual({ status: 'up' });
  });

  /** Returns the problems that the groups would have after some time. The read is synchronous, so nothing else sees the changed clock. */
  function groupProblemsAfter(ms: number) {
    const { clock, problems } = app.get(RocketMQConnection);
    const laterMs = clock.monotonic() + ms;
    const spy = jest.spyOn(clock, 'monotonic').mockReturnValue(laterMs);
    const found = problems.sources.ofGroups();
    spy.mockRestore();
    return found;
  }

  const problemsAfter = (ms: number) => groupProblemsAfter(ms).map(({ kind, text }) => `${kind}: ${text}`);

  it.each([
    [{}, 60_000],
    [{ orderly: true }, 60_000],
    [{ batch: { size: 2 } }, 60_000],
    [{ rateLimit: { messages: 1, perMs: 3_600_000 } }, 60_000],
    [{ handlerTimeoutMs: 600_000 }, 600_000],
    [{ consumeTimeoutMs: 3_600_000 }, 3_600_000],
  ])('reports a listener with %j as stalled after %d ms, unless it is paused or its calls have ended', async (options, limitMs) => {
    app = await cluster.application([]);
    const [begun, end] = [signal(), signal()];
    const handler = () => {
      Object.assign(currentDelivery()?.callState ?? {}, { transaction: { waitsFor: 'a database lock' } });
      begun.fire();
      return end.fired;
    };
    await listen('billing', { ...options, handler });
    await cluster.send('orders', ['a', 'b']);
    await begun.fired;
    expect(problemsAfter(limitMs / 2)).toEqual([]);
    expect(problemsAfter(limitMs)).toEqual([expect.stringMatching(/^stalled: billing .* is waiting for a database lock$/)]);
    await registry().pause('billing');
    expect(problemsAfter(limitMs)).toEqual([]);
    await registry().resume('billing');
    end.fire();
    await eventually(() => problemsAfter(limitMs).length === 0);
  });

  it('reports an orderly listener as stalled while it waits for a method that its interceptor has given up on', async () => {
    const [gaveUp, end] = [signal(), signal()];
    @Injectable()
    class Billing {
      @UseInterceptors({ intercept: (_: unknown, next: CallHandler) => next.handle().pipe(timeout(100), finalize(gaveUp.fire)) })
      @OrderlyListener({ ...raw, topic: 'orders', group: 'billing' })
      bill() {
        return end.fired;
      }
    }
    app = await cluster.application([Billing]);
    await cluster.send('orders', ['a']);
    await gaveUp.fired;
    await cluster.send('orders', ['b']);
    expect(problemsAfter(60_000)).toEqual([expect.stringMatching(/^stalled: Billing.bill is stalled/)]);
    end.fire();
    await eventually(() => problemsAfter(60_000).length === 0);
  });

  it.each([
    ['up', 'is merely long', 70_000, {}, undefined],
    ['degraded', 'has exceeded the default time limit', 900_000, {}, undefined],
    ['degraded', 'has exceeded its own time limit', 600_000, { handlerTimeoutMs: 600_000 }, undefined],
    ['degraded', 'waits for a lock', 70_000, {}, 'a database lock'],
  ])('is %s while a call %s', async (...[status, , afterMs, options, waitsFor]) => {
    app = await cluster.application([]);
    const [begun, end] = [signal(), signal()];
    const handler = () => {
      Object.assign(currentDelivery()?.callState ?? {}, { transaction: { waitsFor } });
      begun.fire();
      return end.fired;
    };
    await listen('billing', { ...options, handler });
    await cluster.send('orders', ['a']);
    await begun.fired;
    const found = groupProblemsAfter(afterMs);
    jest.spyOn(app.get(RocketMQConnection).problems.sources, 'ofGroups').mockReturnValue(found);
    const result = await health();
    end.fire();
    expect(result).toEqual({ status, [status === 'up' ? 'warning' : 'error']: expect.stringContaining('billing is stalled') });
  });

  it('counts the messages in flight of a listener that shares messages against lagMax', async () => {
    app = await cluster.application([]);
    const [begun, end] = [new Arrivals<unknown>(), signal()];
    await listen('billing', { loadBalancing: 'message', handler: (body: unknown) => (begun.add(body), end.fired) });
    await cluster.send('orders', ['a', 'b']);
    await begun.atLeast(2);
    expect(await health({ lagMax: 1 })).toEqual({ status: 'degraded', lag: { billing: 2 } });
    end.fire();
    await eventually(async () => (await health({ lagMax: 0 })).status === 'up');
  });

  it('names a listener in a lazily loaded module', async () => {
    @Injectable()
    class Late {
      @RocketMQListener({ topic: 'orders', group: 'billing' })
      take() {}
    }
    @Module({ providers: [Late] })
    class Lazy {}
    app = await cluster.application([]);
    await app.get(LazyModuleLoader).load(() => Lazy);
    expect(await health()).toEqual({
      status: 'degraded',
      error: expect.stringContaining("Late.take will not consume messages: the listener's module was loaded lazily"),
    });
  });

  it('keeps the listeners of a group running when a new one is refused', async () => {
    app = await cluster.application([]);
    await cluster.createTopic('news', 1);
    const seen = await listen('billing');
    await expect(listen('billing', { id: 'filtered', topic: 'news', selector: { sql: 'size > 3' } })).rejects.toThrow('SQL92');
    await cluster.send('orders', ['a']);
    await seen.atLeast(1);
    expect(await health()).toEqual({ status: 'up' });
  });

  it('starts the other groups in the background when one is refused', async () => {
    const seen = new Arrivals<string>();
    @Injectable()
    class Listeners {
      @RocketMQListener({ topic: 'orders', group: 'filtered', selector: { sql: 'size > 3' } })
      filtered() {}
      @RocketMQListener({ ...raw, topic: 'orders', group: 'billing' })
      bill(body: Buffer) {
        seen.add(String(body));
      }
    }
    app = await cluster.application([Listeners], { startup: 'background' });
    await cluster.send('orders', ['a']);
    expect(await seen.atLeast(1)).toEqual(['a']);
  });

  it('has the lag of a broadcasting listener while it runs, and says when a lag is not known', async () => {
    await createGroup('cache');
    app = await cluster.application([]);
    await listen('billing', { autoStart: false });
    await listen('cache', { broadcasting: true, consumer: { localOffsetStoreDir: cluster.folder } });
    await eventually(
      'the first lag',
      () => registry().lag('cache'),
      (lag) => lag === 0,
    );
    await registry().pause('cache');
    await cluster.send('orders', ['a', 'b']);
    expect(await health({ lagMax: 5 })).toEqual({ status: 'up', lag: { billing: 2, cache: 2 } });
    await registry().stop('cache');
    const unknownLag = { cache: 'the lag of the broadcasting group cache is available only while the group is running' };
    expect(await health({ lagMax: 5 })).toEqual({ status: 'degraded', lag: { billing: 2 }, unknownLag });
  });
});
