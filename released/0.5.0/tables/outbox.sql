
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

INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('-3814366432460799', '158af837-ac65-4786-ae57-9a43252ef441', 'released', NULL, '{"keys": ["held-for-long"], "tags": "placed", "deliverAt": 4952271291694, "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d666f722d6c6f6e67227d', '2126-12-06 22:54:51.841+00', '2126-12-06 22:54:51.841+00', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('-7121155706060799', '12a2e323-3674-4bbb-b8a1-9a432517698b', 'released', NULL, '{"keys": ["held-until-due"], "tags": "placed", "deliverAt": 1798671291673, "properties": {"from": "outbox"}, "shardingKey": "open", "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d756e74696c2d647565227d', '2026-12-30 22:54:51.831+00', '2026-12-30 22:54:51.832+00', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('1', 'a8eb7ae8-c29f-4a25-a115-9a43249cefb8', 'released', NULL, '{"keys": ["waits"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a227761697473227d', '2026-12-30 22:54:51.554+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('2', '03e93412-ec13-4bb4-a01f-9a4324b64f64', 'released', 'open', '{"keys": ["first-of-key"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2266697273742d6f662d6b6579227d', '2026-12-30 22:54:51.591+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('3', '579d1f40-70dd-4255-a7a7-9a4324d6977e', 'released', 'open', '{"keys": ["second-of-key"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a227365636f6e642d6f662d6b6579227d', '2026-12-30 22:54:51.608+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('4', '0093724a-e466-4b14-adfb-9a4324e24e62', 'released', 'held', '{"keys": ["failed-once"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a226661696c65642d6f6e6365227d', '2026-12-30 22:54:51.62+00', '2126-12-06 22:54:51.843+00', NULL, 'no broker');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('5', 'b74090ca-b1ab-4aa0-8cdf-9a4324f489ec', 'released', 'held', '{"keys": ["held-up"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d7570227d', '2026-12-30 22:54:51.642+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('6', '2804e9c4-1096-48db-888c-9a4324fc471d', 'released', NULL, '{"keys": ["given-up"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a22676976656e2d7570227d', '2026-12-30 22:54:51.657+00', '-infinity', '2026-12-30 22:54:51.844+00', 'refused');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('7', '7676ea30-fb31-4440-926b-9a43250c0999', 'released', NULL, '{"keys": ["for-other-cluster"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:2"]}', E'\\x7b226e616d65223a22666f722d6f746865722d636c7573746572227d', '2026-12-30 22:54:51.66+00', '-infinity', NULL, NULL);
SELECT setval('rocketmq_outbox_position_seq', (SELECT max(position) FROM rocketmq_outbox));
