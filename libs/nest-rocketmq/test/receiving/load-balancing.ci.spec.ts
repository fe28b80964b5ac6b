import 'reflect-metadata';
import { jest } from '@jest/globals';
import { type INestApplicationContext, Injectable, Logger, Module, type Provider } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Payload } from '@nestjs/microservices';
import { eventually } from 'rocketmq-core/internal/testing';
import {
  DeadLetterListener,
  Idempotent,
  MemoryIdempotencyStore,
  MessageAttempt,
  MessageSignal,
  OrderlyListener,
  Reject,
  Retry,
  RocketMQDeadLetters,
  RocketMQListener,
  RocketMQListenerRegistry,
  RocketMQTemplate,
  type RocketMQListenerOptions,
} from '../../src/index.js';
import { RocketMQTesting, RocketMQTestingModule } from '../../testing/index.js';
import { Arrivals, signal } from '../kit/listening.js';

const jobs = { topic: 'jobs', group: 'render', loadBalancing: 'message', consumeFrom: 'first' } as const;

describe("listeners with loadBalancing: 'message'", () => {
  let testing: RocketMQTesting;
  let apps: INestApplicationContext[];
  let calls: Arrivals<string>;

  beforeEach(async () => {
    Logger.overrideLogger(false);
    testing = await RocketMQTesting.start({ topics: ['jobs'] });
    apps = [];
    calls = new Arrivals();
  });

  afterEach(async () => {
    jest.restoreAllMocks();
    for (const app of apps) await app.close();
    await testing.stop();
  });

  async function start(...providers: Provider[]) {
    @Module({ imports: [RocketMQTestingModule.forRoot({ testing })], providers })
    class App {}
    const app = await NestFactory.createApplicationContext(App, { logger: false, abortOnError: false });
    apps.push(app);
    return { app, template: app.get(RocketMQTemplate), registry: app.get(RocketMQListenerRegistry) };
  }

  /** A listener that notes `payload attempt` for each call. */
  function listener(
    options: RocketMQListenerOptions,
    handle: (job: string, attempt: number, aborting: AbortSignal) => unknown = () => undefined,
  ) {
    @Injectable()
    class Jobs {
      @RocketMQListener({ ...jobs, ...options })
      take(@Payload() job: string, @MessageAttempt() attempt: number, @MessageSignal() aborting: AbortSignal) {
        calls.add(`${job} ${attempt}`);
        return handle(job, attempt, aborting);
      }
    }
    return Jobs;
  }

  it('retries on the clock of the test, makes dead letters, and gets them again when they are resent', async () => {
    const outcome = (job: string, attempt: number) => {
      if (job === 'rejected' && calls.items.length < 5) return Reject('no such order');
      if (job === 'flaky' && attempt === 1) throw new Error('not yet');
      return job === 'flaky' && attempt === 2 ? Retry({ delayMs: 60_000 }) : undefined;
    };
    const { app, template, registry } = await start(listener({}, outcome));
    for (const job of ['flaky', 'rejected']) await template.send('jobs', job);
    await testing.drain();
    expect([...calls.items].sort()).toEqual(['flaky 1', 'rejected 1']);
    await testing.advance(11_000);
    await calls.atLeast(3);
    await testing.drain();
    expect(calls.items.slice(2)).toEqual(['flaky 2']);
    await eventually(async () => (await registry.lag('render')) === 1);
    await testing.advance(61_000);
    expect((await calls.atLeast(4))[3]).toBe('flaky 3');
    await app.get(RocketMQDeadLetters).redrive('render');
    expect((await calls.atLeast(5))[4]).toBe('rejected 1');
    await testing.rebalance('render');
    await testing.drain();
    await eventually(async () => (await registry.lag('render')) === 0);
  });

  it('keeps the message of a running handler while the clock of the test moves on, and drains only after it', async () => {
    const end = signal();
    const ended = signal<boolean>();
    const slow = async (_job: string, _attempt: number, aborting: AbortSignal) => {
      await end.fired;
      ended.fire(aborting.aborted);
    };
    const { template } = await start(listener({}, slow));
    await template.send('jobs', 'long');
    await calls.atLeast(1);
    await testing.advance(100_000);
    await expect(testing.drain({ timeoutMs: 50 })).rejects.toThrow('render: jobs (1)');
    end.fire();
    expect(await ended.fired).toBe(false);
    await testing.drain();
    expect(calls.items).toEqual(['long 1']);
  });

  it('gives work to more processes than the topic has queues, and none to a paused one', async () => {
    await testing.createTopic('jobs', 1);
    const together = () => calls.atLeast(3).then(() => undefined);
    const paused = await start(listener({}, () => Reject('paused')));
    await paused.registry.pause('render');
    for (let count = 0; count < 3; count += 1) await start(listener({ concurrency: 1 }, together));
    for (const job of ['a', 'b', 'c']) await paused.template.send('jobs', job);
    await calls.atLeast(3);
    await testing.drain();
    expect([...calls.items].sort()).toEqual(['a 1', 'b 1', 'c 1']);
    expect(await testing.published('%DLQ%render')).toEqual([]);
  });

  it('serves ordered, idempotent and batch listeners', async () => {
    const steps = new Arrivals<number>();
    const batches = new Arrivals<readonly number[]>();
    @Injectable()
    class Listeners {
      @Idempotent({ store: MemoryIdempotencyStore, key: (step: number) => String(step) })
      @OrderlyListener({ ...jobs, group: 'steps' })
      step(@Payload() step: number, @MessageAttempt() attempt: number) {
        if (step === 2 && attempt === 1) return Retry({ delayMs: 10 });
        return steps.add(step);
      }
      @RocketMQListener({ ...jobs, group: 'batches', batch: { size: 4, waitMs: 600_000 } })
      batch(@Payload() batch: number[]) {
        batches.add(batch);
      }
    }
    const { template } = await start(Listeners, { provide: MemoryIdempotencyStore, useValue: new MemoryIdempotencyStore() });
    for (const step of [1, 2, 1, 3]) await template.send('jobs', step, { shardingKey: 'one' });
    await testing.drain();
    expect([steps.items, batches.items]).toEqual([[1, 2, 3], [[1, 2, 1, 3]]]);
  });

  it('goes on under the next master', async () => {
    await testing.stop();
    testing = await RocketMQTesting.start({ replicas: 3, topics: ['jobs'] });
    const { template } = await start(
      listener({ invisibleTimeMs: 3000 }, (job, attempt) => (job === 'failed' && attempt === 1 ? Retry({ delayMs: 3000 }) : undefined)),
    );
    await template.send('jobs', 'failed');
    await calls.atLeast(1);
    await testing.stopMaster();
    await template.send('jobs', 'later');
    await eventually(() => calls.items.includes('later 1') && calls.items.includes('failed 2'));
  });

  it('gets the retries that are left when its group shares queues again, and names them at the start', async () => {
    const { app, template } = await start(listener({}, () => Retry({ delayMs: 60_000 })));
    await template.send('jobs', 'left');
    await testing.drain();
    await testing.advance(61_000);
    await calls.atLeast(2);
    await testing.drain();
    await app.close();
    const warned = new Arrivals<unknown>();
    jest.spyOn(Logger.prototype, 'warn').mockImplementation((text) => warned.add(text));
    await start(listener({ loadBalancing: 'queue' }));
    expect(await warned.atLeast(1)).toEqual([expect.stringMatching(/render previously used .* pending retries for jobs .*\(count: 1\)/)]);
    await testing.advance(61_000);
    expect(await calls.atLeast(3)).toEqual(['left 1', 'left 2', 'left 3']);
  });

  it('names the listeners whose options do not fit', async () => {
    @Injectable()
    class Letters {
      @DeadLetterListener({ of: 'render', loadBalancing: 'message' })
      take() {}
    }
    await expect(start(Letters)).rejects.toThrow(
      "Letters.take: %DLQ%render is a retry or dead-letter topic: only a consumer with loadBalancing 'queue'",
    );
    await expect(start(listener({ broadcasting: true }))).rejects.toThrow("Jobs.take: broadcasting requires loadBalancing 'queue'");
    await expect(start(listener({ loadBalancing: 'pop' as never }))).rejects.toThrow('must be one of queue, message');
  });
});
