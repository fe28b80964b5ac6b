// Follows docs/production.md with the shop of the tutorial. All its commands run in one shell. The check differs from the page in the ports, the
// home folder and the folder for global packages, in that the server listens on loopback, and in that docker-stand-in.mjs takes the place of Docker.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { freeListenPort } from '../../../libs/rocketmq-core/testing/free-ports.ts';
import { withAdditions } from './additions.mjs';
import { run } from './projects.mjs';
import { Terminal, TIMEOUT_MS } from './terminal.mjs';
import { blocksOf } from './tutorial.mjs';

const blocks = blocksOf(readFileSync('docs/production.md', 'utf8'));
const textOf = (wanted) => blocks.flatMap(({ language, text }) => (language === wanted ? [text] : [])).join('');

/** The page promises that the shop keeps running, and that the backup is usable. */
const AFTERWARDS = `
curl -fs http://127.0.0.1:3000/orders -H 'Content-Type: application/json' -d '{"id":"2","item":"book"}'
rocketmq checkBackup --from backup-*
echo 'the page has ended'
wait
`;

function writeFiles(shop) {
  const [name, ...diff] = textOf('diff').trimEnd().split('\n');
  const file = join(shop, name.replace(' // ', ''));
  writeFileSync(file, withAdditions(readFileSync(file, 'utf8'), diff));
  writeFileSync(join(shop, 'Dockerfile'), textOf('dockerfile'));
  const [, copyLine] = /^```dockerfile\n(.*\n)```$/m.exec(readFileSync('docs/install.md', 'utf8'));
  assert.ok(textOf('dockerfile').includes(copyLine), 'docs/install.md copies the package file with another line');
}

/** @returns the variables of a machine whose home folder is `home`, with npm's settings and cache from the real one */
async function machineIn(home, env) {
  mkdirSync(join(home, 'bin'), { recursive: true });
  const standIn = resolve('tools/installs/packages/docker-stand-in.mjs');
  writeFileSync(join(home, 'bin/docker'), `#!/bin/sh\nexec node "${standIn}" "$@"\n`, { mode: 0o755 });
  return {
    ...env,
    HOME: home,
    IMAGE: join(home, 'image'),
    PATH: [join(home, 'bin'), env.PATH].join(delimiter),
    // `npm ci` and `npm install` keep separate lists of versions in the cache, so the former may not know a version that the latter has locked.
    npm_config_prefer_offline: 'false',
    npm_config_prefix: home,
    npm_config_userconfig: env.npm_config_userconfig ?? join(homedir(), '.npmrc'),
    npm_config_cache: (await run('npm', ['config', 'get', 'cache'])).trim(),
    npm_config_registry: (await run('npm', ['config', 'get', 'registry'])).trim(),
  };
}

/**
 * @param shop the application of the tutorial, with all its files
 * @param tarball stands for the next release in the upgrade
 * @returns a line for the log
 */
export async function runProduction(shop, tarball, env) {
  writeFiles(shop);
  const home = join(shop, '../home');
  const [namesrv, broker, management, http] = [
    await freeListenPort(),
    await freeListenPort(),
    await freeListenPort(),
    await freeListenPort(),
  ].map(String);
  const script = (textOf('sh') + AFTERWARDS)
    .replace('mq.example.com', 'localhost')
    .replace('bindAddress=0.0.0.0', 'bindAddress=127.0.0.1')
    .replace('./nest-rocketmq-full-NEW.tgz', tarball)
    .replaceAll(':9876', `:${namesrv}`)
    .replaceAll(':10915', `:${management}`)
    .replaceAll(':3000', `:${http}`);
  assert.doesNotMatch(script, /0\.0\.0\.0|example\.com/);
  const ports = { ROCKETMQ_NAMESRV_PORT: namesrv, ROCKETMQ_LISTEN_PORT: broker, ROCKETMQ_MANAGEMENT_PORT: management, PORT: http };
  const variables = { ...(await machineIn(home, env)), ...ports, ROCKETMQ_CONSOLE_PORT: '0', ROCKETMQ_GRPC_SERVER_PORT: '-1' };
  writeFileSync(join(home, 'page.sh'), script);
  const terminal = new Terminal(`exec bash -e "${join(home, 'page.sh')}"`, { cwd: shop, env: variables, timeoutMs: 3 * TIMEOUT_MS });
  try {
    await terminal.showsAll('shipped order 1', '"msg":"stopped"', 'shipped order 2', 'the page has ended');
    const warnings = terminal.output.split('\n').filter((line) => /^\{"level":"(warn|error)"/.test(line));
    assert.deepEqual(warnings, [], 'the server has logged warnings');
  } finally {
    // A shell makes its background jobs ignore Ctrl-C.
    await terminal.stop('SIGTERM');
  }
  return "the tutorial's shop runs from its Dockerfile against a secured `rocketmq serve`, through a backup and an upgrade";
}
