// What a store holds since format 5: the subscriptions of the consumers that were connected when the broker ended.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { startClient } from './cluster.mjs';

const [GROUP, TOPIC] = ['deploying', 'deployed'];

async function startMember(instance, tag, onMessage) {
  const subscriptions = new Map([[TOPIC, tag]]);
  const consumer = instance.pushConsumer({ group: GROUP, subscriptions, onMessage, consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET' });
  await consumer.start();
  return consumer;
}

/** Connects two members of one group with different tags, as during a deployment. @returns their clients, which must outlive the broker */
export async function connectMembers(core, connection, folder) {
  const clients = [];
  for (const tag of ['old', 'new']) {
    const instance = await startClient(core, { ...connection, instanceName: tag });
    await instance.admin().topics.createOrUpdate({ topic: TOPIC, readQueueNums: 1, writeQueueNums: 1 });
    await startMember(instance, tag, () => undefined);
    clients.push(instance);
  }
  const path = join(folder, 'config/consumerParties.json');
  await core.testing.eventually(() => existsSync(path) && ['"old"', '"new"'].every((tag) => readFileSync(path, 'utf8').includes(tag)));
  return clients;
}

/** Only one member returns after the restart. Its group must not advance beyond a message that the other member subscribes to. */
export async function firstMemberOf({ testing }, instance) {
  const producer = instance.producer({ group: 'shop', sendMsgTimeoutMs: 60_000 });
  await producer.start();
  for (const tag of ['old', 'new', 'old']) await producer.send({ topic: TOPIC, tags: tag, body: tag });
  const handled = [];
  const consumer = await startMember(instance, 'old', ({ queueOffset }) => void handled.push(queueOffset));
  await testing.eventually(() => handled.length >= 2);
  await consumer.shutdown(200);
  const [queue] = await instance
    .admin()
    .topics.stats(TOPIC)
    .then((queues) => queues[0]);
  return { handled: handled.sort(), consumerOffset: await instance.admin().offsets.consumerOffset(GROUP, queue) };
}
