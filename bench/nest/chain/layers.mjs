// Counts the work of one transaction, beginning with plain `pg` and adding one layer of the module at a time. The counts include the driver's.
// Usage: node bench/nest/chain/layers.mjs [<other built clone>]
import 'reflect-metadata';
import { AsyncLocalStorage } from 'node:async_hooks';
import crypto from 'node:crypto';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { join, resolve } from 'node:path';
import { promiseHooks } from 'node:v8';
import { root } from '../../contestants.mjs';
import { table, whole } from '../../report.mjs';
import { startBroker } from './deployment.mjs';
import { libraries } from './libraries.mjs';
import { startPostgres, urlOf } from './postgres.mjs';
import { EFFECTS } from './workload.mjs';

const TRANSACTIONS = 200;
const clone = resolve(process.argv[2] ?? root);
const counts = { Promises: 0, Timers: 0, Contexts: 0, Hashes: 0, 'Regular expressions': 0 };

function countCalls(title, target, name) {
  const original = target[name];
  target[name] = function (...args) {
    counts[title] += 1;
    return original.apply(this, args);
  };
}

promiseHooks.onInit(() => (counts.Promises += 1));
countCalls('Timers', globalThis, 'setTimeout');
countCalls('Contexts', AsyncLocalStorage.prototype, 'run');
for (const name of ['hash', 'createHash']) countCalls('Hashes', crypto, name);
countCalls('Regular expressions', RegExp.prototype, 'exec');
syncBuiltinESMExports();

const { NestFactory } = await import(createRequire(join(clone, 'package.json')).resolve('@nestjs/core'));
const nest = await import(join(clone, 'libs/nest-rocketmq/dist/src/index.js'));

const repeated = (transact) => async () => {
  for (let id = 0; id < TRANSACTIONS; id += 1) await transact([{ id }]);
};

function layersOf(app, { begin, write }) {
  const [database, template] = [app.get(nest.RocketMQDatabase), app.get(nest.RocketMQTemplate)];
  const writeAndSend = (payloads) => write('step', payloads).then(() => template.send('paid', payloads, { shardingKey: 'key' }));
  const consumeBacklog = async () => {
    let [left, done] = [TRANSACTIONS];
    const consumed = new Promise((resolve) => (done = resolve));
    const handler = (payloads) => writeAndSend(payloads).then(() => void (--left === 0 && database.afterCommit(done)));
    const listener = { id: 'billing', group: 'billing', topic: 'placed', consumeFrom: 'first', concurrency: 1, idempotent: {}, handler };
    await app.get(nest.RocketMQListenerRegistry).register(listener);
    await consumed;
  };
  return {
    'One write with plain `pg`': repeated((payloads) => begin().then((opened) => opened.write('step', payloads).then(opened.commit))),
    'in `database.transaction`': repeated(([{ id }]) =>
      database.transaction((client) => client.query('INSERT INTO effects (step, id) VALUES ($1, $2)', ['step', id])),
    ),
    'through the injected pool': repeated((payloads) => database.transaction(() => write('step', payloads))),
    'with a send that has a key': repeated((payloads) => database.transaction(() => writeAndSend(payloads))),
    'in an idempotent listener': consumeBacklog,
  };
}

const cleanUps = [];
try {
  const postgres = await startPostgres(cleanUps, []);
  await postgres.query(EFFECTS);
  const { nameServer: namesrvAddr } = await startBroker(clone, [{ topic: 'placed' }], cleanUps);
  const library = libraries.pg.open({ connectionString: urlOf(postgres.port, 'postgres'), idleTimeoutMillis: 0 });
  const imports = [
    nest.RocketMQModule.forRoot({ defaults: '0.6', namesrvAddr }),
    nest.RocketMQDatabaseModule.forRoot({ adapter: library.adapterOf(nest), createTables: true, relay: false }),
  ];
  const app = await NestFactory.createApplicationContext({ module: class App {}, imports }, { logger: ['error'] });
  cleanUps.push(() => app.close().then(() => library.pool.end()));
  await repeated((payloads) => app.get(nest.RocketMQTemplate).send('placed', payloads))();
  const rows = [];
  for (const [title, run] of Object.entries(layersOf(app, library))) {
    const before = Object.values(counts);
    await run();
    rows.push([title, ...Object.values(counts).map((count, at) => whole((count - before[at]) / TRANSACTIONS))]);
  }
  console.log(table(['', ...Object.keys(counts)], rows).join('\n'));
} finally {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
}
