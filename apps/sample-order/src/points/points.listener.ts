import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Idempotent, OrderlyListener, Reject } from 'nest-rocketmq';
import { topics, type OrderChanged } from '../orders/order-messages.js';
import { OrdersRepository } from '../orders/orders.repository.js';
import { PointsService } from './points.service.js';

export const POINTS_GROUP = 'order-rewards';
export const POINTS_PER_ITEM = 10;

/** A second consumer group on the changes of orders. It gets every change too, and fails and retries independently of the history. */
@Injectable()
export class PointsListener {
  constructor(
    private readonly orders: OrdersRepository,
    private readonly points: PointsService,
  ) {}

  /** A payment earns points, and a refund takes them back. The key names the change, because a message that is sent twice has two message ids. */
  @Idempotent({ key: ({ orderId, event }: OrderChanged) => `${orderId}:${event}` })
  @OrderlyListener(topics.changed, { group: POINTS_GROUP })
  async book(@Payload() { orderId, event }: OrderChanged) {
    if (event !== 'paid' && event !== 'refunded') return undefined;
    const order = await this.orders.findById(orderId);
    // An error would hold up the later messages of the queue.
    if (!order) return Reject(`order ${orderId} was not found`);
    const amount = order.quantity * POINTS_PER_ITEM;
    await this.points.add({ orderId, event, customer: order.customer, amount: event === 'paid' ? amount : -amount });
    return undefined;
  }
}
