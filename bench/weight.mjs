// Measures what a service that only uses the client installs and loads. Needs a build.
// With --against it measures the start and the idle memory of both servers instead, in turns with those of another built checkout.
// Usage: node bench/weight.mjs [--against <checkout>] [--save]
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { ClientInstance } from 'rocketmq-core/client';
import { eventually } from 'rocketmq-core/testing';
import { filesOf, importTime } from '../scripts/checks/packages/imports.mjs';
import { nestOf, pack, project } from '../scripts/checks/packages/projects.mjs';
import { choosePorts, root, startServer, usual, writeConf } from './contestants.mjs';
import { cpuSeconds, residentMib } from './processes.mjs';
import { hardware, median, ranged, table, whole } from './report.mjs';
import { save } from './results.mjs';

const { values: flags } = parseArgs({ options: { against: { type: 'string' }, save: { type: 'boolean', default: false } } });
const STARTS = 9;
const PAIRS = 5;
const IDLE_MS = 2000;
const folder = mkdtempSync(join(tmpdir(), 'weight-'));

function sizeOf(path) {
  const files = readdirSync(join(path, 'node_modules'), { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const bytes = files.reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0);
  return { files: files.length, bytes };
}

/** What the tarballs add to a project with these dependencies, and what the import of `entry` adds to theirs. */
async function weigh(entry, tarballs, dependencies) {
  const name = entry.replace('/', '-');
  const without =
    Object.keys(dependencies).length === 0
      ? { files: 0, bytes: 0 }
      : sizeOf(await project(join(folder, `${name}-without`), { dependencies }));
  const path = await project(join(folder, name), { dependencies }, tarballs);
  const { files, bytes } = sizeOf(path);
  const others = Object.keys(dependencies)
    .filter((one) => one.startsWith('@nestjs/') || one === 'reflect-metadata')
    .reverse();
  const times = [];
  for (let start = 0; start < STARTS; start++) times.push(await importTime(path, entry, others));
  const loaded = await filesOf(path, entry, others);
  return [
    `\`${entry}\``,
    whole(files - without.files),
    ((bytes - without.bytes) / 1e6).toFixed(1),
    loaded.length,
    median(times).toFixed(0),
  ];
}

async function clientReport() {
  const [core, nest] = [await pack('libs/rocketmq-core', folder), await pack('libs/nest-rocketmq', folder)];
  const rows = [await weigh('rocketmq-core/client', [core], {}), await weigh('nest-rocketmq', [core, nest], nestOf())];
  const method = `Installed with its dependencies, without those of Nest, then imported, after Nest. Median of ${STARTS} processes.`;
  return [method, '', ...table(['', 'files', 'MB', 'modules loaded', 'processor ms'], rows)];
}

async function startOf(cwd) {
  const [ports, servers] = [await choosePorts(), []];
  const confFiles = writeConf({ folder: mkdtempSync(`${folder}/`), flush: 'ASYNC_FLUSH', ports });
  for (const kind of ['namesrv', 'broker']) {
    servers.push(startServer('ours', kind, { confFiles, cwd }, usual));
    await eventually(() => /\bready\b/.test(servers.at(-1).output()));
  }
  const client = new ClientInstance({ namesrvAddr: `127.0.0.1:${ports.namesrv}` });
  await client.start();
  const producer = client.producer({ group: 'weight' });
  await producer.start();
  await producer.send({ topic: 'first', body: Buffer.from('1') });
  const pids = servers.map(({ pid }) => pid);
  const figures = [cpuSeconds(pids) * 1000, await sleep(IDLE_MS).then(() => residentMib(pids).all)];
  await client.shutdown(1000);
  for (const server of servers) await server.kill();
  return figures;
}

async function serverReport() {
  const pairs = [];
  while (pairs.length < PAIRS) pairs.push([await startOf(root), await startOf(flags.against)]);
  const rows = ['Processor ms to the first acknowledgement', 'Resident MiB idle'].map((title, at) => {
    const ratios = pairs.map(([own, other]) => own[at] / other[at]);
    return [title, ...[0, 1].map((side) => whole(median(pairs.map((pair) => pair[side][at])))), ranged(ratios)];
  });
  const method = `Name server and broker as two processes, without the gRPC port. Median of ${PAIRS} pairs.`;
  return [method, '', ...table(['', 'this build', 'other build', 'ratio to the other build'], rows)];
}

try {
  const [name, lines] = flags.against === undefined ? ['weight', await clientReport()] : ['start', await serverReport()];
  const report = [`# ${name}`, '', hardware(), '', ...lines].join('\n');
  console.log(report);
  if (flags.save) await save(name, report);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
