// The proxies of the real @nestjs/observe, without its module. Nothing is recorded or reported.
import { createInstanceDecorator } from '@nestjs/observe';
import { AsyncLocalStorage } from 'node:async_hooks';

export function instrumented() {
  const storage = new AsyncLocalStorage<Map<string, string>>();
  const spans = { internalStartTraceStep: () => 'span', internalEndTraceStep: () => undefined };
  const decorate = createInstanceDecorator(storage as never, spans as never, { traceIdKey: 'traceId', skipInstrumentation: () => false });
  return {
    proxyOf: <T>(instance: T) => decorate(instance) as T,
    /** Runs the work as a traced request, in which each method gets the proxy as its receiver. */
    inRequest: <T>(work: () => T) => storage.run(new Map([['traceId', 'request']]), work),
  };
}
