// Two builds of this project in turns on this machine: processor time for a message in the broker, in the store and in a Nest application.
// usage: npm run bench:builds -- <other built clone> [--rounds n] [--parts broker,broker-sync,store,store-sync,nest] [--save name]
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { choosePorts, contestants, root, usual } from './contestants.mjs';
import { cpuSeconds } from './processes.mjs';
import { hardware, median, table } from './report.mjs';
import { save } from './results.mjs';

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '5' },
    parts: { type: 'string', default: 'broker,broker-sync,store,store-sync,nest' },
    save: { type: 'string' },
  },
});
if (positionals.length !== 1) throw new Error('usage: npm run bench:builds -- <other built clone>');
/** The name of a build, and its clone. */
const builds = { other: resolve(positionals[0]), this: root };
const rounds = Number(flags.rounds);
const data = mkdtempSync(join(tmpdir(), 'rocketmq-builds-'));
const running = [];

/** Answers once the broker has acknowledged a message. */
async function startServers(name, clone, flush) {
  const commands = {
    broker: usual.broker.replace(' apps/', ` ${clone}/apps/`),
    namesrv: usual.namesrv.replace(' apps/', ` ${clone}/apps/`),
  };
  const server = contestants.ours.start(commands, { folder: join(data, name, flush), flush, ports: await choosePorts() });
  running.push(...server.processes);
  const { ClientInstance } = await import(pathToFileURL(join(root, 'libs/rocketmq-core/dist/src/client/index.js')));
  const client = new ClientInstance({ namesrvAddr: server.nameServer, instanceName: name });
  await client.start();
  const producer = client.producer({ group: 'builds' });
  await producer.start();
  for (let isUp = false; !isUp; await sleep(200))
    isUp = await producer.send({ topic: 'builds', body: 'first' }).then(
      () => true,
      () => false,
    );
  return { ...server, client, producer };
}

/** @returns processor seconds of the broker for a million sends */
async function brokerCost({ producer, processes: [broker] }, seconds) {
  const body = Buffer.alloc(1024);
  const until = performance.now() + seconds * 1000;
  const before = cpuSeconds([broker.pid]);
  let count = 0;
  const sender = async () => {
    for (; performance.now() < until; count += 1) await producer.send({ topic: 'builds', body });
  };
  await Promise.all(Array.from({ length: 64 }, sender));
  return ((cpuSeconds([broker.pid]) - before) / count) * 1e6;
}

/** Runs a program in a fresh process. @returns the number that it prints */
const costOf = (program, ...args) =>
  Number(execFileSync(process.execPath, [...usual.nodeArgs, join(root, 'bench/builds', program), ...args], { encoding: 'utf8' }).trim());

/** Short turns, so that both builds meet the same neighbours on the machine. */
async function inTurns(turns, cost) {
  const costs = { other: [], this: [] };
  for (let turn = 0; turn < turns; turn += 1)
    for (const name of turn % 2 === 0 ? ['other', 'this'] : ['this', 'other']) costs[name].push(await cost(name));
  return costs;
}

async function brokers(flush) {
  const servers = { other: await startServers('other', builds.other, flush), this: await startServers('this', builds.this, flush) };
  for (const server of Object.values(servers)) await brokerCost(server, 5);
  const costs = await inTurns(rounds * 5, (name) => brokerCost(servers[name], 1));
  for (const { client } of Object.values(servers)) await client.shutdown(1000);
  return { title: `Broker, ${flush}: CPU s per million sends of 1 KiB`, costs };
}

async function stores(flush) {
  const costs = await inTurns(rounds * 3, (name) => costOf('append.mjs', join(builds[name], 'libs/rocketmq-core/dist'), flush));
  return { title: `Store, ${flush}: CPU s per million appends of 1 KiB`, costs };
}

const parts = {
  broker: () => brokers('ASYNC_FLUSH'),
  'broker-sync': () => brokers('SYNC_FLUSH'),
  store: () => stores('ASYNC_FLUSH'),
  'store-sync': () => stores('SYNC_FLUSH'),
  async nest() {
    const { nameServer, client } = await startServers('nest', builds.other, 'ASYNC_FLUSH');
    await client.shutdown(1000);
    const costs = await inTurns(rounds * 2, (name) => costOf('send-and-listen.mjs', builds[name], nameServer));
    return { title: 'Nest application: CPU s per million messages sent and handled', costs };
  },
};

const rows = [];
try {
  for (const name of flags.parts.split(',')) {
    const { title, costs } = await parts[name]().finally(() => Promise.all(running.splice(0).map((one) => one.kill())));
    // The machine is slower for minutes at a time. Two neighbouring turns meet the same speed, so each pair gives one ratio.
    const ratios = costs.this.map((cost, turn) => cost / costs.other[turn]);
    rows.push([title, median(costs.other).toFixed(2), median(costs.this).toFixed(2), median(ratios).toFixed(3), `${ratios.length}`]);
  }
} finally {
  rmSync(data, { recursive: true, force: true });
}
const text = ['# Two builds', '', hardware(), '', ...table(['', 'other', 'this', 'median ratio of a pair', 'pairs'], rows), ''].join('\n');
console.log(text);
if (flags.save !== undefined) await save(flags.save, text);
process.exit(0);
