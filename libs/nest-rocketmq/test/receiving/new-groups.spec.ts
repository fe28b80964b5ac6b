import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { eventually } from 'rocketmq-core/internal/testing';
import { RocketMQListener, RocketMQModule, RocketMQTemplate, type RocketMQListenerOptions } from '../../src/index.js';
import { RocketMQTesting } from '../../testing/index.js';
import { Arrivals } from '../kit/listening.js';

let testing: RocketMQTesting;
let warnings: string[];
const apps: TestingModule[] = [];

beforeAll(async () => {
  Logger.overrideLogger(false);
  // With this ratio, the broker behaves as it does once its log has outgrown the memory.
  testing = await RocketMQTesting.start({ broker: { accessMessageInMemoryMaxRatio: 0 } });
});
beforeEach(() => void (warnings = []));
afterEach(() => Promise.all(apps.splice(0).map((app) => app.close())));
afterAll(() => testing.stop());

async function start(listener?: RocketMQListenerOptions) {
  const seen = new Arrivals<string>();
  class Shipping {
    @RocketMQListener(listener ?? {})
    ship(order: string) {
      seen.add(order);
    }
  }
  const logger = { log: () => undefined, error: () => undefined, warn: (text: unknown) => void warnings.push(String(text)) };
  const imports = [RocketMQModule.forRoot({ ...testing.connectionOptions, ensureTopics: 'off' })];
  const app = await Test.createTestingModule({ imports, providers: listener === undefined ? [] : [Shipping] })
    .setLogger(logger)
    .compile();
  apps.push(await app.init());
  return { seen, send: (topic: string, order: string) => app.get(RocketMQTemplate).send(topic, order, { shardingKey: 'one' }) };
}

it.each<[string, Partial<RocketMQListenerOptions>, string[]]>([
  ['default', {}, ['early', 'late']],
  ['last', { consumeFrom: 'last' }, ['late']],
  ['broadcast', { broadcasting: true }, ['late']],
])('starts a listener that is younger than its topic (%s)', async (topic, options, expected) => {
  await (await start()).send(topic, 'early');
  const { seen, send } = await start({ topic, group: topic, concurrency: 1, ...options });
  await send(topic, 'late');
  expect(await seen.atLeast(expected.length)).toEqual(expected);
});

it('warns only about a topic that no send has created within a minute', async () => {
  const { seen, send } = await start({ topic: 'orders', group: 'shipping' });
  await send('orders', 'o1');
  await seen.atLeast(1);
  await start({ topic: 'odrers', group: 'billing' });
  expect(warnings).toEqual([]);
  await testing.advance(60_000);
  await eventually(() => warnings.length > 0);
  expect(warnings).toEqual([expect.stringContaining('the topic odrers does not exist yet')]);
});
