// The load of bench/java/Load.java for our client, with the same commands on standard input and the same answers.
// Usage: node bench/kit/client-load.mjs <name server> <built clone> [further options of the client as JSON]
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { labelled } from './labels.mjs';

const [namesrvAddr, clone, options = '{}'] = process.argv.slice(2);
const { ClientInstance } = await import(resolve(clone, 'libs/rocketmq-core/dist/src/client/public.js'));

const sendTimeoutMs = 10_000;
const drainTimeoutMs = 600_000;

async function withClient(work) {
  const client = new ClientInstance({ namesrvAddr, ...JSON.parse(options) });
  await client.start();
  try {
    return await work(client);
  } finally {
    await client.shutdown(5000);
  }
}

/** Runs senders that each wait for their answer, until the time is over. */
async function sendUntil({ topic, senders, size, endMs }) {
  return withClient(async (client) => {
    const producer = client.producer({ group: 'bench-producer', sendMsgTimeoutMs: sendTimeoutMs, compressMsgBodyOverHowmuch: 0x7fffffff });
    await producer.start();
    const result = { count: 0, errors: 0 };
    const beginMs = performance.now();
    const sender = async () => {
      const body = Buffer.alloc(size);
      while (performance.now() < endMs) {
        try {
          const { status } = await producer.send(labelled(topic, body));
          if (status === 'SEND_OK') result.count += 1;
          else result.errors += 1;
        } catch {
          result.errors += 1;
        }
      }
    };
    await Promise.all(Array.from({ length: senders }, sender));
    const seconds = (performance.now() - beginMs) / 1000;
    return { ...result, seconds, rate: result.count / seconds };
  });
}

/** Reads the stored messages with a new group. The time runs from its first message to the last. */
async function drain(topic, group, count) {
  return withClient(async (client) => {
    let seen = 0;
    let beginMs = 0;
    await new Promise((resolve, reject) => {
      const late = setTimeout(() => reject(new Error(`received ${seen} of ${count}`)), drainTimeoutMs);
      const onMessage = () => {
        if (seen === 0) beginMs = performance.now();
        seen += 1;
        if (seen < count) return;
        clearTimeout(late);
        resolve();
      };
      const consumer = client.pushConsumer({
        group,
        subscriptions: new Map([[topic, '*']]),
        consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
        onMessage,
      });
      consumer.start().catch(reject);
    });
    const seconds = (performance.now() - beginMs) / 1000;
    return { count: seen, seconds, rate: seen / seconds };
  });
}

function run([word, ...rest]) {
  switch (word) {
    case 'send':
      return sendUntil({ topic: rest[0], senders: +rest[1], endMs: performance.now() + rest[2] * 1000, size: +rest[3] });
    case 'drain':
      return drain(rest[0], rest[1], +rest[2]);
    default:
      throw new Error(`unknown word ${word}`);
  }
}

console.log('{"ready":true}');
for await (const line of createInterface({ input: process.stdin })) {
  if (line === 'quit') break;
  try {
    console.log(JSON.stringify(await run(line.split(' '))));
  } catch (error) {
    console.error(error);
    console.log(JSON.stringify({ error: String(error) }));
  }
}
process.exit(0);
