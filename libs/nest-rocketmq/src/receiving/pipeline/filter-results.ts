import type { ArgumentsHost } from '@nestjs/common';
import type { ExternalContextCreator } from '@nestjs/core';
import { of } from 'rxjs';
import { RpcExceptionsHandler } from '../../compat/microservices.js';
import { inDelivery } from '../../listener/delivery-scope.js';
import { isOutcome } from '../../listener/outcome.js';
import { isRocketMQContext } from '../../listener/rocketmq.context.js';

// Records the error that reaches the exception filters, and what they return.
// Some Nest releases wrap a filter's return value in a stream and others unwrap it, so the result of the call does not show what the filter returned.

interface ExceptionsHandler {
  invokeCustomFilters: (this: unknown, exception: never, host: ArgumentsHost) => unknown;
}

const recording = Symbol.for('nest-rocketmq.recording');

function record(handler: ExceptionsHandler): ExceptionsHandler {
  if (Object.hasOwn(handler, recording)) return handler;
  const { invokeCustomFilters } = handler;
  handler.invokeCustomFilters = function (exception, host) {
    const context: unknown = host.getArgByIndex(1);
    if (!isRocketMQContext(context)) return invokeCustomFilters.call(this, exception, host);
    context.callState.caught ??= { error: exception };
    const result = invokeCustomFilters.call(this, exception, host);
    context.callState.filterResult = result;
    // On a controller, Nest 10 passes the result to `catchError`, which refuses a plain object.
    return isOutcome(result) ? of(result) : result;
  };
  return Object.defineProperty(handler, recording, { value: true });
}

/** For controllers. A transport cannot reach their exception handlers, so this patches the prototype, once per process. */
export function recordControllerFilters(): void {
  const prototype: ExceptionsHandler & { handle: (this: unknown, ...args: [Error, ArgumentsHost]) => unknown } =
    RpcExceptionsHandler.prototype;
  if (Object.hasOwn(prototype, recording)) return;
  record(prototype);
  const { handle } = prototype;
  // A stream may fail in the asynchronous context of a shared socket, where filters and loggers would find another delivery.
  prototype.handle = function (...args) {
    const context: unknown = args[1].getArgByIndex(1);
    return isRocketMQContext(context) ? inDelivery(context, () => handle.apply(this, args)) : handle.apply(this, args);
  };
}

/** For providers. Affects only the exception handlers that this creator makes. */
export function recordProviderFilters(creator: ExternalContextCreator): void {
  const { filtersContextCreator: filters } = creator as unknown as {
    filtersContextCreator: { create(...args: unknown[]): ExceptionsHandler };
  };
  const create = filters.create.bind(filters);
  filters.create = (...args) => record(create(...args));
}
