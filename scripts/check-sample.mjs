// Copies the order service out as its README says. The copy must install, pass its tests, build, and take an order.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from './packages/projects.mjs';
import { Terminal } from './packages/terminal.mjs';

const cwd = mkdtempSync(join(tmpdir(), 'my shop-'));
const copy = () => run('npm', ['run', 'copy-sample', '--', cwd]);
await copy();
await assert.rejects(copy, /is not an empty folder/);
await run('npm', ['install', '--loglevel=error', '--no-audit', '--no-fund', '--prefer-offline'], { cwd });
writeFileSync(join(cwd, '.env'), ['HTTP', 'NAMESRV', 'BROKER', 'GRPC'].map((name) => `${name}_PORT=0\r\n`).join(''));
await run('npm', ['test'], { cwd });
assert.match(await run('npm', ['run', 'migration'], { cwd }), /No schema changes/);

const service = new Terminal('npm start', { cwd });
try {
  const [url] = /http\S+/.exec(await service.shows('takes orders at'));
  const body = JSON.stringify({ customer: 'ada', sku: 'book', quantity: 1 });
  assert.equal((await fetch(url, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body })).status, 201);
  assert.equal((await fetch(new URL('/health', url))).status, 200);
} finally {
  await service.stop();
}
rmSync(cwd, { recursive: true });
console.log('a copy of the order service installs, passes its tests, builds and takes an order');
