import { Injectable, Logger } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Idempotent, RocketMQListener } from 'nest-rocketmq';
import { topics, type OrderPlaced } from '../src/orders/order-messages.js';

/** Injection token: the IdempotencyStore with the ids of the orders whose customers have been notified. */
export const NOTIFIED_ORDERS = Symbol('NOTIFIED_ORDERS');

/** Longer than the three days for which brokers keep a message, so that a reset of the offsets notifies nobody again. */
const KEY_TTL_MS = 7 * 24 * 60 * 60_000;

/** Lets the page compare both kinds of key. A line in the log stands for a text message to the customer. */
@Injectable()
export class NoticesListener {
  private readonly logger = new Logger(NoticesListener.name);

  /**
   * Weak idempotent consumption. The key is stored apart from the effect, so a duplicate gets through when the key has expired or is lost, or when
   * the process dies between the two. That is acceptable for a notice, but not for points or money.
   */
  @Idempotent({ store: NOTIFIED_ORDERS, key: ({ orderId }: OrderPlaced) => orderId, ttlMs: KEY_TTL_MS })
  @RocketMQListener(topics.placed, { group: 'order-notices' })
  notify(@Payload() { orderId }: OrderPlaced): void {
    this.logger.log(`thank you for order ${orderId}`);
  }
}
