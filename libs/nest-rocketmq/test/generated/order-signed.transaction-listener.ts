import { Injectable } from '@nestjs/common';
import { TransactionListener, type RocketMQTransactionListener, type TransactionMessage } from 'nest-rocketmq';
import { OrderSignedTransactionStore } from './order-signed.transaction-store.js';

/** Ties a message to a change outside your database. For a change in the database, send inside a transaction of RocketMQDatabase instead. */
@TransactionListener({ topic: 'order-signed', name: 'order-signed' })
@Injectable()
export class OrderSignedTransactionListener implements RocketMQTransactionListener {
  constructor(private readonly store: OrderSignedTransactionStore) {}

  executeLocalTransaction({ transactionId, payload }: TransactionMessage) {
    return this.store.decide(transactionId, 'commit', payload);
  }

  /** The transaction may still be running in another process. Saving the rollback prevents it from committing later. */
  checkLocalTransaction({ transactionId }: TransactionMessage) {
    return this.store.decide(transactionId, 'rollback');
  }
}
