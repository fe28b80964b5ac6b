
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

INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('-3813965405618175', '4ad17d4d-eeca-450e-b8a6-1169b482acf8', 'released', NULL, '{"keys": ["held-for-long"], "tags": "placed", "deliverAt": 4952653740162, "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d666f722d6c6f6e67227d', '2126-12-11 09:09:00.174+00', '2126-12-11 09:09:00.174+00', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('-7120754679218175', 'e6767faf-1829-4ad5-aa91-1169b47b63dd', 'released', NULL, '{"keys": ["held-until-due"], "tags": "placed", "deliverAt": 1799053740156, "properties": {"from": "outbox"}, "shardingKey": "open", "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d756e74696c2d647565227d', '2027-01-04 09:09:00.174+00', '2027-01-04 09:09:00.174+00', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('1', '65d30701-0da2-48e1-840a-1169b4684e4f', 'released', NULL, '{"keys": ["waits"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a227761697473227d', '2027-01-04 09:09:00.138+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('2', '4dcbdc56-e43b-40d9-8215-1169b46da10c', 'released', 'open', '{"keys": ["first-of-key"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2266697273742d6f662d6b6579227d', '2027-01-04 09:09:00.144+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('3', '2890da5a-32a6-4c3c-bdb9-1169b472c60c', 'released', 'open', '{"keys": ["second-of-key"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a227365636f6e642d6f662d6b6579227d', '2027-01-04 09:09:00.147+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('4', 'ba760122-6e47-4e98-910f-1169b4743e25', 'released', 'held', '{"keys": ["failed-once"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a226661696c65642d6f6e6365227d', '2027-01-04 09:09:00.149+00', '2126-12-11 09:09:00.175+00', NULL, 'no broker');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('5', '7ef177ff-6ca9-48d9-8e1e-1169b476dcfc', 'released', 'held', '{"keys": ["held-up"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a2268656c642d7570227d', '2027-01-04 09:09:00.151+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('6', '5b04be47-ac86-4460-85dc-1169b478314c', 'released', NULL, '{"keys": ["given-up"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:1"]}', E'\\x7b226e616d65223a22676976656e2d7570227d', '2027-01-04 09:09:00.152+00', '-infinity', '2027-01-04 09:09:00.175+00', 'refused');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('7', '8eff59f9-51e2-4240-8ca3-1169b4796edc', 'released', NULL, '{"keys": ["for-other-cluster"], "tags": "placed", "properties": {"from": "outbox"}, "destinations": ["@127.0.0.1:2"]}', E'\\x7b226e616d65223a22666f722d6f746865722d636c7573746572227d', '2027-01-04 09:09:00.154+00', '-infinity', NULL, NULL);
SELECT setval('rocketmq_outbox_position_seq', (SELECT max(position) FROM rocketmq_outbox));
