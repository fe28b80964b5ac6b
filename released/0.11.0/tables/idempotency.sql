CREATE TABLE IF NOT EXISTS rocketmq_idempotency (
  consumer_group varchar(255) NOT NULL,
  message_key varchar(1024) NOT NULL,
  expires_at timestamptz NOT NULL,
  fingerprint text,
  PRIMARY KEY (consumer_group, message_key)
);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, fingerprint) VALUES ('billing', 'by-id', '2126-12-11 21:26:56.689+00', 'fingerprint-of-short');
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, fingerprint) VALUES ('billing', 'done', '2126-12-11 21:26:56.674+00', NULL);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, fingerprint) VALUES ('billing', 'expired', '2027-01-04 21:26:56.681+00', NULL);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, fingerprint) VALUES ('billing', 'longlonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglong', '2126-12-11 21:26:56.695+00', 'fingerprint-of-long');
