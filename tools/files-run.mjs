// Lists how many source files run for one send, and for one send with its delivery to a push consumer, an ordered consumer and a Nest listener.
// V8 counts them in one process, in which an embedded broker serves all clients. Needs a build.
// Usage: node tools/files-run.mjs [--names]
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

const { values: wanted } = parseArgs({ options: { names: { type: 'boolean', default: false } } });
const fromRoot = (path) => import(new URL(`../${path}`, import.meta.url));
const { ClientInstance } = await fromRoot('libs/rocketmq-core/dist/src/client/index.js');
const { EmbeddedRocketMQ } = await fromRoot('libs/nest-rocketmq/dist/src/embedded/index.js');
const { RocketMQListener, RocketMQModule } = await fromRoot('libs/nest-rocketmq/dist/src/index.js');
const { Logger, Module } = await import('@nestjs/common');
const { NestFactory } = await import('@nestjs/core');

const WARM_UPS = 3;
const ROUNDS = 10;
// After a delivery the consumer still reports and pulls: this long the same round may run more files.
const AFTERMATH_MS = 5;
const START_MS = 200;
const pause = (ms) => new Promise((done) => setTimeout(done, ms));

Logger.overrideLogger(['error']);

const session = new Session();
session.connect();
await session.post('Profiler.enable');
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });

async function filesOf(action) {
  await session.post('Profiler.takePreciseCoverage');
  await action();
  const { result } = await session.post('Profiler.takePreciseCoverage');
  return [...new Set(result.flatMap(sourcesRun))];
}

/** The build joins the modules of a layer, and begins each with a comment that names it. */
function sourcesRun({ url, functions }) {
  const [, library, file] = /\/libs\/([^/]+)\/dist\/src\/(.+)$/.exec(url) ?? [];
  if (file === undefined) return [];
  const parts = [...readFileSync(new URL(url), 'utf8').matchAll(/^\/\/ src\/(.+)$/gm)];
  const ran = functions.map(({ ranges }) => ranges[0]).filter(({ count }) => count > 0);
  return ran.map(({ startOffset }) => `${library}/${parts.findLast(({ index }) => index < startOffset)?.[1] ?? file}`);
}

/** Counts the files that run in every round: that leaves out what loops do in the background. */
async function report(name, action) {
  for (let i = 0; i < WARM_UPS; i += 1) await action();
  let files = await filesOf(action);
  for (let i = 1; i < ROUNDS; i += 1) {
    const again = new Set(await filesOf(action));
    files = files.filter((file) => again.has(file));
  }
  const counts = new Map();
  for (const file of files) {
    const layer = file.split('/').slice(0, 2).join('/');
    counts.set(layer, (counts.get(layer) ?? 0) + 1);
  }
  console.log(`${name}: ${files.length} files (${[...counts].map(([layer, count]) => `${layer} ${count}`).join(', ')})`);
  if (wanted.names) for (const file of files.sort()) console.log(`  ${file}`);
}

const folder = mkdtempSync(join(tmpdir(), 'files-run-'));
const server = await EmbeddedRocketMQ.start({ dataDir: folder, namesrvPort: 0, brokerPort: 0 });
const { namesrvAddr } = server;
const client = new ClientInstance({ namesrvAddr });
await client.start();
const producer = client.producer({ group: 'files-run' });
await producer.start();
const send = (topic) => producer.send({ topic, body: Buffer.from('1') });

let arrived = () => undefined;
const arrival = () => new Promise((done) => (arrived = done));

async function reportDelivery(name) {
  await pause(START_MS);
  await report(name, async () => {
    const next = arrival();
    await send(name);
    await next;
    await pause(AFTERMATH_MS);
  });
}

async function pushed(name, options) {
  await send(name);
  const first = arrival();
  const consumer = client.pushConsumer({
    group: name,
    subscriptions: new Map([[name, '*']]),
    onMessage: async () => arrived(),
    consumeFromWhere: 'CONSUME_FROM_FIRST_OFFSET',
    ...options,
  });
  await consumer.start();
  await first;
  await reportDelivery(name);
  await consumer.shutdown(1000);
}

// Node runs no decorators: this is what a compiler makes of them.
function application(topic) {
  class Listener {
    receive() {
      arrived();
    }
  }
  const method = Object.getOwnPropertyDescriptor(Listener.prototype, 'receive');
  const decorated = RocketMQListener({ topic, group: topic, consumeFrom: 'first' })(Listener.prototype, 'receive', method);
  Object.defineProperty(Listener.prototype, 'receive', decorated ?? method);
  class Application {}
  Module({ imports: [RocketMQModule.forRoot({ namesrvAddr })], providers: [Listener] })(Application);
  return Application;
}

async function delivered(name) {
  await send(name);
  const first = arrival();
  const app = await NestFactory.createApplicationContext(application(name));
  await first;
  await reportDelivery(name);
  await app.close();
}

await send('send');
await report('send', () => send('send'));
await pushed('send-and-push', {});
await pushed('send-and-push-in-order', { orderly: true });
await delivered('send-and-nest-listener');

await client.shutdown(1000);
await server.onApplicationShutdown();
rmSync(folder, { recursive: true, force: true });
