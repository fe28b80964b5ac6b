import type { Clock } from 'rocketmq-core/client';

const CHEAP_MS = 25;
/** A small table is mostly slow because the process is busy or the server is distant. Deleted rows behind an old snapshot can still make it costly. */
const CHEAP_IF_SMALL_MS = 500;
const REUSE_FACTOR = 50;
const REUSE_MAX_MS = 60_000;

/** Shares a reading among concurrent callers, and reuses a slow one, so that frequent health checks do not keep a database counting a large table. */
export class CostlyReading<T> {
  private reading: Promise<T> | undefined;
  private expiresMs = 0;
  private lastDurationMs = 0;

  constructor(
    private readonly clock: Clock,
    private readonly measure: () => Promise<T>,
    private readonly isLarge: (value: T) => boolean,
  ) {}

  read(): Promise<T> {
    if (this.reading === undefined || this.clock.monotonic() >= this.expiresMs) this.reading = this.renew();
    return this.reading;
  }

  private async renew(): Promise<T> {
    const { clock } = this;
    const beganMs = clock.monotonic();
    let durationMs = 0;
    let cheapMs = CHEAP_IF_SMALL_MS;
    this.expiresMs = Infinity;
    try {
      const value = await this.measure();
      // A test that waits for the outbox needs exact counts.
      if (clock.timeline === undefined) durationMs = clock.monotonic() - beganMs;
      if (this.isLarge(value)) cheapMs = CHEAP_MS;
      return value;
    } finally {
      // A single slow reading may merely have waited for a connection.
      const costMs = Math.min(durationMs, this.lastDurationMs);
      this.lastDurationMs = durationMs;
      this.expiresMs = costMs <= cheapMs ? -Infinity : clock.monotonic() + Math.min(REUSE_FACTOR * costMs, REUSE_MAX_MS);
    }
  }
}
