import { DLQ_PREFIX, isDlqTopic, lengthOf, progressGroupOf, stateTopicOf } from '../../protocol/index.js';
import type { MessageStore } from '../../store/index.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import { type Backlog, type BacklogParts, entriesIn } from './backlog-scan.js';
import type { PendingQueue, StoredQueue } from './pending-queue.js';

/** The pending dead letters of a group, or the abandoned transactions, whose `group` is empty. */
export interface Holder extends Backlog {
  readonly queueId: number;
  /** In bytes. */
  readonly size: number;
}

interface SizeParts extends Pick<BacklogParts, 'clock'> {
  readonly store: MessageStore;
  readonly offsets: Pick<OffsetTable, 'query'>;
}

interface Measured {
  readonly holder: Holder;
  /** Changes with the states of the letters. */
  readonly version: string;
  readonly end: number;
}

type StateReader = (stored: StoredQueue) => Promise<PendingQueue>;

export const ownerOf = (topic: string): string => (isDlqTopic(topic) ? topic.slice(DLQ_PREFIX.length) : '');

/** Measures the queues of pending messages. While no state changes, it reads only the entries that have been added. */
export class PendingSizes {
  private known = new Map<string, Measured>();

  constructor(private readonly parts: SizeParts) {}

  /** @returns the smallest holder first */
  async measure(queues: readonly StoredQueue[], read: StateReader): Promise<Holder[]> {
    const known = new Map<string, Measured>();
    for (const stored of queues) {
      const key = `${stored.queueId} ${stored.topic}`;
      // A queue that cannot be read must not stop the others, and is never given up. Its copy reports the failure.
      const measured = await this.measureOne(stored, this.known.get(key), read).catch(() => undefined);
      if (measured !== undefined) known.set(key, measured);
    }
    this.known = known;
    return Array.from(known.values(), ({ holder }) => holder).sort((a, b) => a.size - b.size);
  }

  private async measureOne(stored: StoredQueue, last: Measured | undefined, read: StateReader): Promise<Measured> {
    const { topic, queueId, to: end } = stored;
    const version = this.versionOf(stored);
    const earlier = last?.version === version && last.end <= end ? last : undefined;
    const spans = earlier ? [{ from: earlier.end, to: end }] : (await read(stored)).candidatesIn(stored);
    let size = earlier?.holder.size ?? 0;
    for await (const entries of entriesIn({ topic, queueId, spans }, this.parts)) for (const entry of entries) size += entry.size;
    return { holder: { group: ownerOf(topic), topic, queueId, count: (earlier?.holder.count ?? 0) + lengthOf(spans), size }, version, end };
  }

  private versionOf({ topic, queueId, from }: StoredQueue): string {
    const { store, offsets } = this.parts;
    const group = ownerOf(topic);
    const redriveOffset = offsets.query({ topic, queueId, group: progressGroupOf(group) });
    return [from, store.deletedBefore(topic), store.maxQueueOffset(stateTopicOf(group), 0), redriveOffset].join();
  }
}
