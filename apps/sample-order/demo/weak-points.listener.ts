import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Idempotent, RocketMQListener } from 'nest-rocketmq';
import { topics, type OrderPlaced } from '../src/orders/order-messages.js';
import { POINTS_PER_ITEM } from '../src/points/points.listener.js';
import { PointsService } from '../src/points/points.service.js';

/** Injection token: the IdempotencyStore with the ids of the orders that have earned their points. */
export const AWARDED_ORDERS = Symbol('AWARDED_ORDERS');

/** Longer than the three days for which brokers keep a message, so that a reset of the offsets awards no points again. */
const KEY_TTL_MS = 7 * 24 * 60 * 60_000;

export const weakKey = { store: AWARDED_ORDERS, key: ({ orderId }: OrderPlaced) => orderId, ttlMs: KEY_TTL_MS };

/** Takes the place of the service's own PointsListener, so that the page can compare both kinds of key. */
@Injectable()
export class PointsListener {
  constructor(private readonly points: PointsService) {}

  /**
   * Weak idempotent consumption. The key is stored apart from the change, so this works for any effect, also a mail or a remote call. A duplicate gets
   * through when the key has expired or is lost, or when the process dies between the change and the key. That is acceptable for points; for money
   * see OrderConfirmationListener.
   *
   * The key is the order id, because a message that the application sends twice has two message ids.
   */
  @Idempotent(weakKey)
  @RocketMQListener(topics.placed, { group: 'order-points' })
  async award(@Payload() { customer, quantity }: OrderPlaced): Promise<void> {
    await this.points.add(customer, quantity * POINTS_PER_ITEM);
  }
}
