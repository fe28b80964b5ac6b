import { isBrokerGroup } from '../../protocol/index.js';
import type { Peer } from '../../remoting/index.js';
import type { Logger } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import type { ConsumerTable } from '../clients/consumer-table.js';
import { inheritedRow } from '../tables/inherited-row.js';
import { positionsOf, type OffsetTable, type QueuePosition } from '../tables/offset-table.js';
import { positionInQueue } from '../tables/position-in-queue.js';
import { positionKey as keyOf } from '../tables/queue-position.js';

export interface GroupPositionsOptions {
  readonly store: Pick<MessageStore, 'minQueueOffset' | 'maxQueueOffset' | 'nextQueueOffset'>;
  readonly offsets: OffsetTable;
  readonly consumers: Pick<ConsumerTable, 'find'>;
  /** Whether a slave is connected, from which consumers may have read what this broker has not sent them. */
  readonly hasSlave: () => boolean;
  readonly logger: Logger;
}

/**
 * Recognises at a master the offsets that consumers have kept from messages that are gone: from a deleted topic, or from the end of a log that
 * a power failure or a restored backup has taken. Other messages get those offsets, and the consumer would skip them.
 *
 * Invariant: a correction leads to the committed offset of the group, or to the start of the queue. It never passes a stored message.
 */
export class GroupPositions {
  /** By connection: the queues of deleted topics in which its consumer has not started again. */
  private readonly deleted = new WeakMap<Peer, Set<string>>();
  /** The end of each queue at the start of this master, until the group pulls there. */
  private readonly inheritedEnds = new Map<string, number>();
  private isMaster = false;

  constructor(private readonly options: GroupPositionsOptions) {}

  /**
   * Must precede the first append of a master. Until then an offset beyond the end can be set to the end, because the group has passed
   * all that is stored. @returns whether an offset or a cursor has changed
   */
  takeOver(nowMs: number): boolean {
    const { store, offsets, logger } = this.options;
    let count = 0;
    this.isMaster = true;
    for (const [position, offset] of positionsOf(offsets.snapshot())) {
      // These readers correct their own offsets.
      if (isBrokerGroup(position.group)) continue;
      const end = store.nextQueueOffset(position.topic, position.queueId);
      const row = offsets.popRows.find(position);
      this.inheritedEnds.set(keyOf(position), end);
      if ((row?.cursor ?? offset) > end) count += 1;
      if (row !== undefined) offsets.popRows.put(position, inheritedRow(row.saved(), end, nowMs));
      else if (offset > end) offsets.commit(position, end);
    }
    if (count > 0) logger.log('warn', 'offsets of groups were beyond the ends of their queues, and are set to these ends', { count });
    return count > 0;
  }

  /** Call it while the groups still have their offsets. @returns what to call when the topic is deleted */
  beforeDeletion(topic: string): () => void {
    const { offsets, consumers } = this.options;
    const readers = offsets.readersOf(topic).flatMap((position) => {
      const members = consumers.find(position.group)?.members.values() ?? [];
      return [...members].map(({ peer }) => ({ peer, key: keyOf(position) }));
    });
    return () => {
      for (const { peer, key } of readers) this.deleted.set(peer, (this.deleted.get(peer) ?? new Set<string>()).add(key));
    };
  }

  /** Whether the consumer was connected when the topic was deleted, and has not started again since. */
  hasMissedDeletion(peer: Peer, position: QueuePosition): boolean {
    return this.deleted.get(peer)?.has(keyOf(position)) === true;
  }

  /** @returns where the consumer has to continue; undefined when it may pull at this offset */
  correctPull(peer: Peer, position: QueuePosition, queueOffset: number): number | undefined {
    if (this.isStale(peer, position, queueOffset)) return this.resumeOffset(position);
    this.deleted.get(peer)?.delete(keyOf(position));
    if (this.inheritedEnds.size > 0) this.inheritedEnds.delete(keyOf(position));
    return undefined;
  }

  /** A stale commit of a consumer would replace the offset that it has to return to. An administrator may store any offset. */
  acceptsCommit(peer: Peer, position: QueuePosition, queueOffset: number): boolean {
    return this.options.consumers.find(position.group)?.members.has(peer.id) !== true || !this.isStale(peer, position, queueOffset);
  }

  private isStale(peer: Peer, position: QueuePosition, queueOffset: number): boolean {
    if (!this.isMaster) return false;
    const { store } = this.options;
    const { topic, queueId } = position;
    // The first comparison spares each pull a search of the unconfirmed messages.
    if (queueOffset > store.maxQueueOffset(topic, queueId) && queueOffset > store.nextQueueOffset(topic, queueId)) return true;
    const isUnexplained = this.hasMissedDeletion(peer, position) || this.isBeyondInheritedEnd(position, queueOffset);
    return isUnexplained && queueOffset > this.resumeOffset(position);
  }

  /** Only push consumers that share their offsets cannot have got there by themselves: the others seek. */
  private isBeyondInheritedEnd(position: QueuePosition, queueOffset: number): boolean {
    if (this.inheritedEnds.size === 0 || queueOffset <= (this.inheritedEnds.get(keyOf(position)) ?? Infinity)) return false;
    const { consumers, offsets, hasSlave } = this.options;
    const { consumeType, messageModel } = consumers.find(position.group) ?? {};
    return consumeType === 'CONSUME_PASSIVELY' && messageModel === 'CLUSTERING' && offsets.query(position) >= 0 && !hasSlave();
  }

  private resumeOffset(position: QueuePosition): number {
    const { store, offsets } = this.options;
    return positionInQueue(offsets.query(position), store, position);
  }
}
