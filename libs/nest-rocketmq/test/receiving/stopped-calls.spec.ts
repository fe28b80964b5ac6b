import 'reflect-metadata';
import { Injectable, UseFilters } from '@nestjs/common';
import { Ctx } from '@nestjs/microservices';
import { once } from 'node:events';
import { of } from 'rxjs';
import {
  Ack,
  Idempotent,
  MemoryIdempotencyStore,
  OrderlyListener,
  rawCodec,
  RocketMQListener,
  type DeliveryReport,
  type RocketMQContext,
} from '../../src/index.js';
import { Arrivals, Cluster } from '../kit/listening.js';
import { PatternApps } from '../kit/pattern-apps.js';

const untilStopped = async (context: RocketMQContext) => void (await once(context.getSignal(), 'abort'));
const rethrow = (context: RocketMQContext) => untilStopped(context).then(() => context.getSignal().throwIfAborted());
/** Outlasts the timeout. Unlike `getSignal`, `peekSignal` does not count as taking the signal. */
const outlast = async (context: RocketMQContext) => void (await once(context.peekSignal(), 'abort'));
const batch = { batch: { size: 1 } };

interface Case {
  readonly first: (context: RocketMQContext) => Promise<unknown>;
  readonly options?: object;
  readonly decorate?: MethodDecorator;
}

describe('an ordered listener that exceeds consumeTimeoutMs', () => {
  let cluster: Cluster;
  let topicCount = 0;

  beforeAll(async () => {
    cluster = await Cluster.start();
  });
  afterAll(() => cluster.stop());

  async function firstTwoCalls({ first, options, decorate = () => undefined }: Case) {
    const topic = `stopped-${(topicCount += 1)}`;
    await cluster.createTopic(topic, 1);
    await cluster.send(topic, ['paid', 'shipped']);
    const seen = new Arrivals<string>();
    let callCount = 0;

    @Injectable()
    class Listener {
      @decorate
      @OrderlyListener({ topic, group: topic, codec: rawCodec, consumeFrom: 'first', consumeTimeoutMs: 1000, ...options })
      take(@Ctx() context: RocketMQContext) {
        seen.add(context.getMessage().body.toString());
        return (callCount += 1) === 1 ? first(context) : undefined;
      }
    }
    const app = await cluster.application([Listener]);
    const calls = (await seen.atLeast(2)).slice(0, 2);
    await app.close();
    return calls;
  }

  it.each<[string, Case]>([
    ['it returns on its signal', { first: untilStopped }],
    ['it returns Ack on its signal', { first: (context) => untilStopped(context).then(() => Ack) }],
    ['it also has a longer handlerTimeoutMs', { first: untilStopped, options: { handlerTimeoutMs: 60_000 } }],
    ['it takes batches', { first: untilStopped, options: batch }],
    ['a filter catches the reason of its signal', { first: rethrow, decorate: UseFilters({ catch: () => of(Ack) }) }],
    ['its retry policy returns Ack', { first: rethrow, options: { retry: { decide: () => Ack } } }],
  ])('gets its message again if %s', async (_, given) => {
    expect(await firstTwoCalls(given)).toEqual(['paid', 'paid']);
  });

  it.each<[string, Case]>([
    ['a single message', { first: outlast }],
    ['an idempotent batch', { first: outlast, options: batch, decorate: Idempotent({ store: new MemoryIdempotencyStore() }) }],
  ])('consumes %s if it has never taken its signal', async (_, given) => {
    expect(await firstTwoCalls(given)).toEqual(['paid', 'shipped']);
  });
});

describe('a listener whose consumer has taken the message back', () => {
  const apps = new PatternApps();

  let count = 0;
  const waitOnSignal = (context: RocketMQContext) => once(new EventTarget(), 'never', { signal: context.getSignal() });

  it.each<[string, Case]>([
    ['returns', { first: untilStopped }],
    ['throws the reason of its signal', { first: rethrow }],
    ["throws Node's AbortError", { first: waitOnSignal }],
    ['is idempotent', { first: untilStopped, decorate: Idempotent({ store: new MemoryIdempotencyStore() }) }],
  ])('gets the message again, and causes no warning or error if it %s', async (_, { first, decorate = () => undefined }) => {
    const topic = `withdrawn-${(count += 1)}`;
    const [calls, reports] = [new Arrivals<string>(), new Arrivals<DeliveryReport>()];
    @Injectable()
    class Listener {
      @decorate
      @RocketMQListener({ topic, group: topic, consumeFrom: 'first' })
      take(@Ctx() context: RocketMQContext) {
        calls.add(context.getMessage().messageId);
        return calls.items.length === 1 ? first(context) : undefined;
      }
    }
    await apps.testing.createTopic(topic, 1);
    const observers = [{ ended: (report: DeliveryReport) => reports.add(report) }];
    const start = () => apps.started({ providers: [Listener] }, { drainTimeoutMs: 0, observers });
    const { app, template } = await start();
    const { messageId } = await template.send(topic, 1);
    await calls.atLeast(1);
    await app.close();
    await start();
    expect(await calls.atLeast(2)).toEqual([messageId, messageId]);
    expect((await reports.atLeast(1))[0]).toMatchObject({ end: 'returned Retry', fate: 'retry', error: undefined });
    expect(apps.warnings).toEqual([]);
  });
});
