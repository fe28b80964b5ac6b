import { messageOf } from '../base/index.js';
import type { Clock, NextWork, Timer } from './clock.js';
import { Cooldown } from './cooldown.js';
import { detached } from './detached.js';
import type { Logger } from './logger.js';

export interface LoopOptions {
  readonly name: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Pause between the end of one run and the start of the next; `kick` cuts it short. */
  readonly periodMs: number;
  /** Pause before the first run; default `periodMs`. */
  readonly initialDelayMs?: number;
  readonly run: () => void | Promise<void>;
  /** Tells the clock of a test which runs it must not skip. Required if a run has effects for which an application waits. */
  readonly nextWork?: () => NextWork;
}

/** Some loops run 20 times a second, and a lasting error would flood the log. */
const REPEAT_ERROR_MS = 10_000;

/**
 * Calls `run` repeatedly, never twice at the same time. A kick during a run causes another run, so no kick is lost.
 * An error of `run` is logged, and the loop continues. No run sees the AsyncLocalStorages of the caller of `start` or `kick`.
 */
export class Loop {
  private state: 'idle' | 'started' | 'stopped' = 'idle';
  private timer: Timer | undefined;
  private running: Promise<void> | undefined;
  private kicked = false;
  private watch: Timer | undefined;
  private nextRunAt = 0;
  private loggedErrors: Cooldown | undefined;

  constructor(private readonly options: LoopOptions) {}

  start(): void {
    if (this.state !== 'idle') return;
    this.state = 'started';
    const { clock, nextWork } = this.options;
    this.watch = clock.timeline?.watch(() => this.runFor(nextWork?.() ?? Infinity));
    this.schedule(this.options.initialDelayMs ?? this.options.periodMs);
  }

  /** Requests a run as soon as possible. */
  kick(): void {
    if (this.state !== 'started') return;
    if (this.running) this.kicked = true;
    else this.launch();
  }

  /** Resolves when the current run has ended, and at once if there is none. Never rejects. */
  async afterRun(): Promise<void> {
    await this.running;
  }

  /** Prevents further runs. Resolves when the current run has ended. Idempotent. */
  async stop(): Promise<void> {
    this.state = 'stopped';
    this.watch?.cancel();
    this.timer?.cancel();
    this.timer = undefined;
    await this.running;
  }

  private schedule(delayMs: number): void {
    const { clock } = this.options;
    const launch = () => this.launch();
    if (this.watch !== undefined) this.nextRunAt = clock.now() + delayMs;
    this.timer = clock.timeline?.pause(delayMs, launch) ?? clock.after(delayMs, launch);
  }

  private runFor(work: NextWork): NextWork {
    return this.running !== undefined || work === 'busy' ? 'busy' : Math.max(work, this.nextRunAt);
  }

  private launch(): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.running = detached(() => this.runOnce().finally(() => this.ended()));
  }

  private ended(): void {
    this.running = undefined;
    if (this.state !== 'started') return;
    if (this.kicked) this.launch();
    else this.schedule(this.options.periodMs);
  }

  private async runOnce(): Promise<void> {
    this.kicked = false;
    try {
      await this.options.run();
      this.loggedErrors = undefined;
    } catch (error) {
      this.logError(messageOf(error));
    }
  }

  private logError(text: string): void {
    const { name, clock, logger } = this.options;
    this.loggedErrors ??= new Cooldown(clock, REPEAT_ERROR_MS);
    if (this.loggedErrors.tryStart(text)) logger.log('error', `${name} failed`, { error: text });
  }
}
