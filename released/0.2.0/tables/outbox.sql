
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
    
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('1', 'd796f680-87ed-48bc-8785-053d5596fbae', 'released', NULL, '{"keys": ["waits"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a227761697473227d', '2026-12-26 12:19:29.882+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('2', '01511021-7d6d-4809-befa-ad0c50150769', 'released', 'open', '{"keys": ["first-of-key"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a2266697273742d6f662d6b6579227d', '2026-12-26 12:19:29.888+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('3', 'a68d8284-571f-4402-aa3f-5ad5e918945f', 'released', 'open', '{"keys": ["second-of-key"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a227365636f6e642d6f662d6b6579227d', '2026-12-26 12:19:29.896+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('4', '010b1c7a-4ca9-4078-8d2f-5a834869ee9d', 'released', 'held', '{"keys": ["failed-once"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a226661696c65642d6f6e6365227d', '2026-12-26 12:19:29.898+00', '2126-12-02 12:19:29.928+00', NULL, 'no broker');
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('5', '58cfa8c5-8c91-4f00-af40-068759047b18', 'released', 'held', '{"keys": ["held-up"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a2268656c642d7570227d', '2026-12-26 12:19:29.9+00', '-infinity', NULL, NULL);
INSERT INTO rocketmq_outbox (position, id, topic, ordering_key, attributes, body, added_at, next_attempt_at, failed_at, last_error) VALUES ('6', '8c3e4ebe-442e-4c66-b131-98629ea691e0', 'released', NULL, '{"keys": ["given-up"], "tags": "placed", "properties": {"from": "outbox"}}', E'\\x7b226e616d65223a22676976656e2d7570227d', '2026-12-26 12:19:29.919+00', '-infinity', '2026-12-26 12:19:29.928+00', 'refused');
SELECT setval('rocketmq_outbox_position_seq', (SELECT max(position) FROM rocketmq_outbox));
