// The outcome of a delivery is that of its whole pipeline. Runs with several versions of Nest.
import 'reflect-metadata';
import { AsyncResource } from 'node:async_hooks';
import {
  Bind,
  Controller,
  createParamDecorator,
  ForbiddenException,
  Injectable,
  Logger,
  Module,
  Scope,
  ServiceUnavailableException,
} from '@nestjs/common';
import { UseFilters, UseGuards, UseInterceptors, UsePipes } from '@nestjs/common';
import type { CallHandler, ExceptionFilter, ExecutionContext, INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern } from '@nestjs/microservices';
import { Ack, OrderlyListener, Reject, Retry, RocketMQListener, RocketMQModule, RocketMQServer, RocketMQTemplate } from 'nest-rocketmq';
import { currentDelivery, RejectException, RetryException, ROCKETMQ_TRANSPORT, type DeliveryReport } from 'nest-rocketmq';
import { RocketMQTesting } from 'nest-rocketmq/testing';
import {
  catchError,
  concatWith,
  defer,
  EMPTY,
  finalize,
  lastValueFrom,
  first,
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
  ['a stream of Retry and a value', () => of(Retry(), 1), 'retry'],
  ['a stream of Reject and Ack', () => of(Reject(), Ack), 'dead letter'],
  ['data that contains an outcome', () => ({ sent: true, firstTry: Retry() }), 'consumed'],
  ['a foreign stream', () => foreign, 'consumed'],
  ['an exception', fail, 'error'],
  ['a returned error', () => new Error('the work failed'), 'error'],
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

const intercepting = (...all: Intercept[]) =>
  UseInterceptors(...all.map((one) => ({ intercept: (_: unknown, next: CallHandler) => one(next) })));

type Shape = (data: unknown) => unknown;
type Entries = [string, unknown][];

function deeply(change: (entries: Entries) => Entries): Shape {
  const copy: Shape = (data) => {
    if (typeof data !== 'object' || data === null) return data;
    return Array.isArray(data) ? data.map(copy) : Object.fromEntries(change(Object.entries(data).map(([key, one]) => [key, copy(one)])));
  };
  return copy;
}

/** What outer interceptors do to every result. The copies are those of `instanceToPlain`, which the older projects do not install. */
const shapes: [name: string, shape: Shape][] = [
  ['nothing', (data) => data],
  ['an envelope', (data) => ({ data })],
  ['a spread', (data) => ({ ok: true, ...(data as object) })],
  ['a copy', deeply((all) => all)],
  ['a copy without any field', deeply(() => [])],
  ['a copy without unset fields', deeply((all) => all.filter(([, one]) => one !== undefined))],
  ['a copy with null for unset fields', deeply((all) => all.map(([key, one]) => [key, one ?? null]))],
  ['snake case', deeply((all) => all.map(([key, one]) => [key.replaceAll(/[A-Z]/g, '_$&').toLowerCase(), one]))],
  ['JSON', (data): unknown => JSON.parse(JSON.stringify(data))],
  ['picked fields', (data) => ({ data: (data as { readonly firstTry?: unknown }).firstTry })],
  ['a list', (data) => [data]],
  ['a copied list', (data) => deeply((all) => all)([data])],
];

/** A negative level makes a dead letter, so the fate shows whether the options of the retry have survived. */
const lastRetry = () => Retry({ delayLevel: -1 });
const sources: [name: string, method: () => unknown, result: Result][] = [
  ["the method's Retry", lastRetry, 'dead letter'],
  ["an inner interceptor's Retry", fail, 'dead letter'],
  ['data that contains an outcome', () => ({ sent: true, firstTry: lastRetry() }), 'consumed'],
];

type Around = (call: () => unknown, payload: unknown) => unknown;

/** Replaces the method and copies its metadata, as `@Transactional()` does. */
const wrapping =
  (around: Around): MethodDecorator =>
  (_target, _name, descriptor: PropertyDescriptor) => {
    const method = descriptor.value as (payload: unknown) => unknown;
    function wrapper(this: unknown, payload: unknown) {
      return around(() => method.call(this, payload), payload);
    }
    for (const key of Reflect.getMetadataKeys(method) as unknown[]) Reflect.defineMetadata(key, Reflect.getMetadata(key, method), wrapper);
    descriptor.value = wrapper;
  };

const throwing = (error: unknown) => (): never => {
  throw error;
};
const converting = (error: unknown) => (next: CallHandler) => next.handle().pipe(catchError(throwing(error)));
const [forbidden, busy, hopeless] = [new ForbiddenException(), new RetryException('busy'), new RejectException('hopeless')];

/** The parts of a pipeline that fail or convert an error. The others pass everything on. */
interface Failing {
  readonly guard?: () => boolean;
  readonly outer?: Intercept;
  readonly inner?: Intercept;
  readonly parameter?: () => unknown;
  readonly pipe?: () => unknown;
  readonly wrapper?: Around;
  readonly method?: () => unknown;
  readonly filter?: () => unknown;
}

const failures: [name: string, parts: Failing, end: string][] = [
  ['a guard denies', { guard: () => false }, 'guard denied'],
  ['a guard fails', { guard: fail }, 'threw'],
  ['a pipe fails', { pipe: fail }, 'validation failed'],
  ['a parameter decorator fails', { parameter: fail }, 'validation failed'],
  ['a parameter decorator fails later', { parameter: () => Promise.resolve().then(fail) }, 'validation failed'],
  ['a parameter decorator reports an outage', { parameter: throwing(new ServiceUnavailableException()) }, 'threw'],
  ['a parameter decorator asks for a retry', { parameter: throwing(busy) }, 'threw RetryException'],
  ['an interceptor forbids the call', { inner: throwing(forbidden) }, 'threw'],
  ['a decorator fails before the method', { wrapper: () => Promise.resolve().then(fail) }, 'threw'],
  ['a decorator forbids the call', { wrapper: throwing(forbidden) }, 'threw'],
  ['a decorator fails after the method', { wrapper: (call) => Promise.resolve(call()).then(fail) }, 'threw'],
  ['a decorator returns Retry', { wrapper: () => Retry() }, 'returned Retry'],
  ['the method forbids the call', { method: throwing(forbidden) }, 'threw'],
  ["the method's error becomes a RejectException", { method: fail, inner: converting(hopeless) }, 'threw RejectException'],
  ["a pipe's error becomes a RetryException", { pipe: fail, outer: converting(busy) }, 'threw RetryException'],
  ["a pipe's error becomes another error", { pipe: fail, outer: converting(new Error('mapped')) }, 'validation failed'],
  ['a RetryException becomes a RejectException', { method: throwing(busy), outer: converting(hopeless) }, 'threw RejectException'],
  [
    "an interceptor's exception becomes another error",
    { inner: throwing(hopeless), outer: converting(forbidden) },
    'threw RejectException',
  ],
  ['a filter throws a RejectException', { method: fail, filter: () => throwError(() => hopeless) }, 'threw RejectException'],
  ['an interceptor emits Retry and then a value', { outer: () => of(Retry(), 1) }, 'returned Retry'],
];

type Declare = (options: { topic: string; group: string; consumeFrom: 'first' }) => MethodDecorator;
const onEvent =
  (extras = {}): Declare =>
  ({ topic, ...options }) =>
    EventPattern<string>(topic, ROCKETMQ_TRANSPORT, { ...options, ...extras });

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

/** Sends the numbers below `count` to a listener, and returns the report of each one's first delivery. */
async function reportsOf(place: Place, enhancers: MethodDecorator[], method: (payload: unknown) => unknown, count: number) {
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
  const reports = new Map<number, DeliveryReport>();
  const done = new Subject<never>();
  const ended = (report: DeliveryReport) => {
    if (report.context.getAttempt() === 1) reports.set(Number(report.context.getMessage().body.toString()), report);
    if (reports.size === count) done.complete();
  };
  @Module({
    imports: [RocketMQModule.forRoot({ ...testing.connectionOptions, observers: [{ ended }] })],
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
  return numbers.map((number) => reports.get(number));
}

const fatesOf = async (...given: Parameters<typeof reportsOf>) => (await reportsOf(...given)).map((report) => report?.fate);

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

  it('decides alike without an interceptor or a filter', async () => {
    const fates = await fatesOf(place, [], (index) => endings[Number(index)]?.[1](), endings.length);
    const expected = endings.map(([name, , result]) => `${name}: ${result === 'error' ? 'retry' : result}`);
    expect(endings.map(([name], index) => `${name}: ${fates[index]}`)).toEqual(expected);
  });

  it('keeps an outcome, and takes no data for one, whatever an outer interceptor makes of the result', async () => {
    const rows = shapes.flatMap(([made, shape]) =>
      sources.map(([of, method, fate]) => ({ name: `${made} of ${of}`, shape, method, fate })),
    );
    const rowOf = (payload: unknown) => rows[Number(payload)] ?? fail();
    const outer = { intercept: (host: ExecutionContext, next: CallHandler) => next.handle().pipe(map(rowOf(host.getArgByIndex(0)).shape)) };
    const inner = { intercept: (_: unknown, next: CallHandler) => next.handle().pipe(catchError(() => of(lastRetry()))) };
    const fates = await fatesOf(place, [UseInterceptors(outer, inner)], (index) => rowOf(index).method(), rows.length);
    expect(rows.map(({ name }, index) => `${name}: ${fates[index]}`)).toEqual(rows.map(({ name, fate }) => `${name}: ${fate}`));
  });

  it.each(['above', 'below'])("blames only the part that has failed, with other decorators %s the listener's", async (position) => {
    const partsOf = (payload: unknown) => failures[Number(payload)]?.[1] ?? fail();
    const interceptor = (part: 'outer' | 'inner') => ({
      intercept: (host: ExecutionContext, next: CallHandler) => partsOf(host.getArgByIndex(0))[part]?.(next) ?? next.handle(),
    });
    const wrap = wrapping((call, payload) => partsOf(payload).wrapper?.(call, payload) ?? call());
    const Checked = createParamDecorator((_, host: ExecutionContext) => {
      const payload: unknown = host.getArgByIndex(0);
      return partsOf(payload).parameter?.() ?? payload;
    });
    const declare: Declare =
      (options) =>
      (...target) => {
        const all = [place.declare(options), wrap, Bind(Checked())];
        for (const decorate of position === 'above' ? all : all.reverse()) void decorate(...target);
      };
    const enhancers = [
      UseGuards({ canActivate: (host: ExecutionContext) => partsOf(host.getArgByIndex(0)).guard?.() ?? true }),
      UseInterceptors(interceptor('outer'), interceptor('inner')),
      UsePipes({ transform: (payload: unknown) => partsOf(payload).pipe?.() ?? payload }),
      UseFilters({
        catch: (error: unknown, host) => partsOf(host.getArgByIndex(0)).filter?.() ?? throwError(() => error),
      } as ExceptionFilter),
    ];
    const reports = await reportsOf({ ...place, declare }, enhancers, (index) => partsOf(index).method?.(), failures.length);
    expect(failures.map(([name], index) => `${name}: ${reports[index]?.end}`)).toEqual(failures.map(([name, , end]) => `${name}: ${end}`));
  });

  it('takes the error of a parameter decorator for a failed validation, also without a pipe', async () => {
    const checks = [fail, () => Promise.resolve().then(fail), () => Promise.resolve(1)];
    const Checked = createParamDecorator((_, host: ExecutionContext) => checks[Number(host.getArgByIndex(0))]?.());
    const reports = await reportsOf(place, [Bind(Checked())], fail, checks.length);
    expect(reports.map((report) => report?.end)).toEqual(['validation failed', 'validation failed', 'threw']);
  });

  const envelope = (next: CallHandler) => next.handle().pipe(map((data: unknown) => ({ data })));
  const recovering = (value: unknown) => (next: CallHandler) => next.handle().pipe(catchError(() => of(value)));
  /** Fails once for each message, and then has the result in its cache. Early releases of Nest 10 only subscribe again, without calling it. */
  const failingOnce = (): Intercept => {
    const seen = new WeakSet<object>();
    return () => {
      const delivery = currentDelivery()!;
      return defer(() => (seen.has(delivery) ? of(1) : (seen.add(delivery), failing)));
    };
  };
  const repeating: Intercept = (next) => next.handle().pipe(retry(1));
  it.each<[string, string, Intercept[]]>([
    ['retry', "turns the method's error into a value", [recovering({ success: false })]],
    ['retry', "turns another one's exception into a value", [recovering({ success: false }), throwing(busy)]],
    ['retry', 'emits the error as a value', [recovering(new Error('failed'))]],
    ['dead letter', "turns the error into a client's result", [recovering({ deadLetter: true })]],
    ['consumed', 'turns the error into Ack', [envelope, recovering(Ack)]],
    ['consumed', 'repeats the method successfully', [repeating]],
    ['consumed', 'repeats another one successfully', [repeating, failingOnce()]],
    ['consumed', 'answers from its cache', [envelope, () => of(1)]],
  ])('ends with "%s" if an interceptor %s', async (fate, _, all) => {
    const failed = new Set<string>();
    const method = (payload: unknown) => {
      if (failed.has(String(payload))) return payload === 0 ? 1 : EMPTY;
      failed.add(String(payload));
      return fail();
    };
    expect(await fatesOf(place, [intercepting(...all)], method, 2)).toEqual([fate, fate]);
  });

  it('retries if an interceptor completes before the method without an outcome', async () => {
    const ends: Observable<unknown>[] = [EMPTY, of(Ack), EMPTY];
    const intercept = (host: ExecutionContext, next: CallHandler) =>
      next.handle().pipe(takeUntil(foreign), concatWith(ends[Number(host.getArgByIndex(0))] ?? fail()));
    const method = (index: unknown) => (Number(index) < 2 ? NEVER : EMPTY);
    expect(await fatesOf(place, [UseInterceptors({ intercept })], method, 3)).toEqual(['retry', 'consumed', 'consumed']);
  });

  it('consumes a message if an interceptor takes the first value, but not if it leaves a stream later', async () => {
    const intercept = (host: ExecutionContext, next: CallHandler) =>
      next.handle().pipe(Number(host.getArgByIndex(0)) === 2 ? takeUntil(foreign) : first());
    const method = (index: unknown) => (index === 0 ? Promise.resolve(1) : of(1).pipe(concatWith(NEVER)));
    const fates = await fatesOf(place, [UseInterceptors({ intercept })], (index) => method(Number(index)), 3);
    expect(fates).toEqual(['consumed', 'consumed', 'retry']);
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
  const around = (...all: Intercept[]) => [intercepting(...all), UseFilters({ catch: () => EMPTY })];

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
