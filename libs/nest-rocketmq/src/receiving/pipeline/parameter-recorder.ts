// A call that fails while Nest computes the arguments of its method has an invalid payload, whether a pipe or a parameter decorator has rejected it.
import { isPromise } from 'rocketmq-core/internal/base';
import { currentDelivery } from '../../listener/delivery-scope.js';
import { PARAM_METADATA } from './message-params.js';

type Factory = (...args: unknown[]) => unknown;

const recording = Symbol.for('nest-rocketmq.parameter');

/** Computes one argument of a method, and records a failure as that of the stage `pipes`. Outside a delivery, it only calls the function. */
export function recordingArgument<T>(compute: () => T): T | Promise<Awaited<T>> {
  const state = currentDelivery()?.callState;
  if (state?.stage !== 'method' || state.entered) return compute();
  const markFailed = () => void (state.stage = 'pipes');
  try {
    const value = compute();
    if (!isPromise(value)) return value;
    // Nest gets this promise too, because a second `then` would run a lazy query twice.
    const promise = Promise.resolve(value);
    promise.catch(markFailed);
    return promise;
  } catch (error) {
    markFailed();
    throw error;
  }
}

function recorded(param: { readonly factory?: Factory }): object {
  const { factory } = param;
  if (typeof factory !== 'function' || recording in factory) return param;
  const recordingFactory: Factory = (...args) => recordingArgument(() => factory(...args));
  return { ...param, factory: Object.defineProperty(recordingFactory, recording, { value: true }) };
}

/**
 * Makes the decorators from `createParamDecorator` that a method has so far record their failures. Call it before Nest builds the method's pipeline.
 * @param target an instance or a prototype
 */
export function recordParameterDecorators({ constructor }: object, methodName: string | symbol): void {
  const params = Reflect.getMetadata(PARAM_METADATA, constructor, methodName) as Readonly<Record<string, object>> | undefined;
  if (params === undefined) return;
  const entries = Object.entries(params).map(([key, param]) => [key, recorded(param)]);
  Reflect.defineMetadata(PARAM_METADATA, Object.fromEntries(entries), constructor, methodName);
}
