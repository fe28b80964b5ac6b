import { AsyncResource } from 'node:async_hooks';
import type { ExecutionContext, NestInterceptor } from '@nestjs/common';
import type { ExternalContextCreator } from '@nestjs/core';
import { from, isObservable, lastValueFrom, mergeAll, Observable, type Subscriber } from 'rxjs';

type Call = () => Promise<unknown>;

/** The part of a creator that runs interceptors, in Nest 11 and 12. */
interface InterceptorsConsumer {
  createContext(args: unknown[], instance: object, method: object): ExecutionContext & { setType(type: string): void };
  intercept(
    ...parts: [interceptors: readonly NestInterceptor[], args: unknown[], instance: object, method: object, call: Call, type: string]
  ): unknown;
}

/**
 * Makes a creator run interceptors with `intercepted`. Nest has no public way to do so; a release without this member keeps its own chain.
 * @param creator one that only this package uses
 */
export function useLightChain(creator: ExternalContextCreator): void {
  const { interceptorsConsumer: consumer } = creator as unknown as { readonly interceptorsConsumer?: InterceptorsConsumer };
  if (typeof consumer?.createContext !== 'function') return;
  consumer.intercept = (...[interceptors, args, instance, method, call, type]) => {
    const context = consumer.createContext(args, instance, method);
    context.setType(type);
    return lastValueFrom(intercepted(interceptors, context, call));
  };
}

/**
 * The stream of a call inside its interceptors. As in Nest, each subscription to `next.handle()` runs the rest of the chain, with the
 * AsyncLocalStorage stores of the caller of `handle`. Nest spends several promises and streams on each interceptor, which cost more than the
 * whole delivery; here only an asynchronous interceptor does.
 */
function intercepted(interceptors: readonly NestInterceptor[], context: ExecutionContext, call: Call): Observable<unknown> {
  const run = (index: number, subscriber: Subscriber<unknown>): void => {
    const interceptor = interceptors[index];
    if (interceptor === undefined) return emitResult(call(), subscriber);
    const result = interceptor.intercept(context, { handle: () => streamFrom(index + 1) });
    (isObservable(result) ? result : from(Promise.resolve(result)).pipe(mergeAll())).subscribe(subscriber);
  };
  const streamFrom = (index: number): Observable<unknown> => {
    const scope = new AsyncResource('RocketMQInterceptor');
    return new Observable((subscriber) => scope.runInAsyncScope(run, undefined, index, subscriber));
  };
  return new Observable((subscriber) => run(0, subscriber));
}

function emitResult(result: Promise<unknown>, subscriber: Subscriber<unknown>): void {
  const emit = (value: unknown) => {
    if (subscriber.closed) return;
    if (isObservable(value)) return void value.subscribe(subscriber);
    subscriber.next(value);
    subscriber.complete();
  };
  result.then(emit, (error: unknown) => subscriber.error(error));
}
