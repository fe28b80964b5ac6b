// The tables of RocketMQDatabaseModule. This file is generated from databaseSchema.
import { bigint, binary, char, customType, datetime, index, mediumtext, mysqlTable, varbinary, varchar } from 'drizzle-orm/mysql-core';

const bytes = (type: string) => customType<{ data: Buffer }>({ dataType: () => type })();

export const rocketmqIdempotency = mysqlTable(
  'rocketmq_idempotency',
  {
    id: binary({ length: 32 }).primaryKey(),
    owner: char({ length: 36 }).notNull(),
    reply: bytes('mediumblob'),
    expires_at: datetime({ fsp: 3 }).notNull(),
  },
  (table) => [
    index('by_expiry').on(table.expires_at),
  ],
);

export const rocketmqOutbox = mysqlTable(
  'rocketmq_outbox',
  {
    position: bigint({ mode: 'bigint' }).autoincrement().primaryKey(),
    id: char({ length: 36 }).notNull(),
    topic: bytes('blob').notNull(),
    ordering_key: bytes('blob'),
    ordering_hash: binary({ length: 32 }),
    blocked_hash: binary({ length: 32 }),
    attributes: bytes('mediumblob').notNull(),
    body: bytes('longblob').notNull(),
    added_at: datetime({ fsp: 3 }).notNull(),
    next_attempt_at: datetime({ fsp: 3 }),
    failed_at: datetime({ fsp: 3 }),
    last_error: mediumtext(),
  },
  (table) => [
    index('by_blocked').on(table.blocked_hash),
    index('by_key').on(table.ordering_hash),
  ],
);

export const rocketmqOutboxLocks = mysqlTable(
  'rocketmq_outbox_locks',
  {
    id: binary({ length: 32 }).primaryKey(),
    expires_at: datetime({ fsp: 3 }).notNull(),
  },
  (table) => [
    index('by_expiry').on(table.expires_at),
  ],
);

export const rocketmqTransactions = mysqlTable(
  'rocketmq_transactions',
  {
    id: varbinary({ length: 64 }).primaryKey(),
    topic: varchar({ length: 255 }).notNull(),
    state: varchar({ length: 8 }).notNull(),
    expires_at: datetime({ fsp: 3 }).notNull(),
  },
  (table) => [
    index('by_expiry').on(table.expires_at),
  ],
);

export const rocketmqOutboxSent = mysqlTable(
  'rocketmq_outbox_sent',
  {
    id: binary({ length: 36 }).primaryKey(),
    position: bigint({ mode: 'bigint' }),
    topic: bytes('blob').notNull(),
    ordering_key: bytes('blob'),
    ordering_hash: binary({ length: 32 }),
    attributes: bytes('mediumblob').notNull(),
    body: bytes('longblob').notNull(),
    sent_at: datetime({ fsp: 3 }).notNull(),
    expires_at: datetime({ fsp: 3 }).notNull(),
  },
  (table) => [
    index('by_expiry').on(table.expires_at),
  ],
);

export const rocketmqOutboxTimers = mysqlTable(
  'rocketmq_outbox_timers',
  {
    name: varbinary({ length: 767 }).primaryKey(),
    due_at: bigint({ mode: 'bigint' }),
    content: bytes('mediumblob'),
    body: bytes('longblob'),
  },
  (table) => [
    index('by_time').on(table.due_at),
  ],
);
