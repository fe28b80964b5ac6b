import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Idempotent, RocketMQListener } from 'nest-rocketmq';
import { CONFIRMATION_GROUP } from '../src/orders/order-confirmation.listener.js';
import { topics, type OrderPlaced, type OrderReference } from '../src/orders/order-messages.js';
import { OrdersService } from '../src/orders/orders.service.js';

/** An existing data folder may have this topic, with new orders as transactional messages, and with their reminders. Nothing sends to it. */
export const FORMER_TOPIC = 'orders';

const placed = { topic: FORMER_TOPIC, selector: { tag: 'placed' }, codec: topics.placed.codec } as const;

/** Handles the messages that are left in that topic. The groups and keys are the same, so nothing is handled twice. */
@Injectable()
export class FormerOrdersListener {
  constructor(private readonly orders: OrdersService) {}

  @Idempotent({ scope: '', key: ({ orderId }: OrderPlaced) => orderId })
  @RocketMQListener({ ...placed, group: CONFIRMATION_GROUP })
  async confirm(@Payload() { orderId }: OrderPlaced): Promise<void> {
    await this.orders.confirm(orderId);
  }

  @Idempotent({ scope: 'payment-due', key: ({ orderId }: OrderReference) => orderId })
  @RocketMQListener({ topic: FORMER_TOPIC, selector: { tag: 'payment-due' }, codec: topics.paymentDue.codec, group: CONFIRMATION_GROUP })
  async cancelUnpaid(@Payload() { orderId }: OrderReference): Promise<void> {
    await this.orders.cancelUnpaid(orderId);
  }
}
