// Compares the outbox and idempotent listeners with two job queues on one PostgreSQL server. ../../README.md describes the method.
// Usage: node bench/nest/chain/run.mjs [--quick] [--only ours,pg-boss] [--parts rate,time,groups] [--seconds 2] [--rounds 3] [--save <name>]
// To profile: [--statements] prints the costliest statements, and [--node-args '…'] are the options of the applications.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { argsOf, choosePorts, contestants as servers, requireBuilds, usual } from '../../contestants.mjs';
import { sideBySide } from '../../database-parts.mjs';
import { cpuSeconds } from '../../processes.mjs';
import { save } from '../../results.mjs';
import { install, startApplication } from '../children.mjs';
import { startPostgres } from './postgres.mjs';
import { goals, measures, report } from './report.mjs';
import { EFFECTS, groupsAfter } from './workload.mjs';

assert(parseInt(process.versions.node) >= 22, 'the peers need Node 22 or later: put `node scripts/ci/with-node.mjs 24` before the command');
const [text, flag] = [{ type: 'string' }, { type: 'boolean' }];
const { values } = parseArgs({
  options: { quick: flag, only: text, parts: text, seconds: text, rounds: text, save: text, statements: flag, 'node-args': text },
});
const [seconds, rounds] = [values.seconds ?? (values.quick ? 1 : 2), values.rounds ?? (values.quick ? 1 : 3)].map(Number);
const versions = install(join(import.meta.dirname, '..'));
const { default: pg } = await import('pg');

/** Work that follows the last commit, such as the deletion of jobs, belongs to the turn. */
const SETTLE_MS = 300;
const WARM_UP_SECONDS = 3;
const SETTINGS = ['fsync=on', 'synchronous_commit=on', 'max_connections=300', 'shared_buffers=512MB'];
const PROFILING = ['shared_preload_libraries=pg_stat_statements', 'pg_stat_statements.track_planning=on'];
const STATEMENTS = `SELECT datname, calls::int, total_plan_time::int AS plan_ms, total_exec_time::int AS run_ms,
  left(regexp_replace(query, '\\s+', ' ', 'g'), 70) AS query FROM pg_stat_statements JOIN pg_database ON oid = dbid
  ORDER BY total_plan_time + total_exec_time DESC LIMIT 20`;

const peer = (library) => ({ library, title: `${library} ${versions[library]}` });
const stacks = {
  ours: { library: 'ours', title: 'ours' },
  batches: { library: 'ours', title: 'ours, batch listeners', isBatch: true },
  'pg-boss': { ...peer('pg-boss'), notify: true },
  polling: { library: 'pg-boss', title: 'pg-boss without NOTIFY', notify: false },
  'graphile-worker': peer('graphile-worker'),
};
const cleanUps = [];

function chosen(all, list) {
  const names = list?.split(',') ?? Object.keys(all);
  for (const name of names) assert(Object.hasOwn(all, name), `there is no ${name}; there are ${Object.keys(all).join()}`);
  return names.map((name) => ({ name, ...all[name] }));
}

async function connect(url) {
  const client = new pg.Client(url);
  await client.connect();
  cleanUps.push(() => client.end());
  return async (statement) => (await client.query(statement)).rows;
}

async function startBroker() {
  requireBuilds(['ours']);
  const folder = mkdtempSync(join(tmpdir(), 'bench-chain-'));
  const broker = servers.ours.start(usual, { folder, flush: 'SYNC_FLUSH', ports: await choosePorts() });
  cleanUps.push(() => rmSync(folder, { recursive: true, force: true }), ...broker.processes.map(({ kill }) => kill));
  return broker;
}

async function start(stack, postgres) {
  const url = postgres.urlOf(stack.name);
  const query = await connect(url);
  await query(EFFECTS);
  const { nameServer: namesrvAddr, pids = [] } = stack.library === 'ours' ? await startBroker() : {};
  const program = join(import.meta.dirname, 'app.mjs');
  const { pid, ask } = await startApplication(program, { ...stack, url, namesrvAddr }, cleanUps, argsOf(values['node-args'] ?? ''));
  const counters = async () => ({
    // Only transactions that write get an id.
    commits: Number((await query('SELECT pg_snapshot_xmax(pg_current_snapshot()) AS id'))[0].id),
    applicationUs: cpuSeconds([pid]) * 1e6,
    databaseUs: postgres.cpuSeconds() * 1e6,
    brokerUs: cpuSeconds(pids) * 1e6,
  });
  return { ask, query, counters, expected: {} };
}

async function takeTurn({ ask, counters, expected }, turn) {
  const before = await counters();
  const result = await ask({ seconds, ...turn });
  await sleep(SETTLE_MS);
  for (const [name, value] of Object.entries(await counters())) result[name] = (value - before[name]) / result.count;
  for (const step of [turn.topic, ...groupsAfter(turn.topic)]) expected[step] = (expected[step] ?? 0) + result.count;
  return result;
}

async function assertExactlyOnce({ query, expected }) {
  const steps = await query('SELECT step, count(*)::int AS total, count(DISTINCT id)::int AS ids FROM effects GROUP BY step');
  for (const column of ['total', 'ids']) assert.deepEqual(Object.fromEntries(steps.map((row) => [row.step, row[column]])), expected);
}

const [contestants, parts] = [chosen(stacks, values.only), chosen(measures, values.parts)];
try {
  const postgres = await startPostgres(cleanUps, values.statements ? [...SETTINGS, ...PROFILING] : SETTINGS);
  const [query, running, results] = [await connect(postgres.urlOf('postgres')), {}, []];
  for (const stack of contestants) {
    await query(`CREATE DATABASE "${stack.name}"`);
    running[stack.name] = await start(stack, postgres);
    if (!values.quick) await takeTurn(running[stack.name], { ...measures.rate.turn, seconds: WARM_UP_SECONDS });
  }
  for (const part of parts) {
    console.error(`measuring: ${part.title}`);
    results.push({ ...part, rounds: await sideBySide(rounds, Object.keys(running), (name) => takeTurn(running[name], part.turn)) });
  }
  if (values.statements) console.table(await query('CREATE EXTENSION pg_stat_statements').then(() => query(STATEMENTS)));
  for (const one of Object.values(running)) await assertExactlyOnce(one);
  const method =
    `PostgreSQL ${postgres.version} with durable commits, and SYNC_FLUSH. Median and range of ${rounds} rounds of ${seconds} s. ` +
    'The last three columns are per chain or event, and the CPU time is that of application + database + broker and name server.';
  const summary = report(results, contestants, method);
  console.log([summary, '', ...goals(results, contestants)].join('\n'));
  if (values.save !== undefined) await save(values.save, summary);
} finally {
  for (const cleanUp of cleanUps.reverse()) await cleanUp();
}
