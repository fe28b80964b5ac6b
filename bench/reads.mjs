// Compares how our broker and a warm Apache broker serve a backlog and an SQL92 filter: see README.md.
// Usage: node bench/reads.mjs [--other <built clone>] [--peers apache] [--parts backlog,sql] [--rounds n] [--warm-up turns]
//   [--quick] [--property-checksums] [--save name]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ClientInstance } from 'rocketmq-core/client';
import { choosePorts, contestants, requireBuilds, titles } from './contestants.mjs';
import { NO_SLOWER, perItem, rate, serverTable } from './figures.mjs';
import { preparedSends } from './light-load.mjs';
import { startLoad } from './load.mjs';
import { inRotation, methodFlags, methodOf, methodText, serverOptions, warmUpAll } from './method.mjs';
import { cpuSecondsWithoutCompilers } from './processes.mjs';
import { machine, whole } from './report.mjs';
import { save } from './results.mjs';
import { filtering, settings as sqlSettings } from './sql-filter.mjs';

const { values: flags } = parseArgs({
  options: {
    ...methodFlags,
    peers: { type: 'string', default: 'apache' },
    parts: { type: 'string', default: 'backlog,sql' },
    'property-checksums': { type: 'boolean', default: false },
    save: { type: 'string' },
  },
});
const method = methodOf(flags, { rounds: 16, warmUpTurns: 4 });
const BACKLOG = flags.quick ? 10_000 : 200_000;
const names = [...(flags.other === undefined ? [] : ['other']), 'ours', ...flags.peers.split(',').filter(Boolean)];
requireBuilds(['ours']);
const data = mkdtempSync(join(tmpdir(), 'rocketmq-reads-'));
process.on('exit', () => rmSync(data, { recursive: true, force: true, maxRetries: 5 }));
const java = flags.parts.includes('backlog') ? await startLoad(join(data, 'load'), '') : undefined;
let groups = 0;

async function start(name) {
  // Apache would refuse the sends that wait while its code is compiled.
  const settings = { ...sqlSettings, brokerFastFailureEnable: false, enabledAppendPropCRC: flags['property-checksums'] };
  const place = { folder: join(data, name), flush: 'ASYNC_FLUSH', ports: await choosePorts(), settings };
  const server = contestants[name].start({ ...serverOptions, other: flags.other }, place);
  const client = new ClientInstance({ namesrvAddr: server.nameServer, instanceName: name });
  await client.start();
  const producer = client.producer({ group: 'bench' });
  await producer.start();
  for (let attempt = 0; !(await producer.send({ topic: 'first', body: 'first' }).catch(() => sleep(200))); attempt++)
    if (attempt === 300) throw new Error(`${name} has not started:\n${server.processes.map((one) => one.output()).join('\n')}`);
  return { ...server, name, client, broker: server.pids[0] };
}

/** `prepare` fills a server, and returns a function that lets a new group read everything. */
const parts = {
  backlog: {
    rounds: method.rounds,
    charted: [[rate, 'ours', 'apache']],
    rowsOf: (turns) => [
      ['Backlog to a push consumer, messages/s', turns, rate, { apache: { least: 1 }, other: NO_SLOWER }],
      ['… broker CPU µs for a message', turns, perItem('brokerUs'), { apache: { most: 0.8 } }],
    ],
    loadPids: [java?.pid],
    async prepare({ brokerPort, nameServer }) {
      const fill = await preparedSends(brokerPort, { topic: 'backlog', size: 1024, window: 64, queues: 4 });
      await fill(BACKLOG);
      return async () => {
        await java.run('connect', nameServer);
        return java.run('drain', 'backlog', `drain-${++groups}`, BACKLOG);
      };
    },
  },
  sql: {
    rounds: method.fewRounds,
    rowsOf: (turns) => [
      ['SQL92 evaluations/s', turns, rate, { apache: { least: 0.9 }, other: NO_SLOWER }],
      ['… broker CPU µs for an evaluation', turns, perItem('brokerUs'), { apache: { most: 1 } }],
    ],
    loadPids: [],
    async prepare({ client }) {
      const read = await filtering(client, flags.quick);
      return () => read(`filter-${++groups}`);
    },
  },
};

async function turn({ broker, read }) {
  const before = cpuSecondsWithoutCompilers([broker]);
  const { count, seconds } = await read();
  return { count, seconds, brokerUs: (cpuSecondsWithoutCompilers([broker]) - before) * 1e6 };
}

async function measure(part, servers) {
  const filled = [];
  for (const server of servers) filled.push({ ...server, pids: [server.broker, ...part.loadPids], read: await part.prepare(server) });
  await warmUpAll(filled, method, turn);
  return part.rowsOf(await inRotation(filled, part.rounds, turn, part.charted));
}

const servers = [];
for (const name of names) servers.push(await start(name));
const rows = [];
for (const name of flags.parts.split(',')) rows.push(...(await measure(parts[name], servers)));
const report = `# Backlog and filters

\`node bench/reads.mjs\` on ${machine()}.

${methodText(method)}
The backlog has ${whole(BACKLOG)} messages. Property checksums are ${flags['property-checksums'] ? 'on' : 'off'}.

${serverTable(titles, rows)}
`;
console.log(report);
if (flags.save !== undefined) save(flags.save, report);
process.exit(0);
