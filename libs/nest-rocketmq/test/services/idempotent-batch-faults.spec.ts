import 'reflect-metadata';
import { Catch, Injectable, UseFilters, UseInterceptors, type NestInterceptor } from '@nestjs/common';
import { eventually } from 'rocketmq-core/internal/testing';
import { catchError, of } from 'rxjs';
import {
  Ack,
  Idempotent,
  MemoryIdempotencyStore,
  RocketMQDatabase,
  RocketMQListener,
  RocketMQOutbox,
  RocketMQTemplate,
  type IdempotencyStore,
} from '../../src/index.js';
import { rehearse } from '../../testing/index.js';
import { batchListener, batchTransactions } from '../receiving/idempotent-batches.suite.js';
import { standInApplication, useMemoryScenes } from '../kit/stand-in-application.js';

describe('an idempotent batch listener', () => {
  const sceneWith = useMemoryScenes();

  describe('with the stand-in database', () => {
    batchTransactions(async () => {
      const scene = await sceneWith();
      const { app, testing } = scene;
      const topic = `effects-${scene.name}`;
      await testing.createTopic(topic, 1);
      const effects = async () => (await testing.published<number>(topic)).map(({ payload }) => payload).sort();
      const write = (value: number) => app.get(RocketMQOutbox).add(app.get(RocketMQDatabase).current(), topic, value);
      return { ...scene, store: undefined, write, effects };
    });
  });

  it('gives the handler one message at a time with a store of the application, which may allow only one call', async () => {
    const keys = new Set<string>();
    let last: Promise<unknown> = Promise.resolve();
    const run: IdempotencyStore['run'] = ({ key }, work) => {
      const result = last.then(async () => (keys.has(key) ? 'done' : (await work(), keys.add(key), 'ran')));
      last = result.catch(() => undefined);
      return result;
    };
    const { handle, calls } = await batchListener(await sceneWith({ run }));
    await handle([1, 2, 1, 3]);
    expect(calls).toEqual([[1], [2], [3]]);
  });

  it('reports each message to the observers once, with its own index', async () => {
    const scene = await sceneWith();
    const { reports } = scene;
    const { handle } = await batchListener(scene);
    await handle([1, 1, 2]);
    expect(reports.map(({ context, index, fate }) => `${context.getMessages()[index]?.body.toString()} ${fate}`)).toEqual(
      [1, 1, 2].map((value) => `${value} consumed`),
    );
  });

  it('calls a service that is down with one message only, and uses no attempt', async () => {
    const { handle, writeAll, calls, effects } = await batchListener(await sceneWith());
    const handler = (values: number[]) => (calls.length <= 3 ? Promise.reject(new RangeError('down')) : writeAll(values));
    await handle([1, 2, 3, 4], handler, { maxReconsumeTimes: 0, retry: { pauseOn: [RangeError] } });
    await eventually(() => calls.length === 7);
    expect([calls.slice(0, 2), await effects()]).toEqual([
      [[1, 2, 3, 4], [1]],
      [1, 2, 3, 4],
    ]);
  });

  it('uses no attempt while the store is down', async () => {
    const refusal = Object.assign(new Error(''), { code: 'ECONNREFUSED' });
    const refusedKeys = new Set(['2']);
    class Flaky extends MemoryIdempotencyStore {
      override run: IdempotencyStore['run'] = (entry, work) =>
        refusedKeys.delete(entry.key) ? Promise.reject(refusal) : super.run(entry, work);
    }
    const scene = await sceneWith(new Flaky());
    const { reports } = scene;
    const { handle, effects } = await batchListener(scene);
    await handle([1, 2, 3], undefined, { maxReconsumeTimes: 0 });
    expect([await effects(), reports.map(({ fate }) => fate)]).toEqual([
      [1, 2, 3],
      ['consumed', 'consumed', 'consumed'],
    ]);
  });

  @Catch()
  class Acknowledging {
    catch() {
      return of(Ack);
    }
  }
  const swallowing: NestInterceptor = { intercept: (_, next) => next.handle().pipe(catchError(() => of(Ack))) };

  it.each([
    ['filter', UseFilters(new Acknowledging())],
    ['interceptor', UseInterceptors(swallowing)],
  ])('does not lose the neighbours of a message whose error is ended by its %s', async (topic, Enhanced) => {
    const { app, testing } = await sceneWith();
    const written: number[] = [];
    @Injectable()
    class Listener {
      @Enhanced
      @Idempotent({ store: new MemoryIdempotencyStore() })
      @RocketMQListener({ topic, group: topic, consumeFrom: 'first', batch: { size: 3 } })
      take(values: number[]) {
        if (values.includes(2)) throw new Error('failed');
        written.push(...values);
      }
    }
    await testing.createTopic(topic, 1);
    await app.get(RocketMQTemplate).sendBatch(topic, [1, 2, 3]);
    const own = await standInApplication(testing, [Listener]);
    await testing.drain({ timeoutMs: 60_000 });
    await own.close();
    expect(written).toEqual([1, 3]);
  });

  it('passes a rehearsal', async () => {
    @Injectable()
    class Billing {
      balance = 0;

      @Idempotent()
      @RocketMQListener({ topic: 'orders', group: 'billing', batch: { size: 3, waitMs: 1000 } })
      charge(totals: number[]) {
        for (const total of totals) this.balance += total;
      }
    }
    const { result, runs } = await rehearse({
      broker: { topics: ['orders'] },
      app: (own) => standInApplication(own, [Billing]),
      act: (own) => own.get(RocketMQTemplate).sendBatch('orders', [1, 10, 100]),
      observe: (own) => own.get(Billing).balance,
    });
    expect(runs.length).toBeGreaterThan(0);
    expect(result).toBe(111);
  });
});
