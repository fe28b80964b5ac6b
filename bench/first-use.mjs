// Measures what a new user waits for, in turns with another built checkout: loading `nest-rocketmq`, `npm start` on a fresh clone, and the install from
// a git URL. The last two use the commit of each checkout and an empty npm cache, and take minutes.
// Usage: node bench/first-use.mjs --against <checkout> [--parts load,start,git] [--rounds 1] [--save]
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { nestOf, project, run } from '../scripts/checks/packages/projects.mjs';
import { freePorts, launch } from './processes.mjs';
import { fixed, hardware, median, ranged, table } from './report.mjs';
import { save } from './results.mjs';

const text = (value) => ({ type: 'string', default: value });
const { values: flags } = parseArgs({
  options: { against: { type: 'string' }, parts: text('load,start,git'), rounds: text('1'), save: { type: 'boolean', default: false } },
});
assert.ok(flags.against, 'name another built checkout with --against');
const checkouts = [resolve(import.meta.dirname, '..'), resolve(flags.against)];
const LOADS = 15;
const scratch = mkdtempSync(join(tmpdir(), 'first-use-'));

function loadMs(cwd, load, type) {
  const nest = ['reflect-metadata', '@nestjs/common', '@nestjs/core', '@nestjs/microservices'].map((name) => `${load}('${name}');`);
  const program = `${nest.join('')}
    const [cpu, began] = [process.cpuUsage(), performance.now()];
    ${load}('nest-rocketmq');
    const { user, system } = process.cpuUsage(cpu);
    console.log(JSON.stringify([(user + system) / 1000, performance.now() - began]));`;
  return JSON.parse(execFileSync(process.execPath, [`--input-type=${type}`, '--eval', program], { cwd }));
}

/** Linux adds the CPU time of a process, with that of its own children, to its parent when it ends: `cutime` and `cstime` in proc_pid_stat(5). */
function cpuSecondsOfEndedChildren() {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

/** @returns the seconds of CPU time and of wall time of the programs that `work` runs */
async function timed(work) {
  const [cpu, began] = [cpuSecondsOfEndedChildren(), performance.now()];
  await work();
  return [cpuSecondsOfEndedChildren() - cpu, (performance.now() - began) / 1000];
}

/** Both sides are cloned without their history, so that its length does not count. */
async function withClone(checkout, measure) {
  const folder = mkdtempSync(join(scratch, 'round-'));
  const clone = join(folder, 'clone');
  await run('git', ['clone', '--depth=1', `file://${checkout}`, clone]);
  // The folder stays until the end, because deleting so many files would keep the disk busy during the next measurement.
  return measure(clone, { ...process.env, npm_config_cache: join(folder, 'cache') });
}

async function startSeconds(cwd, env) {
  const port = await freePorts(10);
  const ports = { HTTP_PORT: port, NAMESRV_PORT: port + 1, GRPC_PORT: port + 2, BROKER_PORT: port + 6 };
  const order = {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', 'Idempotency-Key': 'first' },
    body: JSON.stringify({ customer: 'ada', sku: 'book', quantity: 1 }),
  };
  return timed(async () => {
    const npm = launch('npm start', 'npm', ['start'], { cwd, env: { ...env, ...ports } });
    let response;
    while (response === undefined && npm.child.exitCode === null)
      response = await fetch(`http://127.0.0.1:${port}/orders`, order).catch(() => sleep(200));
    npm.child.kill('SIGTERM');
    await npm.exited;
    assert.ok(response?.ok, `the first order failed:\n${npm.output()}`);
  });
}

async function gitSeconds(clone, env) {
  const cwd = await project(join(clone, '../application'), { dependencies: nestOf() });
  return timed(() => run('npm', ['install', '--allow-git=root', `git+file://${clone}`], { cwd, env }));
}

const rounds = Number(flags.rounds);
const measurements = [
  ['load', "`require('nest-rocketmq')`, ms", LOADS, (checkout) => loadMs(checkout, 'require', 'commonjs')],
  ['load', "`import('nest-rocketmq')`, ms", LOADS, (checkout) => loadMs(checkout, 'await import', 'module')],
  ['start', '`npm start` to the first order, s', rounds, (checkout) => withClone(checkout, startSeconds)],
  ['git', 'Install from a git URL, s', rounds, (checkout) => withClone(checkout, gitSeconds)],
].filter(([part]) => flags.parts.split(',').includes(part));

const sections = [
  { name: 'first use', parts: ['load', 'git'], method: 'The package is loaded after Nest. The install begins with an empty npm cache.' },
  { name: 'first start', parts: ['start'], method: 'Each round has a fresh clone and an empty npm cache, and includes the shutdown.' },
];

async function rowsOf([, title, count, measure]) {
  const pairs = [];
  while (pairs.length < count) {
    const pair = [];
    for (const side of pairs.length % 2 === 0 ? [0, 1] : [1, 0]) pair[side] = await measure(checkouts[side]);
    pairs.push(pair);
  }
  return ['CPU', 'wall'].map((clock, at) => {
    const ratios = pairs.map(([own, other]) => own[at] / other[at]);
    const sides = [0, 1].map((side) => fixed(median(pairs.map((pair) => pair[side][at]))));
    return [`${title} of ${clock} time`, count, ...sides, count === 1 ? fixed(ratios[0]) : ranged(ratios)];
  });
}

try {
  const other = (await run('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: flags.against })).trim();
  const head = ['', 'rounds', 'this build', other, 'ratio'];
  for (const { name, parts, method } of sections) {
    const rows = [];
    for (const measurement of measurements.filter(([part]) => parts.includes(part))) rows.push(...(await rowsOf(measurement)));
    if (rows.length === 0) continue;
    const command = `\`node bench/first-use.mjs --parts ${parts.join()}\``;
    const report = [`# ${name}`, '', `${command} on ${hardware()}`, '', method, '', ...table(head, rows)].join('\n');
    console.log(report);
    if (flags.save) await save(name, report);
  }
} finally {
  await rm(scratch, { recursive: true, force: true });
}
