import { AsyncResource } from 'node:async_hooks';
import type { ExecutionContext, NestInterceptor } from '@nestjs/common';
import type { ExternalContextCreator } from '@nestjs/core';
import { from, isObservable, mergeAll, Observable, type Subscriber } from 'rxjs';
import { isRocketMQContext } from '../listener/rocketmq.context.js';
import { lastValueOf, observed } from '../pipeline/delivery-end.js';

type Call = () => Promise<unknown>;

/** The part of a creator that runs interceptors, in Nest 10 to 12. */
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
    const stream = intercepted(interceptors, context, call);
    const [, delivery] = args;
    return lastValueOf(isRocketMQContext(delivery) ? observed(stream, delivery.callState) : stream);
  };
}

/**
 * The stream of a call inside its interceptors. As in Nest, each subscription to `next.handle()` calls the next interceptor or the method with the
 * AsyncLocalStorage stores of the caller of `handle`, and results arrive with the stores of the subscriber. Nest spends several promises and streams
 * on each interceptor, which cost more than the whole delivery; here a synchronous interceptor takes one of each.
 */
function intercepted(interceptors: readonly NestInterceptor[], context: ExecutionContext, call: Call): Observable<unknown> {
  const settled = Promise.resolve();
  const streamOf = (interceptor: NestInterceptor, index: number): Observable<unknown> => {
    const result = interceptor.intercept(context, { handle: () => streamFrom(index + 1) });
    return isObservable(result) ? result : from(Promise.resolve(result)).pipe(mergeAll());
  };
  const run = (index: number, scope: AsyncResource, subscriber: Subscriber<unknown>): void => {
    if (subscriber.closed) return;
    const interceptor = interceptors[index];
    try {
      if (interceptor === undefined) emitResult(scope.runInAsyncScope(call), subscriber);
      else scope.runInAsyncScope(streamOf, undefined, interceptor, index).subscribe(subscriber);
    } catch (error) {
      subscriber.error(error);
    }
  };
  const streamFrom = (index: number): Observable<unknown> => {
    const scope = new AsyncResource('RocketMQInterceptor');
    // A microtask later, so that an interceptor which unsubscribes at once, as in a `race` with a cached value, prevents the call.
    return new Observable((subscriber) => void settled.then(() => run(index, scope, subscriber)));
  };
  const [first] = interceptors;
  return first === undefined ? streamFrom(0) : streamOf(first, 0);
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
