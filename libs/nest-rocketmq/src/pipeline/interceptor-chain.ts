import type { ExternalContextCreator } from '@nestjs/core';
import { isObservable, of } from 'rxjs';
import { isRocketMQContext } from '../listener/rocketmq.context.js';
import { lastValueOf, observed } from '../pipeline/delivery-end.js';

/** The part of a creator that runs interceptors, in Nest 10 to 12. */
interface InterceptorsConsumer {
  intercept(interceptors: unknown, args: unknown[], ...rest: unknown[]): Promise<unknown>;
}

/**
 * Lets the delivery observe the stream of the interceptors, of which a creator would return only the last value. Nest has no public way to do so.
 * The chain itself remains Nest's, because its timing and its asynchronous contexts differ between releases.
 * @param creator one that only this package uses
 */
export function observeChain(creator: ExternalContextCreator): void {
  const { interceptorsConsumer: consumer } = creator as unknown as { readonly interceptorsConsumer?: InterceptorsConsumer };
  if (typeof consumer?.intercept !== 'function') return;
  const intercept = consumer.intercept.bind(consumer);
  consumer.intercept = async (interceptors, args, ...rest) => {
    const result = await intercept(interceptors, args, ...rest);
    const stream = isObservable(result) ? result : of(result);
    const [, delivery] = args;
    return lastValueOf(isRocketMQContext(delivery) ? observed(stream, delivery.callState) : stream);
  };
}
