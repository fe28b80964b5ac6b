import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeListenPort } from '../../testing/free-ports.js';
import { tethered } from './tethered.js';

/** A Redis server of our own, in its own folder, on a free loopback port. */
export class RedisServer {
  private constructor(
    readonly port: number,
    private readonly server: ChildProcess,
    private readonly folder: string,
  ) {}

  /** @param wantedPort default: a free one */
  static async start(wantedPort?: number): Promise<RedisServer> {
    const folder = await mkdtemp(join(tmpdir(), 'redis-'));
    const port = wantedPort ?? (await freeListenPort());
    const settings = ['--port', String(port), '--bind', '127.0.0.1', '--dir', folder, '--save', '', '--appendonly', 'no'];
    const server = spawn(...tethered('redis-server', settings), { stdio: ['ignore', 'pipe', 'ignore'], cwd: folder });
    await new Promise<void>((resolve, reject) => {
      server.stdout.on('data', (text: Buffer) => {
        if (text.includes('Ready to accept connections')) resolve();
      });
      server.once('error', reject);
      server.once('exit', (code) => reject(new Error(`Redis ended with ${code}; is it installed (Debian: apt-get install redis-server)?`)));
    });
    return new RedisServer(port, server, folder);
  }

  async stop(): Promise<void> {
    // `kill` returns false when a test has stopped the server already.
    if (this.server.kill('SIGTERM')) await once(this.server, 'exit');
    await rm(this.folder, { recursive: true, force: true });
  }
}
