import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { ClientInstance } from 'rocketmq-core/client';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { tethered } from '../../../../libs/rocketmq-core/test/kit/tethered.js';

const repository = resolve(import.meta.dirname, '../../../..');
const LOST = /^rocketmq_log_lost_lines_total (\d+)$/m;

describe('a server whose log cannot be written', () => {
  let folder: string;
  let server: ChildProcess;
  let ended: Promise<unknown[]>;

  beforeAll(() => void execFileSync(process.execPath, ['scripts/prepare.mjs', 'servers'], { cwd: repository, stdio: 'pipe' }));
  beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'lost-log-'))));
  afterEach(async () => {
    server.kill('SIGKILL');
    await ended;
    rmSync(folder, { recursive: true, maxRetries: 5 });
  });

  function start(args: readonly string[], output: number | 'pipe'): void {
    const options = { cwd: repository, env: { PATH: process.env.PATH, HOME: folder } };
    server = spawn(...tethered(process.execPath, [...args]), { ...options, stdio: ['ignore', output, output] });
    ended = once(server, 'exit');
  }

  async function serve(output: number | 'pipe', ...flags: string[]) {
    const [namesrvPort, managementPort] = [await freeListenPort(), await freeListenPort()];
    const ports = { namesrvPort, managementPort, listenPort: 0, grpcServerPort: -1, consolePort: -1 };
    const settings = Object.entries({ ...ports, storePathRootDir: folder, mappedFileSizeCommitLog: 2 ** 24 });
    start(['apps/console/dist/cli/main.js', 'serve', ...settings.map(([key, value]) => `--${key}=${value}`), ...flags], output);
    await eventually(async () => (await read(managementPort, 'readyz')).includes('"up"'));
    return { managementPort, client: new ClientInstance({ namesrvAddr: `127.0.0.1:${namesrvPort}` }) };
  }

  const read = (port: number, path: string) =>
    fetch(`http://127.0.0.1:${port}/${path}`).then(
      (response) => response.text(),
      () => '',
    );
  const lostLines = async (port: number) => Number(LOST.exec(await read(port, 'metrics'))?.[1] ?? 0);

  async function expectCleanStop(): Promise<void> {
    server.kill('SIGTERM');
    expect(await ended).toEqual([0, null]);
  }

  it('serves and counts the lines on a full disk', async () => {
    const full = openSync('/dev/full', 'w');
    const { managementPort, client } = await serve(full).finally(() => closeSync(full));
    await client
      .admin()
      .topics.createOrUpdate({ topic: 'orders' })
      .finally(() => client.shutdown());
    expect(await lostLines(managementPort)).toBeGreaterThan(0);
    await expectCleanStop();
  });

  it('does the same as a console', async () => {
    const [full, port] = [openSync('/dev/full', 'w'), await freeListenPort()];
    start(['apps/console/dist/main.js', '-n', `127.0.0.1:${await freeListenPort()}`, '--port', `${port}`, '--allowAnonymous'], full);
    closeSync(full);
    await eventually(async () => LOST.test(await read(port, 'metrics')));
    const headers = { 'X-RocketMQ-Console': '1' };
    await (await fetch(`http://127.0.0.1:${port}/api/topic?topic=orders`, { method: 'DELETE', headers })).text();
    expect(await lostLines(port)).toBeGreaterThan(0);
    await expectCleanStop();
  });

  it('drops lines behind a stalled reader, also those of child processes, and reports them when the reader returns', async () => {
    const { managementPort, client } = await serve('pipe', '--brokerProcesses=2');
    const admin = client.admin();
    await admin.users.create({ username: 'shop', password: 'secret' });
    const resources = Array.from({ length: 300 }, (_, at) => `Topic:${'t'.repeat(120)}${at}`);
    const policies = resources.map((resource) => ({ resource, actions: ['Pub'] as const, decision: 'Allow' as const }));
    while ((await lostLines(managementPort)) === 0) await admin.acls.put('shop', policies);
    await client.shutdown();
    const count = await lostLines(managementPort);
    let log = '';
    server.stdout?.on('data', (text) => (log += String(text)));
    await eventually(() => log.includes('"msg":"log lines were lost'));
    expect(Number(/"lostLines":(\d+)/.exec(log)?.[1])).toBeGreaterThanOrEqual(count);
    await expectCleanStop();
  });
});
