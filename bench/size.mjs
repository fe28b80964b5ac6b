// Measures the start, the memory and the scrapes of a broker with many used topics and lagging groups: see docs/operations/sizing.md.
// Usage: node bench/size.mjs [--topics 10000] [--rounds 3] [--against <built clone>] [--folder <keeps the store for the next run>]
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { SendMessage, UpdateConsumerOffset } from 'rocketmq-core/protocol';
import { argsOf, choosePorts, requireBuilds, root, usual, writeConf } from './contestants.mjs';
import { inParallel, startBystander } from './growth/clients.mjs';
import { Wire } from './growth/wire.mjs';
import { cpuSeconds, launch, residentMib } from './processes.mjs';
import { hardware, inRounds, table, whole } from './report.mjs';

const text = { type: 'string' };
const { values: flags } = parseArgs({
  options: { topics: { ...text, default: '10000' }, rounds: { ...text, default: '3' }, against: text, folder: text },
});
const topics = Number(flags.topics);
const QUEUES = 4;
const TOPICS_PER_GROUP = 5;

requireBuilds(['ours']);
const folder = flags.folder ?? mkdtempSync(join(tmpdir(), 'bench-size-'));
const ports = await choosePorts();
// No name server runs, so its port is free.
const settings = { namesrvAddr: '', managementPort: ports.namesrv, brokerFastFailureEnable: false };
const conf = writeConf({ folder, flush: 'ASYNC_FLUSH', ports, settings }).broker;
const get = (path) => fetch(`http://127.0.0.1:${ports.namesrv}/${path}`, { headers: { connection: 'close' } });

async function withBroker(clone, use) {
  const startedMs = performance.now();
  const { child, exited, output } = launch('broker', process.execPath, argsOf(usual.broker.replace('<conf>', conf)).slice(1), {
    cwd: clone,
  });
  try {
    while (!(await get('readyz').catch(() => undefined))?.ok) {
      if (child.exitCode !== null) throw new Error(output());
      await sleep(50);
    }
    const start = {
      startMs: performance.now() - startedMs,
      startCpuMs: cpuSeconds([child.pid]) * 1000,
      mib: residentMib([child.pid]).anonymous,
    };
    return { ...start, ...(await use(child.pid)) };
  } finally {
    child.kill();
    await exited;
  }
}

async function fill() {
  const wire = await Wire.connect(ports.broker);
  const message = { producerGroup: 'P', defaultTopic: 'TBW102', defaultTopicQueueNums: QUEUES, sysFlag: 0, flag: 0, bornTimestamp: 0 };
  await inParallel(topics, (i) => wire.createTopic(`Topic-${i}`));
  await inParallel(topics / TOPICS_PER_GROUP, (i) => wire.createGroup(`Group-${i}`));
  let lastSendMs = 0;
  await inParallel(topics * QUEUES, async (i) => {
    const queue = { topic: `Topic-${i % topics}`, queueId: Math.floor(i / topics) };
    lastSendMs = Date.now();
    await wire.done(SendMessage, { ...message, ...queue }, Buffer.alloc(100));
    await wire.done(UpdateConsumerOffset, {
      ...queue,
      consumerGroup: `Group-${Math.floor((i % topics) / TOPICS_PER_GROUP)}`,
      commitOffset: 0,
    });
  });
  wire.close();
  // The stop has a deadline, which is too short for the first sync of so many files. The checkpoint shows when they are synced.
  const isSynced = (checkpoint) => checkpoint.readBigInt64BE(8) >= lastSendMs;
  while (!isSynced(readFileSync(join(folder, 'store/checkpoint')))) await sleep(500);
}

async function scrapeTwice(pid) {
  const bystander = await startBystander(ports.broker);
  const scrape = async () => {
    await bystander.longestMs();
    const [startedMs, cpu] = [performance.now(), cpuSeconds([pid])];
    const { byteLength } = await (await get('metrics')).arrayBuffer();
    return { ms: performance.now() - startedMs, cpuMs: (cpuSeconds([pid]) - cpu) * 1000, byteLength, stallMs: await bystander.longestMs() };
  };
  try {
    return { first: await scrape(), next: await scrape() };
  } finally {
    await bystander.stop();
  }
}

const rows = [
  ['Start after a clean stop, ms', ({ startMs }) => startMs],
  ['… CPU, ms', ({ startCpuMs }) => startCpuMs],
  ['Memory after the start, without pages of files, MiB', ({ mib }) => mib],
  ...['first', 'next'].flatMap((which) => [
    [`The ${which} scrape, ms`, (result) => result[which].ms],
    ['… CPU, ms', (result) => result[which].cpuMs],
    ['… longest wait of another client, ms', (result) => result[which].stallMs],
  ]),
  ['Size of a scrape, KiB', ({ next }) => next.byteLength / 1024],
];

try {
  if (!existsSync(join(folder, 'store'))) await withBroker(root, fill);
  const builds = Object.entries({ 'this build': root, ...(flags.against && { 'other build': flags.against }) });
  const results = [];
  for (const [, clone] of builds) results.push(await inRounds(flags.rounds, () => withBroker(clone, scrapeTwice)));
  const cells = rows.map(([title, of]) => [title, ...results.map((result) => whole(of(result)))]);
  console.log(`${hardware()}. ${whole(topics)} topics of ${QUEUES} lagging queues; medians of ${flags.rounds} rounds.\n`);
  console.log(table(['', ...builds.map(([title]) => title)], cells).join('\n'));
} finally {
  if (flags.folder === undefined) rmSync(folder, { recursive: true, force: true });
}
