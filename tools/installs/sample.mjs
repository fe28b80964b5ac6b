// Copies the order service out, as its README says. The copy must install, pass its linter and its tests, and take an order, both under `npm start`
// and as its Dockerfile builds it.
// Usage: node tools/installs/sample.mjs [mysql|postgres] [<clone with the sample> <package file that replaces its own>]
// The default is mysql, because those sources are complete only in a copy. The release check uses postgres, whose sources the other steps test in place.
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freeListenPort } from '../../libs/rocketmq-core/testing/free-ports.ts';
import { startDatabase } from '../peers/start-database.mjs';
import { manifest } from '../../scripts/build/tree.mjs';
import { run } from './packages/projects.mjs';
import { assertNoWarnings, Terminal } from './packages/terminal.mjs';

// The copy would rehearse every fault, which takes minutes. Set REHEARSAL_RUNS=Infinity to let it.
const env = { REHEARSAL_RUNS: '1', ...process.env, npm_config_prefer_offline: 'true', npm_config_audit: 'false', npm_config_fund: 'false' };
const CONFIRMATION_TIMEOUT_MS = 60_000;

async function whileRunning(command, options, use) {
  const terminal = new Terminal(command, options);
  await use(terminal).finally(() => terminal.stop());
}

/** A failure waits for the other tasks, so that their servers are stopped. */
async function sideBySide(...tasks) {
  await Promise.allSettled(tasks);
  await Promise.all(tasks);
}

