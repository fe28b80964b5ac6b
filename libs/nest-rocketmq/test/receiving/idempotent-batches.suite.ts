// What an idempotent batch listener must do with every store that holds several keys at once.
import type { INestApplicationContext } from '@nestjs/common';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually } from 'rocketmq-core/internal/testing';
import {
  Ack,
  currentDelivery,
  Reject,
  RejectException,
  Retry,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  type IdempotentOptions,
  type RocketMQContext,
  type RuntimeListener,
} from '../../src/index.js';
import type { RocketMQTesting } from '../../testing/index.js';

export interface BatchScene {
  readonly app: INestApplicationContext;
  readonly testing: RocketMQTesting;
  /** A name that no other test uses. */
  readonly name: string;
  readonly store?: IdempotentOptions['store'];
  readonly write: (value: number) => unknown;
  /** The values whose writes have lasted, sorted. */
  readonly effects: () => Promise<number[]> | number[];
}

type Handler = (values: number[], context: RocketMQContext) => unknown;
type Options = Partial<RuntimeListener<never>>;

/** A topic with one queue, and a listener that gets all messages which were sent before it started in one batch. */
export async function batchListener(scene: BatchScene) {
  const topic = `batches-${scene.name}`;
  await scene.testing.createTopic(topic, 1);
  const [template, registry] = [scene.app.get(RocketMQTemplate), scene.app.get(RocketMQListenerRegistry)];
  const calls: number[][] = [];
  const register = (handler: Handler, { idempotent, ...options }: Options = {}) =>
    registry.register<number[]>({
      id: topic,
      topic,
      group: topic,
      consumeFrom: 'first',
      batch: { size: 32 },
      ...(options as object),
      idempotent: { store: scene.store, key: String, ...idempotent },
      handler: (values, context) => {
        calls.push(values);
        return handler(values, context);
      },
    });
  const writeAll = async (values: number[]) => {
    for (const value of values) await scene.write(value);
  };
  return {
    ...scene,
    topic,
    template,
    calls,
    register,
    writeAll,
    /** Sends the values, and lets a new listener handle them. */
    handle: async (values: readonly number[], handler: Handler = writeAll, options?: Options) => {
      if (values.length > 0) await template.sendBatch(topic, [...values]);
      await register(handler, options);
      await scene.testing.drain();
      await registry.unregister(topic);
    },
    deadLetters: async () => (await scene.testing.published<number>(`%DLQ%${topic}`)).map(({ payload }) => payload),
  };
}

const REFUSED = new RejectException('refused');
const refuse = (values: number[], bad: number) => {
  if (values.includes(bad)) throw REFUSED;
};

export function batchKeys(open: () => Promise<BatchScene>): void {
  it('leaves known keys and copies out of a batch, and gives the context the same messages', async () => {
    const { handle, writeAll, calls, effects, deadLetters } = await batchListener(await open());
    const inContext: unknown[] = [];
    await handle([1, 3]);
    await handle([1, 2, 3, 2, 4, 1, 5], (values, context) => {
      for (const one of [context, currentDelivery()]) inContext.push(one?.getMessages().map(({ body }) => Number(body)));
      return writeAll(values);
    });
    await handle([5, 4]);
    expect(calls).toEqual([
      [1, 3],
      [2, 4, 5],
    ]);
    expect(inContext).toEqual([calls[1], calls[1]]);
    expect([await effects(), await deadLetters()]).toEqual([[1, 2, 3, 4, 5], []]);
  });

  it('tells a copy from another message with the same id, and keeps the order', async () => {
    const { handle, template, topic, calls } = await batchListener(await open());
    const send = async (...messages: [string, number][]) => {
      for (const [id, value] of messages) await template.send(topic, value, { messageId: id.repeat(32) });
      await handle([], undefined, { orderly: true, idempotent: { key: undefined } });
    };
    await send(['A', 1], ['A', 1], ['B', 2], ['A', 3], ['C', 4]);
    await send(['D', 5], ['B', 6], ['C', 4], ['E', 7], ['F', 8]);
    expect(calls).toEqual([[1, 2], [3], [4], [5], [6], [7, 8]]);
  });

  it('shares its keys with a listener for single messages', async () => {
    const { handle, write, effects } = await batchListener(await open());
    const single = (values: number[]) => handle(values, (value) => write(value as never), { batch: undefined });
    await single([1, 2]);
    await handle([2, 3, 4]);
    await single([4, 5]);
    expect(await effects()).toEqual([1, 2, 3, 4, 5]);
  });
}

