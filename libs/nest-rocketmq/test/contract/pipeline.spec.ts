// The outcome of a delivery is that of its whole pipeline. Runs with several versions of Nest.
import 'reflect-metadata';
import { AsyncResource } from 'node:async_hooks';
import { Controller, Injectable, Logger, Module, Scope, UseFilters, UseInterceptors, UsePipes } from '@nestjs/common';
import type { CallHandler, ExceptionFilter, ExecutionContext, INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern } from '@nestjs/microservices';
import { Ack, OrderlyListener, Reject, Retry, RocketMQListener, RocketMQModule, RocketMQServer, RocketMQTemplate } from 'nest-rocketmq';
import { currentDelivery, ROCKETMQ_TRANSPORT, type DeliveryReport } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import {
  catchError,
  concatWith,
  EMPTY,
  finalize,
  lastValueFrom,
  map,
  mergeMap,
  NEVER,
  Observable,
  of,
  race,
  retry,
  Subject,
  takeUntil,
  throwError,
} from 'rxjs';

const fail = (): never => {
  throw new Error('the work failed');
};
const failing = throwError(() => new Error('the stream failed'));

/** Emits outside the asynchronous context of its subscriber, as a client with a shared socket does. */
const socket = new AsyncResource('socket');
const foreign = new Observable<void>((subscriber) => {
  socket.runInAsyncScope(() => setImmediate(() => of(undefined).subscribe(subscriber)));
});

/** The fate that a part of the pipeline asks for, or `error` if it fails. */
type Result = 'consumed' | 'retry' | 'dead letter' | 'error';
type Intercept = (next: CallHandler) => Observable<unknown> | Promise<Observable<unknown>>;

const endings: [name: string, end: () => unknown, result: Result][] = [
  ['a value', () => 1, 'consumed'],
  ['an array', () => [{ id: 1 }], 'consumed'],
  ['Ack', () => Ack, 'consumed'],
  ['a promise', () => Promise.resolve(), 'consumed'],
  ['a promise of Retry', () => Promise.resolve(Retry()), 'retry'],
  ['a stream of Reject', () => of(Reject()), 'dead letter'],
  ['a foreign stream', () => foreign, 'consumed'],
  ['an exception', fail, 'error'],
  ['a rejection', () => Promise.resolve().then(fail), 'error'],
  ['a stream that fails after Ack', () => of(Ack).pipe(concatWith(failing)), 'error'],
  ['a foreign error', () => foreign.pipe(map(fail)), 'error'],
];

const failedCommit = (next: CallHandler) => next.handle().pipe(concatWith(foreign.pipe(map(fail))));

class Envelope {
  readonly self: unknown = this;
  constructor(readonly body: unknown) {}
}

/** An interceptor without a result leaves that of the method. */
const interceptors: [name: string, intercept: Intercept, result?: Result][] = [
  ['passes the result on', (next) => next.handle()],
  ['wraps the result', (next) => next.handle().pipe(map((data: unknown) => ({ data })))],
  ['wraps the result in a list', (next) => next.handle().pipe(map((item: unknown) => ({ items: [item] })))],
  ['calls from a foreign context', (next) => foreign.pipe(mergeMap(() => next.handle()))],
  ['fails afterwards', failedCommit, 'error'],
  ['asks for a retry', (next) => failedCommit(next).pipe(catchError(() => of(Retry()))), 'retry'],
  ['wraps the retry of another one', (next) => failedCommit(next).pipe(catchError(() => of({ data: Retry() }))), 'retry'],
  ['wraps such a retry twice', (next) => failedCommit(next).pipe(catchError(() => of(new Envelope({ data: Retry() })))), 'retry'],
  ['wraps the result in a cyclic object', (next) => next.handle().pipe(map((data: unknown) => new Envelope({ data })))],
];

