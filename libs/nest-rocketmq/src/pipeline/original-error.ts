import { inspect } from 'node:util';
import { Inject, Optional, UseInterceptors, type CallHandler, type ExecutionContext, type NestInterceptor } from '@nestjs/common';
import { ModulesContainer } from '@nestjs/core';
import { finalize, tap, type Observable } from 'rxjs';
import type { CallState } from '../listener/call-state.js';
import { exceptionOf, isOutcome, outcomeIn } from '../listener/outcome.js';
import { isRocketMQContext, type RocketMQContext } from '../listener/rocketmq.context.js';
import { currentDelivery, inDelivery } from '../listener/delivery-scope.js';
import { markIfGenerator } from '../listener/listener-warnings.js';
import { isTestDouble } from '../listener/listener.metadata.js';
import { warnAboutMissingModule } from '../listener/missing-module.js';
import { whenStream } from './delivery-end.js';
import { serialized } from './serial-calls.js';
import { isSameObject } from '../proxies.js';

// Nest replaces every error that is not an RpcException by "Internal server error" before a transport sees it. A retry policy needs the original, so a
// listener gets an innermost interceptor, which sees errors of the handler and the pipes. Those of guards and of outer interceptors are
// recorded in filter-results.ts. Both write to the CallState of the delivery.

/** The metadata keys of `@UseGuards`, `@UseInterceptors`, `@UsePipes` and `@UseFilters`. The root of @nestjs/common does not export them. */
export const enhancerKeys = {
  guards: '__guards__',
  interceptors: '__interceptors__',
  pipes: '__pipes__',
  filters: '__exceptionFilters__',
} as const;

/** An outer interceptor, such as a queue, may continue in the asynchronous context of another message. Nest binds the method to that of `handle`. */
function methodCall(context: RocketMQContext, next: CallHandler): Observable<unknown> {
  const call = inDelivery(context, () => next.handle());
  return serialized(call, context.callState);
}

/** Rolls back the transaction of an idempotent call when its method fails, before any other enhancer can hide the error. */
function inTransaction(context: RocketMQContext, next: CallHandler): Observable<unknown> {
  const { transaction } = context.callState;
  if (transaction === undefined) return methodCall(context, next);
  let hasResult = false;
  const noteResult = () => (hasResult = true);
  const fail = (cause: unknown) => {
    noteResult();
    context.callState.hasMethodFailed = true;
    transaction.fail(cause);
  };
  transaction.resume();
  return methodCall(context, next).pipe(
    tap({ next: noteResult, complete: noteResult, error: fail }),
    // The operator `timeout` of rxjs unsubscribes while the method is still running. In rxjs 7.2, `tap` does not report that.
    finalize(() => (hasResult ? undefined : fail(new Error('an interceptor unsubscribed before the handler finished')))),
  );
}

/** Records the original error of the handler and the pipes, and the outcome of the handler before other interceptors wrap it. */
export class KeepErrorInterceptor implements NestInterceptor {
  constructor(@Optional() @Inject(ModulesContainer) private readonly modules?: ModulesContainer) {}

  /** Nest creates this interceptor in every module that has a listener, even if RocketMQModule was forgotten. The first instance reports that. */
  onApplicationBootstrap(): void {
    if (!(this.modules instanceof ModulesContainer)) return;
    const [first] = [...this.modules.values()].flatMap(({ injectables }) => injectables.get(KeepErrorInterceptor) ?? []);
    if (isSameObject(first?.instance, this)) warnAboutMissingModule(this.modules);
  }

  intercept(execution: ExecutionContext, next: CallHandler): Observable<unknown> {
    const context: unknown = execution.getArgByIndex(1);
    if (!isRocketMQContext(context)) return next.handle();
    context.callState.isResultPending = true;
    const noteResult = () => (context.callState.isResultPending = false);
    return inTransaction(context, next).pipe(
      tap({
        complete: noteResult,
        next(value) {
          noteResult();
          context.callState.methodValue = value;
          const outcome = outcomeIn(value) ?? value;
          if (isOutcome(outcome) || Array.isArray(outcome)) context.callState.outcome = outcome;
          // After an interceptor has repeated the method successfully, the delivery must fail with a rollback, or the message would be lost.
          if (context.callState.hasMethodFailed === true) context.callState.hasMethodFailed = false;
        },
        error(error: unknown) {
          noteResult();
          context.callState.failure = { error };
          context.callState.hasMethodFailed = true;
        },
      }),
    );
  }
}

