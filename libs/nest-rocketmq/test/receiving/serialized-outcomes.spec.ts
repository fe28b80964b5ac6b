import 'reflect-metadata';
import { ClassSerializerInterceptor, Injectable, UseInterceptors, type NestInterceptor } from '@nestjs/common';
import { catchError, map, of } from 'rxjs';
import { Ack, Reject, Retry, RetryException, RocketMQListener, RocketMQTemplate, type Observer } from '../../src/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';

const cloning: NestInterceptor = { intercept: (_, next) => next.handle().pipe(map((data: unknown) => ({ data: structuredClone(data) }))) };

describe.each([
  ['ClassSerializerInterceptor', ClassSerializerInterceptor],
  ['structuredClone', cloning],
])('a result that is copied by %s', (_, copying) => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start();
  });
  afterAll(() => cluster.stop());

  it.each([
    ["an inner interceptor's Retry", 'retry', Retry()],
    ["an inner interceptor's Reject", 'dead letter', Reject('no such order')],
    ['data that only resembles an outcome, which leaves the error in effect', 'retry', { kind: 'reject', 'nest-rocketmq.outcome': null }],
  ])('keeps the meaning of %s', async (_name, expected, result) => {
    const topic = `copied-${_name.length}`;
    await cluster.createTopic(topic, 1);
    const fates = new Arrivals<string>();
    const observer: Observer = { ended: ({ fate }) => fates.add(fate) };
    const recovering: NestInterceptor = { intercept: (_context, next) => next.handle().pipe(catchError(() => of(result))) };
    @Injectable()
    class Listener {
      @RocketMQListener({ topic, group: topic, consumeFrom: 'first' })
      @UseInterceptors(copying, recovering)
      take() {
        throw new Error('the order could not be saved');
      }
    }
    const app = await cluster.application([Listener], { observers: [observer] });
    await app.get(RocketMQTemplate).send(topic, 1);
    expect(await fates.atLeast(1).finally(() => app.close())).toEqual([expected]);
  });

  let batchCount = 0;
  it.each<[string, unknown, (all: unknown[]) => unknown, string]>([
    ['a returned RetryException', new RetryException('busy'), (all) => all, 'retry'],
    ['an Ack that an interceptor omits', Ack, (all) => all.slice(1), 'consumed'],
    ["an Ack that an interceptor's summary omits", Ack, (all) => ({ failed: all.slice(1) }), 'consumed'],
    ["an interceptor's Retry", Ack, (all) => [Retry(), all[1]], 'retry'],
  ])('keeps %s next to a Reject in a batch', async (_name, first, change, expected) => {
    const topic = `batch-${(batchCount += 1)}`;
    await cluster.createTopic(topic, 1);
    const fates = new Arrivals<string>();
    const observer: Observer = { ended: ({ fate }) => fates.add(fate) };
    const changing: NestInterceptor = { intercept: (_context, next) => next.handle().pipe(map(change)) };
    @Injectable()
    class Listener {
      @RocketMQListener({ topic, group: topic, consumeFrom: 'first', batch: { size: 2, waitMs: 5000 } })
      @UseInterceptors(copying, changing)
      take(payloads: number[]) {
        return payloads.map((payload) => (payload === 1 ? first : Reject()));
      }
    }
    const app = await cluster.application([Listener], { observers: [observer] });
    await app.get(RocketMQTemplate).sendBatch(topic, [1, 2]);
    expect((await fates.atLeast(2).finally(() => app.close())).toSorted()).toEqual([expected, 'dead letter'].toSorted());
  });
});

describe('a method that returns a clone of its refusal', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.start();
  });
  afterAll(() => cluster.stop());

  it.each([
    ['without interceptors', []],
    ['under an interceptor', [cloning]],
  ])('retries or rejects the message %s', async (_name, interceptors) => {
    const topic = `cloned-${interceptors.length}`;
    await cluster.createTopic(topic, 1);
    const fates = new Arrivals<string>();
    const observer: Observer = { ended: ({ fate }) => fates.add(fate) };
    @Injectable()
    class Listener {
      @RocketMQListener({ topic, group: topic, consumeFrom: 'first' })
      @UseInterceptors(...interceptors)
      take(payload: number) {
        return structuredClone(payload === 1 ? Retry() : Reject('no such order'));
      }
    }
    const app = await cluster.application([Listener], { observers: [observer] });
    await app.get(RocketMQTemplate).sendBatch(topic, [1, 2]);
    expect((await fates.atLeast(2).finally(() => app.close())).toSorted()).toEqual(['dead letter', 'retry']);
  });
});
