import 'reflect-metadata';
import { Injectable, Logger } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import {
  Idempotent,
  MemoryIdempotencyStore,
  Retry,
  RocketMQListener,
  RocketMQListenerRegistry,
  type IdempotencyStore,
  type IdempotentOptions,
  type RocketMQModuleOptions,
} from '../../src/index.js';
import { SqlIdempotencyStore } from '../../src/database/sql/second-database/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';
import { Replaced } from '../kit/replaced.decorator.js';

interface Order {
  readonly id: string;
  readonly fails?: 'throws' | 'returns';
}
const keyOf = (order: Order) => (order.id === 'none' ? undefined : order.id);
const json = (order: Order) => JSON.stringify(order);

/** Each call waits until the test calls the function that it has added to `waiting`. */
const busyStore = (waiting: Arrivals<() => void>): IdempotencyStore => ({
  run: async (_entry, work) => {
    await new Promise<void>((resolve) => waiting.add(resolve));
    await work();
    return 'ran';
  },
});

describe('@Idempotent', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start({ messageDelayLevel: '1s 1s 1s 1s' });
  });
  afterAll(() => cluster.stop());

  it.each(['queue', 'message'] as const)('lets a handler see each key once, unless it fails (loadBalancing: %s)', async (loadBalancing) => {
    const topic = `once-${loadBalancing}`;
    await cluster.createTopic(topic, 1);
    const seen = new Arrivals<string>();
    const failed = new Set<string>();

    @Injectable()
    class Listener {
      @Idempotent({ store: MemoryIdempotencyStore, key: keyOf })
      @RocketMQListener({ topic, loadBalancing, group: topic, consumeFrom: 'first', concurrency: 1, retry: { backoff: [1000] } })
      take(@Payload() { id, fails }: Order) {
        seen.add(id);
        if (fails === undefined || failed.has(id)) return undefined;
        failed.add(id);
        if (fails === 'throws') throw new Error('first attempt');
        return Retry({ delayLevel: 1 });
      }
    }
    const app = await cluster.application([Listener, { provide: MemoryIdempotencyStore, useValue: new MemoryIdempotencyStore() }]);
    await cluster.send(topic, [{ id: 'a' }, { id: 'a' }, { id: 'none' }, { id: 'none' }].map(json));
    await cluster.send(topic, [json({ id: 'b', fails: 'throws' }), json({ id: 'c', fails: 'returns' })]);
    const all = await seen.atLeast(7);
    expect([...all].sort()).toEqual(['a', 'b', 'b', 'c', 'c', 'none', 'none']);
    await cluster.send(
      topic,
      ['b', 'c', 'last'].map((id) => json({ id })),
    );
    expect((await seen.atLeast(8))[7]).toBe('last');
    await app.close();
  });

  it('goes by the id of the message without a key, on controllers too, whatever the order of the decorators', async () => {
    await cluster.createTopic('once-id', 1);
    const keys = new Arrivals<string>();
    const store: IdempotencyStore = {
      run: async ({ key }, work) => {
        await work();
        keys.add(key);
        return 'ran';
      },
    };
    const ids = new Arrivals<string>();
    class Listener {
      @RocketMQListener({ topic: 'once-id', group: 'once-id', consumeFrom: 'first' })
      @Idempotent({ store })
      take(payload: unknown) {
        ids.add(String(payload));
      }
    }
    const app = await cluster.microservice(Listener);
    const { messageId } = await (await cluster.beside.producer()).send({ topic: 'once-id', body: '1' });
    expect(await keys.atLeast(1)).toEqual([messageId]);
    expect(ids.items).toEqual(['1']);
    await app.close();
  });

  it.each<[string, { scope?: string; keyGroup?: string }[], string[]]>([
    ['share their keys on purpose', [{ scope: '' }, { scope: '' }], ['0 7', '0 null', '0 null', '1 null', '1 null']],
    ['keep their keys apart by scope', [{}, { scope: 'refund' }], ['0 7', '0 null', '0 null', '1 7', '1 null', '1 null']],
    ['keep their keys apart by keyGroup', [{}, { keyGroup: 'refunds' }], ['0 7', '0 null', '0 null', '1 7', '1 null', '1 null']],
  ])('takes null for no key, and lets two listeners of a group %s', async (title, places, expected) => {
    const [group, store, seen] = [title.replaceAll(/\W/g, '-'), new MemoryIdempotencyStore(), new Arrivals<string>()];
    await cluster.createTopic(group, 1);
    const app = await cluster.application([]);
    const warnings: string[] = [];
    Logger.overrideLogger({ log: () => undefined, error: () => undefined, warn: (text: unknown) => warnings.push(String(text)) });
    for (const [at, place] of places.entries()) {
      const idempotent = { store, ...place, key: ({ id }: { id: number | null }) => id };
      const handler = ({ id }: { id: number | null }) => seen.add(`${at} ${id}`);
      const selection = { topic: group, selector: { tag: `t${at}` }, consumeFrom: 'last' } as const;
      await app.get(RocketMQListenerRegistry).register({ ...selection, id: `l${at}`, group, orderly: true, idempotent, handler });
    }
    for (const tags of ['t0', 't1']) await cluster.send(group, ['{"id":7}', '{"id":null}', '{"id":null}'], { tags });
    expect(await seen.atLeast(expected.length)).toEqual(expected);
    expect(warnings.filter((text) => text.includes('share idempotency keys'))).toEqual([]);
    await app.close();
    Logger.overrideLogger(false);
  });

  it('refuses two listeners of a group that would share the keys of their store by accident', async () => {
    const app = await cluster.application([]);
    const options = { topic: 'rivals', group: 'rivals', autoStart: false, idempotent: { store: new MemoryIdempotencyStore(), key: keyOf } };
    const listen = (id: string) =>
      app.get(RocketMQListenerRegistry).register({ ...options, id, selector: { tag: id }, handler: () => undefined });
    await listen('charge');
    await expect(listen('refund').finally(() => app.close())).rejects.toMatchObject({
      name: 'ListenerConflictError',
      message: expect.stringMatching(/^refund and charge share idempotency keys .* different scopes/) as string,
    });
  });

  it('logs no failure for a call that is aborted while it waits for the store', async () => {
    await cluster.createTopic('withdrawn', 1);
    const [waiting, fates, lines] = [new Arrivals<() => void>(), new Arrivals<string>(), new Array<string>()];
    const store = busyStore(waiting);
    const app = await cluster.application([], { drainTimeoutMs: 1, observers: [{ ended: ({ fate }) => fates.add(fate) }] });
    const listener = { id: 'withdrawn', topic: 'withdrawn', group: 'withdrawn', consumeFrom: 'first' } as const;
    await app.get(RocketMQListenerRegistry).register({ ...listener, idempotent: { store }, handler: () => lines.push('called') });
    await cluster.send('withdrawn', ['1']);
    const [proceed] = await waiting.atLeast(1);
    await app.close();
    const write = (text: unknown) => lines.push(String(text));
    Logger.overrideLogger({ log: write, warn: write, error: write });
    proceed?.();
    await fates.atLeast(1);
    Logger.overrideLogger(false);
    expect([fates.items, lines]).toEqual([['retry'], []]);
  });

  it('lets no more calls wait for the store than the rate limit allows at once', async () => {
    await cluster.createTopic('bunched', 1);
    const [waiting, unhindered] = [new Arrivals<() => void>(), new Arrivals<unknown>()];
    const app = await cluster.application([]);
    const registry = app.get(RocketMQListenerRegistry);
    const paced = { topic: 'bunched', consumeFrom: 'first', rateLimit: { messages: 2, perMs: 20 } } as const;
    await cluster.send('bunched', ['1', '2', '3', '4']);
    await registry.register({ ...paced, id: 'held', group: 'held', idempotent: { store: busyStore(waiting) }, handler: () => undefined });
    await waiting.atLeast(2);
    // A later listener with the same limit shows that there was time for all four.
    await registry.register({ ...paced, id: 'free', group: 'free', handler: (payload) => unhindered.add(payload) });
    await unhindered.atLeast(4);
    const waitingCount = waiting.items.length;
    for (const count of [2, 4]) for (const proceed of await waiting.atLeast(count)) proceed();
    await app.close();
    expect(waitingCount).toBe(2);
  });

  it('waits for a store that is down, until outageTimeoutMs', async () => {
    await cluster.createTopic('outage', 1);
    let tries = 0;
    const store: IdempotencyStore = { run: () => Promise.reject(new Error(`Connection terminated ${(tries += 1)}`)) };
    const ends = new Arrivals<string | undefined>();
    const app = await cluster.application([], { observers: [{ ended: ({ error }) => ends.add(error?.message) }] });
    const listener = { id: 'outage', topic: 'outage', group: 'outage', consumeFrom: 'first', maxReconsumeTimes: 0 } as const;
    await app
      .get(RocketMQListenerRegistry)
      .register({ ...listener, idempotent: { store, outageTimeoutMs: 1500 }, handler: () => undefined });
    await cluster.send('outage', ['1']);
    expect(await ends.atLeast(1)).toEqual(['Connection terminated 3']);
    await app.close();
  });

  describe.each(['provider', 'controller'])('on a %s', (kind) => {
    it.each([
      ['above a decorator that replaces the method', true],
      ['below one that leaves its metadata behind', false],
    ])('stands %s', async (_where, isAbove) => {
      const topic = `wrapped-${kind}-${isAbove}`;
      await cluster.createTopic(topic, 1);
      const seen = new Arrivals<string>();
      const idempotent = Idempotent({ store: new MemoryIdempotencyStore(), key: keyOf });
      const listener = RocketMQListener({ topic, group: topic, consumeFrom: 'first', concurrency: 1 });
      const [first, second, third] = isAbove ? [idempotent, Replaced(true), listener] : [listener, Replaced(false), idempotent];
      class Listener {
        @first
        @second
        @third
        take({ id }: Order) {
          seen.add(id);
        }
      }
      const app = await (kind === 'provider' ? cluster.application([Listener]) : cluster.microservice(Listener));
      await cluster.send(
        topic,
        ['a', 'a', 'last'].map((id) => json({ id })),
      );
      expect(await seen.atLeast(2)).toEqual(['a', 'last']);
      await app.close();
    });
  });

  it('refuses a SqlIdempotencyStore without an adapter', () => {
    expect(() => new SqlIdempotencyStore({} as never)).toThrow('SqlIdempotencyStore requires an adapter');
  });

  const broken: IdempotencyStore = { run: () => Promise.resolve('ran'), prepare: () => Promise.reject(new Error('no such table')) };

  it.each<[string, object, string]>([
    ['a store that does not work', { store: broken }, 'the idempotency store for Listener.take is not working'],
    ['a store without a provider', { store: 'nowhere' }, 'the idempotency store for Listener.take is not provided by any module'],
  ])('does not start with %s', async (_what, { store }: { store?: never }, message) => {
    @Injectable()
    class Listener {
      @Idempotent({ store })
      @RocketMQListener({ topic: 't', group: 'never' })
      take() {
        return undefined;
      }
    }
    await expect(cluster.application([Listener])).rejects.toThrow(message);
  });

  it.each<[string, IdempotentOptions['store'], Partial<RocketMQModuleOptions>]>([
    ['with a store that does not work and no listeners', broken, { listeners: false }],
    ['without the store and without listeners', 'nowhere', { listeners: false }],
    ['without the store in another role', 'nowhere', { role: () => false }],
  ])('is asked only in a process that runs the listener: %s', async (_what, store, options) => {
    @Injectable()
    class Listener {
      @Idempotent({ store })
      @RocketMQListener({ topic: 't', group: 'never' })
      take() {
        return undefined;
      }
    }
    const app = await cluster.application([Listener], options);
    const registry = app.get(RocketMQListenerRegistry);
    await registry.register({ id: 'later', topic: 't', group: 'never', idempotent: { store }, handler: () => undefined });
    expect(registry.list().map(({ id, state }) => `${id} ${state}`)).toEqual(['Listener.take excluded', 'later excluded']);
    await app.close();
  });
});
