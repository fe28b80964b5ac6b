// Sends in the application's own transactions, and sends that stay behind the outbox, beside the ways that they replace. Needs PostgreSQL.
// Usage: node bench/database/own-transactions.mjs [--calls 2000] [--rounds 5] [--save <name>]
import 'reflect-metadata';
import * as nest from 'nest-rocketmq';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { DataSource } from 'typeorm';
import { startDatabase } from '../../tools/peers/start-database.mjs';
import { choosePorts, contestants, requireBuilds } from '../kit/contestants.mjs';
import { application, sideBySide } from '../kit/database-parts.mjs';
import { createTopic } from '../kit/nest-topic.mjs';
import { hardware, median, ranged, table, whole } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const text = (value) => ({ type: 'string', default: value });
const { values } = parseArgs({ options: { calls: text('2000'), rounds: text('5'), save: { type: 'string' } } });
const [calls, rounds] = [values.calls, values.rounds].map(Number);
const CALLERS = 7;

/** Each has a title, the measured call and its baseline. */
function comparisons(app, source, bare) {
  const [template, database] = [app.get(nest.RocketMQTemplate), app.get(nest.RocketMQDatabase)];
  const write = (manager, id) => manager.query('INSERT INTO orders VALUES ($1)', [id]);
  const send = (topic, id) => template.send(topic, id, { shardingKey: `order-${id}` });
  const placing = (owner, sendOne) => (id) => owner.transaction((manager) => write(manager, id).then(() => sendOne?.(id)));
  const [plain, keyed] = [(id) => template.send('placed', id), (id) => send('placed', id)];
  const atOnce = (topic) => (id) => database.outside(() => send(topic, id));
  return [
    ['`dataSource.transaction` without a send to the same without the module', placing(source), placing(bare)],
    ['`dataSource.transaction` with a send to `database.transaction`', placing(source, plain), placing(database, plain)],
    ['The same with a sharding key', placing(source, keyed), placing(database, keyed)],
    ['A send with a key to a topic of the outbox to one in `database.transaction`', keyed, (id) => database.transaction(() => keyed(id))],
    ['A send with a key to another topic to one in `database.outside`', (id) => send('direct', id), atOnce('direct')],
  ];
}

/** The time includes that of the relay. */
async function rateOf(call, source) {
  const startMs = performance.now();
  let next = 0;
  const work = async () => {
    while (next < calls) await call((next += 1));
  };
  await Promise.all(Array.from({ length: CALLERS }, work));
  while ((await source.query('SELECT 1 FROM rocketmq_outbox LIMIT 1')).length > 0) await setTimeout(2);
  return (1000 * calls) / (performance.now() - startMs);
}

requireBuilds(['embedded']);
const folder = mkdtempSync(join(tmpdir(), 'bench-own-transactions-'));
const broker = contestants.embedded.start({ nodeArgs: [] }, { folder, flush: 'ASYNC_FLUSH', ports: await choosePorts() });
const server = await startDatabase('postgres');
try {
  const [source, bare] = await Promise.all([0, 1].map(() => new DataSource({ type: 'postgres', url: server.url }).initialize()));
  await source.query('CREATE TABLE orders (id int)');
  const app = await application({ namesrvAddr: broker.nameServer }, { adapter: nest.typeOrmAdapter(source), createTables: true });
  for (const topic of ['placed', 'direct']) await createTopic(app, topic, 4);
  const rows = [];
  for (const [title, subject, base] of comparisons(app, source, bare)) {
    const pairs = await sideBySide(rounds, ['base', 'subject'], (side) => rateOf({ subject, base }[side], bare));
    const rate = (side) => whole(median(pairs.map((pair) => pair[side])));
    rows.push([title, rate('subject'), rate('base'), ranged(pairs.map((pair) => pair.subject / pair.base))]);
  }
  await app.close();
  await Promise.all([source.destroy(), bare.destroy()]);
  const about = `${hardware('ASYNC_FLUSH')}. TypeORM on PostgreSQL with ${CALLERS} callers, commits without fsync; ${rounds} rounds.\n`;
  const report = ['# Own transactions\n', about, ...table(['Comparison', 'Calls/s', 'Baseline', 'Ratio'], rows)].join('\n');
  console.log(report);
  if (values.save !== undefined) save(values.save, report);
} finally {
  await Promise.all([server.stop(), ...broker.processes.map((one) => one.kill())]);
  rmSync(folder, { recursive: true, force: true });
}
