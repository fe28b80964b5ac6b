// Publishes a release to a Verdaccio on loopback, as the release workflow does, and installs it by name. The other checks cover each package manager.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freeListenPort } from '../../../libs/rocketmq-core/testing/free-ports.ts';
import { runFull } from './full.mjs';
import { emptyProject, nestOf, run } from './projects.mjs';
import { Terminal, TIMEOUT_MS } from './terminal.mjs';
import { environmentWith, toolFolder } from './toolchain.mjs';

export const VERDACCIO = 'verdaccio@6.10.4';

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
  return new Terminal(command, { cwd: folder, timeoutMs: 2 * TIMEOUT_MS });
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

async function installByName(registry, folder) {
  const path = emptyProject(join(folder, 'application'), { dependencies: nestOf('11.1.18') });
  const env = { ...(await environmentWith()), npm_config_registry: registry };
  await run('npm', ['install', 'nest-rocketmq'], { cwd: path, env });
  return `installed by name from a local registry: ${await runFull(path, env)}`;
}

/** @returns a line for the log */
export async function runRegistry(folder, release) {
  mkdirSync(folder);
  const port = await freeListenPort();
  const registry = `http://127.0.0.1:${port}/`;
  const verdaccio = await startVerdaccio(folder, port);
  try {
    await verdaccio.shows(registry);
    await publish(registry, folder, release);
    return await installByName(registry, folder);
  } finally {
    await verdaccio.stop();
  }
}
