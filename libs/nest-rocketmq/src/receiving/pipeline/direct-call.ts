import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import { enhancerKeys, MethodRecorder } from './method-recorder.js';
import { isMessageParam, PARAM_METADATA, paramValue } from './message-params.js';

export type MessageHandler = (payload: unknown, context: RocketMQContext) => unknown;

/** What `@Payload` and `@Ctx` store for a parameter. */
interface Param {
  readonly index: number;
  readonly data?: unknown;
  readonly pipes?: readonly unknown[];
  /** Since Nest 12: a Standard Schema that validates the value. */
  readonly schema?: unknown;
}

/** Whether a class or method has guards, interceptors, pipes or filters of the application. */
export function isEnhanced(target: object): boolean {
  return Object.values(enhancerKeys).some((key) => {
    const enhancers = Reflect.getMetadata(key, target) as readonly unknown[] | undefined;
    return enhancers?.some((enhancer) => enhancer !== MethodRecorder) === true;
  });
}

/**
 * Calls the method without Nest's pipeline, which creates about a dozen promises and as many streams for each message.
 * @returns undefined when the class, the method or a parameter has a guard, interceptor, pipe or filter, which needs the pipeline
 */
export function directCall(instance: object, method: (...args: unknown[]) => unknown, methodName: string): MessageHandler | undefined {
  const { constructor } = instance;
  if (isEnhanced(constructor) || isEnhanced(method)) return undefined;
  const metadata = Reflect.getMetadata(PARAM_METADATA, constructor, methodName) as Readonly<Record<string, Param>> | undefined;
  const params = Object.entries(metadata ?? {});
  const plain = ([key, { pipes = [], schema }]: [string, Param]) => isMessageParam(key) && pipes.length === 0 && schema === undefined;
  if (!params.every(plain)) return undefined;
  const argsOf = params.length === 0 ? asGiven : argsFrom(params);
  return (payload, context) => {
    context.callState.entered = true;
    return method.apply(instance, argsOf([payload, context]));
  };
}

const asGiven = (args: unknown[]): unknown[] => args;

function argsFrom(params: readonly [key: string, param: Param][]): (given: unknown[]) => unknown[] {
  const wanted = params.map(([key, { index, data }]) => ({ index, data, type: Number.parseInt(key) }));
  const length = Math.max(...wanted.map(({ index }) => index)) + 1;
  return (given) => {
    const args = new Array<unknown>(length).fill(undefined);
    for (const { index, data, type } of wanted) args[index] = paramValue(type, data, given);
    return args;
  };
}
