import { ConflictException, Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { RocketMQListener, RocketMQTemplate } from 'nest-rocketmq';
import { topics, type OrderReference } from '../orders/order-messages.js';
import { OrdersService } from '../orders/orders.service.js';

@Injectable()
export class RefundsService {
  constructor(
    private readonly orders: OrdersService,
    private readonly template: RocketMQTemplate,
  ) {}

  /** The send calls RefundTransactionListener. @returns `pending` if the result is unknown until the broker's check */
  async refund(orderId: string): Promise<'refunded' | 'pending'> {
    const { status, shipping } = await this.orders.find(orderId);
    if (status === 'REFUNDED') return 'refunded';
    if (shipping === null) throw new ConflictException('an order can be refunded only after the carrier has shipped or refused it');
    const { transactionState } = await this.template.sendInTransaction({
      destination: topics.refunded,
      payload: { orderId },
      keys: orderId,
    });
    if (transactionState === 'rollback')
      throw new ConflictException('the refund was declined, possibly because another one has been made or the order is being shipped');
    return transactionState === 'commit' ? 'refunded' : 'pending';
  }

  /** The order learns of its refund through the message, so it does even if the process dies directly after the refund. */
  @RocketMQListener(topics.refunded, { group: 'order-refunds' })
  async record(@Payload() { orderId }: OrderReference): Promise<void> {
    await this.orders.markRefunded(orderId);
  }
}
