import type { ArgumentsHost } from '@nestjs/common';
import { ExternalExceptionsHandler } from '@nestjs/core/exceptions/external-exceptions-handler.js';
import { RpcExceptionsHandler } from '../compat/microservices.js';
import { isRocketMQContext } from '../listener/rocketmq.context.js';

interface ExceptionsHandler {
  invokeCustomFilters: (this: unknown, exception: never, host: ArgumentsHost) => unknown;
}

const recording = Symbol.for('nest-rocketmq.recording');

/**
 * Makes Nest note in the context of a delivery what an exception filter has returned. Depending on its release, Nest turns a plain value into a
 * stream or a stream into its last value, so the result of the call does not show whether the filter meant to end the failure. A transport has no
 * access to the handler objects, hence their prototypes, once for the process. Other calls pass through unchanged.
 */
export function recordFilterResults(): void {
  for (const handler of [RpcExceptionsHandler.prototype, ExternalExceptionsHandler.prototype] as ExceptionsHandler[]) {
    if (Object.hasOwn(handler, recording)) continue;
    Object.defineProperty(handler, recording, { value: true });
    const { invokeCustomFilters } = handler;
    handler.invokeCustomFilters = function (exception, host) {
      const result = invokeCustomFilters.call(this, exception, host);
      const context: unknown = host.getArgByIndex(1);
      if (isRocketMQContext(context)) context.filterResult = result;
      return result;
    };
  }
}
