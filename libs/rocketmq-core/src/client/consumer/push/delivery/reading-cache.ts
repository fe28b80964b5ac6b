import type { Clock } from '../../../../runtime/index.js';

/** Reuses what a broker has reported for a short time. Concurrent callers share one request. */
export class ReadingCache<T> {
  private readonly readings = new Map<string, { expiresMs: number; readonly value: Promise<T | undefined> }>();

  constructor(
    private readonly clock: Clock,
    private readonly lifetimeMs: number,
  ) {}

  /** If `read` fails, the previous reading stays in use, because the broker may only be busy for a moment. */
  async get(key: string, read: () => Promise<T | undefined>): Promise<T | undefined> {
    let reading = this.readings.get(key);
    if (reading === undefined || this.clock.monotonic() > reading.expiresMs) {
      const earlier = reading?.value;
      reading = { expiresMs: Infinity, value: read().catch(() => earlier) };
      this.readings.set(key, reading);
    }
    const value = await reading.value;
    // The time counts from the response, or a slow broker would be asked for every message.
    reading.expiresMs = Math.min(reading.expiresMs, this.clock.monotonic() + this.lifetimeMs);
    return value;
  }
}
