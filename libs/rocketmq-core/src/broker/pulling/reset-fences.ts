import { encodeResetOffsetBody, ResetConsumerClientOffset } from '../../protocol/index.js';
import type { Peer } from '../../remoting/index.js';
import type { MessageStore } from '../../store/index.js';
import { type ConsumerTable, sharesOffsets } from '../clients/consumer-table.js';
import type { OpenCalls } from '../clients/open-calls.js';
import type { OffsetTable, QueuePosition } from '../offsets/offset-table.js';
import { positionKey } from '../offsets/queue-position.js';
import type { HeldPulls } from './held-pulls.js';

interface ResetFencesOptions {
  readonly brokerName: string;
  readonly offsets: OffsetTable;
  readonly consumers: Pick<ConsumerTable, 'find' | 'hasUnsubscribed' | 'isExpected'>;
  readonly store: Pick<MessageStore, 'maxQueueOffset'>;
  readonly openCalls?: Pick<OpenCalls, 'forgetConvicted'>;
  readonly held: Pick<HeldPulls, 'wakeQueue'>;
}

interface Fence {
  /** The offset that each connection was last given since the reset. */
  readonly announced: WeakMap<Peer, number>;
  /** The connections that have pulled from that offset. */
  readonly admitted: WeakSet<Peer>;
  /** The end of the queue when the first connection was admitted. No position from before the reset lies beyond it. */
  replayEnd: number;
}

/**
 * Keeps consumers from undoing a reset with the positions that they had before it. Apache forgets a reset as soon as it has answered one pull with it,
 * although that pull may have been abandoned, or its consumer may be about to lose the queue.
 *
 * Invariant: while a queue is fenced, a connection can read or commit there only after it was given the group's offset and has pulled from it.
 */
export class ResetFences {
  private readonly fences = new Map<string, Fence>();

  constructor(private readonly options: ResetFencesOptions) {}

  /** Sets the offset of a group, and informs its members. */
  reset(position: QueuePosition, queueOffset: number): void {
    const { offsets, consumers, held } = this.options;
    offsets.reset(position, queueOffset);
    this.options.openCalls?.forgetConvicted(position.group);
    this.fences.delete(positionKey(position));
    for (const { peer } of consumers.find(position.group)?.members.values() ?? []) this.notify(peer, position);
    // Otherwise a held pull at the old offset would bring the reset only with the next message.
    held.wakeQueue(position.topic, position.queueId);
  }

  /**
   * Lets a group receive the messages from `queueOffset` on again, without skipping an unfinished one before it. A queue that the group has not
   * read that far stays as it is.
   * @returns the offset at which the group continues; -1 if it has none
   */
  rewind(position: QueuePosition, queueOffset: number): number {
    const { offsets, held } = this.options;
    const committed = offsets.query(position);
    if (committed < 0 || queueOffset >= Math.max(committed, offsets.queryPulled(position))) return committed;
    const row = offsets.popRows.find(position);
    if (row === undefined || queueOffset <= committed) {
      this.reset(position, Math.min(queueOffset, committed));
      return Math.min(queueOffset, committed);
    }
    offsets.popRows.put(position, row.rewoundTo(queueOffset));
    held.wakeQueue(position.topic, position.queueId);
    return queueOffset;
  }

  /** Whether an administrator's change needs a reset to take effect, because a consumer may have another position in memory. */
  isNeeded(position: QueuePosition): boolean {
    const { offsets, consumers } = this.options;
    if (offsets.isReset(position)) return true;
    const group = consumers.find(position.group);
    // A member that has not unregistered may return with its position.
    if (group === undefined) return offsets.hasLostReader(position) || consumers.isExpected(position.group, position.topic);
    const isPulling = group.messageModel === 'CLUSTERING' && [...group.consumeTypes.values()].some((type) => type !== 'CONSUME_POP');
    return isPulling && !consumers.hasUnsubscribed(position.group, position.topic);
  }

  /** Records that the connection is being given the group's current offset. */
  noteAnnounced(peer: Peer, position: QueuePosition): void {
    this.fenceFor(peer, position)?.announced.set(peer, this.options.offsets.query(position));
  }

  isFenced(peer: Peer, position: QueuePosition): boolean {
    return this.fenceFor(peer, position) !== undefined;
  }

  /** Admits the connection if its new pull starts at the offset that it was given. @returns whether it may read */
  admit(peer: Peer, position: QueuePosition, queueOffset: number): boolean {
    const { offsets, store } = this.options;
    const fence = this.fenceFor(peer, position);
    if (fence === undefined) return true;
    if (fence.announced.get(peer) !== queueOffset) return false;
    fence.admitted.add(peer);
    if (offsets.takeReset(position) !== undefined) fence.replayEnd = store.maxQueueOffset(position.topic, position.queueId);
    return true;
  }

  /** A refused commit reveals a member that has missed the reset, for example because it was disconnected. @returns whether the commit counts */
  admitCommit(peer: Peer, position: QueuePosition, queueOffset: number): boolean {
    if (!this.isFenced(peer, position)) return true;
    if (queueOffset !== this.options.offsets.query(position)) this.notify(peer, position);
    return false;
  }

  /**
   * Sends the group's offset to a member, which does not pull while it is paused or its cache is full. Only our clients are notified, because Java's
   * suspends all of its queues for ten seconds at each notification (MQClientInstance.resetOffset).
   */
  private notify(peer: Peer, position: QueuePosition): void {
    const { brokerName, offsets, consumers } = this.options;
    const { group, topic, queueId } = position;
    if (consumers.find(group)?.members.get(peer.id)?.language !== 'NODE_JS') return;
    this.noteAnnounced(peer, position);
    const body = encodeResetOffsetBody({ offsetTable: [[{ topic, brokerName, queueId }, offsets.query(position)]] });
    peer.oneway(ResetConsumerClientOffset, { topic, group, timestamp: -1, isForce: true }, { body });
  }

  private fenceFor(peer: Peer, position: QueuePosition): Fence | undefined {
    const fence = this.options.offsets.isReset(position) ? this.pendingFence(position) : this.replayFence(position);
    return fence?.admitted.has(peer) === false ? fence : undefined;
  }

  /** It is created on demand, because a pending reset can also come from the file or from a former master. */
  private pendingFence(position: QueuePosition): Fence {
    const key = positionKey(position);
    const fence = this.fences.get(key) ?? { announced: new WeakMap(), admitted: new WeakSet(), replayEnd: 0 };
    this.fences.set(key, fence);
    return fence;
  }

  /** Until the group has caught up, another member could still skip messages. Consumers that can seek are free to do so. */
  private replayFence(position: QueuePosition): Fence | undefined {
    // Every pull comes here, and resets are rare.
    const fence = this.fences.size === 0 ? undefined : this.fences.get(positionKey(position));
    if (fence === undefined) return undefined;
    const { offsets, consumers } = this.options;
    const committed = offsets.query(position);
    if (committed >= 0 && committed < fence.replayEnd) return sharesOffsets(consumers.find(position.group)) ? fence : undefined;
    this.fences.delete(positionKey(position));
    return undefined;
  }
}
