import type { Peer } from '../../remoting/index.js';
import type { Logger } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import { type ConsumerTable, sharesOffsets } from '../clients/consumer-table.js';
import type { OffsetTable, QueuePosition } from '../offsets/offset-table.js';
import { positionInQueue } from '../offsets/position-in-queue.js';
import { positionKey as keyOf } from '../offsets/queue-position.js';
import { takeOverOffsets } from '../offsets/take-over.js';
import type { Displacement } from '../registration/displacement.js';
import { staleReason } from './stale-offset.js';
import type { StoreMarks } from './store-marks.js';

export interface GroupPositionsOptions {
  readonly store: Pick<MessageStore, 'minQueueOffset' | 'maxQueueOffset' | 'nextQueueOffset' | 'deletedBefore' | 'maxPhysicalOffset'>;
  readonly offsets: OffsetTable;
  readonly consumers: Pick<ConsumerTable, 'find'>;
  /** Whether consumers are taken to have read from a slave what this broker has not sent them. */
  readonly hasSlaveReaders: () => boolean;
  readonly displacement?: Pick<Displacement, 'hasOccurred' | 'isRecent' | 'resumed'>;
  readonly marks?: StoreMarks;
  readonly logger: Logger;
}

/** One connection in one queue of a deleted or recreated topic. */
interface Reader {
  hasMissedDeletion?: boolean;
  hasAcceptedPull?: boolean;
  /** The offset that it replaced before a heartbeat showed it to be a consumer. */
  replacedOffset?: number | undefined;
}

/**
 * Recognises the offsets that consumers have kept from messages that are gone: from a deleted topic, from another store, or from the end
 * of a log that a power failure or a restored backup has taken. Other messages get those offsets, and the consumer would skip them.
 *
 * Invariant: a correction leads to the committed offset of the group, or to the start of the queue. It never passes a stored message.
 */
export class GroupPositions {
  private readonly readers = new WeakMap<Peer, Map<string, Reader>>();
  /** The end of each queue at the start of this master, until the group pulls there. */
  private inheritedEnds = new Map<string, number>();
  /** The queues of recreated topics in which a group without an offset was left to choose its start. */
  private readonly starting = new Set<string>();
  private isMaster = false;

  constructor(private readonly options: GroupPositionsOptions) {}

  /** See `takeOverOffsets`. @returns whether an offset or a cursor has changed */
  takeOver(nowMs: number): boolean {
    const { ends, hasChanged } = takeOverOffsets(this.options, nowMs);
    this.inheritedEnds = ends;
    this.isMaster = true;
    return hasChanged;
  }

  /** Call it while the groups still have their offsets. @returns what to call when the topic is deleted */
  beforeDeletion(topic: string): () => void {
    const { offsets, consumers } = this.options;
    const readers = offsets.readersOf(topic).flatMap((position) => {
      const members = consumers.find(position.group)?.members.values() ?? [];
      return [...members].map(({ peer }) => ({ peer, position }));
    });
    return () => {
      for (const key of this.starting) if (key.startsWith(`${topic}@`)) this.starting.delete(key);
      for (const { peer, position } of readers) this.readerOf(peer, position).hasMissedDeletion = true;
    };
  }

  /** Whether the consumer was connected when the topic was deleted, and has not started again since. */
  hasMissedDeletion(peer: Peer, position: QueuePosition): boolean {
    return this.findReader(peer, position)?.hasMissedDeletion === true;
  }

  /** @returns where the consumer has to continue; undefined when it may pull at this offset */
  correctPull(peer: Peer, position: QueuePosition, queueOffset: number, mark?: string): number | undefined {
    const isKnown = this.options.consumers.find(position.group) !== undefined;
    if (isKnown) this.takeBackCommit(peer, position);
    if (this.isFromOtherLog(position, queueOffset, mark) || this.isStale(peer, position, queueOffset)) return this.resumeOffset(position);
    // A pull can overtake the first heartbeat, which shows whether the consumer may seek. Until then, a doubtful offset is served but not trusted.
    if (!isKnown && this.isDoubtful(peer, position, queueOffset)) return undefined;
    if (this.hasPredecessor(position)) this.readerOf(peer, position).hasAcceptedPull = true;
    if (this.isDisplaced(position)) this.options.displacement?.resumed.add(this.clientKey(peer, position));
    if (this.hasMissedDeletion(peer, position)) this.readerOf(peer, position).hasMissedDeletion = false;
    if (this.inheritedEnds.size > 0) this.inheritedEnds.delete(keyOf(position));
    return undefined;
  }

  /** See `StoreMarks.next`. */
  nextMark(mark: string | undefined, hasAdvanced: boolean): string | undefined {
    return this.options.marks?.next(mark, hasAdvanced);
  }

