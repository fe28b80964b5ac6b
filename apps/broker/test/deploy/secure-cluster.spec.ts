// Runs the commands of "Secure a cluster" in docs/operations/security.md, with the built programs and on free ports.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { ClientInstance } from 'rocketmq-core/client';
import { eventually, freeListenPort } from 'rocketmq-core/internal/testing';
import { tethered } from '../../../../libs/rocketmq-core/test/kit/tethered.js';

const repository = resolve(import.meta.dirname, '../../../..');

function commandsOfPage(): string {
  const page = readFileSync(join(repository, 'docs/operations/security.md'), 'utf8');
  const section = page.split(/^## /m).find((text) => text.startsWith('Secure a cluster')) ?? '';
  return [...section.matchAll(/^```sh\n([^`]*)/gm)].map(([, code]) => code).join('');
}

/** Writes the commands that the page calls into the folder. Its only use of npm is `npm start`, which runs the sample. */
function installCommands(folder: string, namesrvPort: number, managementPort: number): void {
  const programs = {
    'rocketmq-namesrv': `namesrv/dist/main.js --listenPort=${namesrvPort} --managementPort=0`,
    'rocketmq-broker': `broker/dist/main.js --listenPort=0 --grpcServerPort=-1 --managementPort=${managementPort} --mappedFileSizeCommitLog=1048576`,
    rocketmq: 'console/dist/cli/main.js',
    npm: 'sample-order/dist/demo/main.js',
  };
  for (const [name, program] of Object.entries(programs)) {
    const command = tethered('"$NODE"', [`"$APPS"/${program}`, '"$@"']).flat();
    writeFileSync(join(folder, name), `#!/bin/sh\nexec ${command.join(' ')}\n`, { mode: 0o755 });
  }
}

describe('the commands of "Secure a cluster"', () => {
  let [folder, output, namesrvAddr, ordersUrl] = ['', '', '', ''];
  let stop = (): Promise<unknown> => Promise.resolve();

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'secure-cluster-'));
    const [namesrvPort, managementPort, httpPort] = [await freeListenPort(), await freeListenPort(), await freeListenPort()];
    [namesrvAddr, ordersUrl] = [`127.0.0.1:${namesrvPort}`, `http://127.0.0.1:${httpPort}/orders`];
    installCommands(folder, namesrvPort, managementPort);
    const script = commandsOfPage().replace(':9876', `:${namesrvPort}`).replace(':10915', `:${managementPort}`);
    const env = {
      PATH: [folder, process.env.PATH].join(delimiter),
      HOME: folder,
      NODE: process.execPath,
      APPS: join(repository, 'apps'),
      HTTP_PORT: String(httpPort),
    };
    // The shell and its servers form a process group, and share their outputs, so `close` means that all of them have ended.
    const shell = spawn(...tethered('bash', ['-ec', script]), { cwd: folder, env, detached: true });
    const closed = once(shell, 'close');
    const hasExited = () => shell.exitCode !== null || shell.signalCode !== null;
    stop = () => {
      if (!hasExited()) process.kill(-(shell.pid as number), 'SIGKILL');
      return closed;
    };
    for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (text) => (output += String(text)));
    const hasStarted = () => output.includes('Place an order');
    await eventually(() => hasStarted() || hasExited());
    if (!hasStarted()) throw new Error(`the commands failed:\n${output}`);
  });

  afterAll(async () => {
    await stop();
    rmSync(folder, { recursive: true, force: true });
  });

  it('let the sample confirm an order as its own user', async () => {
    const body = JSON.stringify({ customer: 'ada', sku: 'book', quantity: 1 });
    const placed = await fetch(ordersUrl, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body });
    expect(placed.status).toBe(201);
    const { id } = (await placed.json()) as { id: string };
    const order = async () => (await (await fetch(`${ordersUrl}/${id}`)).json()) as { status: string };
    const confirmed = await eventually('the confirmation of the order', order, ({ status }) => status === 'CONFIRMED');
    expect(confirmed).toMatchObject({ id, customer: 'ada' });
  });

  it('keep out a client that has no user', async () => {
    const client = new ClientInstance({ namesrvAddr, tls: { ca: join(folder, 'mq.pem') } });
    await client.start();
    try {
      await expect(client.admin().topics.createOrUpdate({ topic: 'intruders' })).rejects.toThrow('the request is not signed');
    } finally {
      await client.shutdown(1000);
    }
  });
});
