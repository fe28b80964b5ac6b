import type { Clock } from '../runtime/index.js';

const SECOND_MS = 1000;

/** Counts the bytes of a connection in whole seconds. As Java: FlowMonitor. */
export class TransferRate {
  private startMs: number;
  private current = 0;
  private previous = 0;

  constructor(private readonly clock: Clock) {
    this.startMs = clock.monotonic();
  }

  add(size: number): void {
    this.roll();
    this.current += size;
  }

  get inThisSecond(): number {
    this.roll();
    return this.current;
  }

  get inLastSecond(): number {
    this.roll();
    return this.previous;
  }

  get untilNextSecondMs(): number {
    return this.startMs + SECOND_MS - this.clock.monotonic();
  }

  private roll(): void {
    const seconds = Math.floor((this.clock.monotonic() - this.startMs) / SECOND_MS);
    if (seconds === 0) return;
    this.previous = seconds === 1 ? this.current : 0;
    this.current = 0;
    this.startMs += seconds * SECOND_MS;
  }
}
