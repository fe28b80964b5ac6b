import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freeListenPort } from '../../testing/free-ports.js';
import { compileCore } from '../kit/compiled-core.js';

const PROGRAM = `
import { Broker } from './src/broker/index.js';
import { NameServer } from './src/namesrv/index.js';
import { silentLogger as logger } from './src/runtime/index.js';

const { namesrv, broker } = JSON.parse(process.argv[2]);
process.on('disconnect', () => process.exit());
await new NameServer({ config: namesrv, logger }).start();
await new Broker({ config: broker, logger }).start();
process.on('message', () => process.send(process.cpuUsage()));
process.send('ready');
`;

export type ServerName = 'broker' | 'namesrv' | 'controller';

/** A name server, a controller and a broker in one process, whose heap has 256 MiB. */
export class CappedServers {
  private errors = '';

  private constructor(
    private readonly child: ChildProcess,
    private readonly folder: string,
    readonly ports: Readonly<Record<ServerName, number>>,
  ) {
    child.stderr?.on('data', (text: Buffer) => {
      this.errors += text.toString();
    });
  }

  /** @param otherNameServer the port of a further name server, with which the broker registers */
  static async start(otherNameServer: number): Promise<CappedServers> {
    const folder = await mkdtemp(join(tmpdir(), 'rocketmq-capped-'));
    await compileCore(folder);
    await writeFile(join(folder, 'main.js'), PROGRAM);
    const ports = { broker: await freeListenPort(), namesrv: await freeListenPort(), controller: await freeListenPort() };
    const namesrv = {
      listenPort: ports.namesrv,
      kvConfigPath: join(folder, 'namesrv/kvConfig.json'),
      enableControllerInNamesrv: true,
      controllerDLegerPeers: `n0-127.0.0.1:${ports.controller}`,
      controllerDLegerSelfId: 'n0',
      controllerStorePath: join(folder, 'controller'),
    };
    const broker = {
      listenPort: ports.broker,
      storePathRootDir: join(folder, 'store'),
      mappedFileSizeCommitLog: 16 * 1024 * 1024,
      enablePropertyFilter: true,
      namesrvAddr: `127.0.0.1:${otherNameServer}`,
    };
    const args = ['--max-old-space-size=256', 'main.js', JSON.stringify({ namesrv, broker })];
    const servers = new CappedServers(
      spawn(process.execPath, args, { cwd: folder, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] }),
      folder,
      ports,
    );
    await servers.nextMessage();
    return servers;
  }

  /** The processor time that the process has used. @throws Error if it has ended */
  async cpuMs(): Promise<number> {
    const answer = this.nextMessage();
    this.child.send('usage', () => undefined);
    const { user, system } = (await answer) as NodeJS.CpuUsage;
    return (user + system) / 1000;
  }

  async stop(): Promise<void> {
    const closed = this.hasEnded ? undefined : once(this.child, 'close');
    this.child.kill('SIGKILL');
    await closed;
    await rm(this.folder, { recursive: true, force: true });
  }

  private get hasEnded(): boolean {
    return this.child.exitCode !== null || this.child.signalCode !== null;
  }

  private async nextMessage(): Promise<unknown> {
    const done = new AbortController();
    const { signal } = done;
    const message = once(this.child, 'message', { signal });
    const ended = this.hasEnded ? Promise.resolve() : once(this.child, 'close', { signal });
    const [answer] = (await Promise.race([message, ended.then(() => [])]).finally(() => done.abort())) as unknown[];
    if (answer === undefined) throw new Error(`the servers have ended: ${/.*(FATAL|Error).*/.exec(this.errors)?.[0] ?? this.errors}`);
    return answer;
  }
}
