import { execFileSync, type ChildProcess } from 'node:child_process';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeListenPort } from '../../testing/free-ports.js';
import { endServer, installedServer, launchServer } from './database-process.js';
import { tethered } from './tethered.js';

async function binaries(): Promise<string> {
  const { POSTGRES_VERSION } = process.env;
  if (POSTGRES_VERSION !== undefined) return installedServer('postgres', POSTGRES_VERSION);
  const root = '/usr/lib/postgresql';
  const versions = await readdir(root).catch(() => {
    throw new Error('PostgreSQL is not installed (Debian: apt-get install postgresql)');
  });
  return join(root, versions.sort((a, b) => Number(b) - Number(a))[0] ?? '', 'bin');
}

/** A PostgreSQL server of our own, in its own folder, on a free loopback port. */
export class Postgres {
  private constructor(
    readonly url: string,
    private server: ChildProcess,
    private readonly launch: () => Promise<ChildProcess>,
    private readonly folder: string,
  ) {}

  /** @param primary makes the server a streaming standby of that one */
  static async start(primary?: Postgres): Promise<Postgres> {
    const bin = await binaries();
    const folder = await mkdtemp(join(tmpdir(), 'postgres-'));
    const port = await freeListenPort();
    // PostgreSQL refuses to run as root.
    const user = process.getuid?.() === 0 ? 'postgres' : undefined;
    if (user !== undefined) execFileSync('chown', [user, folder]);
    const data = ['-D', join(folder, 'data')];
    const init =
      primary !== undefined
        ? tethered(
            join(bin, 'pg_basebackup'),
            [...data, '-d', primary.url, '--write-recovery-conf', '--checkpoint=fast', '--no-sync'],
            user,
          )
        : tethered(join(bin, 'initdb'), [...data, '-A', 'trust', '-U', 'postgres', '--no-sync'], user);
    execFileSync(...init, { stdio: 'ignore', cwd: folder });
    // No test cuts the power, so the server need not wait for the disk.
    const settings = ['listen_addresses=127.0.0.1', `port=${port}`, `unix_socket_directories=${folder}`, 'fsync=off'];
    const command = tethered(join(bin, 'postgres'), [...data, ...settings.flatMap((setting) => ['-c', setting])], user);
    const launch = () => launchServer(command, folder, 'ready to accept');
    return new Postgres(`postgres://postgres@127.0.0.1:${port}/postgres`, await launch(), launch, folder);
  }

  /** Stops the server, and starts it again with the same port and data. */
  async restart(whileDown?: () => Promise<unknown>): Promise<void> {
    await endServer(this.server, 'SIGINT');
    try {
      await whileDown?.();
    } finally {
      this.server = await this.launch();
    }
  }

  /** @param signal SIGINT ends the connections that are open, SIGTERM waits for them to end */
  async stop(signal: 'SIGINT' | 'SIGTERM' = 'SIGINT'): Promise<void> {
    await endServer(this.server, signal);
    await rm(this.folder, { recursive: true, force: true });
  }
}
