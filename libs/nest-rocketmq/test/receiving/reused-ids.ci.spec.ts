import 'reflect-metadata';
import { Logger, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventually, FakeClock } from 'rocketmq-core/internal/testing';
import {
  MemoryIdempotencyStore,
  RocketMQConnection,
  RocketMQDeadLetters,
  RocketMQListenerRegistry,
  Reject,
  type IdempotencyStore,
  type RocketMQConnectionOptions,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { reusedIds } from './reused-ids.suite.js';

const messageId = '7F00000100062D38EDFD5F81D3110000';
const apps: INestApplicationContext[] = [];
let testing: RocketMQTesting;
let topics = 0;

beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
});
afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));
afterAll(() => testing.stop());

async function application(options?: RocketMQConnectionOptions) {
  const imports = [RocketMQTestingModule.forRoot({ testing, options })];
  const app = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: false, abortOnError: false });
  apps.push(app);
  return app;
}

async function scene(store: IdempotencyStore) {
  const topic = `reused-${(topics += 1)}`;
  await testing.createTopic(topic);
  return { testing, store, topic, app: await application() };
}

describe('a reused id in MemoryIdempotencyStore', () => {
  reusedIds(() => scene(new MemoryIdempotencyStore()));

  it('keeps the first key for as long as a later message with its id is remembered', async () => {
    const clock = new FakeClock();
    const store = new MemoryIdempotencyStore({ clock });
    const entry = (fingerprint: string) => ({ group: 'g', key: 'id', ttlMs: 1000, leaseMs: 1000, fingerprint });
    await store.run(entry('a'), () => Promise.resolve());
    await clock.advance(900);
    expect(await store.fingerprintOf(entry('b'))).toBe('a');
    await clock.advance(900);
    expect(await store.run(entry('b'), () => Promise.resolve())).toBe('done');
  });

  it.each([
    ['group', 'queue'],
    ['group', 'message'],
    ['topic', 'queue'],
  ] as const)(
    'skips a dead letter that is resent to the %s after a copy of it was handled (loadBalancing: %s)',
    async (to, loadBalancing) => {
      const { app, store, topic } = await scene(new MemoryIdempotencyStore());
      let calls = 0;
      const handler = () => ((calls += 1) === 1 ? Reject('not yet') : undefined);
      await app
        .get(RocketMQListenerRegistry)
        .register({ id: topic, topic, group: topic, consumeFrom: 'first', loadBalancing, idempotent: { store }, handler });
      const warnings: unknown[] = [];
      Logger.overrideLogger({ log: () => undefined, error: () => undefined, warn: (text: unknown) => warnings.push(text) });
      const producer = await app.get(RocketMQConnection).producer();
      const message = { topic, body: JSON.stringify('x'.repeat(10_000)), tags: 'paid', keys: ['a', 'b'], properties: { region: 'eu' } };
      for (let copy = 0; copy < 2; copy++) {
        await producer.send(message, { messageId, shardingKey: 'one' });
        await testing.drain();
      }
      expect(await app.get(RocketMQDeadLetters).redrive(topic, { to })).toMatchObject({ redriven: 1 });
      await testing.drain();
      expect(calls).toBe(2);
      expect(JSON.stringify(warnings)).not.toContain('was skipped');
    },
  );
});

describe('a reused id in a store without fingerprintOf', () =>
  reusedIds(() => {
    const [done, running] = [new Set<string>(), new Map<string, Promise<unknown>>()];
    // Like a database, it lets a delivery wait for the earlier ones with its key.
    const run: IdempotencyStore['run'] = ({ group, key }, work) => {
      const id = `${group} ${key}`;
      const next = async () => (done.has(id) ? 'done' : work().then(() => (done.add(id), 'ran' as const)));
      const result = (running.get(id) ?? Promise.resolve()).then(next, next);
      running.set(id, result);
      return result;
    };
    return scene({ run });
  }));

describe('an idempotent broadcasting listener', () => {
  let localOffsetStoreDir: string;
  beforeEach(() => void (localOffsetStoreDir = mkdtempSync(join(tmpdir(), 'offsets-'))));
  afterEach(async () => {
    await Promise.all(apps.splice(0).map((app) => app.close()));
    Logger.overrideLogger(false);
    rmSync(localOffsetStoreDir, { recursive: true });
  });

  async function member({ topic, store }: { topic: string; store: IdempotencyStore }, instanceName: string) {
    const [app, got] = [await application({ client: { instanceName } }), [] as number[]];
    await app.get(RocketMQListenerRegistry).register<number>({
      id: topic,
      topic,
      group: topic,
      broadcasting: true,
      consumeFrom: 'first',
      concurrency: 1,
      consumer: { localOffsetStoreDir },
      idempotent: { store, key: (price: number) => price },
      handler: (price) => void got.push(price),
    });
    return { app, got };
  }

  it('handles each message once in every process that shares the store, also after a restart', async () => {
    const shared = await scene(new MemoryIdempotencyStore());
    const producer = await shared.app.get(RocketMQConnection).producer();
    const send = async (...prices: number[]) => {
      for (const price of prices) await producer.send({ topic: shared.topic, body: String(price) }, { shardingKey: 'one' });
    };
    const [first, second] = [await member(shared, 'first'), await member(shared, 'second')];
    await send(1, 1, 2);
    await eventually(() => first.got.includes(2) && second.got.includes(2));
    expect([first.got, second.got]).toEqual([
      [1, 2],
      [1, 2],
    ]);

    await first.app.close();
    const restarted = await member(shared, 'first');
    const warnings: string[] = [];
    Logger.overrideLogger({ log: () => undefined, error: () => undefined, warn: (text: unknown) => warnings.push(JSON.stringify(text)) });
    await send(2, 3);
    await eventually(() => restarted.got.includes(3));
    expect(restarted.got).toEqual([3]);
    expect(warnings).toEqual([]);
  });
});
