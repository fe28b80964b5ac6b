import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeListenPort } from 'rocketmq-core/internal/testing';
import { tethered } from '../../../rocketmq-core/test/kit/tethered.js';

/** PgBouncer with transaction pooling before a PostgreSQL server, on a free loopback port. */
export class PgBouncer {
  private constructor(
    readonly url: string,
    private readonly process: ChildProcess,
    private readonly folder: string,
  ) {}

  static async start(postgresUrl: string): Promise<PgBouncer> {
    const folder = await mkdtemp(join(tmpdir(), 'pgbouncer-'));
    const port = await freeListenPort();
    const settings = join(folder, 'pgbouncer.ini');
    const lines = [
      '[databases]',
      `postgres = host=127.0.0.1 port=${new URL(postgresUrl).port} user=postgres`,
      '[pgbouncer]',
      'listen_addr = 127.0.0.1',
      `listen_port = ${port}`,
      'unix_socket_dir =',
      'auth_type = any',
      'pool_mode = transaction',
    ];
    await writeFile(settings, `${lines.join('\n')}\n`);
    // PgBouncer refuses to run as root.
    const user = process.getuid?.() === 0 ? 'postgres' : undefined;
    if (user !== undefined) execFileSync('chown', ['-R', user, folder]);
    // Debian installs it into a folder that is not in the PATH of every user.
    const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin` };
    const pooler = spawn(...tethered('pgbouncer', [settings], user), { stdio: ['ignore', 'ignore', 'pipe'], cwd: folder, env });
    await new Promise<void>((resolve, reject) => {
      let lastOutput = '';
      pooler.stderr.on('data', (text: Buffer) => {
        lastOutput = text.toString();
        if (text.includes('process up')) resolve();
      });
      pooler.once('error', reject);
      pooler.once('close', (code) => reject(new Error(`PgBouncer (Debian: apt-get install pgbouncer) ended with ${code}: ${lastOutput}`)));
    });
    return new PgBouncer(`postgres://postgres@127.0.0.1:${port}/postgres`, pooler, folder);
  }

  async stop(): Promise<void> {
    const ended = once(this.process, 'exit');
    this.process.kill('SIGTERM');
    await ended;
    await rm(this.folder, { recursive: true, force: true });
  }
}