/** Places an order, and waits until its message has confirmed it. */
async function placeOrder(service) {
  const [url] = /http\S+/.exec(await service.shows('is accepting orders at'));
  const body = JSON.stringify({ customer: 'ada', sku: 'book', quantity: 1 });
  const response = await fetch(url, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
  assert.equal(response.status, 201);
  const { id } = await response.json();
  const signal = AbortSignal.timeout(CONFIRMATION_TIMEOUT_MS);
  while ((await (await fetch(`${url}/${id}`, { signal })).json()).status !== 'CONFIRMED') await sleep(50);
  assert.equal((await fetch(new URL('/health', url))).status, 200);
  assertNoWarnings(service.output);
}

/**
 * Follows the Dockerfile without Docker: each stage is a folder, and its commands run on this machine. That checks neither the base image nor the user.
 * A second install would double the time, so `npm ci` only checks the lock file, and the stage takes the packages of the project.
 * @returns the folder, the variables and the command of the last stage
 */
async function followDockerfile(project) {
  const stages = new Map();
  let stage;
  const instructions = {
    FROM: (words) => stages.set(words[2], (stage = { cwd: mkdtempSync(join(project, '../stage-')), variables: {} })),
    COPY: (words) => {
      const from = words[0].startsWith('--from=') ? stages.get(words.shift().slice('--from='.length)).cwd : project;
      const target = words.pop();
      for (const source of words.map((word) => word.replace(/^\/app\//, ''))) {
        const isIntoFolder = target.endsWith('/') && statSync(join(from, source)).isFile();
        const paths = [join(from, source), join(stage.cwd, target, isIntoFolder ? source : '')];
        if (from === project) cpSync(...paths, { recursive: true });
        else renameSync(...paths);
      }
    },
    RUN: async (words) => {
      const isInstall = words[0] === 'npm' && words[1] === 'ci';
      await run('sh', ['-c', words.join(' ') + (isInstall ? ' --dry-run' : '')], { cwd: stage.cwd, env: { ...env, ...stage.variables } });
      if (isInstall) renameSync(join(project, 'node_modules'), join(stage.cwd, 'node_modules'));
    },
    ENV: (words) => Object.assign(stage.variables, Object.fromEntries(words.map((word) => word.split('=')))),
    CMD: (words) => (stage.command = JSON.parse(words.join(' ')).join(' ')),
    WORKDIR: (words) => assert.deepEqual(words, ['/app']),
    USER: () => undefined,
    EXPOSE: () => undefined,
  };
  for (const line of readFileSync(join(project, 'Dockerfile'), 'utf8').match(/^[^#\n].*/gm)) {
    const [name, ...words] = line.split(' ');
    await instructions[name](words);
  }
  return stage;
}

const checkDevelopment = (cwd) =>
  whileRunning('npm start', { cwd, env }, async (development) => {
    const [consoleUrl] = /http\S+/.exec(await development.shows('Console'));
    await placeOrder(development);
    assert.match(await (await fetch(new URL('api/topics', consoleUrl))).text(), /order-events/);
  });

/** Runs the command of the image beside a RocketMQ. */
const checkProduction = ({ cwd, variables, command }, servers, rocketmqCommand) =>
  whileRunning(`node_modules/.bin/${rocketmqCommand}`, { cwd, env }, async (rocketmq) => {
    await rocketmq.shows('RocketMQ is ready');
    await whileRunning(command, { cwd, env: { ...env, ...variables, ...servers, HTTP_HOST: '127.0.0.1', HTTP_PORT: '0' } }, placeOrder);
  });

async function checkCopy(database, cwd) {
  const npm = (...args) => run('npm', args, { cwd, env });
  const [server] = await Promise.all([startDatabase(database), npm('install')]);
  const namesrvPort = await freeListenPort();
  try {
    const servers = { NAMESRV_ADDR: `127.0.0.1:${namesrvPort}`, DATABASE_URL: server.url };
    // In development the copy for PostgreSQL uses PGlite.
    const own = database === 'mysql' ? { DATABASE_URL: server.url, TEST_MYSQL_URL: server.url } : {};
    const lines = Object.entries({ HTTP_PORT: 0, NAMESRV_ADDR: servers.NAMESRV_ADDR, ...own }).map((entry) => `${entry.join('=')}\n`);
    // The example and later lines that override it, as Windows PowerShell writes them.
    const text = `\ufeff${readFileSync(join(cwd, '.env.example'), 'utf8')}${lines.join('')}`;
    writeFileSync(join(cwd, '.env'), text.replaceAll('\n', '\r\n'), 'utf16le');
    const ports = ['broker', 'grpc', 'console', 'management'].map((name) => `--${name}Port 0`).join(' ');
    const rocketmq = `${manifest(cwd).scripts.rocketmq} --namesrvPort ${namesrvPort} ${ports}`;
    await npm('pkg', 'set', `scripts.rocketmq=${rocketmq}`);

    await sideBySide(
      npm('test'),
      npm('run', 'lint').then(() => checkDevelopment(cwd)),
    );
    // `npm start` has built the entities, which `npm run migration` would do again.
    const typeorm = ['exec', '--', 'typeorm', 'migration:generate', '--dataSource', 'dist/database/data-source.js', '--check', 'none'];
    assert.match(await npm(...(database === 'mysql' ? typeorm : ['run', 'migration'])), /No schema changes|No changes in database schema/);
    await checkProduction(await followDockerfile(cwd), servers, rocketmq);
  } finally {
    await server.stop();
  }
  console.log(`the copy for ${database} installs, passes its linter and tests, and takes an order in development and in production`);
}

const [database = 'mysql', checkout = '.', tarball] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), 'my shop-'));
const copy = (name, ...flags) => run('npm', ['run', 'copy-sample', '--', join(folder, name), ...flags], { cwd: checkout });
await copy(database, ...(database === 'postgres' ? [] : ['--database', database]));
await assert.rejects(copy(database), /is not an empty directory/);
await assert.rejects(copy('other', '--database', 'oracle'), /usage: /);
const project = join(folder, database);
if (tarball !== undefined) cpSync(tarball, join(project, manifest(project).dependencies['nest-rocketmq'].slice('file:'.length)));
await checkCopy(database, project);
// After a failure the copy stays, for inspection.
await run('rm', ['-r', folder]);
