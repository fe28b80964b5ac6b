import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Ack, TopicListener } from 'nest-rocketmq';
import { topics, type OrderPlaced, type OrderReference } from './order-messages.js';
import { CONFIRMATION_GROUP, OrdersService } from './orders.service.js';

/** Two listeners of one consumer group. Each gets only the messages with the tag of its topic definition. */
@Injectable()
export class OrderConfirmationListener {
  constructor(private readonly orders: OrdersService) {}

  // `consumeFrom: 'first'`: a new group also gets the orders that were placed before its first start.
  @TopicListener(topics.placed, { group: CONFIRMATION_GROUP, consumeFrom: 'first' })
  async confirm(@Payload() event: OrderPlaced) {
    const result = await this.orders.confirm(event);
    // Both values consume the message. An explicit `Ack` lets observers recognize a duplicate; `@Idempotent` reports one in the same way.
    return result === 'duplicate' ? Ack : undefined;
  }

  @TopicListener(topics.paymentDue, { group: CONFIRMATION_GROUP })
  async cancelUnpaid(@Payload() { orderId }: OrderReference): Promise<void> {
    await this.orders.cancelUnpaid(orderId);
  }
}
