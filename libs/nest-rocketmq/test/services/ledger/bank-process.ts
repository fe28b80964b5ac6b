import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import type { Audited, Command } from './transfers.js';

/** A process of the ledger. After a SIGKILL it starts again and continues with its transfers. */
export class BankProcess {
  isReady = false;
  kills = 0;
  /** How often it has found no lag. */
  idleReports = 0;
  readonly audits: Audited[] = [];
  /** The end of its output. */
  log = '';
  private child: ChildProcess;
  private transfers: Command = { start: 0, end: 0 };

  constructor(
    private readonly program: string,
    private readonly args: readonly string[],
  ) {
    this.child = this.launch();
  }

  get pid(): number | undefined {
    return this.child.pid;
  }

  get hasCrashed(): boolean {
    return this.child.exitCode !== null;
  }

  send(command: Command): void {
    if (typeof command === 'object') this.transfers = command;
    // The process may just have died.
    if (this.isReady) this.child.send(command, () => undefined);
  }

  kill(): void {
    this.child.kill('SIGKILL');
  }

  async stop(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.child.removeAllListeners('exit');
    if (this.child.kill(signal)) await once(this.child, 'exit');
  }

  private launch(): ChildProcess {
    const child = fork(this.program, this.args, { execArgv: [], silent: true });
    for (const output of [child.stdout, child.stderr])
      output?.on('data', (text: Buffer) => (this.log = (this.log + text.toString()).slice(-3000)));
    child.once('message', () => {
      this.isReady = true;
      this.send(this.transfers);
      child.on('message', (report: Audited | string) => (typeof report === 'string' ? (this.idleReports += 1) : this.audits.push(report)));
    });
    child.once('exit', (_code, signal) => {
      this.isReady = false;
      if (signal !== 'SIGKILL') return;
      this.kills += 1;
      this.child = this.launch();
    });
    return child;
  }
}
