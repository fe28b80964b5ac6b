import type { Clock } from '../../runtime/index.js';

/** A read that takes longer has probably waited for the disk. */
const MISS_MS = 0.2;
/** The pause after such a read, as a multiple of its duration. At 100, the waits would reach the 99th percentile of the sends. */
const PAUSE_FACTOR = 300;

/**
 * Tries the small reads of a query on the main thread, where they cost a fraction of a trip to the background if the page cache has their data. Node
 * cannot ask whether it does, so a slow read sends the following ones to the background. The disk thus takes at most 1/300 of the thread's time.
 */
export class CachedReads {
  private pausedUntilMs = -Infinity;

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  /** @returns undefined if the caller has to read in the background, which also reports any error */
  attempt<T>(read: () => T): T | undefined {
    const beganMs = this.clock.monotonic();
    if (beganMs < this.pausedUntilMs) return undefined;
    try {
      return read();
    } catch {
      return undefined;
    } finally {
      const durationMs = this.clock.monotonic() - beganMs;
      if (durationMs > MISS_MS) this.pausedUntilMs = beganMs + PAUSE_FACTOR * durationMs;
    }
  }
}
