// The tables of RocketMQDatabaseModule. This file is generated from databaseSchema.
import { sql } from 'drizzle-orm';
import { bigint, bigserial, customType, index, jsonb, pgTable, primaryKey, text, timestamp, uuid, varchar } from 'drizzle-orm/pg-core';

const bytes = (type: string) => customType<{ data: Buffer }>({ dataType: () => type })();

export const rocketmqIdempotency = pgTable(
  'rocketmq_idempotency',
  {
    consumer_group: varchar({ length: 255 }).notNull(),
    message_key: varchar({ length: 1024 }).notNull(),
    expires_at: timestamp({ withTimezone: true }).notNull(),
    fingerprint: text(),
    reply: text(),
  },
  (table) => [
    primaryKey({ name: 'rocketmq_idempotency_pkey', columns: [table.consumer_group, table.message_key] }),
    index('rocketmq_idempotency_by_expiry').on(table.expires_at),
  ],
);

export const rocketmqOutbox = pgTable(
  'rocketmq_outbox',
  {
    position: bigserial({ mode: 'bigint' }).primaryKey(),
    id: uuid().notNull().unique('rocketmq_outbox_id_key'),
    topic: text().notNull(),
    ordering_key: text(),
    attributes: jsonb().notNull(),
    body: bytes('bytea').notNull(),
    added_at: timestamp({ withTimezone: true }).notNull().defaultNow(),
    next_attempt_at: timestamp({ withTimezone: true }).notNull().default(sql`'-infinity'`),
    failed_at: timestamp({ withTimezone: true }),
    last_error: text(),
  },
  (table) => [
    index('rocketmq_outbox_by_key_hash').on(sql`hashtext(${table.ordering_key})`),
  ],
);

export const rocketmqTransactions = pgTable(
  'rocketmq_transactions',
  {
    id: text().primaryKey(),
    topic: text().notNull(),
    state: text().notNull(),
    expires_at: timestamp({ withTimezone: true }).notNull(),
  },
  (table) => [
    index('rocketmq_transactions_by_expiry').on(table.expires_at),
  ],
);

export const rocketmqOutboxSent = pgTable(
  'rocketmq_outbox_sent',
  {
    id: uuid().primaryKey(),
    position: bigint({ mode: 'bigint' }).notNull(),
    topic: text().notNull(),
    ordering_key: text(),
    attributes: jsonb().notNull(),
    body: bytes('bytea').notNull(),
    sent_at: timestamp({ withTimezone: true }).notNull(),
    expires_at: timestamp({ withTimezone: true }).notNull(),
  },
  (table) => [
    index('rocketmq_outbox_sent_by_expiry').on(table.expires_at),
  ],
);

export const rocketmqOutboxTimers = pgTable(
  'rocketmq_outbox_timers',
  {
    name: text().primaryKey(),
    due_at: bigint({ mode: 'bigint' }),
    content: text(),
    body: bytes('bytea'),
  },
  (table) => [
    index('rocketmq_outbox_timers_by_time').on(table.due_at, table.name),
  ],
);
