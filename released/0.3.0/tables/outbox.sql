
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
    
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('1', 'cab8ce5e-42dd-46e1-bca4-85cc6809b95d', 'released', NULL, '{"keys": ["waits"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a227761697473227d', '2026-12-28 00:35:54.644+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('2', '15469b0b-9262-477c-b7bc-8f744bde97e3', 'released', 'open', '{"keys": ["first-of-key"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a2266697273742d6f662d6b6579227d', '2026-12-28 00:35:54.649+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('3', 'fe34ec93-30cc-48e6-9645-054d6f73e5f5', 'released', 'open', '{"keys": ["second-of-key"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a227365636f6e642d6f662d6b6579227d', '2026-12-28 00:35:54.651+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('4', '14e89a51-26de-4589-a488-02c3e8cabcf7', 'released', 'held', '{"keys": ["failed-once"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a226661696c65642d6f6e6365227d', '2026-12-28 00:35:54.653+00', '2126-12-04 00:35:54.657+00', NULL, 'no broker');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('5', '1241cbfe-0810-4d7a-a5a8-d5ae8c423298', 'released', 'held', '{"keys": ["held-up"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a2268656c642d7570227d', '2026-12-28 00:35:54.654+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('6', '530dba69-9abb-409d-8781-90dca5bb61c0', 'released', NULL, '{"keys": ["given-up"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a22676976656e2d7570227d', '2026-12-28 00:35:54.655+00', '-infinity', '2026-12-28 00:35:54.657+00', 'refused');
SELECT setval('rocketmq_outbox_position_seq', (SELECT max(position) FROM rocketmq_outbox));
