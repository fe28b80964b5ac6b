import { floorOf, REVIVE_GROUP, type PopTableContent, type PopTableEntry } from '../../../protocol/index.js';
import type { MessageStore } from '../../../store/index.js';
import type { OffsetSnapshot, OffsetTable } from '../../offsets/offset-table.js';
import { keyOf, positionKey } from '../../offsets/queue-position.js';
import { PendingSnapshot } from './pending-snapshot.js';

/** Whether `later` can have grown out of `earlier`. After a reset or a deletion it has not. */
const isContinuation = (earlier: PopTableEntry, later: PopTableEntry): boolean =>
  floorOf(earlier) <= floorOf(later) && earlier.cursor <= later.cursor;

/**
 * Whether the table may be that of an Apache master at which groups pop. It commits an offset when it hands messages out, so the offset must not
 * reach a slave before their checkpoint does. The table does not show which groups pop.
 */
export const hasCheckpoints = ({ pop, offsets }: OffsetSnapshot): boolean =>
  pop === undefined && [...offsets.keys()].some((key) => key.endsWith(keyOf('', REVIVE_GROUP)));

/** @returns the newest offsets, each no higher than in one of the safe tables, and 0 when they lack it */
export function limitedTo(newest: OffsetSnapshot, safe: readonly OffsetSnapshot[]): OffsetSnapshot {
  const limitOf = (key: string, queueId: number) => Math.max(...safe.map(({ offsets }) => offsets.get(key)?.get(queueId) ?? 0));
  const offsets = new Map<string, Map<number, number>>();
  for (const [key, queues] of newest.offsets)
    offsets.set(key, new Map(Array.from(queues, ([queueId, offset]) => [queueId, Math.min(offset, limitOf(key, queueId))])));
  return { ...newest, offsets };
}

/**
 * Decides which rows of groups that pop a slave may take from its master.
 *
 * Invariant: a row applies only once the log has the retries and dead letters that it has passed. Otherwise a promoted slave would have the
 * failed message neither in its queue nor in the retry topic.
 */
export class PopRowCopy {
  private readonly waiting = new PendingSnapshot<readonly PopTableEntry[]>();
  private areOwnRowsOutdated = false;

  constructor(
    private readonly store: Pick<MessageStore, 'maxPhysicalOffset' | 'isReopening'>,
    private readonly offsets: OffsetTable,
  ) {}

  /** An administrator has changed offsets, or the log has changed: no row from before may stand in for a newer one. */
  outdate(): void {
    this.waiting.invalidate();
    this.areOwnRowsOutdated = true;
  }

  /** @returns the offsets of the master, with earlier rows or offsets in place of the rows that are ahead of the log */
  applicable(ofMaster: OffsetSnapshot): OffsetSnapshot {
    const { pop } = ofMaster;
    if (pop === undefined || this.logEnd >= pop.logEnd) {
      this.waiting.invalidate();
      this.areOwnRowsOutdated = false;
      return ofMaster;
    }
    const earlier = new Map(this.takeEarlierRows(pop).map((entry) => [positionKey(entry), entry]));
    const offsets = new Map([...ofMaster.offsets].map(([key, queues]) => [key, new Map(queues)]));
    const entries: PopTableEntry[] = [];
    for (const newest of pop.entries) {
      const known = earlier.get(positionKey(newest));
      const row = known !== undefined && isContinuation(known, newest) ? known : undefined;
      if (row !== undefined) entries.push(row);
      // 0 for a new row, because a group without an offset may start at the end of the queue.
      const floor = row === undefined ? Math.min(Math.max(0, this.offsets.query(newest)), floorOf(newest)) : floorOf(row);
      offsets.get(keyOf(newest.topic, newest.group))?.set(newest.queueId, floor);
    }
    return { ...ofMaster, offsets, pop: { ...pop, entries } };
  }

  private takeEarlierRows(newest: PopTableContent): readonly PopTableEntry[] {
    const rows = this.waiting.takeIfReached(this.logEnd) ?? (this.areOwnRowsOutdated ? [] : this.offsets.popRows.entries());
    this.waiting.offer(newest.entries, newest.logEnd);
    this.areOwnRowsOutdated = false;
    return rows;
  }

  private get logEnd(): number {
    return this.store.isReopening ? -1 : this.store.maxPhysicalOffset;
  }
}
