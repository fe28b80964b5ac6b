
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

INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('-3814187149033471', 'd6355060-64b1-49aa-b8cb-04ceeba2317f', 'released', NULL, '{"keys": ["held-for-long"], "tags": "placed", "deliverAt": 4952442269602, "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d666f722d6c6f6e67227d', '2126-12-08 22:24:29.715+00', '2126-12-08 22:24:29.715+00', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('-7120976422633471', 'b4b380f5-017f-4012-b523-04ceeb8e9878', 'released', NULL, '{"keys": ["held-until-due"], "tags": "placed", "deliverAt": 1798842269583, "properties": {"from": "outbox"}, "shardingKey": "open", "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d756e74696c2d647565227d', '2027-01-01 22:24:29.713+00', '2027-01-01 22:24:29.713+00', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('1', '62942456-c68a-4fe7-883d-04ceeb3044d1', 'released', NULL, '{"keys": ["waits"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a227761697473227d', '2027-01-01 22:24:29.491+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('2', 'abf8666d-5b71-421e-ba8d-04ceeb4a3fca', 'released', 'open', '{"keys": ["first-of-key"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2266697273742d6f662d6b6579227d', '2027-01-01 22:24:29.53+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('3', '53ea83a2-b35a-44f4-b495-04ceeb5da5e2', 'released', 'open', '{"keys": ["second-of-key"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a227365636f6e642d6f662d6b6579227d', '2027-01-01 22:24:29.536+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('4', '3ee3a20e-5642-4c6b-af67-04ceeb6cc2a8', 'released', 'held', '{"keys": ["failed-once"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a226661696c65642d6f6e6365227d', '2027-01-01 22:24:29.55+00', '2126-12-08 22:24:29.726+00', NULL, 'no broker');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('5', '17274997-6964-4295-aac3-04ceeb7fafa0', 'released', 'held', '{"keys": ["held-up"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d7570227d', '2027-01-01 22:24:29.569+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('6', 'dcccb7c3-728c-46ee-a34a-04ceeb83eed5', 'released', NULL, '{"keys": ["given-up"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a22676976656e2d7570227d', '2027-01-01 22:24:29.574+00', '-infinity', '2027-01-01 22:24:29.727+00', 'refused');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('7', '44f83d16-77db-464b-8270-04ceeb8a4aad', 'released', NULL, '{"keys": ["for-other-cluster"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:2"]}', E'\\x7b226e616d65223a22666f722d6f746865722d636c7573746572227d', '2027-01-01 22:24:29.578+00', '-infinity', NULL, NULL);
SELECT setval('rocketmq_outbox_position_seq', (SELECT max(position) FROM rocketmq_outbox));
