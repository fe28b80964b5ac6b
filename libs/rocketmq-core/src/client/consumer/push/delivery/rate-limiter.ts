import type { Clock, Timer } from '../../../../runtime/index.js';
import type { RateLimit } from '../../../config/listener-shares.js';
import { Deque } from '../../../deque.js';

/** Timers fire late, so the schedule may catch up on this much time, and on at most a tenth of the window. */
const CATCH_UP_MS = 100;

/** Paces the messages of one listener. A schedule spaces them evenly, and a sliding window keeps batches and catching up within the limit. */
export class RateLimiter {
  /** When each message of the window leaves it. Times are monotonic. */
  private readonly window = new Deque<number>();
  /** The same for postponed messages, counted from when their work began. */
  private readonly lateWindow = new Deque<number>();
  private postponedCount = 0;
  private readonly intervalMs: number;
  private nextMs: number;
  private timer: Timer | undefined;

  /** @param reopened called when messages may pass again, after `allowance` has returned 0 */
  constructor(
    readonly limit: RateLimit,
    private readonly clock: Clock,
    private readonly reopened: () => void,
  ) {
    this.intervalMs = limit.perMs / limit.messages;
    this.nextMs = clock.monotonic();
  }

  /** The most messages in a call that begins now. */
  allowance(): number {
    const { window, clock } = this;
    const nowMs = clock.monotonic();
    while ((window.first ?? Infinity) <= nowMs) window.removeFirst();
    const room = this.limit.messages - window.length;
    const openMs = Math.max(this.nextMs, room > 0 ? 0 : (window.first ?? 0), this.lateOpenMs(nowMs));
    if (openMs <= nowMs) return room;
    this.timer ??= clock.after(Math.ceil(openMs - nowMs), () => {
      this.timer = undefined;
      this.reopened();
    });
    return 0;
  }

  /** About how many messages can pass within the next `ms`, in calls of `batchSize`. */
  expectedWithin(ms: number, batchSize: number): number {
    return Math.min(this.allowance(), batchSize) + Math.floor(ms / this.intervalMs);
  }

  take(count: number, nowMs: number): void {
    const { perMs } = this.limit;
    for (let taken = 0; taken < count; taken += 1) this.window.push(nowMs + perMs);
    this.nextMs = Math.max(this.nextMs, nowMs - Math.min(CATCH_UP_MS, perMs / 10)) + count * this.intervalMs;
  }

  /** Keeps counting a taken message until one window after the first call of the returned function. */
  postpone(): () => void {
    let hasBegun = false;
    this.postponedCount += 1;
    return () => {
      if (hasBegun) return;
      hasBegun = true;
      this.postponedCount -= 1;
      this.lateWindow.push(this.clock.monotonic() + this.limit.perMs);
    };
  }

  stop(): void {
    this.timer?.cancel();
  }

  /** The earliest time at which the postponed messages can leave room for another one. */
  private lateOpenMs(nowMs: number): number {
    const { lateWindow, limit } = this;
    while ((lateWindow.first ?? Infinity) <= nowMs) lateWindow.removeFirst();
    return this.postponedCount + lateWindow.length < limit.messages ? nowMs : (lateWindow.first ?? nowMs + limit.perMs);
  }
}
