// The CPU time of a broker for one message, beside Apache's broker, a bare Node server and another build of this project: see README.md.
// Usage: npm run bench:cost -- [<other built clone>] [--peers apache,floor] [--parts keys,pulls,…] [--rounds n] [--flush SYNC_FLUSH] [--save name]
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ClientInstance } from 'rocketmq-core/client';
import { root, startProxy, startServer, usual, writeConf } from './contestants.mjs';
import { grpcSends } from './cost/grpc-load.mjs';
import { live, pops, pulls, sends } from './cost/light-load.mjs';
import { cpuSecondsWithoutCompilers, freePorts, launch, warmUp } from './processes.mjs';
import { hardware, median, ranged, table } from './report.mjs';
import { save } from './results.mjs';

const parts = {
  keys: { title: 'Sends, 64 open', load: sends, count: 64_000 },
  plain: { title: '… without keys', load: sends, count: 64_000, hasKeys: false },
  binary: { title: '… binary header', load: sends, count: 64_000, header: 'binary' },
  connections: { title: '… on 200 connections', load: sends, count: 16_000, connections: 200 },
  batches: { title: 'Batches of 32', load: sends, count: 96_000, batch: 32, window: 8 },
  single: { title: 'One send at a time', load: sends, count: 6000, window: 1 },
  live: { title: '… from send to held pull', load: live, count: 4000 },
  pulls: { title: 'Pulls of 32', load: pulls, count: 256_000 },
  pops: { title: 'POPs of 32, each message acknowledged', load: pops, count: 25_600 },
  grpc: { title: 'Sends over gRPC, 64 open', load: grpcSends, count: 12_000 },
};
const text = (fallback) => ({ type: 'string', default: fallback });
const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    peers: text('apache,floor'),
    parts: text(Object.keys(parts).join()),
    rounds: text('5'),
    flush: text('ASYNC_FLUSH'),
    save: text(),
  },
});
const clones = positionals.length === 0 ? { this: root } : { this: root, other: resolve(positionals[0]) };
const names = [...Object.keys(clones), ...flags.peers.split(',').filter(Boolean)];
const data = mkdtempSync(join(tmpdir(), 'rocketmq-cost-'));
process.on('exit', () => rmSync(data, { recursive: true, force: true, maxRetries: 5 }));

async function start(name) {
  const [folder, namesrv] = [join(data, name), await freePorts(8)];
  const ports = { namesrv, broker: namesrv + 3, grpc: namesrv + 6 };
  const floor = [...usual.nodeArgs, join(root, 'bench/cost/floor.mjs'), ports.broker, ports.grpc, folder];
  if (name === 'floor') return { name, ports, pid: launch(name, process.execPath, floor).pid };
  // Apache would refuse the sends that wait while its code is compiled.
  const settings = { brokerFastFailureEnable: false, grpcServerPort: ports.grpc };
  const place = { folder, cwd: clones[name], confFiles: writeConf({ folder, flush: flags.flush, ports, settings }) };
  const namesrvAddr = `127.0.0.1:${namesrv}`;
  startServer(name, 'namesrv', place, usual);
  const { pid, output } = name === 'apache' ? startProxy(place, namesrvAddr, ports.grpc) : startServer(name, 'broker', place, usual);
  const client = new ClientInstance({ namesrvAddr, instanceName: name });
  await client.start();
  const producer = client.producer({ group: 'bench' });
  await producer.start();
  for (let attempt = 0; !(await producer.send({ topic: 'first', body: 'first' }).catch(() => sleep(200))); attempt++)
    if (attempt === 300) throw new Error(`${name} has not started:\n${output()}`);
  await client.shutdown(1000);
  return { name, ports, pid };
}

/** @returns a function that measures one turn, in µs for a message; undefined when the part does not apply to the server */
async function turnOf(part, { name, ports, pid }) {
  if (name === 'floor' && (![sends, grpcSends].includes(part.load) || flags.flush !== 'ASYNC_FLUSH')) return undefined;
  // Releases without the gateway have no POP either.
  if (name === 'other' && [pops, grpcSends].includes(part.load) && !existsSync(join(clones.other, 'libs/rocketmq-grpc'))) return undefined;
  const run = await part.load(part.load === grpcSends ? ports.grpc : ports.broker, part);
  const used = () => cpuSecondsWithoutCompilers([pid]);
  await warmUp([pid], async () => {
    await run();
    await run();
  });
  return async () => {
    const before = used();
    await run();
    return ((used() - before) / part.count) * 1e6;
  };
}

// The speed of a machine changes for minutes at a time. The turns of one round meet the same speed, so each round gives one ratio.
async function rowOf(part, servers) {
  const entries = [];
  for (const server of servers) entries.push({ turn: await turnOf(part, server), costs: [] });
  for (let round = 0; round < Number(flags.rounds); round++)
    for (const { turn, costs } of round % 2 === 0 ? entries : entries.toReversed()) if (turn !== undefined) costs.push(await turn());
  const [own, ...peers] = entries.map(({ costs }) => costs);
  const cells = peers.flatMap((costs) => {
    const ratios = costs.map((cost, round) => own[round] / cost);
    return costs.length === 0 ? ['', ''] : [median(costs).toFixed(1), ranged(ratios)];
  });
  return [part.title, median(own).toFixed(1), ...cells];
}

const servers = [];
for (const name of names.toReversed()) servers.unshift(await start(name));
const rows = [];
for (const name of flags.parts.split(',')) rows.push(await rowOf(parts[name], servers));
const method = `CPU µs for a message, ${flags.flush}. Medians of ${flags.rounds} rounds; the lowest and highest ratio show the noise.`;
const peerTitles = names.slice(1).map((name) => ({ apache: 'Apache', other: 'other build' })[name] ?? name);
const head = ['', 'ours', ...peerTitles.flatMap((title) => [title, `ours / ${title}`])];
const report = ['# Cost', '', hardware(), '', method, '', ...table(head, rows), ''].join('\n');
console.log(report);
if (flags.save !== undefined) await save(flags.save, report);
process.exit(0);
