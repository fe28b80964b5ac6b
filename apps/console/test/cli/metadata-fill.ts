import type { ClientInstance } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/internal/testing';

export const credentials = { accessKey: 'admin', secretKey: 'secret-of-admin' };
export const login = { ROCKETMQ_ACCESS_KEY: credentials.accessKey, ROCKETMQ_SECRET_KEY: credentials.secretKey };
export const secured = {
  authenticationEnabled: true,
  authorizationEnabled: true,
  initAuthenticationUser: JSON.stringify({ username: credentials.accessKey, password: credentials.secretKey }),
};

/** Puts a row into each table that an export has. Topic, group and user are all called `name`; the group has consumed two of three messages. */
export async function fill(client: ClientInstance, name: string): Promise<void> {
  const { topics, groups, offsets, users, acls, orderConf } = client.admin();
  const queue = { topic: name, brokerName: 'broker-a', queueId: 0 };
  const attributes = new Map(Object.entries({ '+message.type': 'FIFO', '+queue.type': 'SimpleCQ' }));
  await topics.createOrUpdate({ topic: name, readQueueNums: 3, writeQueueNums: 2, order: true, attributes });
  await topics.createOrUpdate({ topic: `%DLQ%${name}`, readQueueNums: 1, writeQueueNums: 1 });
  await eventually('the route', () => topics.route(name), Boolean);
  await orderConf.set(name, new Map([['broker-a', 2]]));
  await groups.createOrUpdate({ groupName: name, retryMaxTimes: 5, attributes: new Map([['+priority.factor', '50']]) });
  await groups.setMayRead(name, `%DLQ%${name}`, false);
  await groups.setConsumeMode(name, name, 'POP');
  await users.create({ username: name, password: `sécret-of-${name}` });
  await users.create({ username: `${name}-gone`, password: 'secret-of-gone' });
  await users.update({ username: `${name}-gone`, userStatus: 'disable' });
  await acls.put(name, [
    { resource: '*', actions: ['All'], sourceIps: ['127.0.0.1'], decision: 'Allow' },
    { resource: 'Topic:wages*', actions: ['Pub', 'Sub'], decision: 'Deny' },
  ]);
  const producer = client.producer({ group: name });
  await producer.start();
  for (const body of ['a', 'b', 'c']) await producer.send({ topic: name, body, keys: body }, { queue });
  await eventually(
    'the messages',
    () => offsets.max(queue),
    (end) => end === 3,
  );
  await offsets.commit(name, queue, 2);
}
