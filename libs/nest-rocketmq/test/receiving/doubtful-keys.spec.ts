// Messages that share an idempotency key without being duplicates, and duplicates that lack their key.
import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import {
  MemoryIdempotencyStore,
  RocketMQConnection,
  RocketMQDatabase,
  RocketMQDeadLetters,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  type IdempotentOptions,
  type RocketMQConnectionOptions,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';

interface Order {
  readonly id?: number;
  readonly round?: number;
}

interface Part {
  readonly body?: string;
  readonly tags?: string;
  readonly keys?: string;
  readonly properties?: Readonly<Record<string, string>>;
}

const ID = '7F00000100062D38EDFD5F81D3110000';
const byId = ({ id }: Order) => id;
const byOrder = ({ id }: Order) => `order-${id}`;
const apps: TestingModule[] = [];
let testing: RocketMQTesting;
let [topic, count] = ['', 0];

beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
});
beforeEach(() => testing.createTopic((topic = `orders-${(count += 1)}`)));
afterEach(async () => {
  for (const app of apps.splice(0)) await app.close();
  Logger.overrideLogger(false);
});
afterAll(() => testing.stop());

async function start(options: RocketMQConnectionOptions = {}) {
  const [handled, warnings, logs] = [[] as Order[], [] as string[], [] as string[]];
  const app = await Test.createTestingModule({
    imports: [RocketMQTestingModule.forRoot({ testing, standInDatabase: true, options })],
  }).compile();
  apps.push(await app.init());
  const warn = (text: string) => warnings.push(text);
  app.useLogger({ log: (text: string) => logs.push(text), warn, error: warn });
  const template = app.get(RocketMQTemplate);
  const listen = (idempotent: IdempotentOptions, then?: (order: Order) => unknown, more: object = {}) =>
    app.get(RocketMQListenerRegistry).register<Order>({
      id: 'billing',
      topic,
      group: topic,
      consumeFrom: 'first',
      idempotent,
      handler: async (order) => {
        handled.push(order);
        await then?.(order);
      },
      ...more,
    });
  const send = async (orders: readonly object[], messageId?: string) => {
    for (const order of orders) {
      await template.send(topic, order, messageId === undefined ? {} : { messageId });
      await testing.drain();
    }
  };
  const letters = async () => (await app.get(RocketMQDeadLetters).peek(topic)).letters;
  return { app, template, handled, warnings, logs, listen, send, letters };
}

describe('a key function', () => {
  it.each<[string, (order: Order) => string | number]>([
    ['-', ({ id, round }) => [id, round].join('-')],
    ['V1bNaNx7', () => 'V1bNaNx7'],
  ])('is reported once if it gives different messages the key %s', async (text, key) => {
    const { listen, send, warnings } = await start();
    await listen({ key });
    await send([{ order_id: 1 }, { order_id: 2 }, { order_id: 3 }]);
    expect(warnings).toEqual([expect.stringMatching(`^billing skipped .* key "${text}", but its content differs.*before any pipe`)]);
  });

  it.each<[string, IdempotentOptions, object]>([
    ['order-undefined', { key: byOrder }, {}],
    ['order-undefined', { key: byOrder, transaction: false }, { orderly: true }],
    ['order_null', { key: ({ id }: Order) => `order_${id ?? null}` }, {}],
    ['NaN', { key: ({ id }: Order) => Number(id) }, { batch: { size: 4 } }],
  ])('turns other messages with the key %s into dead letters, and skips a copy', async (text, idempotent, more) => {
    const { listen, template, handled, letters } = await start();
    for (const id of [1, 2, 1, 3]) await template.send(topic, { order_id: id }, { shardingKey: 'one' });
    await listen(idempotent, undefined, { concurrency: 1, ...more });
    await testing.drain();
    const reason = expect.stringMatching(`key "${text}" seems to contain a missing value.*other content.*before any pipe`) as unknown;
    expect(handled.flat()).toEqual([{ order_id: 1 }]);
    expect(await letters()).toMatchObject([2, 3].map((id) => ({ payload: { order_id: id }, reason })));
  });

  it('has the content of a key with a missing value compared after a restart', async () => {
    const idempotent = { store: new MemoryIdempotencyStore(), key: byOrder };
    const first = await start();
    await first.listen(idempotent);
    await first.send([{ order_id: 1 }]);
    await apps.pop()?.close();
    const second = await start();
    await second.listen(idempotent);
    await second.send([{ order_id: 2 }, { order_id: 1 }]);
    expect([second.handled, await second.letters()]).toMatchObject([[], [{ payload: { order_id: 2 } }]]);
  });

  it('makes a dead letter if a key with a missing value was stored without its content', async () => {
    const store = new MemoryIdempotencyStore();
    await store.run({ group: topic, key: 'order-undefined', ttlMs: 60_000, leaseMs: 60_000 }, () => Promise.resolve());
    const { listen, send, letters } = await start();
    await listen({ store, key: byOrder });
    await send([{ order_id: 1 }]);
    expect((await letters()).map(({ reason }) => reason)).toEqual([expect.stringContaining('whose content is not known')]);
  });

  it('causes no advice for an ordinary duplicate, even if the key has an optional part', async () => {
    const { listen, send, handled, warnings, logs } = await start();
    await listen({ key: ({ id, round }: Order) => `${id}-${round}` });
    await send([{ id: 1 }, { id: 1 }]);
    expect([handled, warnings]).toEqual([[{ id: 1 }], []]);
    expect(logs.filter((text) => text.includes('skipped'))).toEqual([expect.not.stringContaining('revision')]);
  });

  it.each([
    ['is replaced by the message id', undefined, [2, 1]],
    ['turns the check off', null, [3, 0]],
  ])('%s if it returns %s', async (_, key, counts) => {
    const { listen, send, handled, warnings } = await start();
    await listen({ key: () => key });
    await send([{}, {}], ID);
    await send([{}]);
    expect([handled.length, warnings.length]).toEqual(counts);
  });

  it('is told to return null if it returns undefined to turn the check off', async () => {
    const { listen, send, warnings } = await start();
    await listen({ key: byId });
    await send([{}]);
    expect(warnings).toEqual([expect.stringMatching(/billing returned undefined .* no duplicate check.*\?\? null/)]);
  });

  it('causes no warning that the application has silenced', async () => {
    const { listen, send, warnings } = await start({
      silencedWarnings: ['doubtful-duplicate', 'missing-idempotency-key'],
    });
    await listen({ key: byId });
    await send([{}, { id: 1 }, { id: 1, round: 2 }]);
    expect(warnings).toEqual([]);
  });

  it('decides alone, even with a missing value, if the application has silenced the doubt', async () => {
    const { listen, send, handled, warnings, letters } = await start({ silencedWarnings: ['doubtful-duplicate'] });
    await listen({ key: byOrder });
    await send([{ order_id: 1 }, { order_id: 2 }]);
    expect([handled.length, warnings, await letters()]).toEqual([1, [], []]);
  });
});

