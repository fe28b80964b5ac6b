// The scenes of AtGateway.java with Apache's SDK for Node. Arguments: endpoint, user, password.
import { createInterface } from 'node:readline';
import { ConsumeResult, Producer, PushConsumer, SimpleConsumer } from 'rocketmq-client-nodejs';

const [endpoints, accessKey, accessSecret] = process.argv.slice(2);
const logger = { debug() {}, info() {}, warn() {}, error() {} };
const config = { endpoints, sslEnabled: true, sessionCredentials: { accessKey, accessSecret }, requestTimeout: 60_000, logger };
const HOUR_MS = 3_600_000;
const Resolution = { UNKNOWN: 0, COMMIT: 1 };

const started = (client) => client.startup().then(() => client);
const checker = { check: async ({ body }) => (String(body) === 'checked' ? Resolution.COMMIT : Resolution.UNKNOWN) };
const producer = await started(new Producer({ ...config, topic: ['kinds', 'stream', 'simple', 'push', 'fifo'], checker }));
const send = (topic, body, fields, transaction) => producer.send({ topic, body: Buffer.from(body), tag: 'wanted', ...fields }, transaction);
const show = ({ topic, body, deliveryAttempt }) => console.log(`${topic} ${body} ${deliveryAttempt}`);
const member = (consumerGroup, topics, filter) => ({
  ...config,
  consumerGroup,
  subscriptions: new Map(topics.map((topic) => [topic, filter])),
});

function listen() {
  const consume = ({ topic, body, messageId, tag, keys, properties }) => {
    console.log(topic === 'mixed' ? `mixed ${messageId} ${tag} ${keys} ${properties.get('colour')}` : `${topic} ${body}`);
    return ConsumeResult.SUCCESS;
  };
  return started(new PushConsumer({ ...member('listening', ['kinds', 'stream', 'mixed'], '*'), messageListener: { consume } }));
}

async function half(body) {
  const transaction = producer.beginTransaction();
  await send('kinds', body, {}, transaction);
  return transaction;
}

async function kinds() {
  console.log(`id ${(await send('mixed', '{}', { tag: 'T', keys: ['sdk'], properties: new Map([['colour', 'red']]) })).messageId}`);
  await send('kinds', 'ordered', { messageGroup: 'g' });
  await send('kinds', 'priority', { priority: 2 });
  await send('kinds', 'delayed', { delay: 1000 });
  await producer.recallMessage('kinds', (await send('kinds', 'recalled', { delay: HOUR_MS })).recallHandle);
  await (await half('rolled-back')).rollback();
  await (await half('committed')).commit();
  await half('checked');
}

async function simple() {
  for (const body of ['extended', 'expired']) await send('simple', body);
  await send('simple', 'filtered', { tag: 'other' });
  const consumer = await started(new SimpleConsumer(member('simple', ['simple'], 'wanted')));
  for (let open = 2; open > 0;) {
    for (const message of await consumer.receive(32, HOUR_MS)) {
      show(message);
      const expires = String(message.body) === 'expired' && message.deliveryAttempt === 1;
      await consumer.changeInvisibleDuration(message, expires ? 100 : 2 * HOUR_MS);
      if (!expires) await consumer.ack(message).then(() => open--);
    }
  }
}

async function push(scene, messageGroup) {
  for (const body of ['first', 'fail-once', 'fail-always', 'last']) await send(scene, body, { messageGroup });
  let left = 6;
  await new Promise((resolve, reject) => {
    const consume = (message) => {
      show(message);
      if (--left === 0) resolve();
      const fails = String(message.body) === 'fail-always' || (String(message.body) === 'fail-once' && message.deliveryAttempt === 1);
      return fails ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
    };
    started(new PushConsumer({ ...member(scene, [scene], 'wanted'), messageListener: { consume } })).catch(reject);
  });
}

await Promise.all([listen(), kinds(), simple(), push('push'), push('fifo', 'order-7')]);
console.log('done');
for await (const body of createInterface(process.stdin))
  console.log(
    await send('stream', body).then(
      () => `sent ${body}`,
      (error) => `failed ${body} ${error}`,
    ),
  );
