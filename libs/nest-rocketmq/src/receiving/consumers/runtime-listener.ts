import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import type { MessageHandler } from '../pipeline/direct-call.js';
import { Endpoint } from '../delivery/endpoint.js';
import { IdempotentCall } from '../idempotency/idempotent-call.js';
import type { IdempotentOptions } from '../idempotency/idempotent-options.js';
import type { ListenerConfiguration } from '../../listener/listener-options.js';
import { refuseGenerator } from '../../listener/listener-warnings.js';
import { resolveListener, type SettingSources } from '../../listener/resolve-listener.js';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import type { Setting } from '../../listener/setting.js';

/** A listener that `register` of RocketMQListenerRegistry adds at run time. It has no guards, interceptors, pipes and filters. */
export interface RuntimeListener<T = unknown> extends ListenerConfiguration {
  /** The name of the listener in the registry, in logs and in traces. */
  readonly id: string;
  /** Whether messages of a queue are handled one after the other, as with `@OrderlyListener`. Default false. */
  readonly orderly?: boolean;
  /** Instead of `topic`: the group whose dead letters the listener gets, as with `@DeadLetterListener`. */
  readonly deadLettersOf?: Setting<string>;
  /** The options of `@Idempotent`. Default: not idempotent. */
  readonly idempotent?: IdempotentOptions;
  /** Gets the decoded payload, or an array with `batch`. What it returns or throws means the same as for a decorated method. */
  readonly handler: (payload: T, context: RocketMQContext) => unknown;
}

/** @throws ListenerConfigurationError */
export function runtimeEndpoint<T>(listener: RuntimeListener<T>, connection: RocketMQConnection, sources: SettingSources): Endpoint {
  const { handler, idempotent, ...options } = listener;
  const settings = resolveListener({ ...options, name: options.id }, sources);
  refuseGenerator(settings.name, handler);
  const call: MessageHandler = (payload, context) => {
    context.callState.entered = true;
    return handler(payload as T, context);
  };
  return new Endpoint({
    settings,
    connection,
    handler: call,
    isDirect: true,
    idempotent: idempotent && new IdempotentCall(idempotent, settings, sources.source),
  });
}
