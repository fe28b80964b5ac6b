import type { Clock } from './clock.js';

/** Allows an action, such as a warning, once in a period for each key. */
export class Cooldown {
  /** Ordered by time. */
  private readonly endsMs = new Map<string, number>();

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly periodMs: number,
  ) {}

  isActive(key = ''): boolean {
    const nowMs = this.clock.monotonic();
    for (const [oldest, endMs] of this.endsMs) {
      if (endMs > nowMs) break;
      this.endsMs.delete(oldest);
    }
    return this.endsMs.has(key);
  }

  /** @returns whether the action is allowed, in which case the period of its key begins */
  tryStart(key = ''): boolean {
    if (this.isActive(key)) return false;
    this.endsMs.set(key, this.clock.monotonic() + this.periodMs);
    return true;
  }

  /** Ends the period of a key early. @internal */
  end(key = ''): void {
    this.endsMs.delete(key);
  }
}
