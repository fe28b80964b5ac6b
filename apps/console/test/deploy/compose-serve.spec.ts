// Starts `rocketmq serve` with the variables that Compose derives from docker/compose.serve.yaml, but on loopback and on free ports.
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { runServe } from 'rocketmq-server/internal/serve';
import { freeListenPort, ScriptedProcess } from 'rocketmq-core/internal/testing';
import { selfSigned } from '../../../../libs/rocketmq-core/testing/certificates.js';
import { startConsole } from '../../src/server/index.js';
import { ApiClient } from '../server/api-client.js';

/** As `docker compose config` prints it. */
interface Service {
  readonly command: readonly string[];
  readonly environment: Record<string, string>;
  readonly healthcheck: { readonly test: readonly string[] };
}

const run = promisify(execFile);

async function readService(): Promise<Service> {
  const { cert: TLS_CERT, key: TLS_KEY } = selfSigned('DNS:localhost');
  const env = { ...process.env, MQ: 'localhost', ADMIN_PASSWORD: 'admin-secret', CLUSTER_SECRET: 'cluster-secret', TLS_CERT, TLS_KEY };
  const file = resolve(import.meta.dirname, '../../../../docker/compose.serve.yaml');
  const { stdout } = await run('docker-compose', ['--file', file, 'config', '--format=json'], { env });
  return (JSON.parse(stdout) as { services: { rocketmq: Service } }).services.rocketmq;
}

it('the service of compose.serve.yaml passes its health check, and its console requires a login', async () => {
  const { command, environment, healthcheck } = await readService();
  expect(command).toEqual(['serve']);
  const store = await mkdtemp(join(tmpdir(), 'compose-serve-'));
  const addresses = { bindAddress: '127.0.0.1', consoleAddress: '127.0.0.1', namesrvPort: await freeListenPort() };
  const flags = { ...addresses, listenPort: 0, managementPort: 0, consolePort: 0, grpcServerPort: -1, storePathRootDir: store };
  const server = new ScriptedProcess();
  const argv = Object.entries(flags).map(([key, value]) => `--${key}=${value}`);
  const end = runServe(server.door(argv, environment), startConsole, new URL('../../package.json', import.meta.url));
  try {
    const ready = await Promise.race([server.line('ready'), end.then(() => Promise.reject(new Error(server.stderr)))]);
    const args = healthcheck.test.slice(2).map((word) => word.replace('http://127.0.0.1:10915', String(ready.management)));
    await run(process.execPath, args);
    expect(server.lines.filter(({ level }) => level !== 'info')).toEqual([]);
    const page = new ApiClient(String(ready.console));
    await expect(page.call('GET topics')).rejects.toMatchObject({ status: 401 });
    await page.call('POST session', { username: 'admin', password: 'admin-secret' });
    expect(JSON.stringify(await page.call('GET topics'))).toContain('TBW102');
  } finally {
    server.signals.emit('SIGTERM');
    await end;
    await rm(store, { recursive: true });
  }
});
