import type { RocketMQConnection } from '../connection/rocketmq.connection.js';
import { clientLogger } from '../core-logger.js';
import { OutboxRelay, type BatchStore, type RelayOptions, type RelayParts } from './relay-loop.js';

/** Adds a relay that sends through the connection, and starts and stops with it. */
export function addRelay(
  connection: RocketMQConnection,
  store: RelayParts['store'] | BatchStore,
  options: RelayOptions | false = {},
): void {
  if (options === false) return;
  const send: RelayParts['send'] = async (message, shardingKey, messageId) => {
    const producer = await connection.producer();
    return connection.sends.run({ kind: 'send', messages: [message], shardingKey }, ([changed = message]) =>
      producer.send(changed, { shardingKey, messageId }),
    );
  };
  const logger = clientLogger(OutboxRelay.name, connection.log);
  connection.stores.addTask(new OutboxRelay({ store, options, send, logger, clock: connection.clock }));
}
