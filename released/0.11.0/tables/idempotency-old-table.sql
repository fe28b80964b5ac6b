CREATE TABLE IF NOT EXISTS rocketmq_idempotency (
  consumer_group varchar(255) NOT NULL,
  message_key varchar(1024) NOT NULL,
  expires_at timestamptz NOT NULL,
  fingerprint text,
  PRIMARY KEY (consumer_group, message_key)
);
ALTER TABLE rocketmq_idempotency DROP COLUMN fingerprint;
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at) VALUES ('billing', 'by-id#0_fingerprint-of-short', '2126-12-11 21:26:56.728+00');
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at) VALUES ('billing', 'by-id', '2126-12-11 21:26:56.728+00');
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at) VALUES ('billing', 'done', '2126-12-11 21:26:56.711+00');
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at) VALUES ('billing', 'expired', '2027-01-04 21:26:56.712+00');
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at) VALUES ('billing', 'longlonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglong', '2126-12-11 21:26:56.729+00');
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at) VALUES ('billing', 'sha256:4cbbabcdf4f5553b7af266d9079de49ddfc089cfdd259db5f13f176076a0d28c#0_fingerprint-of-long', '2126-12-11 21:26:56.729+00');
