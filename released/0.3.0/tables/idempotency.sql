CREATE TABLE IF NOT EXISTS rocketmq_idempotency (
  consumer_group varchar(255) NOT NULL,
  message_key varchar(1024) NOT NULL,
  expires_at timestamptz NOT NULL,
  PRIMARY KEY (consumer_group, message_key)
);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at) VALUES ('billing', 'done', '2126-12-04 00:35:54.674+00');
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at) VALUES ('billing', 'expired', '2026-12-28 00:35:54.677+00');
