// The application of slow-calls.mjs. It has one listener, and answers a number with its totals as soon as it has handled that many messages.
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const { clone, name, namesrvAddr, databaseUrl, slowCalls, path } = JSON.parse(process.argv[2]);
const { options, isOrderly, store, isIntercepted, isController } = path;
const load = (module) => import(createRequire(join(clone, 'package.json')).resolve(module));
await load('reflect-metadata');
const { Controller, UseInterceptors } = await load('@nestjs/common');
const { NestFactory } = await load('@nestjs/core');
const { map, tap } = await load('rxjs');
const nest = await import(join(clone, 'libs/nest-rocketmq/dist/src/index.js'));

let [calls, handled, awaited, slowEnd] = [0, 0, Infinity];

class Listener {
  async take(payload) {
    // V8 judges an allocation site by the first garbage collection that finds many of its objects alive.
    if (calls++ < slowCalls) await (slowEnd ??= sleep(1000).then(() => globalThis.gc({ type: 'minor' })));
    handled += Array.isArray(payload) ? payload.length : 1;
    report();
  }
}

function report() {
  if (handled < awaited) return;
  awaited = Infinity;
  const { user, system } = process.cpuUsage();
  // Not `maxRSS`, which a process inherits from its parent.
  process.send({ cpuUs: user + system, peakMib: /VmHWM:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1] / 1024 });
}

const imports = [nest.RocketMQModule.forRoot({ namesrvAddr })];
const decorators = [(isOrderly ? nest.OrderlyListener : nest.RocketMQListener)({ topic: name, group: name, concurrency: 256, ...options })];
if (isIntercepted) {
  const logging = { intercept: (execution, next) => next.handle().pipe(tap(() => execution.getHandler())) };
  const mapping = { intercept: async (_execution, next) => next.handle().pipe(map((value) => value)) };
  (await load('@nestjs/microservices')).Payload()(Listener.prototype, 'take', 0);
  decorators.push(UseInterceptors(logging, mapping));
}
if (store === 'memory') decorators.push(nest.Idempotent({ store: new nest.MemoryIdempotencyStore({ entriesMax: 1000 }) }));
if (store === 'postgres') {
  const pool = new (await load('pg')).default.Pool({ connectionString: databaseUrl });
  imports.push(nest.RocketMQDatabaseModule.forRoot({ adapter: nest.pgAdapter(pool), createTables: true }));
  decorators.push(nest.Idempotent());
}
Object.defineProperty(
  Listener.prototype,
  'take',
  Reflect.decorate(decorators, Listener.prototype, 'take', Object.getOwnPropertyDescriptor(Listener.prototype, 'take')),
);
if (isController) Controller()(Listener);
const module = { module: class App {}, imports, [isController ? 'controllers' : 'providers']: [Listener] };
if (isController) {
  const useFactory = (strategy) => ({ strategy });
  await (await NestFactory.createMicroservice(module, { useFactory, inject: [nest.RocketMQServer], logger: ['error'] })).listen();
} else await NestFactory.createApplicationContext(module, { logger: ['error'] });

// As in any process that has run for a while, the consumer's own objects are in the old generation.
for (let count = 0; count < 3; count++) globalThis.gc();
process.on('message', (count) => {
  awaited = count;
  report();
});
process.on('disconnect', () => process.exit());
process.send({});
