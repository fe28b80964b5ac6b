import type { PopTableEntry, SavedRow } from '../../protocol/index.js';
import { PopQueueState } from './pop-queue-state.js';
import { keyOf, type QueuePosition } from './queue-position.js';

/** The part of a master that serves POP. Without one, as on a slave, no lease expires. */
export interface RowWatcher {
  restored(row: PopQueueState): void;
  dropped(row: PopQueueState): void;
}

function isSaved(row: PopQueueState, { cursor, attemptId, leases }: SavedRow): boolean {
  const open = leases.filter(({ isAcknowledged }) => isAcknowledged !== true);
  if (row.cursor !== cursor || row.attemptId !== attemptId || row.size !== open.length) return false;
  return [...row.leases()].every(({ queueOffset, sinceMs, untilMs, count, isSuspended }, at) => {
    const saved = open[at];
    const hasSameTimes = sinceMs === saved?.sinceMs && untilMs === saved.untilMs;
    return hasSameTimes && queueOffset === saved.queueOffset && count === saved.count && isSuspended === saved.isSuspended;
  });
}

/** The rows of all groups that pop. It belongs to the offset table, in which the floor of each row is the offset of its queue at all times. */
export class PopTable {
  watcher: RowWatcher | undefined;
  /** `topic@group` -> queue id -> row. */
  private readonly rows = new Map<string, Map<number, PopQueueState>>();
  private leases = 0;

  /** @param onChange called after each change of a row */
  constructor(
    private readonly now: () => number,
    private readonly onChange: (row: PopQueueState) => void,
  ) {}

  /** Of all rows together. */
  get leaseCount(): number {
    return this.leases;
  }

  find({ group, topic, queueId }: QueuePosition): PopQueueState | undefined {
    return this.ofTopic(group, topic)?.get(queueId);
  }

  ofTopic(group: string, topic: string): ReadonlyMap<number, PopQueueState> | undefined {
    return this.rows.size === 0 ? undefined : this.rows.get(keyOf(topic, group));
  }

  *all(): Generator<PopQueueState> {
    for (const queues of this.rows.values()) yield* queues.values();
  }

  /** Replaces the row of a queue, and so commits the floor of the new one. */
  put(position: QueuePosition, saved: SavedRow): PopQueueState {
    this.drop(position);
    const row = new PopQueueState(position, saved.cursor, this.changed);
    this.rows.set(row.key, (this.rows.get(row.key) ?? new Map<number, PopQueueState>()).set(position.queueId, row));
    row.restore(saved, this.now());
    this.watcher?.restored(row);
    return row;
  }

  /** A copy of all rows. */
  entries(): PopTableEntry[] {
    return Array.from(this.all(), (row) => {
      // Spelled out, because spreading is several times slower, and each save copies every row.
      const { topic, group, queueId } = row.position;
      const { cursor, leases, attemptId, copies } = row.saved();
      return { topic, group, queueId, cursor, leases, attemptId, copies };
    });
  }

  /** Takes the rows of the chosen groups from another table. @returns whether a row has changed */
  replace(entries: readonly PopTableEntry[], isChosen: (group: string) => boolean): boolean {
    const obsolete = new Set([...this.all()].filter(({ position }) => isChosen(position.group)));
    let isChanged = false;
    for (const entry of entries) {
      const { topic, group, queueId } = entry;
      if (!isChosen(group)) continue;
      const row = this.find(entry);
      if (row !== undefined) obsolete.delete(row);
      if (row !== undefined && isSaved(row, entry)) continue;
      this.put({ topic, group, queueId }, entry);
      isChanged = true;
    }
    for (const { position } of obsolete) this.drop(position);
    return isChanged || obsolete.size > 0;
  }

  /** Forgets the cursor and the leases of a queue. Its offset stays. */
  drop(position: QueuePosition): void {
    const row = this.find(position);
    if (row === undefined) return;
    const queues = this.rows.get(row.key);
    queues?.delete(position.queueId);
    if (queues?.size === 0) this.rows.delete(row.key);
    row.isDropped = true;
    this.leases -= row.size;
    this.watcher?.dropped(row);
  }

  dropWhere(matches: (position: QueuePosition) => boolean): void {
    for (const { position } of [...this.all()]) if (matches(position)) this.drop(position);
  }

  private readonly changed = (row: PopQueueState, addedLeases: number): void => {
    if (row.isDropped) return;
    this.leases += addedLeases;
    this.onChange(row);
  };
}
