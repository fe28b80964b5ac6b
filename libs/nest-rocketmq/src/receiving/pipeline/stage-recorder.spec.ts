import { AsyncLocalStorage } from 'node:async_hooks';
import { UseInterceptors, type NestInterceptor } from '@nestjs/common';
import { ApplicationConfig, ExternalContextCreator, ModulesContainer } from '@nestjs/core';
import { catchError, defer, EMPTY, map, Observable, of, race, retry, throwError, toArray, EmptyError } from 'rxjs';
import { recordProviderStages } from './stage-recorder.js';

const storage = new AsyncLocalStorage<string>();
afterAll(() => storage.disable());

const fail = (): never => {
  throw new Error('failed');
};

const interceptors: Record<string, NestInterceptor['intercept']> = {
  passes: (_, next) => next.handle(),
  awaits: (_, next) => Promise.resolve().then(() => next.handle()),
  'reads the context': (context, next) =>
    next
      .handle()
      .pipe(map((value: unknown) => [value, context.getType(), context.getClass().name, context.getHandler().name, context.getArgs()])),
  collects: (_, next) => next.handle().pipe(toArray()),
  retries: (_, next) => next.handle().pipe(retry(2)),
  recovers: (_, next) => next.handle().pipe(catchError(() => of('recovered'))),
  'answers itself': () => of('cached'),
  'ends without a value': () => EMPTY,
  throws: fail,
  rejects: () => Promise.resolve().then(fail),
  'calls in a store': (_, next) => storage.run('called', () => next.handle()),
  'reads the store afterwards': (_, next) =>
    next.handle().pipe(
      catchError(() => of('recovered')),
      map((value: unknown) => [value, storage.getStore()]),
    ),
  'unsubscribes at once': (_, next) => race(next.handle(), of('cached')),
  'subscribes in a store': (_, next) =>
    new Observable((subscriber) => storage.run('subscribed', () => next.handle().subscribe(subscriber))),
};
const methods = [
  () => 'value',
  () => Promise.resolve('later'),
  () => defer(() => of(1, storage.getStore())),
  () => throwError(() => new Error('streamed')),
  fail,
];

async function outcomeOf(chain: readonly NestInterceptor['intercept'][], method: () => unknown, prepare?: typeof recordProviderStages) {
  const calls: unknown[] = [];
  @UseInterceptors(...chain.map((intercept) => ({ intercept })))
  class Listener {
    readonly take = (payload: unknown) => (calls.push([payload, storage.getStore()]), method());
  }
  const container = { getModules: () => new ModulesContainer(), applicationConfig: new ApplicationConfig() };
  const creator = ExternalContextCreator.fromContainer(container as never);
  prepare?.(creator);
  const listener = new Listener();
  const handler = creator.create(
    listener,
    listener.take,
    'take',
    undefined,
    undefined,
    undefined,
    undefined,
    { interceptors: true },
    'rpc',
  );
  // The one difference: Nest's creator fails on an empty stream, which is a success on a controller and in the observed chain.
  const failed = (error: unknown) => (prepare === undefined && error instanceof EmptyError ? undefined : String(error));
  return { result: (await handler('payload').catch(failed)) as unknown, calls };
}

describe('the observed chain', () => {
  it.each(Object.entries(interceptors))("has the calls and results of Nest's when the outer interceptor %s", async (_, outer) => {
    for (const inner of Object.values(interceptors)) {
      for (const method of methods)
        expect(await outcomeOf([outer, inner], method, recordProviderStages)).toEqual(await outcomeOf([outer, inner], method));
    }
  });

  it('takes a stream without a value for a success', async () => {
    expect(await outcomeOf([() => EMPTY], fail, recordProviderStages)).toEqual({ result: undefined, calls: [] });
  });
});
