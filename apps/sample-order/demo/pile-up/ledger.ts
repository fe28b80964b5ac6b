import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 10;

/** Numbers the messages, and records which of them a consumer has handled. */
export class Ledger {
  private readonly open = new Set<number>();
  sent = 0;
  duplicates = 0;

  constructor(
    private readonly signal: AbortSignal,
    private readonly stallMs = 60_000,
  ) {}

  /** Messages that were sent and not handled. */
  get waiting(): number {
    return this.open.size;
  }

  nextNumber(): number {
    this.open.add(this.sent);
    return this.sent++;
  }

  record(number: number): void {
    if (!this.open.delete(number)) this.duplicates += 1;
  }

  /** @throws Error when the signal fires, or when no message is handled for `stallMs`, which is how a lost message shows */
  async until(isReached: () => boolean | Promise<boolean>): Promise<void> {
    let progress = { waiting: this.waiting, atMs: performance.now() };
    while (!(await isReached())) {
      if (this.waiting !== progress.waiting) progress = { waiting: this.waiting, atMs: performance.now() };
      else if (performance.now() - progress.atMs > this.stallMs)
        throw new Error(`no progress for ${this.stallMs / 1000} s: ${this.waiting} of ${this.sent} messages were not handled`);
      await sleep(POLL_MS, undefined, { signal: this.signal });
    }
  }
}
