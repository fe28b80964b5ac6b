import 'reflect-metadata';
import { UseInterceptors, type NestInterceptor } from '@nestjs/common';
import { Test, type TestingModule } from '@nestjs/testing';
import { map } from 'rxjs';
import { Idempotent, Reject, Retry, RocketMQListener, RocketMQTemplate, type RocketMQListenerOptions } from '../../src/index.js';
import { currentDelivery } from '../../src/listener/delivery-scope.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';

let app: TestingModule;
let warnings: string[];
afterEach(() => app.close());

const wrapping: NestInterceptor = { intercept: (_, next) => next.handle().pipe(map((data: unknown) => ({ data }))) };
const decorators = { plain: UseInterceptors(), wrapped: UseInterceptors(wrapping), idempotent: Idempotent() };

async function start(decorator: MethodDecorator, options: Partial<RocketMQListenerOptions>, handle: (payload: never) => unknown) {
  class Billing {
    @decorator
    @RocketMQListener({ topic: 'orders', group: 'billing', ...options })
    bill(payload: unknown) {
      return handle(payload as never);
    }
  }
  warnings = [];
  const logger = { log: () => undefined, error: () => undefined, warn: (text: unknown) => void warnings.push(String(text)) };
  const imports = [RocketMQTestingModule.forRoot({ standInDatabase: true })];
  app = await Test.createTestingModule({ imports, providers: [Billing] })
    .setLogger(logger)
    .compile();
  await app.init();
  return app.get(RocketMQTemplate);
}

/** Lets the first retries happen. @returns the payloads of the dead letters */
async function settle(): Promise<unknown[]> {
  const testing = app.get(RocketMQTesting);
  await testing.drain();
  await testing.advance(15_000);
  await testing.drain();
  return (await testing.published('%DLQ%billing')).map(({ payload }) => payload).sort();
}

const successWarnings = () => warnings.flatMap((text) => /returned (.*), which counts as a success/.exec(text)?.[1] ?? []);

describe.each(Object.entries(decorators))("a %s listener that returns a result of the client's or Java's listeners", (_, decorator) => {
  const results: Record<string, unknown> = {
    retry: { retry: true },
    delayed: { retry: true, delayMs: 5 },
    java: 'RECONSUME_LATER',
    copiedRetry: JSON.parse(JSON.stringify(Retry())),
    deadLetter: { deadLetter: true, reason: 'no such account' },
    copiedReject: JSON.parse(JSON.stringify(Reject())),
    success: { retry: false },
    savedJob: { id: 7, retry: true },
    savedVote: { id: 7, kind: 'reject' },
  };

  it.each([false, true])('fails the delivery, unless the result is its own data (batch: %s)', async (isBatch) => {
    const calls = new Map<string, number>();
    const handle = (name: string) => (calls.set(name, (calls.get(name) ?? 0) + 1).get(name) === 1 ? results[name] : undefined);
    const template = await (isBatch
      ? start(decorator, { batch: { size: 1 } }, (names: string[]) => names.map(handle))
      : start(decorator, {}, handle));
    await template.sendBatch('orders', Object.keys(results));
    expect(await settle()).toEqual(['copiedReject', 'deadLetter']);
    expect([...calls.keys()].filter((name) => calls.get(name) === 2).sort()).toEqual(['copiedRetry', 'delayed', 'java', 'retry']);
    expect(successWarnings()).toEqual(['an object with retry: true and other fields']);
  });

  it.each<[string, (names: string[]) => unknown, string[]]>([
    ['one result', () => ({ retry: true }), ['a', 'b', 'c']],
    ['a list that also has outcomes', (names) => names.map((name) => ({ a: Retry(), b: { retry: true } })[name]), ['a', 'b']],
    ['ackIndex', (names) => ({ ackIndex: names.indexOf('a') }), ['b', 'c']],
  ])('has the messages of a batch redelivered for %s', async (__, resultOf, expected) => {
    const retried = new Set<string>();
    const template = await start(decorator, { batch: { size: 3, waitMs: 1000 } }, (names: string[]) => {
      const messages = currentDelivery()?.getMessages() ?? [];
      if (messages.every(({ reconsumeTimes }) => reconsumeTimes === 0)) return resultOf(names);
      for (const name of names) retried.add(name);
      return undefined;
    });
    await template.sendBatch('orders', ['a', 'b', 'c'], { shardingKey: 'one' });
    expect(await settle()).toEqual([]);
    expect([[...retried].sort(), successWarnings()]).toEqual([expected, []]);
  });
});

it('sends such a result as the reply to a request', async () => {
  const template = await start(decorators.plain, {}, () => ({ retry: true }));
  expect(await template.sendAndReceive('orders', 1)).toEqual({ retry: true });
  expect([await settle(), warnings]).toEqual([[], []]);
});

it('delays the retry by the backoff of the policy, unless the result has a delay', async () => {
  const template = await start(decorators.plain, { retry: { backoff: [120_000] } }, (result: object) => result);
  await template.sendBatch('orders', [{ retry: true }, { retry: true, delayMs: 180_000 }]);
  await app.get(RocketMQTesting).drain();
  expect(warnings.flatMap((text) => /redelivered in (\d+ \w+)/.exec(text)?.[1] ?? []).sort()).toEqual(['2 min', '3 min']);
});
