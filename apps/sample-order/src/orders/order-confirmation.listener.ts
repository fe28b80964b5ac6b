import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Idempotent, RocketMQListener } from 'nest-rocketmq';
import { topics, type OrderPlaced, type OrderReference } from './order-messages.js';
import { OrdersService } from './orders.service.js';

export const CONFIRMATION_GROUP = 'order-confirmation';

/** Two listeners of one consumer group. Each gets only the messages of its topic definition. */
@Injectable()
export class OrderConfirmationListener {
  constructor(private readonly orders: OrdersService) {}

  /** The key of the message, the change of the order and its outgoing messages commit in one database transaction. */
  @Idempotent({ key: ({ orderId }: OrderPlaced) => orderId })
  @RocketMQListener(topics.placed, { group: CONFIRMATION_GROUP })
  async confirm(@Payload() { orderId }: OrderPlaced): Promise<void> {
    await this.orders.confirm(orderId);
  }

  /** The listeners of a group share their keys, so this one needs a scope. */
  @Idempotent({ scope: 'payment-due', key: ({ orderId }: OrderReference) => orderId })
  @RocketMQListener(topics.paymentDue, { group: CONFIRMATION_GROUP })
  async cancelUnpaid(@Payload() { orderId }: OrderReference): Promise<void> {
    await this.orders.cancelUnpaid(orderId);
  }
}
