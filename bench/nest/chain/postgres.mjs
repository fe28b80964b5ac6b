// A PostgreSQL server with durable commits. The server of the tests cannot be used, because it runs without fsync.
import { execFileSync } from 'node:child_process';
import { chownSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { freeListenPort } from '../../../libs/rocketmq-core/testing/free-ports.ts';
import { cpuSeconds, launch, printed, withChildren } from '../../kit/processes.mjs';
import { inRounds } from '../../kit/report.mjs';
import { startApplication } from '../children.mjs';

const VERSIONS = '/usr/lib/postgresql';
const PINGS = 100;
const idOf = (flag) => Number(execFileSync('id', [flag, 'postgres']));

/** Includes the processes that have ended, such as those of autovacuum, which the kernel adds to `cutime` and `cstime` of their parent. */
function serverSeconds(pid) {
  const ended = () =>
    readFileSync(`/proc/${pid}/stat`, 'utf8')
      .split(' ')
      .slice(15, 17)
      .reduce((sum, ticks) => sum + ticks / 100, 0);
  const before = ended();
  try {
    const running = cpuSeconds(withChildren(pid));
    if (ended() === before) return running + before;
  } catch (error) {
    if (error.code !== 'ENOENT' && error.code !== 'ESRCH') throw error;
  }
  return serverSeconds(pid);
}

export const urlOf = (port, database = 'postgres') => `postgres://postgres@127.0.0.1:${port}/${database}`;

/** @returns the function that runs a statement, and resolves with its rows */
export async function connect(url, cleanUps) {
  const client = new pg.Client(url);
  await client.connect();
  cleanUps.push(() => client.end());
  return async (statement) => (await client.query(statement)).rows;
}

/** @returns the port on which the server is `delayMs` away, and the median time that a trivial query takes there */
export async function routeTo(server, delayMs, cleanUps) {
  const port = delayMs === 0 ? server.port : await freeListenPort();
  const proxy = { role: 'proxy', name: 'PostgreSQL', port, serverPort: server.port, delayMs };
  if (delayMs > 0) await startApplication(join(import.meta.dirname, 'delaying-proxy.mjs'), proxy, cleanUps);
  const query = await connect(urlOf(port), cleanUps);
  const roundTripMs = await inRounds(PINGS, async () => {
    const beganMs = performance.now();
    await query('SELECT 1');
    return performance.now() - beganMs;
  });
  return { port, roundTripMs };
}

export async function startPostgres(cleanUps, settings) {
  const version = Math.max(...readdirSync(VERSIONS).map(Number));
  const [bin, folder, port] = [`${VERSIONS}/${version}/bin`, mkdtempSync(join(tmpdir(), 'bench-postgres-')), await freeListenPort()];
  cleanUps.push(() => rmSync(folder, { recursive: true, force: true }));
  // PostgreSQL refuses to run as root.
  const options = { cwd: folder, ...(process.getuid() === 0 && { uid: idOf('-u'), gid: idOf('-g') }) };
  if (options.uid !== undefined) chownSync(folder, options.uid, options.gid);
  execFileSync(`${bin}/initdb`, ['-D', 'data', '-A', 'trust', '-U', 'postgres', '--no-sync'], options);
  const args = ['-D', 'data', '-h', '127.0.0.1', '-p', port, '-k', folder, ...settings.flatMap((setting) => ['-c', setting])];
  const server = launch('PostgreSQL', 'sh', ['-c', 'exec "$0" "$@" 2>&1', `${bin}/postgres`, ...args], options);
  cleanUps.push(() => (server.child.kill('SIGQUIT'), server.exited));
  await printed(server, /ready to accept connections/);
  return { version, port, query: await connect(urlOf(port), cleanUps), cpuSeconds: () => serverSeconds(server.pid) };
}
