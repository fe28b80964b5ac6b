import type { MessageStore } from '../../store/index.js';
import type { OffsetTable } from '../offsets/offset-table.js';

/** How far a group is behind in a topic. */
export interface GroupLag {
  readonly topic: string;
  readonly group: string;
  readonly messages: number;
  /** When the oldest message that the group has not consumed was stored, ms since the epoch; undefined without one. */
  readonly oldestMs: number | undefined;
  /** Messages that were delivered and not committed. */
  readonly inflight: number;
  /** Messages that were not delivered yet. */
  readonly ready: number;
  /** When the oldest of them was stored; undefined without one. */
  readonly oldestReadyMs: number | undefined;
}

const earlier = (a: number | undefined, storedMs: number): number | undefined => (storedMs > 0 ? Math.min(a ?? Infinity, storedMs) : a);

/** Computes the lag of all groups. */
export class GroupLags {
  private collecting: Promise<readonly GroupLag[]> | undefined;

  constructor(
    private readonly offsets: Pick<OffsetTable, 'pairs' | 'ofTopic' | 'queryPulled' | 'popRows'>,
    private readonly store: Pick<MessageStore, 'maxQueueOffset' | 'storeTimeAt'>,
  ) {}

  /** Calls during a computation share its result, so that frequent scrapes do not add reads to a slow disk. @throws OperationFailed `io` */
  collect(): Promise<readonly GroupLag[]> {
    return (this.collecting ??= this.collectAll().finally(() => (this.collecting = undefined)));
  }

  // One read at a time: when thousands of queues lag, each may need the disk, which their consumers need too.
  private async collectAll(): Promise<readonly GroupLag[]> {
    const lags: GroupLag[] = [];
    for (const { topic, group } of this.offsets.pairs()) lags.push(await this.lagOf(topic, group));
    return lags;
  }

  private async lagOf(topic: string, group: string): Promise<GroupLag> {
    const { offsets, store } = this;
    let messages = 0;
    let ready = 0;
    let oldestMs: number | undefined;
    let oldestReadyMs: number | undefined;
    for (const [queueId, offset] of [...(offsets.ofTopic(group, topic) ?? [])]) {
      const maxOffset = store.maxQueueOffset(topic, queueId);
      // Without a pull since the start of the broker, nothing is known to be in flight.
      const pulled = Math.max(offset, offsets.queryPulled({ group, topic, queueId }));
      const waiting = Math.max(0, maxOffset - pulled);
      // A group that pops has acknowledged some of the messages beyond its offset.
      const row = offsets.popRows.find({ group, topic, queueId });
      const behind = row === undefined ? Math.max(0, maxOffset - offset) : waiting + row.size;
      messages += behind;
      ready += waiting + (row?.dueCount ?? 0);
      const storedMs = behind > 0 ? await store.storeTimeAt(topic, queueId, offset) : -1;
      oldestMs = earlier(oldestMs, storedMs);
      if (waiting > 0)
        oldestReadyMs = earlier(oldestReadyMs, pulled === offset ? storedMs : await store.storeTimeAt(topic, queueId, pulled));
    }
    return { topic, group, messages, oldestMs, inflight: messages - ready, ready, oldestReadyMs };
  }
}
