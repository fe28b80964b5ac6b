import { execFile, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freeListenPort } from '../../testing/free-ports.js';
import { endServer, installedServer, launchServer } from './database-process.js';
import { tethered } from './tethered.js';

const run = promisify(execFile);

/** Each creates the data folder, and returns the program of the server with its own options. */
const initializers = {
  async mariadb(options: readonly string[]): Promise<[string, ...string[]]> {
    const program = '/usr/sbin/mariadbd';
    if (!existsSync(program)) throw new Error('MariaDB is not installed (Debian: apt-get install mariadb-server)');
    const smallLog = '--innodb-log-file-size=32M';
    await run('mariadb-install-db', [...options, smallLog, '--auth-root-authentication-method=normal', '--skip-test-db']);
    return [program, smallLog];
  },
  async mysql8(options: readonly string[]): Promise<[string, ...string[]]> {
    const program = join(await installedServer('mysql', process.env.MYSQL_VERSION), 'mysqld');
    await run(program, [...options, '--initialize-insecure']);
    return [program, '--mysqlx=OFF', '--skip-log-bin'];
  },
};

/** A MariaDB or MySQL server with the empty database `app`, in a temporary folder, on a free loopback port. */
export class MySql {
  private constructor(
    readonly url: string,
    private server: ChildProcess,
    private readonly launch: () => Promise<ChildProcess>,
    private readonly folder: string,
  ) {}

  static async start(product: keyof typeof initializers = 'mariadb'): Promise<MySql> {
    const folder = await mkdtemp(join(tmpdir(), 'mysql-'));
    // No test cuts the power, so a commit need not wait for the disk.
    const options = [
      '--no-defaults',
      `--datadir=${folder}/data`,
      `--tmpdir=${folder}`,
      `--user=${userInfo().username}`,
      '--innodb-flush-log-at-trx-commit=2',
    ];
    const [program, ...own] = await initializers[product](options);
    await writeFile(join(folder, 'init.sql'), 'CREATE DATABASE IF NOT EXISTS app CHARACTER SET utf8mb4;\n');
    const port = await freeListenPort();
    const serving = ['--bind-address=127.0.0.1', `--port=${port}`, `--socket=${folder}/socket`, `--init-file=${folder}/init.sql`];
    const launch = () => launchServer(tethered(program, [...options, ...own, ...serving]), folder, 'ready for connections');
    return new MySql(`mysql://root@127.0.0.1:${port}/app`, await launch(), launch, folder);
  }

  /** Kills the server, and starts it again with the same port and data. */
  async restart(whileDown?: () => Promise<unknown>): Promise<void> {
    await endServer(this.server, 'SIGKILL');
    try {
      await whileDown?.();
    } finally {
      this.server = await this.launch();
    }
  }

  async stop(): Promise<void> {
    await endServer(this.server, 'SIGKILL');
    await rm(this.folder, { recursive: true, force: true });
  }
}
