// The application of payloads.mjs, which loads Nest and the package from the given clone.
// Usage: node bench/listeners/payloads-app.mjs <name server> <built clone> <topic>; each line "<shape> <KiB> <count>" on stdin starts one turn.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';

const [namesrvAddr, clone, topic] = process.argv.slice(2);
const load = (name) => import(pathToFileURL(createRequire(join(clone, 'package.json')).resolve(name)));
await load('reflect-metadata');
const { NestFactory } = await load('@nestjs/core');
const nest = await import(pathToFileURL(join(clone, 'libs/nest-rocketmq/dist/src/index.js')));
const SENDERS = 32;

const word = (n) => Math.imul(n + 1, 2654435761).toString(36);
const items = {
  text: (n) => `${word(n)} `,
  records: (n) => ({ id: n, name: `item ${word(n)}`, price: n / 4, isActive: true, tags: ['new', word(n + 1)] }),
  gaps: (n) => ({ id: `12345678901${String(n * 7919).padStart(8, '0')}`, name: word(n), price: n / 4, note: null, extra: {} }),
};

function payloadOf(shape, sizeKib) {
  const all = [];
  for (let size = 0; size < sizeKib * 1024; size += JSON.stringify(all.at(-1)).length + (shape === 'text' ? -2 : 1))
    all.push(items[shape](all.length));
  return { items: shape === 'text' ? all.join('') : all };
}

async function cpuMicroseconds(work) {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return user + system;
}

const options = { namesrvAddr, producer: { sendMsgTimeoutMs: 30_000 } };
const imports = [nest.RocketMQModule.forRoot(options)];
const app = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: ['error'] });
const [template, registry] = [app.get(nest.RocketMQTemplate), app.get(nest.RocketMQListenerRegistry)];
let received;
await registry.register({ id: topic, topic, group: topic, consumeFrom: 'first', handler: () => void received() });
console.log('{}');

for await (const line of createInterface({ input: process.stdin })) {
  const [shape, sizeKib, countText] = line.split(' ');
  const [payload, count, startMs] = [payloadOf(shape, Number(sizeKib)), Number(countText), performance.now()];
  let [unsent, missing] = [count, count];
  const delivered = new Promise((resolve) => (received = () => (missing -= 1) === 0 && resolve()));
  const sender = async () => {
    while ((unsent -= 1) >= 0) await template.send(topic, payload);
  };
  await registry.stop(topic);
  const send = await cpuMicroseconds(() => Promise.all(Array.from({ length: SENDERS }, sender)));
  const delivery = await cpuMicroseconds(() => Promise.all([registry.start(topic), delivered]));
  console.log(JSON.stringify({ count, send, delivery, seconds: (performance.now() - startMs) / 1000 }));
}
