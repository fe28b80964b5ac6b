import { PAGE_SIZE, Words } from '../../base/index.js';
import { INDEX_SLOT_SIZE, slotPosition } from './index-layout.js';

const RUN_PAGES = 64;
/**
 * A run continues across this many unchanged pages. Each write takes a turn of the event loop, and turns are long under load: with a write
 * for each scattered page, the checkpoint would fall seconds behind, and recovery would have to read all that.
 */
const GAP_PAGES_MAX = 16;

/**
 * In-memory slots of the index file that is written to. Keys are spread over all slots, and a read and a write of the file for each key
 * would cost more than the message. A flush writes the changed pages.
 */
export class SlotTable {
  private readonly dirty: Uint8Array;
  private readonly view: DataView;

  /** @param bytes the slots as in the file */
  constructor(private readonly bytes: Buffer) {
    this.view = new Words(bytes).view;
    this.dirty = new Uint8Array(Math.ceil(bytes.length / PAGE_SIZE));
  }

  get(slot: number): number {
    return this.view.getInt32(slot * INDEX_SLOT_SIZE);
  }

  set(slot: number, entry: number): void {
    const at = slot * INDEX_SLOT_SIZE;
    this.view.setInt32(at, entry);
    this.dirty[(at / PAGE_SIZE) | 0] = 1;
  }

  /** @returns the slots that point to entry `end` or later or are invalid, and the number of used slots */
  slotsPointingPast(end: number): { readonly ahead: Set<number>; readonly usedCount: number } {
    const ahead = new Set<number>();
    let usedCount = 0;
    for (let at = 0; at < this.bytes.length; at += INDEX_SLOT_SIZE) {
      const entry = this.view.getInt32(at);
      if (entry !== 0) usedCount += 1;
      if (entry >= end || entry < 0) ahead.add(at / INDEX_SLOT_SIZE);
    }
    return { ahead, usedCount };
  }

  /** Empties all slots before they are rebuilt. */
  clear(): void {
    this.bytes.fill(0);
    this.dirty.fill(1);
  }

  /** Yields the changed pages in runs. Each run counts as written when it is yielded, and its bytes are valid until the next one. */
  *takeDirty(): Generator<{ readonly position: number; readonly bytes: Buffer }> {
    const run = Buffer.allocUnsafeSlow(Math.min(this.bytes.length, RUN_PAGES * PAGE_SIZE));
    for (let page = this.dirty.indexOf(1); page >= 0; page = this.dirty.indexOf(1, page)) {
      const end = this.endOfRun(page);
      this.dirty.fill(0, page, end);
      // Copied, because slots can change while the run is being written.
      const size = this.bytes.copy(run, 0, page * PAGE_SIZE, end * PAGE_SIZE);
      yield { position: slotPosition(0) + page * PAGE_SIZE, bytes: run.subarray(0, size) };
      page = end;
    }
  }

  private endOfRun(first: number): number {
    const limit = Math.min(first + RUN_PAGES, this.dirty.length);
    let end = first + 1;
    for (let page = end; page < limit && page - end <= GAP_PAGES_MAX; page++) if (this.dirty[page] === 1) end = page + 1;
    return end;
  }

  /** Marks a run as changed again after a failed write. */
  markDirty(position: number, size: number): void {
    const page = (position - slotPosition(0)) / PAGE_SIZE;
    this.dirty.fill(1, page, page + Math.ceil(size / PAGE_SIZE));
  }
}
