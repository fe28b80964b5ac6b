import { Injectable } from '@nestjs/common';
import { TransactionListener, type RocketMQTransactionListener, type TransactionMessage, type TransactionState } from 'nest-rocketmq';
import { topics, type OrderReference } from '../orders/order-messages.js';
import { PaymentProvider } from './payment-provider.js';

/**
 * A refund happens at the payment provider, where no database transaction can reach it. The broker therefore stores the message first, and
 * delivers it only if one of these methods returns `commit`. If a method throws, the broker checks later.
 */
@TransactionListener({ name: 'refund', topic: topics.refunded })
@Injectable()
export class RefundTransactionListener implements RocketMQTransactionListener<OrderReference> {
  constructor(private readonly provider: PaymentProvider) {}

  async executeLocalTransaction({ transactionId, payload }: TransactionMessage<OrderReference>): Promise<TransactionState> {
    return (await this.provider.refund(transactionId, payload.orderId)) === 'refunded' ? 'commit' : 'rollback';
  }

  /**
   * The broker asks any process of the service when it has received no result. Looking the refund up would not be enough, because a slow
   * request could still succeed after this method has returned `rollback`.
   */
  async checkLocalTransaction({ transactionId }: TransactionMessage<OrderReference>): Promise<TransactionState> {
    return (await this.provider.cancel(transactionId)) === 'refunded' ? 'commit' : 'rollback';
  }
}