  /** Whether the mark of a pull or a commit shows that its offset comes from another log, and would pass messages of this one. */
  isFromOtherLog(position: QueuePosition, queueOffset: number, mark: string | undefined): boolean {
    return this.options.marks?.isForeign(mark) === true && queueOffset > this.resumeOffset(position);
  }

  /** A stale commit of a consumer would replace the offset that it has to return to. An administrator may store any offset. */
  acceptsCommit(peer: Peer, position: QueuePosition, queueOffset: number, isFromAdmin = false): boolean {
    if (this.options.consumers.find(position.group)?.members.has(peer.id) === true)
      return !this.isStale(peer, position, queueOffset) && (isFromAdmin || !this.undoesPops(position, queueOffset));
    if (!isFromAdmin && this.isUnchecked(peer, position) && queueOffset > this.resumeOffset(position))
      this.readerOf(peer, position).replacedOffset ??= this.resumeOffset(position);
    return true;
  }

  /** A consumer has learnt that its group has no offset. It may then start anywhere in the queue. */
  noteStart(position: QueuePosition): void {
    if (this.hasPredecessor(position) && this.options.consumers.find(position.group) !== undefined) this.starting.add(keyOf(position));
  }

  private findReader(peer: Peer, position: QueuePosition): Reader | undefined {
    return this.readers.get(peer)?.get(keyOf(position));
  }

  private readerOf(peer: Peer, position: QueuePosition): Reader {
    const reader = this.findReader(peer, position) ?? {};
    this.readers.set(peer, (this.readers.get(peer) ?? new Map<string, Reader>()).set(keyOf(position), reader));
    return reader;
  }

  private takeBackCommit(peer: Peer, position: QueuePosition): void {
    const reader = this.findReader(peer, position);
    if (reader?.replacedOffset === undefined) return;
    if (sharesOffsets(this.options.consumers.find(position.group))) this.options.offsets.commit(position, reader.replacedOffset);
    reader.replacedOffset = undefined;
  }

  private isDoubtful(peer: Peer, position: QueuePosition, queueOffset: number): boolean {
    return this.findReader(peer, position)?.replacedOffset !== undefined || this.isStale(peer, position, queueOffset, true);
  }

  private isStale(peer: Peer, position: QueuePosition, queueOffset: number, assumesSharing = false): boolean {
    const { store } = this.options;
    const { topic, queueId } = position;
    const isUnchecked = this.isUnchecked(peer, position);
    const hasMissedDeletion = this.hasMissedDeletion(peer, position);
    const inheritedEnd = this.inheritedEndOf(position);
    // Spares nearly every pull the lookups below, one of which searches the unconfirmed messages.
    if (!isUnchecked && !hasMissedDeletion && queueOffset <= Math.min(inheritedEnd, store.maxQueueOffset(topic, queueId))) return false;
    const facts = {
      isUnchecked,
      hasMissedDeletion,
      inheritedEnd,
      isMaster: this.isMaster,
      queueEnd: store.nextQueueOffset(topic, queueId),
      resumeOffset: this.resumeOffset(position),
      sharesOffsets: assumesSharing || sharesOffsets(this.options.consumers.find(position.group)),
    };
    return staleReason(queueOffset, facts) !== undefined;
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
    if (!this.hasPredecessor(position) || this.findReader(peer, position)?.hasAcceptedPull === true) return false;
    if (!this.isRecreated(position) && this.options.displacement?.resumed.has(this.clientKey(peer, position)) === true) return false;
    const committed = this.options.offsets.query(position);
    if (committed < 0) return !this.starting.has(keyOf(position));
    // A consumer that its master sends to a slave is always ahead of the offset there.
    return this.isMaster || committed === 0;
  }

  /** The topics of another store with this name have the same effect as deleted ones. */
  private hasPredecessor(position: QueuePosition): boolean {
    return this.isDisplaced(position) || this.isRecreated(position);
  }

  private isRecreated({ topic }: QueuePosition): boolean {
    return this.options.store.deletedBefore(topic) !== undefined;
  }

  /** The check ends after some minutes, except in a queue from which the group has not pulled since this master started. */
  private isDisplaced(position: QueuePosition): boolean {
    const { displacement } = this.options;
    return displacement?.hasOccurred === true && (displacement.isRecent || this.inheritedEnds.has(keyOf(position)));
  }

  private clientKey(peer: Peer, position: QueuePosition): string {
    return `${this.options.consumers.find(position.group)?.members.get(peer.id)?.clientId ?? peer.id} ${keyOf(position)}`;
  }

  private inheritedEndOf(position: QueuePosition): number {
    const { offsets, hasSlaveReaders } = this.options;
    const end = this.inheritedEnds.size === 0 ? undefined : this.inheritedEnds.get(keyOf(position));
    return end === undefined || offsets.query(position) < 0 || hasSlaveReaders() ? Infinity : end;
  }

  private resumeOffset(position: QueuePosition): number {
    const { store, offsets } = this.options;
    return positionInQueue(offsets.query(position), store, position);
  }
}
