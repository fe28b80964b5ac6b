// Checks `nest build`, `nest start` and `nest start --watch` for each application of nest-cli.json, in a clone that is installed but not built.
// Usage: node tools/installs/nest-cli.mjs [application]
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeListenPort } from '../../libs/rocketmq-core/testing/free-ports.ts';
import { commitCopy } from '../ci/work-tree.mjs';
import { run } from './packages/projects.mjs';
import { Terminal } from './packages/terminal.mjs';

const cwd = commitCopy(mkdtempSync(join(tmpdir(), 'nest-cli-')));
const port = await freeListenPort();
const env = { ...process.env, NO_COLOR: '1', HTTP_PORT: String(port), NAMESRV_PORT: '0', BROKER_PORT: '0', GRPC_PORT: '0' };
const origin = `http://127.0.0.1:${port}`;

/** Each application prints `origin` when it serves. */
const starts = {
  broker: { flags: `--listenPort 0 --grpcServerPort 0 --managementPort ${port} --storePathRootDir data/store`, pages: ['/healthz'] },
  namesrv: { flags: `--listenPort 0 --managementPort ${port} --kvConfigPath data/kv.json`, pages: ['/healthz'] },
  console: { flags: `--port ${port} --namesrvAddr 127.0.0.1:${await freeListenPort()}`, pages: ['/'] },
  'sample-order': { flags: '', pages: ['/', '/console/'], entryFolder: 'apps/sample-order/demo' },
};

/** Copying is faster than a second `npm ci`. The links to the workspaces are relative, so they lead into the clone. */
async function copyInstalledPackages() {
  await run(process.execPath, ['scripts/prepare.mjs', 'install']);
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));
  const workspaces = Object.keys(packages).filter((path) => !path.includes('node_modules/'));
  for (const folder of workspaces.map((path) => join(path, 'node_modules')).filter(existsSync))
    await run('cp', ['-a', folder, join(cwd, folder)]);
}

async function textOf(url) {
  const response = await fetch(url, { headers: { Connection: 'close' } });
  assert.equal(response.status, 200, String(url));
  return response.text();
}

async function checkPages(terminal, pages) {
  await terminal.shows(origin);
  for (const page of pages)
    for (const [, script] of (await textOf(origin + page)).matchAll(/<script[^>]* src="([^"]+)"/g))
      await textOf(new URL(script, origin + page));
}

async function checkStart(name, sourceRoot, isWatching) {
  const { flags, pages, entryFolder = sourceRoot } = starts[name];
  const terminal = new Terminal(`npx --no-install nest start ${name} ${isWatching ? '--watch' : ''} -- ${flags}`, { cwd, env });
  try {
    await checkPages(terminal, pages);
    if (!isWatching) return;
    // An import runs before the rest of the file, which may never end.
    appendFileSync(join(cwd, entryFolder, 'edited.ts'), "console.log('the edit runs');\n");
    appendFileSync(join(cwd, entryFolder, 'main.ts'), "import './edited.js';\n");
    await terminal.shows('the edit runs');
    await checkPages(terminal, pages);
  } finally {
    await terminal.stop();
  }
}

try {
  await copyInstalledPackages();
  for (const [name, { type, sourceRoot }] of Object.entries(JSON.parse(readFileSync('nest-cli.json', 'utf8')).projects)) {
    if (type !== 'application' || name !== (process.argv[2] ?? name)) continue;
    // `nest start` builds the application as `nest build` does.
    for (const isWatching of [false, true]) await checkStart(name, sourceRoot, isWatching);
    console.log(`the Nest CLI builds, starts and restarts ${name}`);
  }
  await run('npx', ['nest', 'build', '--all'], { cwd });
} finally {
  await run('rm', ['-rf', cwd]);
}