const filters: [name: string, onError: () => unknown, result: Result][] = [
  ['only reports', () => undefined, 'retry'],
  ['only reports asynchronously', () => Promise.resolve(), 'retry'],
  ['emits Retry', () => of(Retry()), 'retry'],
  ['returns Reject', () => Reject(), 'dead letter'],
  ['emits Ack asynchronously', () => Promise.resolve(of(Ack)), 'consumed'],
];

const cells = endings.flatMap(([ending, end, ofMethod]) =>
  interceptors.flatMap(([interceptor, intercept, result = ofMethod]) =>
    // The filter matters only if there is an error.
    filters.slice(0, result === 'error' ? undefined : 1).map(([filter, onError, ofFilter]) => ({
      name: `${ending}, an interceptor that ${interceptor}, and a filter that ${filter}`,
      end,
      intercept,
      onError,
      fate: result === 'error' ? ofFilter : result,
    })),
  ),
);
const cellOf = (payload: unknown) => cells[Number(payload)] ?? fail();

type Declare = (options: { topic: string; group: string; consumeFrom: 'first' }) => MethodDecorator;
const onEvent =
  (extras = {}): Declare =>
  ({ topic, ...options }) =>
    EventPattern(topic, ROCKETMQ_TRANSPORT, { ...options, ...extras }) as MethodDecorator;

interface Place {
  readonly name: string;
  readonly declare: Declare;
  readonly isController?: boolean;
  readonly scope?: Scope;
}

let testing: RocketMQTesting;
let app: INestApplication;
let topicCount = 0;
beforeAll(async () => {
  Logger.overrideLogger(false);
  testing = await RocketMQTesting.start();
});
afterEach(() => app.close());
afterAll(() => testing.stop());

/** Sends the numbers below `count` to a listener, and returns the fate of each one's first delivery. */
async function fatesOf(place: Place, enhancers: MethodDecorator[], method: (payload: unknown) => unknown, count: number) {
  const { declare, isController = false, scope = Scope.DEFAULT } = place;
  const topic = `pipeline-${(topicCount += 1)}`;
  const enhanced: MethodDecorator = (...args) => enhancers.forEach((decorate) => void decorate(...args));
  class Listener {
    @enhanced
    @declare({ topic, group: topic, consumeFrom: 'first' })
    take(payload: unknown) {
      return method(payload);
    }
  }
  (isController ? Controller({ scope }) : Injectable({ scope }))(Listener);
  const fates = new Map<number, string>();
  const done = new Subject<never>();
  const ended = ({ context, fate }: DeliveryReport) => {
    if (context.getAttempt() === 1) fates.set(Number(context.getMessage().body.toString()), fate);
    if (fates.size === count) done.complete();
  };
  @Module({
    imports: [RocketMQModule.forRoot({ ...testing.connectionOptions, defaults: '0.6', observers: [{ ended }] })],
    [isController ? 'controllers' : 'providers']: [Listener],
  })
  class App {}
  await testing.createTopic(topic, 1);
  app = await NestFactory.create(App, { logger: false, abortOnError: false });
  app.connectMicroservice({ strategy: app.get(RocketMQServer) });
  await app.startAllMicroservices();
  await app.init();
  const numbers = Array.from({ length: count }, (_, index) => index);
  for (const number of numbers) await app.get(RocketMQTemplate).send(topic, number);
  await lastValueFrom(done, { defaultValue: undefined });
  return numbers.map((number) => fates.get(number));
}

