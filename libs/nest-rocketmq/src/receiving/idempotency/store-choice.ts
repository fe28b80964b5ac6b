// Chooses the store of an idempotent listener, and the way in which it keeps its leases.
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { ListenerConfigurationError } from '../../common/errors.js';
import type { ListenerSettings } from '../../listener/listener-options.js';
import { CONSUME_TIMEOUT_MS } from '../../listener/listener-values.js';
import type { SettingSource } from '../../listener/setting.js';
import { keyTableToken } from '../../rocketmq.tokens.js';
import type { BatchStore } from './batch-store.js';
import type { LeasePolicy } from './idempotency-store.js';
import type { IdempotentOptions } from './idempotent-options.js';

const LEASE_LOST =
  'a running call has lost the lease on its idempotency key, so its message may be handled twice. The store was unreachable, its pool was ' +
  'exhausted, or the event loop was blocked. Raise leaseMs in @Idempotent above the length of such pauses';

/** @throws ListenerConfigurationError */
export function findStore(
  { store }: IdempotentOptions,
  settings: ListenerSettings,
  source: SettingSource,
  connection: RocketMQConnection,
): BatchStore {
  if (typeof store === 'object') return store;
  try {
    return source.get(store ?? keyTableToken(connection.name));
  } catch (cause) {
    const advice =
      store === undefined
        ? `: import RocketMQDatabaseModule for the connection ${connection.name}, or specify a store. In a test, set standInDatabase in RocketMQTestingModule`
        : '';
    throw new ListenerConfigurationError(`the idempotency store for ${settings.name} is not provided by any module${advice}`, {
      cause,
    });
  }
}

export function leasePolicyOf(settings: ListenerSettings, connection: RocketMQConnection, wantsTransaction: boolean): LeasePolicy {
  const { name, handlerTimeoutMs, consumeTimeoutMs = CONSUME_TIMEOUT_MS } = settings;
  const { stores, repeatedLog } = connection;
  return {
    // The lease of a call that hangs must end, so that a redelivery can replace that call.
    renewForMs: handlerTimeoutMs ?? (wantsTransaction ? consumeTimeoutMs : Infinity),
    shutdown: stores.shutdown,
    onLost: (key) => repeatedLog.write({ context: name, level: 'warn', kind: LEASE_LOST, text: LEASE_LOST, fields: { key } }),
  };
}