export function batchFailures(open: () => Promise<BatchScene>): void {
  it.each<[string, Options]>([
    ['by queue', {}],
    ['by message', { loadBalancing: 'message' }],
    ['in order', { orderly: true }],
  ])('uses no attempt of the neighbours of a message that makes the handler throw (%s)', async (_mode, options) => {
    const { handle, writeAll, calls, effects, deadLetters } = await batchListener(await open());
    await handle([1, 2, 3, 4], (values) => (refuse(values, 2), writeAll(values)), { maxReconsumeTimes: 0, ...options });
    expect(calls).toEqual([[1, 2, 3, 4], [1], [2], [3], [4]]);
    expect([await effects(), await deadLetters()]).toEqual([[1, 3, 4], [2]]);
  });

  it('leaves out the known keys of a broadcast, and keeps the neighbours of a message that makes the handler throw', async () => {
    const { register, template, topic, writeAll, calls, effects, app } = await batchListener(await open());
    const localOffsetStoreDir = mkdtempSync(join(tmpdir(), 'offsets-'));
    try {
      await template.sendBatch(topic, [1, 2, 1]);
      const options = { broadcasting: true, concurrency: 1, maxReconsumeTimes: 0, consumer: { localOffsetStoreDir } };
      await register((values) => (refuse(values, 4), writeAll(values)), options);
      await eventually(async () => (await effects()).length === 2);
      await template.sendBatch(topic, [2, 3, 4, 5]);
      await eventually(async () => (await effects()).includes(5));
      expect(calls).toEqual([[1, 2], [3, 4, 5], [3], [4], [5]]);
      expect(await effects()).toEqual([1, 2, 3, 5]);
    } finally {
      await app.get(RocketMQListenerRegistry).unregister(topic);
      rmSync(localOffsetStoreDir, { recursive: true });
    }
  });

  it('gives the room of known, rejected and redelivered messages back to the rate limit', async () => {
    const { handle, writeAll, effects, deadLetters } = await batchListener(await open());
    await handle([1, 2, 3]);
    const handler = (values: number[]) => (refuse(values, 5), writeAll(values));
    await handle([1, 2, 3, 4, 5, 6, 7, 7, 8], handler, { rateLimit: { messages: 3, perMs: 20 } });
    expect([await effects(), await deadLetters()]).toEqual([[1, 2, 3, 4, 6, 7, 8], [5]]);
  });

  it('fails only the message whose key function throws, and handles messages without a key each time', async () => {
    const { handle, calls, effects, deadLetters } = await batchListener(await open());
    const key = (value: number, context: RocketMQContext) => (
      refuse([value], 3),
      value === 0 ? null : context.getMessage().body.toString()
    );
    await handle([0, 1, 0, 3, 4, 1], undefined, { idempotent: { key } });
    expect(calls).toEqual([[0, 1, 0], [4]]);
    expect([await effects(), await deadLetters()]).toEqual([[0, 0, 1, 4], [3]]);
  });

  it('lets no message overtake a failing one in an ordered queue, or become a dead letter with it', async () => {
    const { handle, writeAll, calls, deadLetters } = await batchListener(await open());
    const handler = (values: number[]) => (values.includes(2) ? Promise.reject(new Error('failed')) : writeAll(values));
    await handle([1, 2, 3], handler, { orderly: true, maxReconsumeTimes: 2, retry: { backoff: [10] } });
    await eventually(() => calls.flat().at(-1) === 3);
    expect([calls, await deadLetters()]).toEqual([[[1, 2, 3], [1], [2], [2], [2], [3]], [2]]);
  });
}

/** For stores whose transaction undoes `write`. */
export function batchTransactions(open: () => Promise<BatchScene>): void {
  it('rolls back what a failed batch has written before it handles its messages again', async () => {
    const { handle, writeAll, effects, deadLetters } = await batchListener(await open());
    await handle([1, 2, 3], (values) => writeAll(values).then(() => refuse(values, 2)));
    expect([await effects(), await deadLetters()]).toEqual([[1, 3], [2]]);
  });

  it.each([false, true])(
    'keeps no write for a message that the handler refuses after it has written for all (orderly: %s)',
    async (orderly) => {
      const { handle, register, template, topic, testing, writeAll, calls, effects, deadLetters } = await batchListener(await open());
      const retries = Array.from({ length: 2 }, () => Retry({ delayMs: 10 }));
      const outcomeOf = (value: number) => (value === 3 ? Reject() : ((value === 4 ? retries.pop() : undefined) ?? Ack));
      await handle([1]);
      await template.sendBatch(topic, [1, 2, 3, 4, 5]);
      await register((values) => writeAll(values).then(() => values.map(outcomeOf)), { orderly });
      await eventually(async () => (await effects()).length >= 4);
      await testing.drain();
      expect(calls.slice(1).map(String)).toEqual(['2,3,4,5', '2', '3', '4', ...(orderly ? ['4', '5'] : ['5', '4'])]);
      expect([await effects(), await deadLetters()]).toEqual([[1, 2, 4, 5], [3]]);
    },
  );

  it('rejects only the bad message when the handler returns its outcomes in another order', async () => {
    const { handle, writeAll, effects, deadLetters } = await batchListener(await open());
    const handler = (values: number[]) => writeAll(values).then(() => values.toReversed().map((value) => (value === 2 ? Reject() : Ack)));
    await handle([1, 2, 3, 4, 5, 6], handler, { maxReconsumeTimes: 0 });
    expect([await effects(), await deadLetters()]).toEqual([[1, 3, 4, 5, 6], [2]]);
  });

  it('applies one outcome for the whole batch without calling the handler again', async () => {
    const { handle, writeAll, calls, effects, deadLetters } = await batchListener(await open());
    await handle([1, 2], (values) => writeAll(values).then(() => Reject()));
    expect([calls, await effects(), (await deadLetters()).sort()]).toEqual([[[1, 2]], [], [1, 2]]);
  });
}

/** For stores without a transaction. */
export function batchLeases(open: () => Promise<BatchScene>): void {
  it('stores the keys of the messages that the handler consumes, and frees the others', async () => {
    const { handle, calls, deadLetters } = await batchListener(await open());
    await handle([1]);
    await handle([1, 2, 3, 4], () => [Ack, Reject(), Ack]);
    await handle([2, 3, 4]);
    expect([calls, await deadLetters()]).toEqual([[[1], [2, 3, 4], [3]], [3]]);
  });
}
