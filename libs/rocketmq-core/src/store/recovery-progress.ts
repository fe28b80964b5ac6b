import { forEachInSlices, type Clock, type Logger } from '../runtime/index.js';

const REPORT_PERIOD_MS = 5000;

/** Logs how far a long recovery has come, and lets the process respond to health checks meanwhile. A short recovery logs nothing. */
export class RecoveryProgress {
  private reportedMs: number;

  constructor(
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {
    this.reportedMs = clock.monotonic();
  }

  forEach<T>(step: string, items: Iterable<T>, visit: (item: T) => unknown): Promise<void> {
    const all = [...items];
    return forEachInSlices(this.clock, all.entries(), ([done, item]) => {
      this.note(step, done, all.length);
      return visit(item);
    });
  }

  note(step: string, done: number, total: number): void {
    const nowMs = this.clock.monotonic();
    if (nowMs - this.reportedMs < REPORT_PERIOD_MS) return;
    this.reportedMs = nowMs;
    this.logger.log('info', 'the store is still being opened', { step, done, total });
  }
}
