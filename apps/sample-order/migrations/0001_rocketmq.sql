-- The statements of databaseSchema('postgres') of nest-rocketmq 0.11.0.
CREATE TABLE IF NOT EXISTS rocketmq_idempotency (
  consumer_group varchar(255) NOT NULL,
  message_key varchar(1024) NOT NULL,
  expires_at timestamptz NOT NULL,
  fingerprint text,
  PRIMARY KEY (consumer_group, message_key)
);
--> statement-breakpoint
CREATE INDEX IF NOT EXISTS rocketmq_idempotency_by_expiry ON rocketmq_idempotency (expires_at);
--> statement-breakpoint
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
--> statement-breakpoint
CREATE TABLE IF NOT EXISTS rocketmq_transactions (
  id text PRIMARY KEY,
  topic text NOT NULL,
  state text NOT NULL,
  expires_at timestamptz NOT NULL
);
--> statement-breakpoint
CREATE INDEX IF NOT EXISTS rocketmq_transactions_by_expiry ON rocketmq_transactions (expires_at);
