import { bigserial, boolean, integer, pgTable, primaryKey, text, timestamp, unique } from 'drizzle-orm/pg-core';

export const orders = pgTable('orders', {
  id: text('id').primaryKey(),
  idempotencyKey: text('idempotency_key').notNull().unique(),
  customer: text('customer').notNull(),
  sku: text('sku').notNull(),
  quantity: integer('quantity').notNull(),
  status: text('status', { enum: ['PLACED', 'CONFIRMED', 'PAID', 'CANCELLED'] }).notNull(),
  /** How often a message has confirmed the order: 1, even when the message was delivered several times. */
  confirmations: integer('confirmations').notNull().default(0),
  createdAt: timestamp('created_at', { withTimezone: true }).notNull().defaultNow(),
});

/** Whether an order exists, decided once. The first row for an order wins: `store` inserts true, and `settlePlacement` false. See OrdersService. */
export const placements = pgTable('placements', {
  orderId: text('order_id').primaryKey(),
  isPlaced: boolean('is_placed').notNull(),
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

/** Messages that a consumer group has processed. The row is written in the same transaction as the work, so a repeated delivery is recognized. */
export const processedMessages = pgTable(
  'processed_messages',
  {
    consumerGroup: text('consumer_group').notNull(),
    messageKey: text('message_key').notNull(),
    processedAt: timestamp('processed_at', { withTimezone: true }).notNull().defaultNow(),
  },
  (table) => [primaryKey({ columns: [table.consumerGroup, table.messageKey] })],
);

/** The bonus points of each customer. */
export const points = pgTable('points', {
  customer: text('customer').primaryKey(),
  balance: integer('balance').notNull(),
});

/** Creates the tables above at the start, so that the sample runs without a migration tool. Use migrations in a real service. */
export const CREATE_TABLES = `
  CREATE TABLE IF NOT EXISTS orders (
    id text PRIMARY KEY,
    idempotency_key text NOT NULL UNIQUE,
    customer text NOT NULL,
    sku text NOT NULL,
    quantity integer NOT NULL,
    status text NOT NULL,
    confirmations integer NOT NULL DEFAULT 0,
    created_at timestamptz NOT NULL DEFAULT now()
  );
  CREATE TABLE IF NOT EXISTS placements (
    order_id text PRIMARY KEY,
    is_placed boolean NOT NULL
  );
  CREATE TABLE IF NOT EXISTS order_history (
    position bigserial PRIMARY KEY,
    order_id text NOT NULL,
    event text NOT NULL,
    UNIQUE (order_id, event)
  );
  CREATE TABLE IF NOT EXISTS processed_messages (
    consumer_group text NOT NULL,
    message_key text NOT NULL,
    processed_at timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (consumer_group, message_key)
  );
  CREATE TABLE IF NOT EXISTS points (
    customer text PRIMARY KEY,
    balance integer NOT NULL
  );
`;
