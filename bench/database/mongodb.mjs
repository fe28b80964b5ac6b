// The commands and the CPU time of a Mongoose listener with one read, two writes and a send, with and without @Idempotent. It needs Linux.
// Usage: node bench/database/mongodb.mjs [--messages 300] [--rounds 3] [--save <name>]
import 'reflect-metadata';
import mongoose from 'mongoose';
import * as nest from 'nest-rocketmq';
import { EmbeddedRocketMQ } from 'nest-rocketmq/embedded';
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startDatabase } from '../../tools/peers/start-database.mjs';
import { application, sideBySide } from '../kit/database-parts.mjs';
import { createTopic } from '../kit/nest-topic.mjs';
import { cpuSeconds } from '../kit/processes.mjs';
import { hardware, ranged, table } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const { values } = parseArgs({
  options: { messages: { type: 'string', default: '300' }, rounds: { type: 'string', default: '3' }, save: { type: 'string' } },
});
const count = Number(values.messages);

const cpuMs = (pid) => cpuSeconds([pid]) * 1000;

async function measure(side, round) {
  const topic = `${side}-${round}`;
  const ids = Array.from({ length: count }, (_, at) => `${topic}-${at}`);
  let [left, finish] = [Infinity];
  const done = new Promise((resolve) => (finish = resolve));
  const sent = ({ errors }) => (left -= errors.filter((error) => error === undefined).length) === 0 && finish();
  const app = await application(
    { namesrvAddr: broker.namesrvAddr, observers: [{ sent }] },
    { adapter: nest.mongooseAdapter(connection), createTables: true, ...(side === 'plain' && { relay: false }) },
  );
  const template = app.get(nest.RocketMQTemplate);
  for (const name of [topic, 'receipts']) await createTopic(app, name, 4);
  await Wallet.insertMany(ids.map((_id) => ({ _id, total: 0 })));
  await template.sendBatch(topic, ids);
  const handler = async (id) => {
    await (await Wallet.findById(id)).$inc('total', 1).save();
    await Charge.create({ _id: id });
    await template.send('receipts', id, { shardingKey: id });
  };
  const read = () => [commands, cpuMs('self'), cpuMs(pid)];
  const before = read();
  left = count;
  const listener = { id: topic, topic, group: topic, consumeFrom: 'first', handler, ...(side === 'idempotent' && { idempotent: {} }) };
  await app.get(nest.RocketMQListenerRegistry).register(listener);
  await done;
  await app.close();
  const [trips, node, mongod] = read().map((value, at) => (value - before[at]) / count);
  console.error(`${topic}: ${trips.toFixed(1)} commands, ${node.toFixed(1)} ms in Node, ${mongod.toFixed(1)} ms in MongoDB`);
  return { trips, node, mongod, both: node + mongod };
}

const dataDir = mkdtempSync(join(tmpdir(), 'bench-mongodb-'));
const broker = await EmbeddedRocketMQ.start({ dataDir, namesrvPort: 0, brokerPort: 0, broker: { flushDiskType: 'ASYNC_FLUSH' } });
const server = await startDatabase('mongodb');
const connection = await mongoose.createConnection(server.url, { monitorCommands: true }).asPromise();
const [Wallet, Charge] = ['Wallet', 'Charge'].map((name) => connection.model(name, new mongoose.Schema({ _id: String, total: Number })));
const { pid, version } = await connection.db.admin().serverStatus();
let commands = 0;
connection.getClient().on('commandStarted', () => (commands += 1));
try {
  const pairs = await sideBySide(Number(values.rounds), ['plain', 'idempotent'], measure);
  const rows = [
    ['Commands', 'trips', '7.5 commands'],
    ['CPU time in Node, ms', 'node', ''],
    ['CPU time in MongoDB, ms', 'mongod', ''],
    ['CPU time in both, ms', 'both', '1.6 times'],
  ].map(([title, name, goal]) => [
    title,
    ...['plain', 'idempotent'].map((side) => ranged(pairs.map((pair) => pair[side][name]))),
    ranged(pairs.map(({ plain, idempotent }) => idempotent[name] / plain[name])),
    goal,
  ]);
  const report = [
    '# MongoDB',
    `${hardware('ASYNC_FLUSH')}, MongoDB ${version} as a replica set of one, Mongoose ${mongoose.version}, load average ${loadavg()[0].toFixed(0)}. ` +
      `A listener with one read, two writes and a send handles a backlog of ${count} messages; ${values.rounds} rounds. ` +
      "Node's time includes the broker and the relay. Concurrent calls share some commands, so a single message needs more.",
    table(['For each message', 'Plain code', '`@Idempotent`', 'Ratio', 'Goal'], rows).join('\n'),
  ].join('\n\n');
  console.log(report);
  if (values.save !== undefined) save(values.save, report);
} finally {
  await connection.close();
  await Promise.all([broker.onApplicationShutdown(), server.stop()]);
  rmSync(dataDir, { recursive: true, force: true });
}
