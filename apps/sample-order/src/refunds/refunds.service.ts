import { ConflictException, Injectable } from '@nestjs/common';
import { Payload } from '@nestjs/microservices';
import { Idempotent, RocketMQListener, RocketMQTemplate } from 'nest-rocketmq';
import { topics, type OrderReference } from '../orders/order-messages.js';
import { SHIPMENT } from '../orders/order.js';
import { OrdersRepository } from '../orders/orders.repository.js';
import { OrdersService } from '../orders/orders.service.js';

export const REFUNDS_GROUP = 'order-refunds';

@Injectable()
export class RefundsService {
  constructor(
    private readonly orders: OrdersService,
    private readonly repository: OrdersRepository,
    private readonly template: RocketMQTemplate,
  ) {}

  /** The send calls RefundTransactionListener. @returns `pending` if the result of this request, or of another one, is still to come */
  async refund(orderId: string): Promise<'refunded' | 'pending'> {
    const { status, shipping } = await this.orders.find(orderId);
    if (status === 'REFUNDED') return 'refunded';
    if (shipping === null) throw new ConflictException('an order can be refunded only after the carrier has shipped or refused it');
    const { transactionState } = await this.template.sendInTransaction({
      destination: topics.refunded,
      payload: { orderId },
      keys: orderId,
    });
    if (transactionState !== 'rollback') return transactionState === 'commit' ? 'refunded' : 'pending';
    const claimant = await this.repository.claimantOf(orderId);
    if (claimant === undefined) throw new ConflictException('the payment provider declined the refund');
    if (claimant === SHIPMENT) throw new ConflictException('the order is being shipped');
    return 'pending';
  }

  /** The order learns of its refund through the message, so it does even if the process dies directly after the refund. */
  @Idempotent({ key: ({ orderId }: OrderReference) => orderId })
  @RocketMQListener(topics.refunded, { group: REFUNDS_GROUP })
  async record(@Payload() { orderId }: OrderReference): Promise<void> {
    await this.orders.markRefunded(orderId);
  }
}
