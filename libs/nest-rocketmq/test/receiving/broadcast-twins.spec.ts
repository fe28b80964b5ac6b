// Two applications on one host that run the same broadcasting group.
import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { Idempotent, MemoryIdempotencyStore, RocketMQListener, RocketMQTemplate } from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { Arrivals } from '../kit/listening.js';

const store = new MemoryIdempotencyStore();
const apps: TestingModule[] = [];
let testing: RocketMQTesting;
let [topic, count] = ['', 0];

beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
});
beforeEach(() => testing.createTopic((topic = `prices-${(count += 1)}`)));
afterEach(async () => {
  for (const app of apps.splice(0)) await app.close();
});
afterAll(() => testing.stop());

async function start({ instanceName = 'DEFAULT', isIdempotent = true, autoStart = true } = {}) {
  const prices = new Arrivals<number>();
  const idempotent: MethodDecorator = isIdempotent ? Idempotent({ store }) : () => undefined;
  class Cache {
    @idempotent
    @RocketMQListener({ topic, group: topic, broadcasting: true, autoStart })
    update(price: number) {
      prices.add(price);
    }
  }
  const imports = [RocketMQTestingModule.forRoot({ testing, options: { client: { instanceName } } })];
  const app = await Test.createTestingModule({ imports, providers: [Cache] }).compile();
  app.useLogger(false);
  await app.init();
  apps.push(app);
  return { prices, send: (price: number) => app.get(RocketMQTemplate).send(topic, price) };
}

describe('a second application with a broadcasting listener', () => {
  it('fails to start if both are idempotent under one name, and leaves the first one running', async () => {
    const first = await start();
    await expect(start()).rejects.toThrow('its own client.instanceName');
    await first.send(1);
    await first.prices.atLeast(1);
    expect(first.prices.items).toEqual([1]);
  });

  it.each([
    ['has its own name', {}, { instanceName: 'second' }],
    ['is not idempotent', { isIdempotent: false }, { isIdempotent: false }],
    ['runs beside one whose listener has not started', { autoStart: false }, {}],
  ])('receives every message if it %s', async (_, ofFirst, ofSecond) => {
    await start(ofFirst);
    const { send, prices } = await start(ofSecond);
    for (const price of [1, 2, 3]) await send(price);
    await prices.atLeast(3);
    expect(prices.items.toSorted()).toEqual([1, 2, 3]);
  });

  it('starts when the first one ends soon afterwards, as in a reload', async () => {
    await start();
    const starting = start();
    await testing.advance(3000);
    await apps.pop()?.close();
    const { send, prices } = await starting;
    await send(1);
    await prices.atLeast(1);
    expect(prices.items).toEqual([1]);
  });
});
