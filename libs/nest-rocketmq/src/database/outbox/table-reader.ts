import { BATCH_BYTES } from './outbox-store.js';
import type { OutboxEntry, ScanPage, ScanRange } from './relay-store.js';

/** The size of a page while most rows are skipped. */
const WIDE_PAGE = 4000;
/** Limits the memory of a reader. Beyond this many blocked keys, all further rows with a key wait. */
const KEYS_MAX = 500_000;
/** Limits the size of a page. Beyond this many skipped rows at unsettled positions, all further rows with a key wait for a later pass. */
const OVERLAP_MAX = 100_000;
/** Allows for the clock of another process that parks a row. */
const PARKED_OVERLAP_MS = 5000;

/** Decides whether a row joins the batch. @param isFirst false if the batch has an earlier row with its key, whose send may still fail */
export type Accepts = (entry: OutboxEntry, isFirst: boolean) => boolean;

interface Pass {
  after: number;
  /** The highest position when the first page was read. The pass ends there. */
  last: number | undefined;
  readonly settled: number;
  /** The pass cannot have missed a row up to this position. */
  certain: number;
  /** The settled position when the current page was requested. */
  settledNow: number;
  /** The number of skipped rows above `certain`, which the next page reads again. */
  overlap: number;
  readonly beganAt: number;
  /** The position of the first skipped row of each key. */
  readonly blocked: Map<string, number>;
  /** The first position whose key found no room in `blocked`. */
  overflow: number;
}

/**
 * Reads the table in passes, each from the floor to the end, and offers a row only if no earlier row with its key remains. Three rules ensure this:
 *
 * - A row that stays in the table blocks its key for the rest of the pass, and for good once the floor has passed it.
 * - A transaction may commit between two pages, with rows on both. Each page therefore reads the unsettled positions of the earlier pages again.
 * - The floor rises only to a position that was settled before the pass began, which means that no transaction could still commit a row up to it.
 */
export class TableReader {
  floor = 0;
  /** The time that the reads of the current or last pass have taken, and the number of rows that it has skipped. */
  cost = { ms: 0, skipped: 0 };
  private parkedSinceMs = 0;
  private readonly blockedBelowFloor = new Set<string>();
  private pass: Pass | undefined;
  private isSkipping = false;

  constructor(private readonly batchSize: number) {}

  get isInPass(): boolean {
    return this.pass !== undefined;
  }

  /** Begins a pass if none is in progress. */
  nextRange(settled: number, nowMs: number): ScanRange {
    if (this.pass === undefined) this.cost = { ms: 0, skipped: 0 };
    const { floor, parkedSinceMs, isSkipping, batchSize } = this;
    const unread = { after: -Infinity, last: undefined, certain: floor, overlap: 0, overflow: Infinity };
    this.pass ??= { ...unread, settled, settledNow: settled, beganAt: nowMs, blocked: new Map() };
    const { pass } = this;
    pass.settledNow = settled;
    if (pass.overlap > OVERLAP_MAX) pass.overflow = Math.min(pass.overflow, pass.certain);
    const after = pass.after < pass.overflow ? Math.min(pass.after, pass.certain) : pass.after;
    const overlap = after < pass.after ? pass.overlap : 0;
    // The pages double while rows are skipped, so that reading them again takes linear time.
    return {
      after,
      floor,
      parkedSinceMs,
      limit: overlap + batchSize + (isSkipping ? Math.max(WIDE_PAGE, overlap) : 0),
      willLoad: !isSkipping,
    };
  }

  /** Selects a batch from the page. The caller must `skip` those of its rows that stay in the table, and call `endPass` after the last page. */
  select(range: ScanRange, page: ScanPage, accepts: Accepts) {
    const { pass, cost, batchSize } = this;
    if (pass === undefined) throw new Error('no pass is in progress');
    pass.last ??= page.last;
    const { last } = pass;
    const taken: OutboxEntry[] = [];
    const skippedBefore = cost.skipped;
    const entries = page.entries.filter(({ position }) => position <= last);
    const keys = new Set<string | undefined>();
    let bytes = 0;
    for (const entry of this.afterOverlap(pass, range, entries)) {
      if (taken.length >= batchSize || bytes >= BATCH_BYTES) break;
      pass.after = entry.position;
      if (entry.isForeign || this.isBlocked(pass, entry) || !accepts(entry, !keys.has(entry.orderingKey))) this.skip(entry);
      else {
        taken.push(entry);
        if (entry.orderingKey !== undefined) keys.add(entry.orderingKey);
        bytes += entry.size;
      }
    }
    this.isSkipping = cost.skipped - skippedBefore > batchSize / 2;
    const isLast = entries.length < range.limit && entries.every(({ position }) => position <= pass.after);
    return { taken, isLast, hasNewer: entries.length < page.entries.length };
  }

  skip(entry: OutboxEntry): void {
    this.cost.skipped += 1;
    if (this.pass !== undefined) this.block(this.pass, entry);
  }

  /** Blocks the keys of the rows that remain at the positions of earlier pages. @returns the other rows */
  private afterOverlap(pass: Pass, range: ScanRange, entries: readonly OutboxEntry[]): readonly OutboxEntry[] {
    if (range.after > pass.certain) return entries;
    const earlier = entries.filter(({ position }) => position <= pass.after);
    if (earlier.length < range.limit) pass.certain = Math.max(pass.certain, pass.settledNow);
    pass.overlap = 0;
    for (const entry of earlier) this.block(pass, entry);
    return entries.slice(earlier.length);
  }

  private block(pass: Pass, { orderingKey: key, position }: OutboxEntry): void {
    const { blockedBelowFloor } = this;
    if (position > pass.certain) pass.overlap += 1;
    if (key === undefined || blockedBelowFloor.has(key)) return;
    const first = pass.blocked.get(key);
    if (first === undefined && pass.blocked.size + blockedBelowFloor.size >= KEYS_MAX) pass.overflow = Math.min(pass.overflow, position);
    else pass.blocked.set(key, Math.min(first ?? Infinity, position));
  }

  /** Whether a row with a key has appeared below the floor. */
  hasMissed({ orderingKey: key, position }: OutboxEntry): boolean {
    return key !== undefined && position <= this.floor && !this.blockedBelowFloor.has(key);
  }

  /** Makes the current pass continue at a position that it has already read. */
  rewind(position: number): void {
    const { pass } = this;
    if (pass === undefined || position > pass.after) return;
    pass.after = position - 1;
    if (pass.overflow >= position) pass.overflow = Infinity;
    for (const [key, first] of pass.blocked) if (first >= position) pass.blocked.delete(key);
  }

  endPass(floorMax: number): void {
    const { pass } = this;
    if (pass === undefined) return;
    this.pass = undefined;
    this.floor = Math.max(this.floor, Math.min(pass.settled, floorMax, pass.overflow - 1));
    if (this.floor > 0) this.parkedSinceMs = pass.beganAt - PARKED_OVERLAP_MS;
    for (const [key, first] of pass.blocked) if (first <= this.floor) this.blockedBelowFloor.add(key);
  }

  private isBlocked(pass: Pass, { orderingKey: key, position }: OutboxEntry): boolean {
    return key !== undefined && (position > pass.overflow || pass.blocked.has(key) || this.blockedBelowFloor.has(key));
  }
}
