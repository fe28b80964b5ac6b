import { isTestDouble } from '../../listener/listener.metadata.js';
import type { MessageHandler } from './direct-call.js';

/** A handler is bound to its method, so it is created again when a test installs or removes a spy after startup. */
export function followingDoubles(instance: object, methodName: string, create: () => MessageHandler): MessageHandler {
  const methods = instance as Record<string, unknown>;
  let [bound, handler] = [methods[methodName], create()];
  return (payload, context) => {
    const current = methods[methodName];
    if (current !== bound && [current, bound].some((one) => typeof one === 'function' && isTestDouble(one)))
      [bound, handler] = [current, create()];
    return handler(payload, context);
  };
}
