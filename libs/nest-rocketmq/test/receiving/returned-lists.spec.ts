import 'reflect-metadata';
import { Injectable, Logger, Module, UseInterceptors, type CallHandler } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  Ack,
  Idempotent,
  MemoryIdempotencyStore,
  Reject,
  Retry,
  RetryException,
  RocketMQListener,
  RocketMQModule,
  RocketMQTemplate,
} from '../../src/index.js';
import { RocketMQTesting } from '../../testing/index.js';

let testing: RocketMQTesting;
let listeners = 0;
beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
});
afterAll(() => testing.stop());

const unchanged: MethodDecorator = () => undefined;
const passing = UseInterceptors({ intercept: (_: unknown, next: CallHandler) => next.handle() });
const later = (value: unknown) => new Promise((resolve) => setImmediate(resolve, value));
const failing = () => later(0).then(() => Promise.reject(new Error('failed')));
const soon = { delayMs: 10 };

/** Starts a listener whose first call returns the result. */
async function start(decorator: MethodDecorator, options: object, result: () => unknown) {
  listeners += 1;
  const topic = `lists-${listeners}`;
  const calls = { count: 0 };
  @Injectable()
  class Worker {
    @decorator
    @RocketMQListener({ topic, group: topic, consumeFrom: 'first', retry: { backoff: [10] }, ...options })
    work() {
      calls.count += 1;
      return calls.count === 1 ? result() : undefined;
    }
  }
  const root = RocketMQModule.forRoot({ ...testing.connectionOptions, ensureTopics: 'create' });
  @Module({ imports: [root], providers: [Worker] })
  class App {}
  const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
  return { app, topic, calls, template: app.get(RocketMQTemplate) };
}

describe.each<[string, MethodDecorator, object]>([
  ['a plain listener', unchanged, {}],
  ['a listener with an interceptor', passing, {}],
  ['an idempotent listener', Idempotent({ store: new MemoryIdempotencyStore() }), {}],
  ['a batch listener', unchanged, { batch: { size: 2 } }],
])('%s', (_, decorator, options) => {
  it.each<[string, () => unknown, number, number]>([
    ['promises that resolve', () => [later(Ack)], 1, 0],
    ['a promise that rejects', () => Promise.resolve([later(1), failing()]), 2, 0],
    ['nested promises that reject', () => [[failing()]], 2, 0],
    ['a promise of Retry', () => [later(Retry(soon))], 2, 0],
    ['Reject', () => [Reject()], 1, 1],
    ['Retry among settled promises', () => Promise.allSettled([later(Retry(soon))]), 2, 0],
    ['a RetryException among settled promises', () => Promise.allSettled([Promise.reject(new RetryException('busy', soon))]), 2, 0],
    ['both Reject and Retry', () => [[Reject(), Retry(soon)]], 2, 0],
  ])('obeys a returned array with %s', async (__, result, callCount, deadLetterCount) => {
    const { app, topic, calls, template } = await start(decorator, options, result);
    await template.send(topic, 1);
    await testing.drain();
    await testing.advance(2000);
    await testing.drain();
    await app.close();
    expect([calls.count, (await testing.published(`%DLQ%${topic}`)).length]).toEqual([callCount, deadLetterCount]);
  });
});

it.each([unchanged, passing])('replies with the values of returned promises (%#)', async (decorator) => {
  const { app, topic, template } = await start(decorator, {}, () => [later(1), 2]);
  const reply = await template.sendAndReceive(topic, 1, { timeoutMs: 20_000 }).catch(String);
  await app.close();
  expect(reply).toEqual([1, 2]);
});
