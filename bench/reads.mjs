// Compares how our broker and a warm Apache broker serve a backlog and an SQL92 filter: see README.md.
// Usage: node bench/reads.mjs [<other built clone>] [--peers apache] [--parts backlog,sql] [--rounds n] [--quick] [--property-checksums] [--save name]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ClientInstance } from 'rocketmq-core/client';
import { choosePorts, contestants, requireBuilds, usual } from './contestants.mjs';
import { preparedSends } from './light-load.mjs';
import { startLoad } from './load.mjs';
import { cpuSecondsWithoutCompilers, warmUp } from './processes.mjs';
import { fixed, machine, median, ranged, table, whole } from './report.mjs';
import { save } from './results.mjs';
import { filtering, settings as sqlSettings } from './sql-filter.mjs';

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    peers: { type: 'string', default: 'apache' },
    parts: { type: 'string', default: 'backlog,sql' },
    rounds: { type: 'string', default: '5' },
    quick: { type: 'boolean', default: false },
    'property-checksums': { type: 'boolean', default: false },
    save: { type: 'string' },
  },
});
const BACKLOG = flags.quick ? 60_000 : 200_000;
const names = ['ours', ...(positionals.length === 0 ? [] : ['other']), ...flags.peers.split(',').filter(Boolean)];
requireBuilds(['ours']);
const data = mkdtempSync(join(tmpdir(), 'rocketmq-reads-'));
process.on('exit', () => rmSync(data, { recursive: true, force: true, maxRetries: 5 }));
const java = flags.parts.includes('backlog') ? await startLoad(join(data, 'load'), '') : undefined;
let groups = 0;

async function start(name) {
  // Apache would refuse the sends that wait while its code is compiled.
  const settings = { ...sqlSettings, brokerFastFailureEnable: false, enabledAppendPropCRC: flags['property-checksums'] };
  const place = { folder: join(data, name), flush: 'ASYNC_FLUSH', ports: await choosePorts(), settings };
  const server =
    name === 'other' ? contestants.ours.start(usual, { ...place, cwd: resolve(positionals[0]) }) : contestants[name].start(usual, place);
  const client = new ClientInstance({ namesrvAddr: server.nameServer, instanceName: name });
  await client.start();
  const producer = client.producer({ group: 'bench' });
  await producer.start();
  for (let attempt = 0; !(await producer.send({ topic: 'first', body: 'first' }).catch(() => sleep(200))); attempt++)
    if (attempt === 300) throw new Error(`${name} has not started:\n${server.processes.map((one) => one.output()).join('\n')}`);
  return { ...server, name, client, broker: server.pids[0] };
}

/** `prepare` fills a server, and returns a function that lets a new group read everything. Goals are ratios to Apache. */
const parts = {
  backlog: {
    rows: [
      { title: 'Backlog to a push consumer, messages/s', figure: 'rate', goal: '≥ 1' },
      { title: '… broker CPU µs for a message', figure: 'cpu', goal: '≤ 0.8' },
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
    rows: [
      { title: 'SQL92 evaluations/s', figure: 'rate', goal: '≥ 0.9' },
      { title: '… broker CPU µs for an evaluation', figure: 'cpu', goal: '≤ 1' },
    ],
    loadPids: [],
    async prepare({ client }) {
      const read = await filtering(client, flags.quick);
      return () => read(`filter-${++groups}`);
    },
  },
};

/** @returns a function that measures one turn */
async function warmTurnOf(part, server) {
  const read = await part.prepare(server);
  const turn = async () => {
    const before = cpuSecondsWithoutCompilers([server.broker]);
    const { count, seconds } = await read();
    console.error(`${part.rows[0].title}, ${server.name}: ${whole(count / seconds)}`);
    return { rate: count / seconds, cpu: ((cpuSecondsWithoutCompilers([server.broker]) - before) / count) * 1e6 };
  };
  await warmUp([server.broker, ...part.loadPids], turn);
  await turn();
  return turn;
}

async function rowsOf(part, servers) {
  const entries = [];
  for (const server of servers) entries.push({ turn: await warmTurnOf(part, server), turns: [] });
  for (let round = 0; round < Number(flags.rounds); round++)
    for (const { turn, turns } of round % 2 === 0 ? entries : entries.toReversed()) turns.push(await turn());
  return part.rows.map(({ title, figure, goal }) => {
    const [own, ...peers] = entries.map(({ turns }) => turns.map((turn) => turn[figure]));
    const shown = (values) => (figure === 'rate' ? whole : fixed)(median(values));
    return [
      title,
      shown(own),
      ...peers.flatMap((values) => [shown(values), ranged(values.map((value, round) => own[round] / value))]),
      goal,
    ];
  });
}

const servers = [];
for (const name of names) servers.push(await start(name));
const rows = [];
for (const name of flags.parts.split(',')) rows.push(...(await rowsOf(parts[name], servers)));
const peerHeads = { apache: [contestants.apache.title, 'ratio'], other: ['other build', 'ratio to the other build'] };
const report = `# Backlog and filters

\`node bench/reads.mjs\` on ${machine()}.

Medians of ${flags.rounds} rounds, with the range of the ratios. The backlog has ${whole(BACKLOG)} messages. Property checksums are ${flags['property-checksums'] ? 'on' : 'off'}.

${table(['', 'ours', ...names.slice(1).flatMap((name) => peerHeads[name]), 'goal'], rows).join('\n')}
`;
console.log(report);
if (flags.save !== undefined) await save(flags.save, report);
process.exit(0);
