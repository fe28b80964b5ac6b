import { Injectable } from '@nestjs/common';
import { TransactionListener, type RocketMQTransactionListener, type TransactionMessage, type TransactionState } from 'nest-rocketmq';
import { topics, type OrderReference } from '../orders/order-messages.js';
import { REMOTE_TIMEOUT_MS, SHIPMENT } from '../orders/order.js';
import { OrdersRepository } from '../orders/orders.repository.js';
import { PaymentProvider } from './payment-provider.js';

/**
 * A refund happens at the payment provider, where no database transaction can reach it. The broker therefore stores the message first, and
 * delivers it only if one of these methods returns `commit`. If a method throws, the broker checks later.
 *
 * Messages carry the `name` of this listener, so keep it when you rename the class.
 */
@TransactionListener({ name: 'refund', topic: topics.refunded })
@Injectable()
export class RefundTransactionListener implements RocketMQTransactionListener<OrderReference> {
  constructor(
    private readonly provider: PaymentProvider,
    private readonly orders: OrdersRepository,
  ) {}

  async executeLocalTransaction({ transactionId, payload: { orderId } }: TransactionMessage<OrderReference>): Promise<TransactionState> {
    const signal = AbortSignal.timeout(REMOTE_TIMEOUT_MS);
    // A customer who tries again need not wait for the check of an earlier request.
    const earlier = await this.orders.claimantOf(orderId);
    if (earlier !== undefined && earlier !== SHIPMENT) await this.conclude(orderId, earlier, await this.provider.cancel(earlier, signal));
    if (!(await this.orders.claim(orderId, transactionId))) return 'rollback';
    return this.conclude(orderId, transactionId, await this.provider.refund(transactionId, orderId, signal));
  }

  /**
   * The broker asks any process of the service when it has received no result. Looking the refund up would not be enough, because a slow
   * request could still succeed after this method has returned `rollback`.
   */
  async checkLocalTransaction({ transactionId, payload: { orderId } }: TransactionMessage<OrderReference>): Promise<TransactionState> {
    return this.conclude(orderId, transactionId, await this.provider.cancel(transactionId, AbortSignal.timeout(REMOTE_TIMEOUT_MS)));
  }

  /** A refund that was made keeps its claim, because the order remains PAID until the message arrives. */
  private async conclude(orderId: string, requestId: string, result: 'refunded' | 'declined'): Promise<TransactionState> {
    if (result === 'refunded') return 'commit';
    await this.orders.release(orderId, requestId);
    return 'rollback';
  }
}
