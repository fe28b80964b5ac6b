import 'reflect-metadata';
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import type { INestApplicationContext } from '@nestjs/common';
import { rawCodec, RocketMQListenerRegistry } from '../../src/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';

describe('an application whose servers and listeners are started within a request', () => {
  const request = new AsyncLocalStorage<string>();
  const inRequest = <T>(task: () => T): T => request.run('caller', task);
  let cluster: Cluster;
  let app: INestApplicationContext;
  let registry: RocketMQListenerRegistry;

  beforeAll(async () => {
    cluster = await inRequest(() => Cluster.start());
    app = await inRequest(() => cluster.application([]));
    registry = app.get(RocketMQListenerRegistry);
  });
  afterAll(async () => {
    await app.close();
    await cluster.stop();
  });

  /** Registers a listener that records the store of each call, and leaves one of its own behind. */
  async function listen(id: string, orderly = false): Promise<Arrivals<string | undefined>> {
    const stores = new Arrivals<string | undefined>();
    const handler = () => {
      stores.add(request.getStore());
      request.enterWith('earlier message');
    };
    await inRequest(() => cluster.createTopic(id, 1));
    await inRequest(() => registry.register({ id, topic: id, group: id, codec: rawCodec, consumeFrom: 'first', orderly, handler }));
    return stores;
  }

  it.each([
    ['concurrent', false],
    ['orderly', true],
  ])('calls a listener that is %s without a store', async (id, orderly) => {
    const stores = await listen(id, orderly);
    await cluster.send(id, ['a', 'b']);
    await stores.atLeast(2);
    await inRequest(() => registry.stop(id).then(() => registry.start(id)));
    await cluster.send(id, ['c']);
    await stores.atLeast(3);
    await registry.pause(id);
    await cluster.send(id, ['d', 'e']);
    await inRequest(() => registry.resume(id));
    expect(await stores.atLeast(5)).toEqual(Array(5).fill(undefined));
  });

  it('does no further work in the store of the request', async () => {
    const stores = await listen('later');
    await cluster.send('later', ['a']);
    await stores.atLeast(1);
    const kinds = new Set<string>();
    const hook = createHook({ init: (_, kind) => void (request.getStore() === 'caller' && kinds.add(kind)) }).enable();
    await cluster.send('later', ['b', 'c']);
    await stores.atLeast(3);
    hook.disable();
    expect([...kinds]).toEqual([]);
  });
});
