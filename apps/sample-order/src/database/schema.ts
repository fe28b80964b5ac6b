import { bigserial, index, integer, pgTable, primaryKey, text, timestamp, unique } from 'drizzle-orm/pg-core';

export const orders = pgTable('orders', {
  id: text('id').primaryKey(),
  idempotencyKey: text('idempotency_key').notNull().unique(),
  customer: text('customer').notNull(),
  sku: text('sku').notNull(),
  quantity: integer('quantity').notNull(),
  status: text('status', { enum: ['PLACED', 'CONFIRMED', 'PAID', 'CANCELLED', 'REFUNDED'] }).notNull(),
  shipping: text('shipping', { enum: ['SHIPPED', 'REFUSED'] }),
  createdAt: timestamp('created_at', { withTimezone: true }).notNull().defaultNow(),
  claimedBy: text('claimed_by'),
});

/** The changes of each order, in sequence. */
export const orderHistory = pgTable(
  'order_history',
  {
    position: bigserial('position', { mode: 'number' }).primaryKey(),
    orderId: text('order_id').notNull(),
    event: text('event').notNull(),
  },
  (table) => [unique().on(table.orderId, table.event)],
);

/** The bonus points that each payment has earned, and that each refund has taken back. */
export const pointsEntries = pgTable(
  'points_entries',
  {
    orderId: text('order_id').notNull(),
    event: text('event').notNull(),
    customer: text('customer').notNull(),
    amount: integer('amount').notNull(),
  },
  (table) => [primaryKey({ columns: [table.orderId, table.event] }), index('points_entries_by_customer').on(table.customer)],
);

/** The records of the simulated payment provider. A request without an order has been cancelled. */
export const providerRefunds = pgTable('provider_refunds', {
  requestId: text('request_id').primaryKey(),
  orderId: text('order_id').unique(),
});
