import type { Clock, Timer } from '../runtime/index.js';

/** Deadlines this close end together. Later ones get another timer, and so another look at the socket, even if they have passed by then. */
const SHARED_MS = 50;

/** One timer for many deadlines. It calls `ring` at the earliest requested one; `ring` then requests the next. */
export class DeadlineTimer {
  private timer: Timer | undefined;
  private dueMs = Infinity;

  constructor(
    private readonly clock: Clock,
    private readonly ring: (nowMs: number) => void,
  ) {}

  /** @param dueMs monotonic time; Infinity requests no call */
  noLaterThan(dueMs: number): void {
    if (dueMs >= this.dueMs) return;
    this.timer?.cancel();
    this.dueMs = dueMs;
    const timeOut = () => {
      this.dueMs = Infinity;
      this.ring(Math.min(this.clock.monotonic(), dueMs + SHARED_MS));
    };
    this.timer = this.clock.after(Math.ceil(dueMs - this.clock.monotonic()), timeOut, 'timeout');
  }

  cancel(): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.dueMs = Infinity;
  }
}
