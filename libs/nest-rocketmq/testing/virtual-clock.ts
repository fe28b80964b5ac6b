import type { RocketMQConnectionOptions } from '../src/index.js';

/** The type of clock that clients and the broker accept. */
type Clock = NonNullable<NonNullable<RocketMQConnectionOptions['client']>['clock']>;
type Timer = ReturnType<Clock['after']>;

interface Waiting {
  readonly dueMs: number;
  readonly fire: () => void;
  readonly handle: NodeJS.Timeout;
}

// Shorter than the time that a broker holds a pull, and than every timeout of a connection under test.
const STEP_MIN_MS = 1000;
const STEP_MAX_MS = 10_000;
const STEPS = 200;
/** Real time between two steps, in which requests of due timers get their answers. */
const SETTLE_MS = 2;
/** Turns of the event loop that a connection, a request and its answer take. On a busy machine `SETTLE_MS` passes in one turn. */
const SETTLE_TURNS = 8;
const LONGEST_TIMER_MS = 0x7fffffff;

/** A clock that runs in real time and can be moved forward, so that hours of delays and retries pass in a moment. */
export class VirtualClock implements Clock {
  private readonly waiting = new Set<Waiting>();
  private skippedMs = 0;

  now(): number {
    return Date.now() + this.skippedMs;
  }

  monotonic(): number {
    return performance.now() + this.skippedMs;
  }

  after(delayMs: number, callback: () => void): Timer {
    const fire = () => {
      clearTimeout(entry.handle);
      if (this.waiting.delete(entry)) callback();
    };
    const dueMs = this.monotonic() + Math.max(0, delayMs);
    const entry: Waiting = { dueMs, fire, handle: setTimeout(fire, Math.min(Math.max(0, delayMs), LONGEST_TIMER_MS)) };
    this.waiting.add(entry);
    return {
      cancel: () => {
        clearTimeout(entry.handle);
        this.waiting.delete(entry);
      },
    };
  }

  nextTurn(callback: () => void): void {
    setImmediate(callback);
  }

  /** Cancels all timers, when nothing is left that could run them. */
  end(): void {
    for (const { handle } of this.waiting) clearTimeout(handle);
    this.waiting.clear();
  }

  /**
   * Moves time forward in steps of 1 to 10 s. After each step all due timers run once, in the order of their times, and their requests get a moment
   * of real time for the answers.
   * @param settled resolves when the servers have finished what takes real time, so that a slow disk causes no timeout on this clock
   */
  async advance(ms: number, settled: () => Promise<void> = () => Promise.resolve()): Promise<void> {
    const stepMs = Math.min(STEP_MAX_MS, Math.max(STEP_MIN_MS, ms / STEPS));
    for (let leftMs = ms; leftMs > 0; leftMs -= stepMs) {
      this.skippedMs += Math.min(stepMs, leftMs);
      const nowMs = this.monotonic();
      const due = [...this.waiting].filter(({ dueMs }) => dueMs <= nowMs).sort((a, b) => a.dueMs - b.dueMs);
      for (const { fire } of due) fire();
      await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
      await settled();
      for (let turn = 0; turn < SETTLE_TURNS; turn += 1) await new Promise(setImmediate);
    }
  }
}
