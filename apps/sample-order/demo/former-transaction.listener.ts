import { Injectable } from '@nestjs/common';
import { sql } from 'drizzle-orm';
import { boolean, pgTable, text } from 'drizzle-orm/pg-core';
import { TransactionListener, type RocketMQTransactionListener, type TransactionMessage } from 'nest-rocketmq';
import { Database } from '../src/database/database.js';
import type { OrderPlaced } from '../src/orders/order-messages.js';
import { FORMER_TOPIC } from './former-orders.listener.js';

/** Records which orders were placed. A database has this table only if messages for this listener were sent from it. */
const placements = pgTable('placements', { orderId: text('order_id').primaryKey(), isPlaced: boolean('is_placed').notNull() });

/** Decides the transactions that were left open in the former topic. Their messages carry this name. */
@TransactionListener<OrderPlaced, OrderPlaced>({ name: 'OrderTransactionListener', topic: FORMER_TOPIC })
@Injectable()
export class FormerTransactionListener implements RocketMQTransactionListener<OrderPlaced> {
  constructor(private readonly database: Database) {}

  executeLocalTransaction(): never {
    throw new Error('this listener only checks old transactions: new orders use the outbox');
  }

  /** The first row for an order stands, so the answer also holds for a process that is still storing it. */
  async checkLocalTransaction({ payload: { orderId } }: TransactionMessage<OrderPlaced>) {
    const [placement] = await this.database.queries
      .insert(placements)
      .values({ orderId, isPlaced: false })
      .onConflictDoUpdate({ target: placements.orderId, set: { isPlaced: sql`${placements.isPlaced}` } })
      .returning();
    return placement?.isPlaced ? ('commit' as const) : ('rollback' as const);
  }
}
