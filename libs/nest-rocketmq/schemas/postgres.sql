-- The tables of RocketMQDatabaseModule. This file is generated from databaseSchema.

CREATE TABLE IF NOT EXISTS rocketmq_idempotency (
  consumer_group varchar(255) NOT NULL,
  message_key varchar(1024) NOT NULL,
  expires_at timestamptz NOT NULL,
  fingerprint text,
  reply text,
  PRIMARY KEY (consumer_group, message_key)
);

CREATE INDEX IF NOT EXISTS rocketmq_idempotency_by_expiry ON rocketmq_idempotency (expires_at);

CREATE TABLE IF NOT EXISTS rocketmq_outbox (
  position bigserial PRIMARY KEY,
  id uuid NOT NULL UNIQUE,
  topic text NOT NULL,
  ordering_key text,
  attributes jsonb NOT NULL,
  body bytea NOT NULL,
  added_at timestamptz NOT NULL DEFAULT now(),
  next_attempt_at timestamptz NOT NULL DEFAULT '-infinity',
  failed_at timestamptz,
  last_error text
);

CREATE INDEX IF NOT EXISTS rocketmq_outbox_by_key_hash ON rocketmq_outbox (hashtext(ordering_key));

CREATE TABLE IF NOT EXISTS rocketmq_transactions (
  id text PRIMARY KEY,
  topic text NOT NULL,
  state text NOT NULL,
  expires_at timestamptz NOT NULL
);

CREATE INDEX IF NOT EXISTS rocketmq_transactions_by_expiry ON rocketmq_transactions (expires_at);

CREATE TABLE IF NOT EXISTS rocketmq_outbox_sent (
  id uuid PRIMARY KEY,
  position bigint NOT NULL,
  topic text NOT NULL,
  ordering_key text,
  attributes jsonb NOT NULL,
  body bytea NOT NULL,
  sent_at timestamptz NOT NULL,
  expires_at timestamptz NOT NULL
);

CREATE INDEX IF NOT EXISTS rocketmq_outbox_sent_by_expiry ON rocketmq_outbox_sent (expires_at);

CREATE TABLE IF NOT EXISTS rocketmq_outbox_timers (
  name text COLLATE "C" PRIMARY KEY,
  due_at bigint,
  content text,
  body bytea
);

CREATE INDEX IF NOT EXISTS rocketmq_outbox_timers_by_time ON rocketmq_outbox_timers (due_at, name);
