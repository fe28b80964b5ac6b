import { OperationFailed } from '../base/index.js';
import { detached, detaching } from './detached.js';

export interface Timer {
  /** Idempotent; the callback does not run afterwards. */
  cancel(): void;
}

/** The port to time. Wall-clock time is for stored and displayed times, monotonic time for deadlines and durations. */
export interface Clock {
  /** Milliseconds since the epoch; may jump. */
  now(): number;
  /** Milliseconds from an arbitrary start; never goes back. */
  monotonic(): number;
  /** Runs `callback` once after `delayMs` (monotonic). */
  after(delayMs: number, callback: () => void): Timer;
  /** Runs `callback` after the I/O events of the current turn of the event loop. */
  nextTurn(callback: () => void): void;
}

// setTimeout fires at once for a delay above 2^31-1 ms.
const LONGEST_TIMER_MS = 0x7fffffff;

/** Callbacks run outside of the caller's AsyncLocalStorages: one timer often serves many calls. */
export class SystemClock implements Clock {
  private readonly setImmediate = detaching((callback: () => void) => setImmediate(callback));

  now(): number {
    return Date.now();
  }
  monotonic(): number {
    return performance.now();
  }
  after(delayMs: number, callback: () => void): Timer {
    const handle = detached(() => setTimeout(callback, Math.min(Math.max(delayMs, 0), LONGEST_TIMER_MS)));
    return { cancel: () => clearTimeout(handle) };
  }
  nextTurn(callback: () => void): void {
    this.setImmediate(callback);
  }
}

/** Shares one timeout among several steps. @returns a function that tells the rest of `timeoutMs` since this call, at least 0 */
export function countdown(clock: Clock, timeoutMs: number): () => number {
  const endMs = clock.monotonic() + timeoutMs;
  return () => Math.max(0, endMs - clock.monotonic());
}

/**
 * Resolves after `delayMs`.
 * @throws OperationFailed with reason `aborted` when `signal` fires first
 */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(new OperationFailed('aborted', 'aborted', { cause: signal.reason }));
      return;
    }
    const onAbort = () => {
      timer.cancel();
      reject(new OperationFailed('aborted', 'aborted', { cause: signal?.reason }));
    };
    const timer = clock.after(delayMs, () => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    });
    signal?.addEventListener('abort', onAbort, { once: true });
  });
}

/** Waits for `work`, but at most `timeoutMs`. The work itself continues. */
export async function waitAtMost(clock: Clock, timeoutMs: number, work: Promise<unknown>): Promise<void> {
  const done = new AbortController();
  const late = sleep(clock, timeoutMs, done.signal).catch(() => undefined);
  try {
    await Promise.race([work, late]);
  } finally {
    done.abort();
  }
}