type Method = (this: unknown, ...args: unknown[]) => unknown;

/**
 * Records that the method itself was called: an error before that point is not an error of the handler. The new method has the metadata of the decorators
 * below; those above write to the new method.
 */
const RecordEntry: MethodDecorator = (_target, propertyKey, descriptor) => {
  const original = descriptor.value as Method | undefined;
  if (typeof original !== 'function') return;
  const recording: Method = function (...args) {
    const state = currentDelivery()?.callState;
    if (state === undefined) return original.apply(this, args);
    state.entered = true;
    const { onStream } = state;
    // The method may call another listener's method, whose result says nothing about its own.
    state.onStream = undefined;
    const result = original.apply(this, args);
    state.response?.returned?.(result);
    if (onStream !== undefined) whenStream(result, onStream);
    return result;
  };
  markIfGenerator(original);
  copyMetadata(original, recording);
  Object.defineProperty(recording, 'name', { value: String(propertyKey) });
  Object.defineProperty(recording, 'length', { value: original.length });
  descriptor.value = recording as never;
};

/**
 * Returns the function that an instance has for a listener. Its constructor may have wrapped the method, for example in a circuit breaker. The
 * wrapper then counts as the handler, and gets the enhancers of the method.
 */
export function methodOf(instance: object, methodName: string, declared: Method): Method {
  const own: unknown = Reflect.get(instance, methodName);
  if (own === declared || typeof own !== 'function' || isTestDouble(declared)) return declared;
  const descriptor = { value: own as Method };
  RecordEntry(instance, methodName, descriptor);
  copyMetadata(declared, descriptor.value);
  return descriptor.value;
}

function copyMetadata(from: object, to: object): void {
  for (const key of Reflect.getMetadataKeys(from) as unknown[]) Reflect.defineMetadata(key, Reflect.getMetadata(key, from), to);
}

function decorate(decorators: readonly MethodDecorator[]): MethodDecorator {
  return (target, propertyKey, descriptor) => {
    for (const decorator of decorators) decorator(target, propertyKey, descriptor);
  };
}

/** For methods with a listener decorator of this package. */
export const KeepOriginalError: MethodDecorator = (target, propertyKey, descriptor) => {
  decorate([RecordEntry, UseInterceptors(KeepErrorInterceptor)])(target, propertyKey, descriptor);
  moveLast(target, propertyKey);
};

/**
 * For methods that get the interceptor only when the application starts: handlers with Nest's own decorators, and test doubles. Nest has collected the
 * enhancer classes by then, so this is an instance. All other decorators have run, so it is last without `moveLast`.
 */
export const KeepOriginalErrorAtStart: MethodDecorator = (target, propertyKey, descriptor) =>
  decorate([RecordEntry, UseInterceptors(new KeepErrorInterceptor())])(target, propertyKey, descriptor);

/**
 * Leaves exactly one of our interceptors, behind those of the application, because the last one is the innermost. Decorators above the
 * listener's run after it, so this waits until all have run. Nest reads the metadata only after its first `await`.
 */
function moveLast(prototype: object, methodName: string | symbol): void {
  void Promise.resolve().then(() => {
    const method: unknown = Object.getOwnPropertyDescriptor(prototype, methodName)?.value;
    if (typeof method !== 'function') return;
    const all = (Reflect.getMetadata(enhancerKeys.interceptors, method) ?? []) as readonly unknown[];
    const others = all.filter((one) => one !== KeepErrorInterceptor);
    if (others.length < all.length) Reflect.defineMetadata(enhancerKeys.interceptors, [...others, KeepErrorInterceptor], method);
  });
}

function textOf(thrown: unknown): string {
  if (typeof thrown === 'object' && thrown !== null && 'message' in thrown) return String(thrown.message);
  try {
    return JSON.stringify(thrown);
  } catch {
    return inspect(thrown);
  }
}

/**
 * The error to report for a failed delivery, in this order: the original of the handler or a pipe; the Error that left the pipeline, which a filter may
 * have made from the error of a guard; the original that reached the filters, because Nest's own filters answer with a plain object.
 */
export function originalError({ failure, caught }: CallState, thrown: unknown): Error {
  const error = failure?.error ?? (thrown instanceof Error ? thrown : (caught?.error ?? thrown));
  if (error instanceof Error) return error;
  if (isOutcome(error)) return exceptionOf(error);
  return new Error(textOf(error), { cause: error });
}
