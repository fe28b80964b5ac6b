import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

/** The point at which a process dies when it reaches it for the `count`-th time. */
export interface DeadlyPoint {
  readonly point: string;
  readonly count: number;
}

/** Runs a program of this folder in a separate process, which kills itself at a named point or is killed. */
export class MortalProcess {
  /** Resolves with the signal that ended the process. */
  readonly died: Promise<string>;
  private readonly child: ChildProcess;
  private readonly firstLine: Promise<string>;
  private errors = '';

  /** @param launcher a command that replaces itself with the program, such as `nsenter` */
  constructor(program: string, argument: unknown, onLine: (line: string) => void = () => undefined, launcher: readonly string[] = []) {
    const path = join(import.meta.dirname, program);
    const [command, ...args] = [...launcher, process.execPath, path, JSON.stringify(argument)];
    this.child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] });
    // `close` comes after all output was read, `exit` may come earlier.
    this.died = once(this.child, 'close').then(([code, signal]) => String(signal ?? code));
    this.child.stderr?.on('data', (chunk: Buffer) => (this.errors += chunk.toString()));
    this.firstLine = new Promise((resolve) => {
      if (this.child.stdout === null) return;
      createInterface({ input: this.child.stdout }).on('line', (line) => (line.startsWith('ready') ? resolve(line) : onLine(line)));
    });
  }

  /** Resolves with the rest of its line `ready`, or with undefined when it died first. */
  ready(): Promise<string | undefined> {
    return Promise.race([this.firstLine, this.died.then(() => undefined)]);
  }

  /** Its output on standard error. */
  get complaints(): string {
    return this.errors;
  }

  signal(name: NodeJS.Signals): void {
    this.child.kill(name);
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.died;
  }
}
