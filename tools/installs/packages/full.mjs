// Checks an installation that has all parts: the full package, or the git URL.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { fetchPage } from './console.mjs';
import { run } from './projects.mjs';
import { Terminal } from './terminal.mjs';

/** @returns a line for the log */
export async function runFull(path, env = process.env) {
  const ports = ['namesrv', 'broker', 'console', 'management'].map((name) => `--${name}Port 0`).join(' ');
  const dev = new Terminal(`exec node_modules/.bin/rocketmq dev ${ports} --temporary --json`, { cwd: path, env });
  try {
    const addresses = JSON.parse(await dev.shows('"namesrvAddr"'));
    await fetchPage(addresses.console);
    const list = await run('node_modules/.bin/rocketmq', ['clusterList', '--json', '-n', addresses.namesrvAddr], { cwd: path, env });
    assert.equal(JSON.parse(list).length, 1);
    copyFileSync('tools/installs/packages/one-copy.mjs', join(path, 'one-copy.mjs'));
    await run('node', ['one-copy.mjs', addresses.namesrvAddr], { cwd: path, env });
  } finally {
    await dev.stop();
  }
  return '`rocketmq dev` runs with its console, and the entry points share their classes';
}
