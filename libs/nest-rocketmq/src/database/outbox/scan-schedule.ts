import type { Clock } from 'rocketmq-core/client';
import type { OutboxEntry, RelayRows } from './relay-store.js';
import { SettledPosition } from './settled-position.js';
import { TableReader, type Accepts } from './table-reader.js';

/** A table that can be read in this time is always read from its beginning. */
const CHEAP_MS = 5;
/** The pause after a sweep as a multiple of its duration: if no retry is due, and if one is. */
const PAUSE_FACTOR = 100;
const RETRY_PAUSE_FACTOR = 10;
const PAUSE_MIN_MS = 1000;
const PAUSE_MAX_MS = 60_000;

export interface Selection {
  readonly taken: readonly OutboxEntry[];
  /** @param left the taken rows that stay in the table @returns whether there is more to read */
  end(left: readonly OutboxEntry[]): boolean;
}

/**
 * Decides where each batch reads. The front reader follows the new rows, and leaves waiting and deleted rows below its floor. Now and then a second
 * reader sweeps the table from its beginning. The two take turns, and the sweep becomes the front reader when it reaches the end.
 */
export class ScanSchedule {
  readonly settled: SettledPosition;
  private front: TableReader;
  private sweep: TableReader | undefined;
  private isSweepsTurn = false;
  private lastSweep = { endedMs: 0, ms: 0, isCheap: true };
  /** The lowest position that becomes due in each second. */
  private readonly retries = new Map<number, number>();
  private isRetryDue = false;
  private revisitFrom = Infinity;
  private epoch: string | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly batchSize: number,
  ) {
    this.settled = new SettledPosition(clock);
    this.front = new TableReader(batchSize);
  }

  /** Whether the last batch has not reached the end of the table. */
  get hasBacklog(): boolean {
    return this.front.isInPass || this.sweep !== undefined;
  }

  /** Reports that skipped rows from this position on can now be sent. */
  revisit(position: number): void {
    this.revisitFrom = Math.min(this.revisitFrom, position);
  }

  /** Reports that a skipped row will become due. */
  retryIn(delayMs: number, position: number): void {
    const second = Math.ceil((this.clock.monotonic() + delayMs) / 1000);
    this.retries.set(second, Math.min(this.retries.get(second) ?? Infinity, position));
  }

  async select(rows: RelayRows, accepts: Accepts): Promise<Selection> {
    const { clock, settled } = this;
    const reader = this.nextReader();
    const range = reader.nextRange(settled.value, clock.now());
    const beganMs = clock.monotonic();
    const page = await rows.scan(range);
    reader.cost.ms += clock.monotonic() - beganMs;
    if (this.isNewEpoch(page.epoch)) {
      this.front = new TableReader(this.batchSize);
      this.sweep = undefined;
      settled.forget();
      return { taken: [], end: () => true };
    }
    const { taken, isLast, hasNewer } = reader.select(range, page, accepts);
    // TRUNCATE makes MySQL assign the positions again.
    if (taken.some((entry) => this.front.hasMissed(entry))) settled.forget();
    if (!this.lastSweep.isCheap || !this.isCheap(reader)) settled.note(page.last);
    const end = (left: readonly OutboxEntry[]) => {
      for (const entry of left) reader.skip(entry);
      if (isLast) this.endPass(reader);
      return !isLast || this.sweep !== undefined || this.revisitFrom < Infinity || hasNewer;
    };
    return { taken, end };
  }

  private isNewEpoch(epoch = this.epoch): boolean {
    const previous = this.epoch ?? epoch;
    this.epoch = epoch;
    return previous !== epoch;
  }

  /** The clock of a test jumps, and so cannot measure a read. */
  private isCheap({ cost }: TableReader): boolean {
    return this.clock.timeline !== undefined || (cost.ms <= CHEAP_MS && cost.skipped <= this.batchSize);
  }

  private nextReader(): TableReader {
    const { front, revisitFrom } = this;
    this.revisitFrom = Infinity;
    this.sweep?.rewind(revisitFrom);
    const isBehind = front.isInPass ? revisitFrom < Infinity : front.floor > 0 && revisitFrom <= front.floor;
    if (this.sweep === undefined && (isBehind || this.isSweepDue())) {
      this.sweep = new TableReader(this.batchSize);
      this.isRetryDue = false;
    }
    this.isSweepsTurn = this.sweep !== undefined && !this.isSweepsTurn;
    return (this.isSweepsTurn ? this.sweep : undefined) ?? front;
  }

  private isSweepDue(): boolean {
    const { endedMs, ms } = this.lastSweep;
    const { floor } = this.front;
    const nowMs = this.clock.monotonic();
    for (const [second, position] of this.retries) {
      if (second * 1000 > nowMs) continue;
      this.retries.delete(second);
      if (position <= floor) this.isRetryDue = true;
    }
    const regularMs = this.isRetryDue ? 0 : Math.min(Math.max(PAUSE_FACTOR * ms, PAUSE_MIN_MS), PAUSE_MAX_MS);
    return floor > 0 && nowMs >= endedMs + Math.max(regularMs, RETRY_PAUSE_FACTOR * ms);
  }

  private endPass(reader: TableReader): void {
    if (reader.floor === 0) {
      this.lastSweep = { endedMs: this.clock.monotonic(), ms: reader.cost.ms, isCheap: this.isCheap(reader) };
      if (this.lastSweep.isCheap) this.settled.forget();
    }
    reader.endPass(this.settled.value);
    if (reader === this.sweep) {
      this.front = reader;
      this.sweep = undefined;
    }
  }
}