describe('a listener that reschedules itself', () => {
  it('is reported by the process that skips the next round after a restart', async () => {
    const idempotent = { store: new MemoryIdempotencyStore(), key: byId };
    const first = await start();
    await first.listen(idempotent, (order) => first.template.send(topic, order, { delayMs: 60_000 }));
    await first.send([{ id: 7 }]);
    await apps.pop()?.close();
    const second = await start();
    await second.listen(idempotent);
    await testing.advance(62_000);
    await testing.drain();
    expect(second.warnings).toEqual([expect.stringMatching(/^billing .* key "7".*reschedules/)]);
  });

  it('is reported if the message returns through another listener', async () => {
    const { listen, send, template, warnings } = await start();
    await testing.createTopic('detour');
    await listen({ key: byId }, (order) => template.send('detour', order));
    await listen({}, (order) => template.send(topic, order), { id: 'detour', topic: 'detour', group: 'detour' });
    await send([{ id: 7 }]);
    expect(warnings).toEqual([expect.stringContaining('reschedules')]);
  });

  it('runs each round without a warning if the key contains the round', async () => {
    const { listen, send, template, handled, warnings } = await start();
    await listen(
      { key: ({ id, round }: Order) => `${id}/${round}` },
      ({ id, round = 0 }) => round < 3 && template.send(topic, { id, round: round + 1 }),
    );
    await send([{ id: 7, round: 1 }]);
    expect([handled.length, warnings]).toEqual([3, []]);
  });
});

describe('an outbox message that another service splits, keeping its id and its properties', () => {
  const lines = [0, 1, 2, 1, 2].map((id) => ({ body: JSON.stringify({ id }) }));
  const unchecked = { NEST_OUTBOX_STABLE: 'true' };

  async function split(overrides: object, parts: readonly Part[] = lines, idempotent: IdempotentOptions = {}) {
    const service = await start();
    const { app, template } = service;
    await app.get(RocketMQDatabase).transaction(() => template.send(topic, { id: 0 }, { keys: ['a', 'b'] }));
    const { messageId, keys, properties: all } = await testing.waitFor(topic);
    const properties = { ...Object.fromEntries([...all].filter(([name]) => name.startsWith('NEST_'))), ...overrides };
    const producer = await app.get(RocketMQConnection).producer();
    await service.listen(idempotent);
    for (const part of parts) {
      await testing.drain();
      await producer.send({ topic, keys, body: '{"id":0}', ...part, properties: { ...properties, ...part.properties } }, { messageId });
    }
    await testing.drain();
    return service;
  }

  it('has each of its parts handled once, even on the same topic', async () => {
    expect((await split({})).handled.map(byId).sort()).toEqual([0, 1, 2]);
  });

  it.each<[string, object, Part[]]>([
    ['tags', {}, [{ tags: 'line' }, { tags: 'line' }, {}]],
    ['tags, without a checksum', unchecked, [{ tags: 'line' }, {}]],
    ['keys', {}, [{ keys: 'c' }, { keys: 'c' }, {}]],
  ])('has each part handled once, and no copy doubted, if they differ only in their %s', async (_, overrides, parts) => {
    const { handled, warnings } = await split(overrides, parts);
    expect([handled.length, warnings.filter((text) => text.includes('skipped'))]).toEqual([2, []]);
  });

  it.each<[string, Parameters<typeof split>]>([
    ['properties', [{}, [{ properties: { line: '1' } }]]],
    ['properties from another part', [{}, ['1', '2'].map((line) => ({ body: '{}', properties: { line } }))]],
    ['keys, without a checksum', [unchecked, [{ keys: 'c' }]]],
    ['tag, which the key function ignores', [{}, [{ tags: 'line' }], { key: byId }]],
  ])('is reported if a skipped part differs only in its %s', async (_, scene) => {
    expect((await split(...scene)).warnings.filter((text) => text.includes('doubtful-duplicate'))).toHaveLength(1);
  });

  it('is reported if it was stored without a checksum', async () => {
    expect((await split(unchecked)).warnings).toEqual([expect.stringContaining('its content differs')]);
  });
});
