// Runs the build on other systems, as far as Linux can host them. docs/reference/systems.md says what that shows.
// Usage: node tools/installs/systems.mjs <check ...>
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { commitCopy } from '../ci/work-tree.mjs';
import { startProgram } from '../../scripts/checks/systems/program.mjs';
import { alpine, windows } from './systems/runtimes.mjs';

const SCENE_TIMEOUT_MS = 300_000;
const scratch = mkdtempSync(join(tmpdir(), 'check-systems-'));

async function scene({ node, env }) {
  const program = startProgram(scratch, [...node, 'scripts/checks/systems/scene.mjs'], { env, timeout: SCENE_TIMEOUT_MS });
  const code = await program.exited;
  console.log(program.output());
  assert.equal(code, 0, `the scene failed with ${node.join(' ')}`);
}

/** Windows' npm installs, builds and starts a fresh clone through cmd.exe. */
async function freshStart({ env }) {
  const registry = execFileSync('npm', ['config', 'get', 'registry'], { encoding: 'utf8' }).trim();
  const NODE_OPTIONS = `--require "Z:${join(import.meta.dirname, 'systems/wine-gaps.cjs')}"`;
  const settings = {
    NODE_OPTIONS,
    npm_config_registry: registry,
    HTTP_PORT: '23100',
    NAMESRV_PORT: '29976',
    BROKER_PORT: '21011',
    GRPC_PORT: '28181',
  };
  const npm = startProgram(scratch, ['wine', 'cmd', '/c', 'npm', 'start'], {
    cwd: commitCopy(join(scratch, 'clone')),
    env: { ...env, ...settings },
  });
  const [, url] = await npm.printed(/^curl\S* -s (\S+)/m);
  const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': 'first' };
  const answer = await fetch(url, { method: 'POST', headers, body: JSON.stringify({ customer: 'ada', sku: 'book', quantity: 1 }) });
  console.log(npm.output());
  assert.equal((await answer.json()).status, 'PLACED');
}

async function underWine(check) {
  const runtime = windows();
  // Ends the processes of this Wine prefix only.
  await check(runtime).finally(() => spawnSync('wineserver', ['--kill'], { env: runtime.env }));
}

const checks = {
  windows: () => underWine(scene),
  'windows-start': () => underWine(freshStart),
  alpine: () => scene(alpine()),
};

try {
  const names = process.argv.slice(2);
  assert(names.length > 0 && names.every((name) => Object.hasOwn(checks, name)), `name some of ${Object.keys(checks).join(', ')}`);
  for (const name of names) await checks[name]();
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
