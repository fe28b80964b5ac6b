import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { Cluster } from '../../../../libs/rocketmq-core/test/client/cluster.js';
import { tethered } from '../../../../libs/rocketmq-core/test/kit/tethered.js';

const repository = resolve(import.meta.dirname, '../../../..');
const BODY_SIZE = 4 * 1024 * 1024;

describe('bodies of the largest size under a heap of 256 MiB', () => {
  let cluster: Cluster;
  const children: ChildProcess[] = [];

  beforeAll(async () => {
    execFileSync(process.execPath, ['scripts/prepare.mjs', 'servers'], { cwd: repository, stdio: 'pipe' });
    cluster = await Cluster.start();
    const client = await cluster.client();
    const producer = client.producer({ group: 'shop' });
    await producer.start();
    // These characters grow most: CSV doubles a quote, and the command prints six characters for a control character.
    for (const [topic, character, count] of [
      ['quotes', '"', 4],
      ['controls', '\u0001', 1],
    ] as const) {
      await client.admin().topics.createOrUpdate({ topic, readQueueNums: 1, writeQueueNums: 1 });
      for (let sent = 0; sent < count; sent++) await producer.send({ topic, body: `=${character.repeat(BODY_SIZE - 1)}` });
    }
  });
  afterAll(async () => {
    for (const child of children) child.kill('SIGKILL');
    await cluster.stop();
  });

  function run(...args: string[]) {
    const words = ['--max-old-space-size=256', 'apps/console/dist/cli/main.js', ...args, '-n', cluster.namesrvAddr];
    const child = spawn(...tethered(process.execPath, words), { cwd: repository, stdio: ['ignore', 'pipe', 'ignore'] });
    children.push(child);
    return child;
  }

  it('are exported by the console to several viewers at once, with a notice', async () => {
    const port = await freeListenPort();
    await once(run('console', '--port', `${port}`).stdout, 'data');
    const url = `http://127.0.0.1:${port}/api/messages.csv?topic=quotes`;
    const download = async () => (await fetch(url, { headers: { 'X-RocketMQ-Console': '1' } })).text();
    for (const csv of await Promise.all([download(), download(), download()])) {
      const rows = csv.trimEnd().split('\r\n').slice(1);
      expect(rows.map((row) => row.endsWith(`,"utf8","'=${'""'.repeat(BODY_SIZE - 1)}"`))).toEqual([true, true, false]);
      expect(rows[2]).toContain('The export was truncated');
    }
  });

  it('are found by the command, although all of them together exceed the heap', async () => {
    const client = await cluster.client();
    await client.admin().topics.createOrUpdate({ topic: 'keyed', readQueueNums: 1, writeQueueNums: 1 });
    const producer = client.producer({ group: 'keys' });
    await producer.start();
    const body = Buffer.alloc(BODY_SIZE - 1024, 'x');
    for (let sent = 0; sent < 64; sent++) await producer.send({ topic: 'keyed', body, keys: ['large'] });
    await eventually(async () => (await client.admin().messages.byKey('keyed', 'large', { lazyBodies: true })).items.length === 64);
    const child = run('find', 'large', '--json');
    let bytes = 0;
    child.stdout.on('data', (chunk: Buffer) => (bytes += chunk.length));
    const [code] = await once(child, 'close');
    expect([code, Math.floor(bytes / body.length)]).toEqual([0, 64]);
  });

  it('are printed by the command', async () => {
    const child = run('printMsg', '-t', 'controls');
    const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
    expect(code).toBe(0);
    expect(output.endsWith(`=${'\\u0001'.repeat(BODY_SIZE - 1)}\n`)).toBe(true);
  });
});
