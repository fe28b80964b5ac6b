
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

INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('-3814080012877823', 'be08690f-6730-4138-8940-0ae5f63de322', 'released', NULL, '{"keys": ["held-for-long"], "tags": "placed", "deliverAt": 4952544442941, "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d666f722d6c6f6e67227d', '2126-12-10 02:47:22.993+00', '2126-12-10 02:47:22.993+00', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('-7120869286477823', 'ae9f9830-d1d2-4a6d-bfba-0ae5f637c5bf', 'released', NULL, '{"keys": ["held-until-due"], "tags": "placed", "deliverAt": 1798944442936, "properties": {"from": "outbox"}, "shardingKey": "open", "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d756e74696c2d647565227d', '2027-01-03 02:47:22.992+00', '2027-01-03 02:47:22.992+00', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('1', '7f525558-13f4-4b10-8bf2-0ae5f5d54d0b', 'released', NULL, '{"keys": ["waits"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a227761697473227d', '2027-01-03 02:47:22.839+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('2', '730a9932-facc-4643-b5eb-0ae5f5e1e3e6', 'released', 'open', '{"keys": ["first-of-key"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2266697273742d6f662d6b6579227d', '2027-01-03 02:47:22.864+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('3', 'e94d0cec-925a-45e9-a331-0ae5f604462d', 'released', 'open', '{"keys": ["second-of-key"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a227365636f6e642d6f662d6b6579227d', '2027-01-03 02:47:22.889+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('4', '6a02a360-3acb-4303-91fd-0ae5f60d588f', 'released', 'held', '{"keys": ["failed-once"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a226661696c65642d6f6e6365227d', '2027-01-03 02:47:22.895+00', '2126-12-10 02:47:23+00', NULL, 'no broker');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('5', '965c0969-2d3e-4e37-a75d-0ae5f61c1cd1', 'released', 'held', '{"keys": ["held-up"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d7570227d', '2027-01-03 02:47:22.909+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('6', 'b3071bf2-fd7a-4ca4-a96d-0ae5f625c378', 'released', NULL, '{"keys": ["given-up"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a22676976656e2d7570227d', '2027-01-03 02:47:22.918+00', '-infinity', '2027-01-03 02:47:23.001+00', 'refused');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('7', 'eeb92d8c-4aca-4070-bff2-0ae5f62ce155', 'released', NULL, '{"keys": ["for-other-cluster"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:2"]}', E'\\x7b226e616d65223a22666f722d6f746865722d636c7573746572227d', '2027-01-03 02:47:22.925+00', '-infinity', NULL, NULL);
SELECT setval('rocketmq_outbox_position_seq', (SELECT max(position) FROM rocketmq_outbox));
