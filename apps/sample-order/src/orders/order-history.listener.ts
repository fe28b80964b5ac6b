import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { OrderlyListener } from 'nest-rocketmq';
import { topics, type OrderChanged } from './order-messages.js';
import { OrdersRepository } from './orders.repository.js';

/** Records the changes of each order in sequence. `@OrderlyListener` handles one message of a queue after the other, and several queues at the same time. */
@Injectable()
export class OrderHistoryListener {
  constructor(private readonly orders: OrdersRepository) {}

  @OrderlyListener(topics.changed, { group: 'order-history' })
  async record(@Payload() { orderId, event }: OrderChanged): Promise<void> {
    // A message can be delivered twice. This listener needs no `@Idempotent()`, because the table has a unique key.
    await this.orders.addToHistory(orderId, event);
  }
}
