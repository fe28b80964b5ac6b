import type { ModulesContainer } from '@nestjs/core';
import { RocketMQConnection } from '../connection/rocketmq.connection.js';
import { RocketMQClient } from '../sending/rocketmq.client.js';
import { examine, heldIn } from './unit-of-work/unjoined-clients.js';

/** The sends of the application's other connections and clients join its transactions too, so they have to stay behind the same outbox. */
export function shareOrder(connection: RocketMQConnection, modules: ModulesContainer): void {
  const { sendOrder: order } = connection;
  if (order === undefined) return;
  const share = (sender: object) => {
    if (sender instanceof RocketMQClient) sender.keepBehind(order);
    if (sender instanceof RocketMQConnection) sender.sendOrder ??= order;
  };
  for (const { value } of heldIn(modules)) examine(value, share);
}
