import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Idempotent, OrderlyListener } from 'nest-rocketmq';
import { topics, type OrderChanged } from './order-messages.js';
import { OrdersRepository } from './orders.repository.js';

export const HISTORY_GROUP = 'order-history';

/** Records the changes of each order in sequence. `@OrderlyListener` handles one message of a queue after the other, and several queues at the same time. */
@Injectable()
export class OrderHistoryListener {
  constructor(private readonly orders: OrdersRepository) {}

  /** The unique index of the table would be enough to stop a duplicate, but only a listener with `@Idempotent` can be audited. */
  @Idempotent({ key: ({ orderId, event }: OrderChanged) => `${orderId}:${event}` })
  @OrderlyListener(topics.changed, { group: HISTORY_GROUP })
  async record(@Payload() { orderId, event }: OrderChanged): Promise<void> {
    await this.orders.addToHistory(orderId, event);
  }
}
