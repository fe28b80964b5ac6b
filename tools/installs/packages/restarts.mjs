// From the package file alone, two instances of an application take orders while `rocketmq serve` is restarted twice and killed once.
// No request may fail, and every order has to take effect once.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Client } from 'pg';
import { compile as compileFile } from '../../../scripts/build/compile.mjs';
import { manifest } from '../../../scripts/build/tree.mjs';
import { compile, nestOf, project, run } from './projects.mjs';
import { startServe, writeSettings } from './serve.mjs';
import { Terminal, TIMEOUT_MS } from './terminal.mjs';

const ORDERS = 2000;
const CUSTOMERS = 20;
/** The signal that the server gets when the order with this number is placed, and its exit code. */
const INTERRUPTIONS = new Map([
  [500, ['SIGTERM', 0]],
  [1000, ['SIGKILL', null]],
  [1500, ['SIGTERM', 0]],
]);

/** The kit of the specs is TypeScript, which the oldest supported Node cannot load. */
async function startPostgres(path) {
  for (const name of ['test/kit/postgres', 'test/kit/database-process', 'test/kit/tethered', 'testing/free-ports'])
    await compileFile(`libs/rocketmq-core/${name}.ts`, join(path, 'kit', `${name}.js`));
  const { Postgres } = await import(pathToFileURL(join(path, 'kit/test/kit/postgres.js')).href);
  return Postgres.start();
}

/** Places the orders, and calls `interrupt` while the requests of the other customers are in flight. @returns the failed requests */
async function placeOrders(urls, interrupt) {
  const failures = [];
  let placed = 0;
  const customer = async () => {
    while (placed < ORDERS) {
      const id = ++placed;
      const request = fetch(`${urls[id % urls.length]}/orders/${id}`, { method: 'POST' });
      const [response] = await Promise.all([request, INTERRUPTIONS.has(id) && interrupt(...INTERRUPTIONS.get(id))]);
      const body = await response.text();
      if (!response.ok) failures.push(`order ${id}: ${response.status} ${body}`);
    }
  };
  await Promise.all(Array.from({ length: CUSTOMERS }, customer));
  return failures;
}

/** Waits until the group has consumed every stored message, because a copy that is still waiting could yet take effect. */
async function consumed(options, deadlineMs = Date.now() + TIMEOUT_MS) {
  for (;;) {
    const { queues } = JSON.parse(await run('node_modules/.bin/rocketmq', ['consumerProgress', '-g', 'shipping', '--json'], options));
    const stored = queues.reduce((sum, { brokerOffset }) => sum + brokerOffset, 0);
    if (stored >= ORDERS && queues.every(({ brokerOffset, consumerOffset }) => brokerOffset === consumerOffset)) return stored;
    assert.ok(Date.now() < deadlineMs, `the group has not consumed all orders: ${JSON.stringify(queues)}`);
    await sleep(500);
  }
}

async function takeOrders(options, database) {
  const { cwd, env } = options;
  const instances = [];
  let serve = startServe(cwd, env);
  let restart = serve.shows('"msg":"ready"');
  const interrupt = (signal, exitCode) =>
    (restart = restart.then(async () => {
      await serve.stop(signal);
      assert.equal(await serve.exitCode, exitCode, serve.output);
      serve = startServe(cwd, env);
      await serve.shows('"msg":"ready"');
    }));
  try {
    await restart;
    instances.push(...[1, 2].map(() => new Terminal('exec node app.js', { ...options, timeoutMs: 2 * TIMEOUT_MS })));
    const urls = await Promise.all(instances.map(async (one) => /http:\S+/.exec(await one.shows('accepting orders at'))[0]));
    const failures = await placeOrders(urls, interrupt);
    assert.deepEqual(failures, [], `requests have failed:\n${failures.join('\n')}\n${instances.map(({ output }) => output).join('\n')}`);
    const stored = await consumed(options);
    const { rows } = await database.query('SELECT id FROM shipments ORDER BY id');
    assert.deepEqual(
      rows.map(({ id }) => id),
      Array.from({ length: ORDERS }, (_, at) => at + 1),
    );
    return stored;
  } finally {
    await restart.catch(() => undefined);
    for (const terminal of [...instances, serve]) await terminal.stop();
  }
}

/** @returns a line for the log */
export async function runRestarts(path, tarball, env) {
  const { pg, '@types/pg': types } = manifest('.').devDependencies;
  await project(path, { dependencies: { ...nestOf(), pg, '@types/pg': types } }, [tarball]);
  copyFileSync('tools/installs/packages/restart-app.ts', join(path, 'app.ts'));
  await compile(path, ['app.ts']);
  const postgres = await startPostgres(path);
  const database = new Client(postgres.url);
  try {
    await database.connect();
    // The table has no key, so that a second effect would show as a second row.
    await database.query('CREATE TABLE shipments (id integer)');
    const variables = { NAMESRV_ADDR: await writeSettings(path), DATABASE_URL: postgres.url };
    const stored = await takeOrders({ cwd: path, env: { ...env, ...variables } }, database);
    return `${ORDERS} orders took effect once, from ${stored} stored messages, and no request failed in two restarts and a kill`;
  } finally {
    await database.end();
    await postgres.stop();
  }
}
