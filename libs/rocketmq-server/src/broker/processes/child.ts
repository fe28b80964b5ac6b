import { type ChildProcess, fork } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import type { Metric } from 'rocketmq-core/broker';
import type { Logger } from 'rocketmq-core/internal/runtime';
import { OperationFailed } from 'rocketmq-core/internal/base';
import type { Command, Report, Request, Status } from './messages.js';

/** A child whose event loop is blocked for this long counts as down. A single broker would fail its probes by not answering them. */
const SILENCE_MS_MAX = 10_000;

interface PendingCall {
  readonly resolve: (value: string | undefined) => void;
  readonly reject: (error: Error) => void;
  readonly onMetric: ((metric: Metric) => void) | undefined;
}

const OUTPUT_BACKLOG_MAX = 1024 * 1024;

/** A child must not inherit its standard streams: that would make a pipe blocking for the parent too, so that a stalled reader would stop both. */
function passOn(source: Readable | null, output: Writable, { lostLines }: Logger): void {
  source?.on('data', (bytes: Buffer) => {
    const lose = () => lostLines?.add(bytes.toString().split('\n').length - 1);
    if (output.writableLength >= OUTPUT_BACKLOG_MAX) lose();
    else output.write(bytes, (error) => error && lose());
  });
}

/** A child process, as its parent sees it. */
export class Child {
  private readonly process: ChildProcess;
  private readonly calls = new Map<number, PendingCall>();
  private readonly ended: Promise<void>;
  private nextId = 0;
  private lastStatus: Status = { health: { status: 'up' }, readiness: { status: 'down' } };
  private readonly silence = setTimeout(() => this.noteSilence(), SILENCE_MS_MAX).unref();
  private isSilent = false;
  private isStopping = false;
  private endReason: string | undefined;

  /** @param onFailure called when the store of the child fails, or the child ends without having been stopped */
  constructor(
    readonly name: string,
    private readonly logger: Logger,
    private readonly onFailure: (reason: string) => void,
  ) {
    // The child inherits the options of Node. It writes to standard error only when Node reports a crash or a warning.
    const child = (this.process = fork(new URL('./child-main.js', import.meta.url), [name], {
      serialization: 'advanced',
      // The child holds our standard output without using it, so that a reader of the log sees its end only when all stores are closed.
      stdio: ['ignore', 'pipe', 'pipe', 'ipc', process.platform === 'win32' ? 'ignore' : process.stdout.fd],
    }));
    passOn(child.stdout, process.stdout, logger);
    passOn(child.stderr, process.stderr, logger);
    child.on('message', (report: Report) => this.receive(report));
    this.ended = new Promise<string>((resolve) => {
      child.on('exit', (code, signal) => resolve(signal === null ? `exited with code ${code}` : `was killed by ${signal}`));
      child.on('error', ({ message }) => child.pid === undefined && resolve(`failed to start: ${message}`));
    }).then((how) => this.end(`the process of ${name} ${how}`));
  }

  get pid(): number | undefined {
    return this.process.pid;
  }

  get status(): Status {
    const reason = this.isStopping ? undefined : (this.endReason ?? (this.isSilent ? 'the child process is not responding' : undefined));
    return reason === undefined ? this.lastStatus : { health: { status: 'down', reason }, readiness: { status: 'down', reason } };
  }

  /** @throws OperationFailed when the command fails or the child ends first */
  call(command: Command, onMetric?: (metric: Metric) => void): Promise<string | undefined> {
    if (this.endReason !== undefined) return Promise.reject(new OperationFailed('unavailable', this.endReason));
    const request: Request = { id: this.nextId++, command };
    return new Promise((resolve, reject) => {
      this.calls.set(request.id, { resolve, reject, onMetric });
      // A send fails only when the child has ended, and that rejects the call.
      if (this.process.connected) this.process.send(request, () => undefined);
    });
  }

  /** Resolves when the process has ended. Never rejects. */
  async stop(deadlineMs: number): Promise<void> {
    if (this.endReason !== undefined) return;
    this.isStopping = true;
    await this.call({ kind: 'stop', deadlineMs }).catch(({ message }: Error) =>
      this.logger.log('error', 'the child process did not shut down cleanly', { process: this.name, error: message }),
    );
    if (this.process.connected) this.process.disconnect();
    await this.ended;
  }

  kill(): void {
    this.process.kill('SIGKILL');
  }

  /** Ends the scrapes that wait for this child, so that they return the metrics of the others. */
  private noteSilence(): void {
    this.isSilent = true;
    if (!this.isStopping) this.logger.log('warn', 'a child process is not responding', { process: this.name, pid: this.pid });
    for (const [id, { onMetric }] of this.calls) if (onMetric !== undefined) this.take(id)?.resolve(undefined);
  }

  private noteResponse(): void {
    if (this.isSilent && !this.isStopping) this.logger.log('info', 'a child process is responding again', { process: this.name });
    this.isSilent = false;
    this.silence.refresh();
  }

  private receive(report: Report): void {
    this.noteResponse();
    switch (report.kind) {
      case 'log':
        return this.logger.log(report.level, report.message, { process: this.name, ...report.fields });
      case 'lostLines':
        return this.logger.lostLines?.add(report.count);
      case 'status':
        this.lastStatus = report.status;
        return;
      case 'failure':
        return this.onFailure(`${this.name}: ${report.reason}`);
      case 'metric':
      case 'result':
      case 'error':
        return this.receiveAnswer(report);
    }
  }

  private receiveAnswer(report: Extract<Report, { readonly id: number }>): void {
    switch (report.kind) {
      case 'metric':
        return this.calls.get(report.id)?.onMetric?.(report.metric);
      case 'result':
        return this.take(report.id)?.resolve(report.value);
      case 'error':
        return this.take(report.id)?.reject(new OperationFailed('refused', `${this.name}: ${report.reason}`));
    }
  }

  private take(id: number): PendingCall | undefined {
    const call = this.calls.get(id);
    this.calls.delete(id);
    return call;
  }

  private end(reason: string): void {
    this.endReason = reason;
    clearTimeout(this.silence);
    for (const id of this.calls.keys()) this.take(id)?.reject(new OperationFailed('unavailable', reason));
    if (!this.isStopping) this.onFailure(reason);
  }
}
