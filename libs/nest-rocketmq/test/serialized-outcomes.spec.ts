import 'reflect-metadata';
import { ClassSerializerInterceptor, Injectable, UseInterceptors, type NestInterceptor } from '@nestjs/common';
import { catchError, map, of } from 'rxjs';
import { Ack, Reject, Retry, RetryException, RocketMQListener, RocketMQTemplate, type Observer } from '../src/index.js';
import { Arrivals, Cluster } from './listening.js';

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
    ['data that only resembles an outcome', 'consumed', { kind: 'reject', 'nest-rocketmq.outcome': null }],
  ])('keeps the meaning of %s', async (_name, expected, result) => {
    const topic = `copied-${expected.replace(' ', '-')}`;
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

  it("leaves the outcomes of a batch in effect when an interceptor's summary lists only the failures", async () => {
    await cluster.createTopic('summed', 1);
    const fates = new Arrivals<string>();
    const observer: Observer = { ended: ({ fate }) => fates.add(fate) };
    const summaryOf = (all: unknown[]) => ({ failed: all.filter((one) => one !== Ack) });
    const summarizing: NestInterceptor = { intercept: (_context, next) => next.handle().pipe(map(summaryOf)) };
    @Injectable()
    class Listener {
      @RocketMQListener({ topic: 'summed', group: 'summed', consumeFrom: 'first', batch: { size: 2 } })
      @UseInterceptors(copying, summarizing)
      take(payloads: number[]) {
        return payloads.map((payload) => (payload === 1 ? Ack : Reject()));
      }
    }
    const app = await cluster.application([Listener], { observers: [observer] });
    await app.get(RocketMQTemplate).sendBatch('summed', [1, 2]);
    expect((await fates.atLeast(2).finally(() => app.close())).toSorted()).toEqual(['consumed', 'dead letter']);
  });

  const same = (all: unknown[]) => all;
  it.each([
    ['a returned RetryException', 'mixed', new RetryException('busy'), same, ['dead letter', 'retry']],
    ['an Ack that an interceptor omits', 'omitted', Ack, (all: unknown[]) => all.slice(1), ['consumed', 'dead letter']],
    ["an interceptor's Retry", 'added', Ack, (all: unknown[]) => [Retry(), all[1]], ['dead letter', 'retry']],
  ])('keeps %s next to a Reject in a batch', async (_name, topic, first, change, expected) => {
    await cluster.createTopic(topic, 1);
    const fates = new Arrivals<string>();
    const observer: Observer = { ended: ({ fate }) => fates.add(fate) };
    const changing: NestInterceptor = { intercept: (_context, next) => next.handle().pipe(map(change)) };
    @Injectable()
    class Listener {
      @RocketMQListener({ topic, group: topic, consumeFrom: 'first', batch: { size: 2 } })
      @UseInterceptors(copying, changing)
      take(payloads: number[]) {
        return payloads.map((payload) => (payload === 1 ? first : Reject()));
      }
    }
    const app = await cluster.application([Listener], { observers: [observer] });
    await app.get(RocketMQTemplate).sendBatch(topic, [1, 2]);
    expect((await fates.atLeast(2).finally(() => app.close())).toSorted()).toEqual(expected);
  });
});
