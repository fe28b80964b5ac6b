import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { tethered } from '../../../rocketmq-core/test/kit/tethered.js';
import { smallStore } from './bed.js';

const repository = resolve(import.meta.dirname, '../../../..');

/** Options of a JVM that lives for seconds. */
export const quickJvm = (home: string) => ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData', `-Duser.home=${home}`];

/** A process in the root of the repository, with the lines of both its outputs. */
export class Program {
  readonly lines: string[] = [];
  readonly child: ChildProcessWithoutNullStreams;
  readonly exited: Promise<unknown>;
  private readonly changes = new EventEmitter();
  private hasEnded = false;

  constructor(command: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
    this.child = spawn(...tethered(command, args), { cwd: repository, env: { PATH: process.env.PATH, ...env } });
    for (const input of [this.child.stdout, this.child.stderr])
      createInterface({ input }).on('line', (line) => this.changes.emit('change', this.lines.push(line)));
    this.exited = once(this.child, 'close').then(([code]: unknown[]) => {
      this.changes.emit('change', (this.hasEnded = true));
      return code;
    });
  }

  /** The rest of each line that begins with the word. */
  after(word: string): string[] {
    return this.lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1));
  }

  /** @throws Error with the output when the process ends first, or is silent for two minutes */
  async until(holds: () => boolean): Promise<void> {
    while (!holds()) {
      const hasChanged =
        !this.hasEnded && (await once(this.changes, 'change', { signal: AbortSignal.timeout(120_000) }).catch(() => false));
      if (hasChanged === false) throw new Error(`never ${String(holds)}:\n${this.lines.slice(-60).join('\n')}`);
    }
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.exited;
  }
}

export const buildServers = (): void =>
  void execFileSync(process.execPath, ['scripts/prepare.mjs', 'servers'], { cwd: repository, stdio: 'pipe' });

/** Starts a built program, and waits for the line of JSON with its addresses. */
async function startServer(args: readonly string[]) {
  const program = new Program(process.execPath, args);
  const ready = () => program.lines.find((line) => line.includes('"grpcEndpoint"'));
  await program.until(() => ready() !== undefined);
  return { program, ...(JSON.parse(ready() ?? '') as { grpcEndpoint: string; address: string; namesrvAddr: string; management: string }) };
}

export function startBrokerProgram(
  settings: Readonly<Record<string, string | number | boolean | undefined>>,
  nodeFlags: readonly string[] = [],
) {
  const all = { ...smallStore, listenPort: 0, grpcServerPort: 0, managementPort: 0, logFormat: 'json', ...settings };
  return startServer([...nodeFlags, 'apps/broker/dist/main.js', ...Object.entries(all).map(([key, value]) => `--${key}=${value}`)]);
}

/** `rocketmq dev` on free ports. `example` gives the first block of a language on a page, with the port of this gateway. */
export async function startDev(dataDir: string) {
  buildServers();
  const ports = ['namesrv', 'broker', 'grpc', 'console', 'management'].map((name) => `--${name}Port=0`);
  const dev = await startServer(['apps/console/dist/cli/main.js', 'dev', '--json', `--dataDir=${dataDir}`, ...ports]);
  const example = (page: string, language: string) =>
    (page.split(`\`\`\`${language}\n`)[1]?.split('```')[0] ?? '').replace('127.0.0.1:8081', dev.grpcEndpoint);
  return { ...dev, example };
}
