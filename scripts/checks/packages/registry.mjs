// Publishes a release to a Verdaccio on loopback, as the release workflow does, and installs it by name with each package manager.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runFull } from './full.mjs';
import { emptyProject, nestOf, run } from './projects.mjs';
import { freePort, Terminal, TIMEOUT_MS } from './terminal.mjs';
import { environmentWith, toolFolder } from './toolchain.mjs';

/** Later releases need Node 22. */
const VERDACCIO = 'verdaccio@6.8.0';
const MANAGERS = [{ manager: 'npm@10' }, { manager: 'pnpm@10' }, { manager: 'yarn@1', node: '22.12' }];

async function startVerdaccio(folder, port) {
  // Our names have no uplink, so that a package of somebody else cannot take their place.
  const own = { access: '$all', publish: '$authenticated' };
  const config = {
    storage: 'storage',
    auth: { htpasswd: { file: 'htpasswd' } },
    uplinks: { machine: { url: (await run('npm', ['config', 'get', 'registry'])).trim(), timeout: '120s' } },
    packages: { 'nest-rocketmq': own, 'rocketmq-*': own, '**': { access: '$all', proxy: 'machine' } },
    web: { enable: false },
    log: { type: 'stdout', level: 'warn' },
  };
  // JSON is YAML too.
  writeFileSync(join(folder, 'config.yaml'), JSON.stringify(config));
  const command = `exec "${join(await toolFolder(VERDACCIO), 'verdaccio')}" --config ./config.yaml --listen 127.0.0.1:${port}`;
  return new Terminal(command, { cwd: folder, timeoutMs: (1 + MANAGERS.length) * TIMEOUT_MS });
}

async function publish(registry, folder, release) {
  const response = await fetch(`${registry}-/user/org.couchdb.user:release`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name: 'release', password: randomUUID() }),
  });
  const settings = join(folder, 'npmrc');
  writeFileSync(settings, `${registry.slice('http:'.length)}:_authToken=${(await response.json()).token}\n`);
  const env = { ...process.env, npm_config_userconfig: settings };
  const once = () => run(process.execPath, ['scripts/release/publish.mjs', '--registry', registry, '--from', release], { env });
  assert.match(await once(), /^(published \S+\n){7}$/);
  assert.match(await once(), /^(\S+ is already published\n){7}$/);
}

async function installByName({ manager, node }, registry, folder) {
  const [command] = manager.split('@');
  const path = emptyProject(join(folder, command), { dependencies: nestOf('11.1.18') });
  const env = { ...(await environmentWith({ manager, node })), npm_config_registry: registry, YARN_REGISTRY: registry };
  // Two processes of Yarn 1 corrupt a cache that they share, and another check may be running Yarn.
  await run(command, ['add', 'nest-rocketmq'], { cwd: path, env: { ...env, YARN_CACHE_FOLDER: join(folder, 'yarn-cache') } });
  return `${command} add nest-rocketmq: ${await runFull(path, env)}`;
}

/** @returns lines for the log */
export async function runRegistry(folder, release) {
  mkdirSync(folder);
  const port = await freePort();
  const registry = `http://127.0.0.1:${port}/`;
  const verdaccio = await startVerdaccio(folder, port);
  try {
    await verdaccio.shows(registry);
    await publish(registry, folder, release);
    const lines = [];
    for (const manager of MANAGERS) lines.push(await installByName(manager, registry, folder));
    return lines.join('\n');
  } finally {
    await verdaccio.stop();
  }
}
