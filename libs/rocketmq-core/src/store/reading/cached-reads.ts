import { waitCount, type Clock } from '../../runtime/index.js';

/** A read that takes longer has waited for the disk, or for a processor. */
const MISS_MS = 0.2;
/** The pause after such a read, as a multiple of its duration. At 100, the waits would reach the 99th percentile of the sends. */
const PAUSE_FACTOR = 300;

/**
 * Tries the small reads of a query on the main thread, where they cost a fraction of a trip to the background if the page cache has their data. Node
 * cannot ask whether it does, so a slow read that may have waited for the disk sends the following ones to the background. Such reads thus take at most
 * 1/300 of the thread's time.
 */
export class CachedReads {
  private pausedUntilMs = -Infinity;

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly countWaits: () => number | undefined = waitCount,
  ) {}

  /** @returns undefined if the caller has to read in the background, which also reports any error */
  attempt<T>(read: () => T): T | undefined {
    const beganMs = this.clock.monotonic();
    if (beganMs < this.pausedUntilMs) return undefined;
    const waitsBefore = this.countWaits();
    try {
      return read();
    } catch {
      return undefined;
    } finally {
      const durationMs = this.clock.monotonic() - beganMs;
      if (durationMs > MISS_MS && this.mayHaveWaited(waitsBefore)) this.pausedUntilMs = beganMs + PAUSE_FACTOR * durationMs;
    }
  }

  /** A busy machine preempts a read several times a second, which would keep most reads in the background. */
  private mayHaveWaited(waitsBefore: number | undefined): boolean {
    return waitsBefore === undefined || this.countWaits() !== waitsBefore;
  }
}
