ALTER TABLE rocketmq_idempotency ADD COLUMN IF NOT EXISTS reply text;
