CREATE TABLE IF NOT EXISTS rocketmq_idempotency (
  consumer_group varchar(255) NOT NULL,
  message_key varchar(1024) NOT NULL,
  expires_at timestamptz NOT NULL,
  fingerprint text,
  reply text,
  PRIMARY KEY (consumer_group, message_key)
);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, fingerprint, reply) VALUES ('billing', 'by-id', '2126-12-17 11:41:38.371+00', 'fingerprint-of-short', NULL);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, fingerprint, reply) VALUES ('billing', 'done', '2126-12-17 11:41:38.333+00', NULL, '4953181298.333000 the reply');
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, fingerprint, reply) VALUES ('billing', 'expired', '2027-01-10 11:41:38.357+00', NULL, NULL);
INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at, fingerprint, reply) VALUES ('billing', 'longlonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglonglong', '2126-12-17 11:41:38.384+00', 'fingerprint-of-long', NULL);
