// Prints the processor seconds of a Nest application for a million messages that it sends and handles.
// usage: node bench/cost/send-and-listen.mjs <built clone> <name server> <plain | interceptor | autoBatch | trace>
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { labelsOf } from '../labels.mjs';

const [clone, namesrvAddr, variant] = process.argv.slice(2);
const load = async (path) => {
  const module = await import(pathToFileURL(join(clone, path)));
  return module.default ?? module;
};
const { Module, UseInterceptors } = await load('node_modules/@nestjs/common/index.js');
const { NestFactory } = await load('node_modules/@nestjs/core/index.js');
const { RocketMQListener, RocketMQModule, RocketMQTemplate } = await load('libs/nest-rocketmq/dist/src/index.js');
const topic = `turn-${process.pid}`;
let left = 0;
let handled = () => undefined;

class Listener {
  handle() {
    left -= 1;
    if (left === 0) handled();
  }
}
const method = Object.getOwnPropertyDescriptor(Listener.prototype, 'handle');
const options = { topic, group: topic, consumeFrom: 'first', concurrency: 256 };
Object.defineProperty(Listener.prototype, 'handle', RocketMQListener(options)(Listener.prototype, 'handle', method) ?? method);
if (variant === 'interceptor') UseInterceptors({ intercept: (_, next) => next.handle() })(Listener);
const more = { autoBatch: { producer: { autoBatch: true } }, trace: { client: { enableMsgTrace: true } } }[variant];
class Application {}
Module({ imports: [RocketMQModule.forRoot({ namesrvAddr, ensureTopics: 'create', ...more })], providers: [Listener] })(Application);
const app = await NestFactory.createApplicationContext(Application, { logger: ['error'] });
const template = app.get(RocketMQTemplate);

async function sendAndHandle(count) {
  left = count;
  const all = new Promise((resolve) => (handled = resolve));
  let unsent = count;
  const sender = async () => {
    while (unsent-- > 0) await template.send(topic, { text: 'x'.repeat(240) }, labelsOf(unsent));
  };
  await Promise.all([all, ...Array.from({ length: 128 }, sender)]);
}
await sendAndHandle(40_000);
const count = 40_000;
const before = process.cpuUsage();
await sendAndHandle(count);
const { user, system } = process.cpuUsage(before);
console.log((user + system) / count);
await app.close();
process.exit(0);
