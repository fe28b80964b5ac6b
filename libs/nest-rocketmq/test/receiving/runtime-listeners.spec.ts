import 'reflect-metadata';
import { Injectable, type OnModuleInit } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { eventually } from 'rocketmq-core/internal/testing';
import {
  ListenerConfigurationError,
  MemoryIdempotencyStore,
  MissingTopicsError,
  rawCodec,
  Reject,
  Retry,
  RocketMQConnection,
  type RocketMQContext,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  type RuntimeListener,
} from '../../src/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';

const raw = { codec: rawCodec, consumeFrom: 'first' } as const;

/** A listener that records its payloads. */
function keeping(id: string, more: Partial<RuntimeListener<Buffer>> = {}) {
  const seen = new Arrivals<string>();
  const handler = (body: Buffer, context: RocketMQContext): unknown => {
    seen.add(`${body.toString()} ${context.getListener()} ${context.getAttempt()}`);
    return undefined;
  };
  return { seen, listener: { ...raw, id, topic: id, group: id, handler, ...more } satisfies RuntimeListener<Buffer> };
}

@Injectable()
class Declared {
  readonly seen = new Arrivals<string>();
  @RocketMQListener({ ...raw, topic: 'declared', group: 'shared' })
  take(@Payload() body: Buffer) {
    this.seen.add(body.toString());
  }
}

