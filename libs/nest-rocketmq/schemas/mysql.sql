-- The tables of RocketMQDatabaseModule. This file is generated from databaseSchema.

CREATE TABLE IF NOT EXISTS rocketmq_idempotency (
  id binary(32) PRIMARY KEY,
  owner char(36) CHARACTER SET ascii NOT NULL,
  reply mediumblob,
  expires_at datetime(3) NOT NULL,
  INDEX by_expiry (expires_at)
) ENGINE = InnoDB;

CREATE TABLE IF NOT EXISTS rocketmq_outbox (
  position bigint AUTO_INCREMENT PRIMARY KEY,
  id char(36) CHARACTER SET ascii NOT NULL,
  topic blob NOT NULL,
  ordering_key blob,
  ordering_hash binary(32),
  blocked_hash binary(32),
  attributes mediumblob NOT NULL,
  body longblob NOT NULL,
  added_at datetime(3) NOT NULL,
  next_attempt_at datetime(3),
  failed_at datetime(3),
  last_error mediumtext CHARACTER SET utf8mb4,
  INDEX by_blocked (blocked_hash),
  INDEX by_key (ordering_hash)
) ENGINE = InnoDB;

CREATE TABLE IF NOT EXISTS rocketmq_outbox_locks (
  id binary(32) PRIMARY KEY,
  expires_at datetime(3) NOT NULL,
  INDEX by_expiry (expires_at)
) ENGINE = InnoDB;

CREATE TABLE IF NOT EXISTS rocketmq_transactions (
  id varbinary(64) PRIMARY KEY,
  topic varchar(255) CHARACTER SET ascii NOT NULL,
  state varchar(8) CHARACTER SET ascii NOT NULL,
  expires_at datetime(3) NOT NULL,
  INDEX by_expiry (expires_at)
) ENGINE = InnoDB;

CREATE TABLE IF NOT EXISTS rocketmq_outbox_sent (
  id binary(36) PRIMARY KEY,
  position bigint,
  topic blob NOT NULL,
  ordering_key blob,
  ordering_hash binary(32),
  attributes mediumblob NOT NULL,
  body longblob NOT NULL,
  sent_at datetime(3) NOT NULL,
  expires_at datetime(3) NOT NULL,
  INDEX by_expiry (expires_at)
) ENGINE = InnoDB;

CREATE TABLE IF NOT EXISTS rocketmq_outbox_timers (
  name varbinary(767) PRIMARY KEY,
  due_at bigint,
  content mediumblob,
  body longblob,
  INDEX by_time (due_at)
) ENGINE = InnoDB;
