import { isBrokerGroup } from '../../protocol/index.js';
import type { Peer } from '../../remoting/index.js';
import type { Logger } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import type { ConsumerTable } from '../clients/consumer-table.js';
import { rowWithin } from '../offsets/copy-marks.js';
import { inheritedRow } from '../offsets/inherited-row.js';
import { positionsOf, type OffsetTable, type QueuePosition } from '../offsets/offset-table.js';
import { positionInQueue } from '../offsets/position-in-queue.js';
import { positionKey as keyOf } from '../offsets/queue-position.js';

export interface GroupPositionsOptions {
  readonly store: Pick<MessageStore, 'minQueueOffset' | 'maxQueueOffset' | 'nextQueueOffset' | 'deletedBefore' | 'maxPhysicalOffset'>;
  readonly offsets: OffsetTable;
  readonly consumers: Pick<ConsumerTable, 'find'>;
  /** Whether consumers are taken to have read from a slave what this broker has not sent them. */
  readonly hasSlaveReaders: () => boolean;
  readonly logger: Logger;
}

/**
 * Recognises the offsets that consumers have kept from messages that are gone: from a deleted topic, or from the end of a log that
 * a power failure or a restored backup has taken. Other messages get those offsets, and the consumer would skip them.
 *
 * Invariant: a correction leads to the committed offset of the group, or to the start of the queue. It never passes a stored message.
 */
export class GroupPositions {
  /** By connection: the queues of deleted topics in which its consumer has not started again. */
  private readonly deleted = new WeakMap<Peer, Set<string>>();
  /** The end of each queue at the start of this master, until the group pulls there. */
  private readonly inheritedEnds = new Map<string, number>();
  /** By connection, in topics that were made again: the queues in which its consumer has pulled at an accepted offset. */
  private readonly accepted = new WeakMap<Peer, Set<string>>();
  /** By connection, in such topics: the offsets that it replaced before a heartbeat showed it to be a consumer. */
  private readonly replaced = new WeakMap<Peer, Map<string, number>>();
  /** The queues of such topics in which a group without an offset was left to choose its start. */
  private readonly starting = new Set<string>();
  private isMaster = false;

  constructor(private readonly options: GroupPositionsOptions) {}

  /**
   * Must precede the first append of a master. Until then an offset beyond the end can be set to the end, because the group has passed
   * all that is stored. @returns whether an offset or a cursor has changed
   */
  takeOver(nowMs: number): boolean {
    const { store, offsets, logger } = this.options;
    const hasRewound = this.rewindToLostCopies();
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
    return count > 0 || hasRewound;
  }

