import { Catch, type ExceptionFilter, type Logger } from '@nestjs/common';
import { BaseRpcExceptionFilter } from '../../compat/microservices.js';
import { currentDelivery } from '../../listener/delivery-scope.js';

// Nest logs each error that no filter has caught, without the message that it belongs to. The failure log has these errors with their message, so the
// second entry would only hide others.

/** For listeners on providers: the filter that is asked last. It leaves the error as it is. */
@Catch()
export class UncaughtErrors implements ExceptionFilter {
  catch(error: unknown): never {
    throw error;
  }
}

const silenced = Symbol.for('nest-rocketmq.silenced');

/**
 * For listeners on controllers: replaces the logger of Nest's own filter, once for the process, by one that leaves out errors of deliveries and writes all
 * others as before. In Nest 10 to 12 nothing smaller reaches the entry:
 * - RpcExceptionsHandler logs through a static field of its base class. Nest creates one handler for each method, but a transport gets only the function
 *   around it.
 * - A filter that takes the error prevents the entry. Nest asks the filters of a method and of its class before the global ones, so a filter of ours would
 *   take errors from those of the application. Only a global filter is asked last, and the list of a connected microservice (`useGlobalFilters`) is
 *   private to it.
 * - Nest does not log an IntrinsicException, but then the filters and interceptors of the application would see that instead of the original error.
 */
export function silenceUncaughtErrors(): void {
  const { logger } = BaseRpcExceptionFilter as unknown as { readonly logger?: Logger & { [silenced]?: true } };
  if (logger === undefined || silenced in logger) return;
  const log = logger.error.bind(logger) as (...args: unknown[]) => void;
  const error = (...args: unknown[]): void => {
    if (args[0] === undefined || args[0] !== currentDelivery()?.callState.caught?.error) log(...args);
  };
  Object.assign(logger, { error, [silenced]: true });
}
