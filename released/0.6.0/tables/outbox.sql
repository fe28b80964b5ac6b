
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

CREATE INDEX IF NOT EXISTS rocketmq_outbox_by_key ON rocketmq_outbox (ordering_key, position) WHERE ordering_key IS NOT NULL AND failed_at IS NULL;

INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('-3814248354414591', '5987fce2-5b61-4ad5-a55f-0154441de6db', 'released', NULL, '{"keys": ["held-for-long"], "tags": "placed", "deliverAt": 4952383899677, "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d666f722d6c6f6e67227d', '2126-12-08 06:11:39.806+00', '2126-12-08 06:11:39.806+00', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('-7121037628014591', '5ad47589-327e-4d03-807a-015443f649a0', 'released', NULL, '{"keys": ["held-until-due"], "tags": "placed", "deliverAt": 1798783899639, "properties": {"from": "outbox"}, "shardingKey": "open", "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d756e74696c2d647565227d', '2027-01-01 06:11:39.798+00', '2027-01-01 06:11:39.798+00', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('1', '37f847a0-61c8-4acd-a232-0154423d962c', 'released', NULL, '{"keys": ["waits"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a227761697473227d', '2027-01-01 06:11:39.228+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('2', '5c47949b-f617-4680-8ac3-015442d6db47', 'released', 'open', '{"keys": ["first-of-key"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2266697273742d6f662d6b6579227d', '2027-01-01 06:11:39.518+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('3', 'a7a7589f-9500-4414-8869-015443907648', 'released', 'open', '{"keys": ["second-of-key"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a227365636f6e642d6f662d6b6579227d', '2027-01-01 06:11:39.539+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('4', '52a6f27f-32a2-404b-8e5d-015443a7f365', 'released', 'held', '{"keys": ["failed-once"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a226661696c65642d6f6e6365227d', '2027-01-01 06:11:39.566+00', '2126-12-08 06:11:39.814+00', NULL, 'no broker');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('5', '0f255e08-f759-4330-8bca-015443be26ce', 'released', 'held', '{"keys": ["held-up"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d7570227d', '2027-01-01 06:11:39.593+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('6', '08d24756-c49d-4865-9ca0-015443d6866a', 'released', NULL, '{"keys": ["given-up"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a22676976656e2d7570227d', '2027-01-01 06:11:39.607+00', '-infinity', '2027-01-01 06:11:39.819+00', 'refused');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('7', '66e1485e-3e9d-44d8-8a17-015443e39c5b', 'released', NULL, '{"keys": ["for-other-cluster"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:2"]}', E'\\x7b226e616d65223a22666f722d6f746865722d636c7573746572227d', '2027-01-01 06:11:39.628+00', '-infinity', NULL, NULL);
SELECT setval('rocketmq_outbox_position_seq', (SELECT max(position) FROM rocketmq_outbox));
