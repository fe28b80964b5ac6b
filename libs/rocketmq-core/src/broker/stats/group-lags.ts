import type { MessageStore } from '../../store/index.js';
import type { OffsetTable, QueuePosition } from '../offsets/offset-table.js';
import type { TopicTable } from '../tables/topic-table.js';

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

/**
 * The messages beyond a group's offset that are not part of its lag: a group that pops has acknowledged them, or retention has removed them.
 * Every figure of the lag subtracts these.
 */
export function doneCountOf(
  position: QueuePosition,
  offsets: Pick<OffsetTable, 'query' | 'popRows'>,
  store: Pick<MessageStore, 'minQueueOffset'>,
): number {
  const row = offsets.popRows.find(position);
  const passed = Math.max(row?.cursor ?? 0, store.minQueueOffset(position.topic, position.queueId));
  return Math.max(0, passed - Math.max(0, offsets.query(position)) - (row?.size ?? 0));
}

const earlier = (a: number | undefined, storedMs: number): number | undefined => (storedMs > 0 ? Math.min(a ?? Infinity, storedMs) : a);

/** Computes the lag of all groups. */
export class GroupLags {
  private collecting: Promise<readonly GroupLag[]> | undefined;

  constructor(
    private readonly offsets: Pick<OffsetTable, 'pairs' | 'query' | 'queryPulled' | 'popRows'>,
    private readonly store: Pick<MessageStore, 'minQueueOffset' | 'maxQueueOffset' | 'storeTimeAt'>,
    private readonly topics: Pick<TopicTable, 'find'>,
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
    const { readQueueNums = 0 } = this.topics.find(topic) ?? {};
    for (let queueId = 0; queueId < readQueueNums; queueId += 1) {
      const position = { group, topic, queueId };
      const committed = Math.max(0, offsets.query(position));
      const offset = Math.max(committed, store.minQueueOffset(topic, queueId));
      const maxOffset = store.maxQueueOffset(topic, queueId);
      // Without a pull since the start of the broker, nothing is known to be in flight.
      const pulled = Math.max(offset, offsets.queryPulled(position));
      const waiting = Math.max(0, maxOffset - pulled);
      const behind = Math.max(0, maxOffset - committed - doneCountOf(position, offsets, store));
      messages += behind;
      ready += waiting + (offsets.popRows.find(position)?.dueCount ?? 0);
      const storedMs = behind > 0 ? await store.storeTimeAt(topic, queueId, offset) : -1;
      oldestMs = earlier(oldestMs, storedMs);
      if (waiting > 0)
        oldestReadyMs = earlier(oldestReadyMs, pulled === offset ? storedMs : await store.storeTimeAt(topic, queueId, pulled));
    }
    return { topic, group, messages, oldestMs, inflight: messages - ready, ready, oldestReadyMs };
  }
}
