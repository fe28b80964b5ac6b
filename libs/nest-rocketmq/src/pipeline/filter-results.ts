import type { ArgumentsHost } from '@nestjs/common';
import type { ExternalContextCreator } from '@nestjs/core';
import { RpcExceptionsHandler } from '../compat/microservices.js';
import { isRocketMQContext } from '../listener/rocketmq.context.js';

// Some Nest releases wrap a filter's return value in a stream and others unwrap it, so the result of the call does not show what the filter returned.

interface ExceptionsHandler {
  invokeCustomFilters: (this: unknown, exception: never, host: ArgumentsHost) => unknown;
}

const recording = Symbol.for('nest-rocketmq.recording');

function record(handler: ExceptionsHandler): ExceptionsHandler {
  if (Object.hasOwn(handler, recording)) return handler;
  const { invokeCustomFilters } = handler;
  handler.invokeCustomFilters = function (exception, host) {
    const result = invokeCustomFilters.call(this, exception, host);
    const context: unknown = host.getArgByIndex(1);
    if (isRocketMQContext(context)) context.callState.filterResult = result;
    return result;
  };
  return Object.defineProperty(handler, recording, { value: true });
}

/** For controllers. A transport cannot reach their exception handlers, so this patches the prototype, once per process. */
export function recordControllerFilters(): void {
  record(RpcExceptionsHandler.prototype);
}

/** For providers. Affects only the exception handlers that this creator makes. */
export function recordProviderFilters(creator: ExternalContextCreator): void {
  const { filtersContextCreator: filters } = creator as unknown as {
    filtersContextCreator: { create(...args: unknown[]): ExceptionsHandler };
  };
  const create = filters.create.bind(filters);
  filters.create = (...args) => record(create(...args));
}
