CREATE TABLE IF NOT EXISTS rocketmq_idempotency (
  consumer_group varchar(255) NOT NULL,
  message_key varchar(1024) NOT NULL,
  expires_at timestamptz NOT NULL,
  fingerprint text,
  reply text,
  PRIMARY KEY (consumer_group, message_key)
);
ALTER TABLE rocketmq_idempotency DROP COLUMN fingerprint;
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, reply) VALUES ('billing', 'by-id#0_fingerprint-of-short', '2126-12-17 11:41:38.53+00', NULL);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, reply) VALUES ('billing', 'by-id', '2126-12-17 11:41:38.53+00', NULL);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, reply) VALUES ('billing', 'done', '2126-12-17 11:41:38.447+00', '4953181298.447000 the reply');
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, reply) VALUES ('billing', 'expired', '2027-01-10 11:41:38.486+00', NULL);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, reply) VALUES ('billing', 'longlonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglong', '2126-12-17 11:41:38.553+00', NULL);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, reply) VALUES ('billing', 'sha256:4cbbabcdf4f5553b7af266d9079de49ddfc089cfdd259db5f13f176076a0d28c#0_fingerprint-of-long', '2126-12-17 11:41:38.553+00', NULL);