  /** The offsets of a backup may be newer than its log. @returns whether a row has changed */
  private rewindToLostCopies(): boolean {
    const { store, offsets, logger } = this.options;
    let count = 0;
    for (const row of [...offsets.popRows.all()]) {
      const saved = row.saved();
      const fitted = rowWithin(saved, store.maxPhysicalOffset);
      if (fitted === saved) continue;
      offsets.popRows.put(row.position, fitted);
      count += 1;
    }
    if (count > 0) logger.log('warn', 'the log lacks retries or dead letters: their groups go back in these queues', { count });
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
      for (const key of this.starting) if (key.startsWith(`${topic}@`)) this.starting.delete(key);
      for (const { peer, key } of readers) this.deleted.set(peer, (this.deleted.get(peer) ?? new Set<string>()).add(key));
    };
  }

  /** Whether the consumer was connected when the topic was deleted, and has not started again since. */
  hasMissedDeletion(peer: Peer, position: QueuePosition): boolean {
    return this.deleted.get(peer)?.has(keyOf(position)) === true;
  }

  /** @returns where the consumer has to continue; undefined when it may pull at this offset */
  correctPull(peer: Peer, position: QueuePosition, queueOffset: number): number | undefined {
    this.takeBackCommit(peer, position);
    if (this.isStale(peer, position, queueOffset)) return this.resumeOffset(position);
    if (this.isMadeAgain(position)) this.accepted.set(peer, (this.accepted.get(peer) ?? new Set<string>()).add(keyOf(position)));
    this.deleted.get(peer)?.delete(keyOf(position));
    if (this.inheritedEnds.size > 0) this.inheritedEnds.delete(keyOf(position));
    return undefined;
  }

  /** A stale commit of a consumer would replace the offset that it has to return to. An administrator may store any offset. */
  acceptsCommit(peer: Peer, position: QueuePosition, queueOffset: number): boolean {
    if (this.options.consumers.find(position.group)?.members.has(peer.id) === true)
      return !this.isStale(peer, position, queueOffset) && !this.undoesPops(position, queueOffset);
    if (this.isUnchecked(peer, position) && queueOffset > this.resumeOffset(position)) {
      const replaced = this.replaced.get(peer) ?? new Map<string, number>();
      this.replaced.set(peer, replaced.set(keyOf(position), replaced.get(keyOf(position)) ?? this.resumeOffset(position)));
    }
    return true;
  }

  /** A consumer has learnt that its group has no offset. It may then start anywhere in the queue. */
  noteStart(position: QueuePosition): void {
    if (this.isMadeAgain(position) && this.options.consumers.find(position.group) !== undefined) this.starting.add(keyOf(position));
  }

  private takeBackCommit(peer: Peer, position: QueuePosition): void {
    const replaced = this.replaced.get(peer);
    const offset = replaced?.get(keyOf(position));
    if (offset === undefined) return;
    replaced?.delete(keyOf(position));
    if (this.sharesOffsets(position)) this.options.offsets.commit(position, offset);
  }

  private isStale(peer: Peer, position: QueuePosition, queueOffset: number): boolean {
    if (this.isUnchecked(peer, position) && this.sharesOffsets(position) && queueOffset > this.resumeOffset(position)) return true;
    if (!this.isMaster) return false;
    const { store } = this.options;
    const { topic, queueId } = position;
    // The first comparison spares each pull a search of the unconfirmed messages.
    if (queueOffset > store.maxQueueOffset(topic, queueId) && queueOffset > store.nextQueueOffset(topic, queueId)) return true;
    const isUnexplained = this.hasMissedDeletion(peer, position) || this.isBeyondInheritedEnd(position, queueOffset);
    return isUnexplained && queueOffset > this.resumeOffset(position);
  }

  /**
   * While a group changes its mode, some members pull and others pop. A commit replaces the row, so each one of a slower member would take the
   * running messages from those that pop, and have them repeat what they have finished. A consumer that seeks means to go back.
   */
  private undoesPops(position: QueuePosition, queueOffset: number): boolean {
    const { offsets, consumers } = this.options;
    const row = offsets.popRows.find(position);
    if (row === undefined || consumers.find(position.group)?.consumeType === 'CONSUME_ACTIVELY') return false;
    return queueOffset < (row.hasTakenLeases ? row.cursor : row.floor);
  }

  /** Whether the connection may bring an offset from before a deletion of the topic, which it has not seen. */
  private isUnchecked(peer: Peer, position: QueuePosition): boolean {
    if (!this.isMadeAgain(position) || this.accepted.get(peer)?.has(keyOf(position)) === true) return false;
    const committed = this.options.offsets.query(position);
    if (committed < 0) return !this.starting.has(keyOf(position));
    // A consumer that its master sends to a slave is always ahead of the offset there.
    return this.isMaster || committed === 0;
  }

  private isMadeAgain({ topic }: QueuePosition): boolean {
    return this.options.store.deletedBefore(topic) !== undefined;
  }

  private isBeyondInheritedEnd(position: QueuePosition, queueOffset: number): boolean {
    if (this.inheritedEnds.size === 0 || queueOffset <= (this.inheritedEnds.get(keyOf(position)) ?? Infinity)) return false;
    const { offsets, hasSlaveReaders } = this.options;
    return this.sharesOffsets(position) && offsets.query(position) >= 0 && !hasSlaveReaders();
  }

  /** Only push consumers that share their offsets cannot pass that of their group by themselves: the others seek. */
  private sharesOffsets({ group }: QueuePosition): boolean {
    const { consumeType, messageModel } = this.options.consumers.find(group) ?? {};
    return consumeType === 'CONSUME_PASSIVELY' && messageModel === 'CLUSTERING';
  }

  private resumeOffset(position: QueuePosition): number {
    const { store, offsets } = this.options;
    return positionInQueue(offsets.query(position), store, position);
  }
}
