import type { Clock, Timer } from 'rocketmq-core/client';
import { pauseAfter } from './checked-store.js';

const PAUSE_MAX_MS = 1000;

/** Has a message delivered again. @returns false if this process no longer has it */
export type Resume = () => boolean;

interface Line {
  /** In the order of their arrival. */
  readonly waiting: Set<Resume>;
  readonly sinceMs: number;
  timer?: Timer | undefined;
}

/** The messages that wait for the turn of their key outside the listener's concurrency. They are resumed one by one, which keeps the cost linear. */
export class WaitingJobs {
  private readonly lines = new Map<string, Line>();
  /** The keys whose lock a call of this process has, or is asking for. */
  private readonly held = new Set<string>();

  constructor(
    private readonly clock: Clock,
    private readonly shutdown: AbortSignal,
  ) {
    shutdown.addEventListener('abort', () => {
      for (const { timer } of this.lines.values()) timer?.cancel();
      this.lines.clear();
    });
  }

  isHeld(key: string): boolean {
    return this.held.has(key);
  }

  async holding<T>(key: string, work: () => Promise<T>): Promise<T> {
    this.held.add(key);
    try {
      return await work();
    } finally {
      this.held.delete(key);
      this.poll(key);
    }
  }

  add(key: string, resume: Resume): void {
    const line = this.lines.get(key) ?? { waiting: new Set(), sinceMs: this.clock.monotonic() };
    line.waiting.add(resume);
    this.lines.set(key, line);
    this.poll(key);
  }

  resume(key: string, count: number): void {
    const line = this.lines.get(key);
    if (line === undefined) return;
    let left = count;
    for (const resume of line.waiting) {
      if (left === 0) return;
      line.waiting.delete(resume);
      if (resume()) left -= 1;
    }
  }

  /** Nothing tells this process when another one frees the key. */
  private poll(key: string): void {
    const line = this.lines.get(key);
    if (line === undefined || line.timer !== undefined || this.shutdown.aborted) return;
    line.timer = this.clock.after(Math.min(pauseAfter(this.clock.monotonic() - line.sinceMs), PAUSE_MAX_MS), () => {
      line.timer = undefined;
      if (line.waiting.size === 0) this.lines.delete(key);
      if (this.held.has(key)) return;
      this.resume(key, 1);
      this.poll(key);
    });
  }
}