describe('a listener that is registered at run time', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start();
    for (const topic of ['declared', 'alone', 'joining', 'early', 'letters-of', 'once', 'steps', 'paced', 'overtaken'])
      await cluster.createTopic(topic, 1);
  });
  afterAll(() => cluster.stop());

  it('has a rate limit that the registry changes, also across a restart', async () => {
    const app = await cluster.application([]);
    const registry = app.get(RocketMQListenerRegistry);
    const rateLimit = { messages: 1, perMs: 3_600_000, scope: 'group' } as const;
    const { seen, listener } = keeping('paced', { rateLimit, orderly: true, orderBy: 'key' });
    await cluster.send('paced', ['1', '2', '3']);
    expect(await registry.register(listener)).toMatchObject({ rateLimit });
    await seen.atLeast(1);
    await registry.stop('paced');
    expect(await registry.lag('paced')).toBe(2);
    await registry.setRateLimit('paced', undefined);
    await registry.start('paced');
    expect(await seen.atLeast(3)).toEqual(['1 paced 1', '2 paced 1', '3 paced 1']);
    expect(registry.get('paced')?.rateLimit).toBeUndefined();
    await app.close();
  });

  it('finishes the messages that other keys have overtaken when the application closes', async () => {
    const app = await cluster.application([]);
    const { status } = app.get(RocketMQConnection);
    const calls = new Arrivals<string>();
    const handler = async (text: string) => {
      calls.add(text);
      if (text === 'a1') await eventually(() => status.state === 'draining');
    };
    for (const text of ['a1', 'a2', 'b1', 'a3']) await app.get(RocketMQTemplate).send('overtaken', text, { shardingKey: text.charAt(0) });
    await app
      .get(RocketMQListenerRegistry)
      .register({ id: 'overtaken', topic: 'overtaken', group: 'overtaken', orderly: true, orderBy: 'key', handler });
    await calls.atLeast(2);
    await app.close();
    expect(await calls.atLeast(2)).toEqual(['a1', 'b1', 'a2']);
  });

  it('consumes until it is taken away, and another one goes on where it ended', async () => {
    const app = await cluster.application([]);
    const registry = app.get(RocketMQListenerRegistry);
    const { seen, listener } = keeping('alone', { concurrency: 3 });
    expect(await registry.register(listener)).toMatchObject({
      id: 'alone',
      name: 'alone',
      state: 'running',
      concurrency: 3,
      sharedWith: [],
    });
    await cluster.send('alone', ['1', '2']);
    expect(await seen.atLeast(2)).toEqual(['1 alone 1', '2 alone 1']);
    await registry.unregister('alone');
    expect(registry.list()).toEqual([]);
    await cluster.send('alone', ['3']);
    await registry.register(listener);
    expect(await seen.atLeast(3)).toEqual(['1 alone 1', '2 alone 1', '3 alone 1']);
    await app.close();
  });

  it('joins a group that runs, and leaves it to the others', async () => {
    const app = await cluster.application([Declared]);
    const registry = app.get(RocketMQListenerRegistry);
    const declared = app.get(Declared);
    const { seen, listener } = keeping('joining', { group: 'shared' });
    await cluster.send('declared', ['1']);
    await declared.seen.atLeast(1);
    await registry.register(listener);
    expect(registry.get('Declared.take')).toMatchObject({ state: 'running', sharedWith: ['joining'] });
    await cluster.send('joining', ['a']);
    await cluster.send('declared', ['2']);
    expect([await declared.seen.atLeast(2), await seen.atLeast(1)]).toEqual([['1', '2'], ['a joining 1']]);
    await registry.unregister('joining');
    await cluster.send('declared', ['3']);
    expect(await declared.seen.atLeast(3)).toEqual(['1', '2', '3']);
    expect(registry.list()).toMatchObject([{ id: 'Declared.take', state: 'running', sharedWith: [] }]);
    await app.close();
  });

  it('changes nothing when it cannot be added', async () => {
    const app = await cluster.application([Declared], { ensureTopics: 'check' });
    const registry = app.get(RocketMQListenerRegistry);
    const { listener } = keeping('declared', { group: 'shared' });
    await expect(registry.register(listener)).rejects.toThrow(
      'Declared.take and declared share the group shared, but both listeners subscribe to the same',
    );
    await expect(registry.register({ ...listener, id: 'Declared.take', group: 'other' })).rejects.toThrow(
      new ListenerConfigurationError('a listener with the id Declared.take already exists'),
    );
    await expect(registry.register({ ...listener, topic: 'nowhere', group: 'other' })).rejects.toThrow(MissingTopicsError);
    await expect(registry.register({ ...listener, group: 'other', concurrency: 0 })).rejects.toThrow('concurrency is 0');
    await expect(registry.unregister('nobody')).rejects.toThrow('connection default has no listener or group nobody in this process');
    expect([registry.list().map(({ id, state }) => `${id} ${state}`), app.get(RocketMQConnection).status.state]).toEqual([
      ['Declared.take running'],
      'connected',
    ]);
    const [first] = await Promise.allSettled([
      registry.register({ ...listener, group: 'other' }),
      registry.register({ ...listener, group: 'third' }),
    ]);
    expect([first.status, registry.list().map(({ group }) => group)]).toEqual(['fulfilled', ['shared', 'other']]);
    await app.close();
    await expect(registry.register({ ...listener, id: 'late' })).rejects.toThrow('connection default has been shut down');
  });

  it('waits for the application where it comes before it is ready, and for its start where it does not start itself', async () => {
    const early = keeping('early');
    const states: (string | undefined)[] = [];
    @Injectable()
    class Plugin implements OnModuleInit {
      constructor(private readonly registry: RocketMQListenerRegistry) {}
      async onModuleInit() {
        states.push((await this.registry.register(early.listener)).state);
      }
    }
    const app = await cluster.application([Plugin]);
    const registry = app.get(RocketMQListenerRegistry);
    await cluster.send('early', ['1']);
    await early.seen.atLeast(1);
    const later = keeping('early', { id: 'later', group: 'later', autoStart: false });
    states.push((await registry.register(later.listener)).state);
    await registry.start('later');
    expect([await later.seen.atLeast(1), states]).toEqual([['1 later 1'], ['waiting', 'waiting']]);
    await app.close();
  });

  it('is left out where the role of the process does not have it', async () => {
    const app = await cluster.application([], { role: ({ group }) => group !== 'batch' });
    const registry = app.get(RocketMQListenerRegistry);
    expect(await registry.register(keeping('alone', { group: 'batch' }).listener)).toMatchObject({ state: 'excluded' });
    await registry.unregister('alone');
    expect(registry.list()).toEqual([]);
    await app.close();
  });

  it('has what decorators have: order, outcomes, dead letters, keys that are handled once', async () => {
    const app = await cluster.application([]);
    const registry = app.get(RocketMQListenerRegistry);
    const steps = new Arrivals<string>();
    const inOrder = keeping('steps', {
      orderly: true,
      handler: (body, context) => {
        steps.add(`${body.toString()}.${context.getAttempt()}`);
        if (body.toString() === '3') return Reject('three');
        return body.toString() === '1' && context.getAttempt() === 1 ? Retry({ delayMs: 10 }) : undefined;
      },
    });
    const letters = keeping('letters', { deadLettersOf: 'steps', group: undefined, consumeFrom: undefined });
    const once = keeping('once', { idempotent: { store: new MemoryIdempotencyStore(), key: (body: Buffer) => body.toString() } });
    for (const { listener } of [inOrder, letters, once]) await registry.register(listener);
    await cluster.send('steps', ['1', '2', '3']);
    expect(await steps.atLeast(4)).toEqual(['1.1', '1.2', '2.1', '3.1']);
    expect(await letters.seen.atLeast(1)).toEqual(['3 letters 1']);
    expect(registry.get('letters')).toMatchObject({ topics: ['%DLQ%steps'], group: 'steps-dead-letters' });
    await cluster.send('once', ['x', 'x', 'y']);
    expect(await once.seen.atLeast(2)).toEqual(['x once 1', 'y once 1']);
    await app.close();
  });

  it('answers requests', async () => {
    const app = await cluster.application([]);
    await app
      .get(RocketMQListenerRegistry)
      .register<{ n: number }>({ id: 'double', topic: 'double', group: 'double', handler: ({ n }) => 2 * n });
    expect(await app.get(RocketMQTemplate).sendAndReceive('double', { n: 21 })).toBe(42);
    await app.close();
  });
});
