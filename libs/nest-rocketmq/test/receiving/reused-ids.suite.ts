// What `@Idempotent` promises with every store when several messages have one id.
import { Logger, type INestApplicationContext } from '@nestjs/common';
import type { OutgoingMessage } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';
import { RocketMQConnection, RocketMQListenerRegistry, type IdempotencyStore, type IdempotentOptions } from '../../src/index.js';
import type { RocketMQTesting } from '../../testing/index.js';

export interface ReusedIdScene {
  readonly testing: RocketMQTesting;
  readonly app: INestApplicationContext;
  readonly store: IdempotencyStore;
  /** A new topic, whose name also serves as the group. */
  readonly topic: string;
}

const ID = '7F00000100062D38EDFD5F81D3110000';

/** Starts a listener that notes each body and tag, and collects the warnings of the application. */
async function listen({ testing, app, store, topic }: ReusedIdScene, options: IdempotentOptions = {}, failing = new Set<string>()) {
  const [handled, warnings] = [[] as string[], [] as string[]];
  Logger.overrideLogger({ log: () => undefined, error: () => undefined, warn: (text: unknown) => warnings.push(JSON.stringify(text)) });
  await app.get(RocketMQListenerRegistry).register<string>({
    id: topic,
    topic,
    group: topic,
    consumeFrom: 'first',
    retry: { backoff: [1000] },
    idempotent: { store, ...options },
    handler: (body, context) => {
      if (failing.delete(body)) throw new Error('the first attempt fails');
      const { tags = '', keys } = context.getMessage();
      handled.push([body, tags, ...keys].join(' ').trim());
    },
  });
  const producer = await app.get(RocketMQConnection).producer();
  const send = async (...messages: (string | Omit<OutgoingMessage, 'topic'>)[]) => {
    const parts = messages.map((message) => (typeof message === 'string' ? { body: JSON.stringify(message) } : message));
    await Promise.all(parts.map((part) => producer.send({ topic, ...part }, { messageId: ID })));
    await testing.drain();
  };
  return { send, handled, warned: (part: string) => warnings.some((text) => text.includes(part)) };
}

export function reusedIds(start: () => Promise<ReusedIdScene>): void {
  afterEach(() => void Logger.overrideLogger(false));

  it('handles each different message with a reused id once, however many copies arrive', async () => {
    const scene = await start();
    const { send, handled, warned } = await listen(scene);
    const messages = ['a', 'b', 'c', { body: '"a"', tags: 'paid' }, { body: '"a"', tags: 'paid', keys: 'order-7' }];
    await send(...messages, ...messages);
    await eventually(() => handled.length === 5);
    await send(...messages);
    expect(handled.sort()).toEqual(['a', 'a paid', 'a paid order-7', 'b', 'c']);
    expect(warned('has the same id as an earlier message')).toBe(true);
    expect(warned('was skipped')).toBe(false);
  });

  it('repeats a different message that failed, and knows a copy of it afterwards', async () => {
    const scene = await start();
    const { send, handled } = await listen(scene, {}, new Set(['b']));
    await send('a');
    await send('b');
    await eventually(() => handled.length === 2);
    await send('b', 'a');
    expect(handled).toEqual(['a', 'b']);
  });

  it('skips a copy with another trace, and reports one with other properties of the application', async () => {
    const { send, handled, warned } = await listen(await start());
    await send({ body: '"a"', properties: { traceparent: 'first', region: 'eu' } });
    await send({ body: '"a"', properties: { region: 'eu', traceparent: 'second' } });
    expect(warned('was skipped')).toBe(false);
    await send({ body: '"a"', properties: { region: 'us' } });
    expect([handled, warned('their properties differ')]).toEqual([['a'], true]);
  });

  it('shares its keys with callers that store no fingerprint', async () => {
    const scene = await start();
    const old = (group: string) => scene.store.run({ group, key: ID, ttlMs: 60_000, leaseMs: 60_000 }, () => Promise.resolve());
    expect(await old(scene.topic)).toBe('ran');
    const after = await listen(scene);
    await after.send('a');
    await after.send('a');
    expect([after.handled, after.warned('based on its id alone')]).toEqual([[], true]);

    const topic = `${scene.topic}-before`;
    await scene.testing.createTopic(topic);
    await (await listen({ ...scene, topic })).send('a');
    expect(await old(topic)).toBe('done');
  });

  it('goes by the key alone when the listener has one', async () => {
    const { send, handled } = await listen(await start(), { key: (_payload, context) => context.getMessage().messageId });
    await send('a');
    await send('b');
    expect(handled).toEqual(['a']);
  });
}
