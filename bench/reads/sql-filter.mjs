// Messages per second that a broker filters for a consumer whose SQL92 expression selects one in a hundred.
import { labelled } from '../kit/labels.mjs';

export const settings = { enablePropertyFilter: 'true' };

const QUEUES = 4;
const BATCH = 200;
const WANTED_EACH = 100;
const SIZE = 100;
const expression = "size BETWEEN 10 AND 90 AND colour IN ('red', 'green') AND note IS NOT NULL";

const propertiesOf = (number, wanted) => ({
  size: wanted ? '50' : '7',
  colour: number % 2 === 0 ? 'red' : 'green',
  note: `note ${number}`,
});

/** The last message of each queue matches, so that a consumer knows when it has passed all messages. */
async function fill(instance, topic, countPerQueue) {
  const producer = instance.producer({ group: 'bench-filling', sendMsgTimeoutMs: 30_000 });
  await producer.start();
  const body = Buffer.alloc(SIZE, 'x');
  await producer.send({ topic, body });
  for (let queueId = 0; queueId < QUEUES; queueId += 1) {
    const selector = (queues) => queues.find((queue) => queue.queueId === queueId);
    for (let first = 0; first < countPerQueue; first += BATCH) {
      const messages = Array.from({ length: BATCH }, (_, at) => {
        const number = first + at;
        return { ...labelled(topic, body), tags: 'T', properties: propertiesOf(number, (number + 1) % WANTED_EACH === 0) };
      });
      await producer.sendBatch(messages, { selector });
    }
  }
  await producer.shutdown(5000);
}

/** @returns the seconds until all matching messages have arrived */
async function consume(instance, topic, { group, wanted, concurrency = 20 }) {
  let seen = 0;
  let all;
  const arrived = new Promise((resolve) => (all = resolve));
  const consumer = instance.pushConsumer({
    group,
    concurrency,
    subscriptions: new Map([[topic, { type: 'SQL92', expression }]]),
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    onMessage: () => {
      seen += 1;
      if (seen === wanted) all();
    },
  });
  const begin = performance.now();
  await consumer.start();
  await arrived;
  const seconds = (performance.now() - begin) / 1000;
  await consumer.shutdown(5000);
  return seconds;
}

/** Fills a topic. @returns a function that reads it with a new group, and returns the number of evaluations and their seconds */
export async function filtering(instance, quick) {
  const topic = 'bench-filtered';
  const countPerQueue = quick ? 5000 : 250_000;
  const count = QUEUES * countPerQueue;
  await fill(instance, topic, countPerQueue);
  return async (group) => ({ count, seconds: await consume(instance, topic, { group, wanted: count / WANTED_EACH }) });
}
