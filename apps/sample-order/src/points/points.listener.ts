import { Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Idempotent, RocketMQListener } from 'nest-rocketmq';
import { topics, type OrderPlaced } from '../orders/order-messages.js';
import { PointsService } from './points.service.js';

export const POINTS_PER_ITEM = 10;

/** A second consumer group on the topic of new orders. It gets every order too, and fails and retries independently of the confirmation. */
@Injectable()
export class PointsListener {
  constructor(private readonly points: PointsService) {}

  /** The key is the order id, because a message that the application sends twice has two message ids. */
  @Idempotent({ key: ({ orderId }: OrderPlaced) => orderId })
  @RocketMQListener(topics.placed, { group: 'order-points' })
  async award(@Payload() { customer, quantity }: OrderPlaced): Promise<void> {
    await this.points.add(customer, quantity * POINTS_PER_ITEM);
  }
}
