// Our design, written by hand with our tables, unprepared SQL and the client without Nest. It handles neither errors nor sharding keys.
import { databaseSchema } from 'nest-rocketmq';
import { randomUUID } from 'node:crypto';
import { ClientInstance } from 'rocketmq-core/client';
import { listenersAfter } from './workload.mjs';

const RELAY_ROWS = 200;
const CLAIM = `INSERT INTO handled (consumer_group, message_key, expires_at) VALUES ($1, $2, now() + interval '7 days') ON CONFLICT DO NOTHING`;
const ADD = `INSERT INTO outbox (id, topic, attributes, body) VALUES ($1, $2, '{}', $3)`;
const READ = `SELECT position, id, topic, body FROM outbox ORDER BY position LIMIT ${RELAY_ROWS}`;

/** @returns the function that wakes the relay */
function relayOf(begin, producer) {
  let [isRunning, hasWork] = [false, false];
  return async () => {
    hasWork = true;
    if (isRunning) return;
    isRunning = true;
    while (hasWork) {
      const { client, commit } = await begin();
      await client.query('SELECT pg_advisory_xact_lock(0)');
      hasWork = false;
      const { rows } = await client.query(READ);
      hasWork ||= rows.length === RELAY_ROWS;
      await Promise.all(rows.map(({ id, topic, body }) => producer.send({ topic, body, keys: [id] })));
      if (rows.length > 0) await client.query('DELETE FROM outbox WHERE position = ANY($1)', [rows.map(({ position }) => position)]);
      await commit();
    }
    isRunning = false;
  };
}

export async function start({ namesrvAddr, firstTopic }, { pool, begin }, ended) {
  for (const statement of databaseSchema('postgres', { idempotency: 'handled', outbox: 'outbox' })) await pool.query(statement);
  const instance = new ClientInstance({ namesrvAddr });
  await instance.start();
  const producer = instance.producer({ group: 'relay' });
  await producer.start();
  const wakeRelay = relayOf(begin, producer);
  const complete = async ({ client, write, commit }, step, next, payload) => {
    await write(step, [payload]);
    if (next !== undefined) await client.query(ADD, [randomUUID(), next, Buffer.from(JSON.stringify(payload))]);
    await commit();
    if (next === undefined) ended([payload]);
    else void wakeRelay();
  };
  for (const { group, topic, next } of listenersAfter(firstTopic)) {
    const onMessage = async ({ keys, body }) => {
      const transaction = await begin();
      const { rowCount } = await transaction.client.query(CLAIM, [group, keys[0]]);
      await (rowCount === 1 ? complete(transaction, group, next, JSON.parse(body)) : transaction.commit());
    };
    await instance.pushConsumer({ group, subscriptions: new Map([[topic, '*']]), onMessage }).start();
  }
  return { request: async (payload) => complete(await begin(), firstTopic, firstTopic, payload), close: () => instance.shutdown() };
}