describe.each<Place>([
  { name: 'a provider', declare: RocketMQListener },
  {
    name: 'a request-scoped provider with batches',
    declare: (options) => RocketMQListener({ ...options, batch: { size: 1 } }),
    scope: Scope.REQUEST,
  },
  { name: 'a controller', declare: RocketMQListener, isController: true },
  { name: 'a request-scoped controller with @EventPattern', declare: onEvent(), isController: true, scope: Scope.REQUEST },
])('a listener on $name', (place) => {
  it('consumes a message only if its work has succeeded or a filter says so', async () => {
    const interceptor = { intercept: (host: ExecutionContext, next: CallHandler) => cellOf(host.getArgByIndex(0)).intercept(next) };
    const filter: ExceptionFilter = { catch: (_, host) => cellOf(host.getArgByIndex(0)).onError() };
    const fates = await fatesOf(place, [UseInterceptors(interceptor), UseFilters(filter)], (index) => cellOf(index).end(), cells.length);
    expect(cells.map(({ name }, index) => `${name}: ${fates[index]}`)).toEqual(cells.map(({ name, fate }) => `${name}: ${fate}`));
  });

  it('warns if an interceptor completes before the method without an outcome', async () => {
    const warn = Reflect.get(Logger.prototype, 'warn');
    const warnings: unknown[] = [];
    const ends: Observable<unknown>[] = [EMPTY, of(Ack), EMPTY];
    const intercept = (host: ExecutionContext, next: CallHandler) =>
      next.handle().pipe(takeUntil(foreign), concatWith(ends[Number(host.getArgByIndex(0))] ?? fail()));
    Logger.prototype.warn = (text: unknown) => void warnings.push(text);
    const method = (index: unknown) => (Number(index) < 2 ? NEVER : EMPTY);
    await fatesOf(place, [UseInterceptors({ intercept })], method, 3).finally(() => (Logger.prototype.warn = warn));
    expect(warnings.filter((text) => String(text).includes('an interceptor completed before'))).toHaveLength(1);
  });

  it('runs a filter in the context of its delivery after a foreign error', async () => {
    const filter: ExceptionFilter = { catch: (_, host) => of(currentDelivery() === host.getArgByIndex(1) ? Reject() : Retry()) };
    expect(await fatesOf(place, [UseFilters(filter)], () => foreign.pipe(map(fail)), 1)).toEqual(['dead letter']);
  });
});

describe.each<Place>([
  { name: 'a provider', declare: OrderlyListener },
  { name: 'a controller', declare: onEvent({ orderly: true }), isController: true },
])('an orderly listener on $name whose interceptor gives up', (place) => {
  /** Lasts many turns of the event loop, whereas `givesUp` waits for one. */
  async function slowly<T>(value: T): Promise<T> {
    for (let turn = 0; turn < 50; turn += 1) await lastValueFrom(foreign);
    return value;
  }
  const givesUp = (next: CallHandler) => race(next.handle(), foreign.pipe(map(fail)));
  const around = (...all: Intercept[]) => [
    UseInterceptors(...all.map((one) => ({ intercept: (_: unknown, next: CallHandler) => one(next) }))),
    UseFilters({ catch: () => EMPTY }),
  ];

  it.each<[string, MethodDecorator[]]>([
    ['during the method', around(givesUp)],
    ['during a pipe', [...around(givesUp), UsePipes({ transform: slowly })]],
    ['and tries again', around((next) => givesUp(next).pipe(retry(1)))],
  ])('%s gets no further call until the method has ended', async (_, enhancers) => {
    const events: unknown[] = [];
    const method = async (payload: unknown) => {
      events.push(payload);
      events.push(await slowly('ended'));
    };
    await fatesOf(place, enhancers, method, 2);
    expect(events).toEqual([0, 'ended', 1, 'ended']);
  });

  it('is not called by a slow interceptor after the delivery has failed', async () => {
    let late: Promise<unknown> = Promise.resolve();
    const slow = async (next: CallHandler) => {
      late = slowly(next).then(() => lastValueFrom(next.handle().pipe(catchError(() => of('refused')))));
      return of(await late);
    };
    await fatesOf(place, around(givesUp, slow), () => 'called', 1);
    expect(await late).toBe('refused');
  });

  it('cancels the stream that the method has returned, and continues', async () => {
    const cancelled: unknown[] = [];
    await fatesOf(place, around(givesUp), (payload) => Promise.resolve(NEVER.pipe(finalize(() => cancelled.push(payload)))), 2);
    expect(cancelled).toEqual([0, 1]);
  });
});
