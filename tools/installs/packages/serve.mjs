// Runs the production servers of an installed package.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freeListenPort } from '../../../libs/rocketmq-core/testing/free-ports.ts';
import { manifest } from '../../../scripts/build/tree.mjs';
import { fetchPage } from './console.mjs';
import { run } from './projects.mjs';
import { Terminal } from './terminal.mjs';

/** Writes a `broker.conf` with free ports and otherwise default settings into a project. @returns the address of the name server */
export async function writeSettings(path) {
  const [namesrvPort, listenPort] = [await freeListenPort(), await freeListenPort()];
  const settings = { namesrvPort, listenPort, consolePort: 0, managementPort: 0, grpcServerPort: 0, storePathRootDir: 'store' };
  const lines = Object.entries(settings).map((pair) => `${pair.join('=')}\n`);
  writeFileSync(join(path, 'broker.conf'), lines.join(''));
  return `127.0.0.1:${namesrvPort}`;
}

export const startServe = (path, env) => new Terminal('exec node_modules/.bin/rocketmq serve -c broker.conf', { cwd: path, env });

/** @returns a line for the log */
export async function runServe(path, env) {
  const options = { cwd: path, env };
  const namesrvAddr = await writeSettings(path);
  const serve = startServe(path, env);
  try {
    await fetchPage(JSON.parse(await serve.shows('"msg":"ready"')).console);
    await run('node_modules/.bin/rocketmq', ['send', 'orders', 'hello', '-n', namesrvAddr], options);
  } finally {
    await serve.stop();
  }
  await serve.succeeds();
  for (const name of ['broker', 'namesrv'])
    assert.equal((await run(`node_modules/.bin/rocketmq-${name}`, ['--version'], options)).trim(), manifest('.').version);
  assert.match(await run('node_modules/.bin/rocketmq-console', ['--help'], options), /--namesrvAddr/);
  return '`rocketmq serve` runs with its console, and the three server programs are installed';
}
