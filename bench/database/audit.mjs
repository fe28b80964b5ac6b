// The CPU time, the memory and the longest pause of an audit, beside a plain read of the same topic. The broker and PostgreSQL are other processes.
// Usage: node --expose-gc bench/database/audit.mjs [--messages 100000,1000000] [--save <name>]
import * as nest from 'nest-rocketmq';
import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { getHeapStatistics } from 'node:v8';
import pg from 'pg';
import { startDatabase } from '../../tools/peers/start-database.mjs';
import { application } from '../kit/database-parts.mjs';
import { createTopic } from '../kit/nest-topic.mjs';
import { freePorts, launch } from '../kit/processes.mjs';
import { hardware, table } from '../kit/report.mjs';
import { save } from '../results/save.mjs';

const { values } = parseArgs({ options: { messages: { type: 'string', default: '100000,1000000' }, save: { type: 'string' } } });
const sizes = values.messages.split(',').map(Number);
const [BATCH, MIB] = [1000, 1 << 20];

const cpuMsOf = ({ user, system }) => (user + system) / 1000;

function usedMib() {
  const { used_heap_size: heap, external_memory: buffers } = getHeapStatistics();
  return (heap + buffers) / MIB;
}

/** A pause is the CPU time of the main thread between two turns of the event loop, so that other processes do not count. */
async function measure(work) {
  globalThis.gc();
  const threadMs = () => cpuMsOf(process.threadCpuUsage?.() ?? process.cpuUsage());
  const figures = { pauseMs: 0, memoryMib: 0 };
  let lastMs = threadMs();
  const timer = setInterval(() => {
    const nowMs = threadMs();
    [figures.pauseMs, lastMs] = [Math.max(figures.pauseMs, nowMs - lastMs), nowMs];
    figures.memoryMib = Math.max(figures.memoryMib, usedMib());
  }, 5);
  const before = process.cpuUsage();
  await work().finally(() => clearInterval(timer));
  return { ...figures, cpuMs: cpuMsOf(process.cpuUsage(before)) };
}

/** Fills a topic that the group has passed, and stores the keys of all messages but one. */
async function prepare(app, topic, count) {
  const { groups, offsets } = app.get(nest.RocketMQConnection).unwrap().admin();
  await createTopic(app, topic, 4);
  await groups.createOrUpdate({ groupName: topic });
  for (let first = 0; first < count; first += BATCH) {
    const orders = Array.from({ length: BATCH }, (_, at) => ({ id: `${first + at}`, text: 'x'.repeat(475) }));
    await app.get(nest.RocketMQTemplate).sendBatch(topic, orders);
  }
  for (const { queue, offsets: stored } of await groups.backlogAt(brokerAddress, topic, topic, {}))
    await offsets.commit(topic, queue, stored.brokerOffset);
  const keys = `SELECT $1, number, now() + interval '7 days' FROM generate_series(1, $2::int - 1) AS number`;
  await pool.query(`INSERT INTO rocketmq_idempotency (consumer_group, message_key, expires_at) ${keys}`, [topic, count]);
}

async function audit(app, topic, count) {
  const registry = app.get(nest.RocketMQListenerRegistry);
  const listener = { id: topic, topic, group: topic, autoStart: false, handler: () => undefined };
  await registry.register({ ...listener, idempotent: { key: ({ id }) => id } });
  const run = async (onProgress) => {
    const { checked, missingCount, failures } = await registry.audit(topic, { since: new Date(0), onProgress });
    if (checked !== count || missingCount !== 1) throw new Error(`${checked} checked, ${missingCount} missing. ${failures.join('; ')}`);
  };
  const figures = await measure(run);
  // The peak includes garbage, for which V8 makes more room as a program runs. A second audit collects it ten times on its way.
  let [liveMib, next] = [0, 0];
  await run(({ checked }) => {
    if (checked < next) return;
    // Buffers are freed only by the second collection.
    globalThis.gc();
    globalThis.gc();
    [liveMib, next] = [Math.max(liveMib, usedMib()), next + count / 10];
  });
  return { ...figures, liveMib };
}

function browse(app, topic) {
  const { messages } = app.get(nest.RocketMQConnection).unwrap().admin();
  return measure(async () => {
    let cursor;
    do ({ cursor } = await messages.browse(topic, { limit: 1024, cursor }));
    while (cursor !== undefined);
  });
}

/** Each step has its own application, so that nothing else runs beside it. */
async function inApplication(step) {
  const connection = { namesrvAddr: `127.0.0.1:${namesrvPort}`, producer: { sendMsgTimeoutMs: 60_000 } };
  const app = await application(connection, { adapter: nest.pgAdapter(pool), createTables: true, relay: false });
  return step(app).finally(() => app.close());
}

const dataDir = mkdtempSync(join(tmpdir(), 'bench-audit-'));
const namesrvPort = await freePorts(5);
const brokerPort = namesrvPort + 3;
const brokerAddress = `127.0.0.1:${brokerPort}`;
const servers = `import { EmbeddedRocketMQ } from 'nest-rocketmq/embedded';
  await EmbeddedRocketMQ.start(${JSON.stringify({ dataDir, namesrvPort, brokerPort, broker: { flushDiskType: 'ASYNC_FLUSH' } })});`;
const broker = launch('broker', process.execPath, ['--input-type=module', '--eval', servers], { cwd: import.meta.dirname });
const server = await startDatabase('postgres');
const pool = new pg.Pool({ connectionString: server.url });
try {
  const rows = [];
  for (const count of sizes) await inApplication((app) => prepare(app, `orders-${count}`, count));
  for (const count of sizes) rows.push({ count, ...(await inApplication((app) => audit(app, `orders-${count}`, count))) });
  const peer = await inApplication((app) => browse(app, `orders-${sizes[0]}`));
  const [first] = rows;
  const cells = rows.map(({ count, cpuMs, memoryMib, liveMib, pauseMs }) => [
    count.toLocaleString('en'),
    (cpuMs / 1000).toFixed(1),
    (cpuMs / count / (peer.cpuMs / first.count)).toFixed(2),
    memoryMib.toFixed(0),
    liveMib.toFixed(0),
    pauseMs.toFixed(0),
  ]);
  const report = [
    '# Audit',
    `${hardware('ASYNC_FLUSH')}, load average ${loadavg()[0].toFixed(0)}. An audit of messages of 500 bytes, with custom keys in PostgreSQL; one run. ` +
      'All figures are those of the application, which has sent the messages before, so V8 has already enlarged its young generation. ' +
      'The longest pause is CPU time of the main thread, sampled every 5 ms.',
    table(
      ['Messages', 'CPU time, s', 'Ratio to `messages.browse`', 'Peak heap and buffers, MiB', 'Without garbage, MiB', 'Longest pause, ms'],
      cells,
    ).join('\n'),
  ].join('\n\n');
  console.log(report);
  if (values.save !== undefined) save(values.save, report);
} finally {
  await pool.end();
  await Promise.all([broker.kill(), server.stop()]);
  rmSync(dataDir, { recursive: true, force: true });
}
