import type { MessageExt, MessageQueue } from '../../../../protocol/index.js';
import { Deque } from '../../../deque.js';
import type { Lease } from '../../pop/lease-calls.js';
import type { QueueBounds } from '../../pull.js';
import type { Failure } from './verdicts.js';

/** Finished messages stay in the window until they outnumber the others by this many. */
const DONE_SLACK = 32;

/** A fetched message that is not consumed yet. */
export interface CachedMessage {
  readonly message: MessageExt;
  /** Undefined for a popped message. */
  readonly bounds: QueueBounds | undefined;
  /** Failed deliveries that the record does not count, because the message was repeated in place. */
  localFailures: number;
  /** Whether the message is consumed or handed back to the broker. */
  done: boolean;
  /** Whether a process that had the message has died or frozen. */
  readonly isInterrupted?: boolean;
  /** Whether the listener has put the message back, because it was in a batch that failed. */
  wasInFailedBatch?: boolean;
  /** Set while the listener has set the message aside. It has `resume` once the call has ended. */
  aside?: { resume?: () => void } | undefined;
  /** How long an ordered message waits before its next call, after a failure that has used no attempt. */
  holdMs?: number | undefined;
  /** Why the last call of an ordered message failed. */
  lastError?: string | undefined;
  /** Set when an ordered message has failed for good, but no broker has accepted its dead letter yet. It gets no further call. */
  lastFailure?: Failure;
  /** Identifies this copy of a request to its caller. */
  deliveryId?: string;
  /** Whether the caller of a request has reserved it for this delivery, so that other members skip it. */
  isClaimed?: boolean;
  /** Of a popped message. */
  readonly lease?: Readonly<Pick<Lease, 'deadlineMs' | 'receivedMs' | 'handle'>>;
}

// A class, because V8 may allocate object literals in the old generation, where an entry would keep its pull until a full garbage collection.
class CacheEntry implements CachedMessage {
  localFailures = 0;
  done = false;

  constructor(
    readonly message: MessageExt,
    readonly bounds: QueueBounds,
    /** How many messages were put before this one. */
    readonly sequence: number,
  ) {}

  get isInterrupted(): boolean {
    return this.bounds.interrupted === true;
  }
}

/** A queue as the delivery sees it, whether its messages are pulled or popped. */
export interface DeliveryQueue {
  readonly queue: MessageQueue;
  /** Whether this consumer has lost the queue, so that the results of its calls no longer count. */
  readonly dropped: boolean;
  /** Of a pulled queue: the offset of the first message that is not done. */
  readonly firstOffset?: number | undefined;
  /** The messages are consumed or handed back. */
  complete(messages: readonly CachedMessage[]): void;
}

/**
 * The cached messages of one queue in the order of their offsets. Offsets may have gaps, which filtered messages leave. As Java: ProcessQueue.
 *
 * Invariant: every message below `commitOffset` is consumed or was handed back to the broker.
 */
export class ProcessQueue implements DeliveryQueue {
  /** The first and the last message are not done; messages between them may be. */
  private readonly window = new Deque<CacheEntry>();
  /** The highest offset that was ever put, also of messages that are done. */
  private highestOffset: number | undefined;
  private highestDoneOffset = -1;
  private putCount = 0;
  private cachedCount = 0;
  private cachedBytes = 0;
  private isDropped = false;

  constructor(readonly queue: MessageQueue) {}

  /** Messages that are not done. */
  get count(): number {
    return this.cachedCount;
  }

  /** Bytes of their bodies. */
  get bytes(): number {
    return this.cachedBytes;
  }

  /** The first message that is not done. */
  get first(): CachedMessage | undefined {
    return this.window.first;
  }

  /** The messages that the next owner of the queue would get again: all from `first` on, including those that are done. */
  get replayCount(): number {
    return this.putCount - (this.window.first?.sequence ?? this.putCount);
  }

  /** Offset of the first message that is not done. */
  get firstOffset(): number | undefined {
    return this.window.first?.message.queueOffset;
  }

  /** Offset of the last message that is not done. */
  get lastOffset(): number | undefined {
    return this.window.last?.message.queueOffset;
  }

  /** Distance between `firstOffset` and `lastOffset`. */
  get span(): number {
    const { firstOffset, lastOffset } = this;
    return firstOffset === undefined || lastOffset === undefined ? 0 : lastOffset - firstOffset;
  }

  /** Whether messages after the first one are done before it. */
  get isOvertaken(): boolean {
    return this.highestDoneOffset > (this.firstOffset ?? Infinity);
  }

  /** Whether this consumer has lost the queue: its messages are discarded and its offset no longer moves. */
  get dropped(): boolean {
    return this.isDropped;
  }

  unfinished(): CachedMessage[] {
    return Array.from({ length: this.window.length }, (_, at) => this.window.at(at) as CachedMessage).filter(({ done }) => !done);
  }

  drop(): void {
    this.isDropped = true;
  }

  /** @returns the added messages. Messages at or below the highest offset so far are repetitions and left out */
  put(messages: readonly MessageExt[], bounds: QueueBounds): CachedMessage[] {
    const added: CachedMessage[] = [];
    for (const message of messages) {
      if (this.highestOffset !== undefined && message.queueOffset <= this.highestOffset) continue;
      const cached = new CacheEntry(message, bounds, this.putCount++);
      this.window.push(cached);
      added.push(cached);
      this.highestOffset = message.queueOffset;
      this.cachedCount += 1;
      this.cachedBytes += message.bodySize;
    }
    return added;
  }

  /** Removes messages that are consumed or handed back. */
  complete(messages: readonly CachedMessage[]): void {
    for (const cached of messages) {
      if (cached.done) continue;
      cached.done = true;
      this.highestDoneOffset = Math.max(this.highestDoneOffset, cached.message.queueOffset);
      this.cachedCount -= 1;
      this.cachedBytes -= cached.message.bodySize;
    }
    while (this.window.first?.done === true) this.window.removeFirst();
    while (this.window.last?.done === true) this.window.removeLast();
    // Behind a message that takes long, the finished ones would otherwise stay in memory without counting towards any limit.
    if (this.window.length > 2 * this.cachedCount + DONE_SLACK) this.window.extract(({ done }) => done);
  }

  /** The offset from which the group continues: the first one that is not consumed. Undefined before the first message. */
  get commitOffset(): number | undefined {
    if (this.firstOffset !== undefined) return this.firstOffset;
    return this.highestOffset === undefined ? undefined : this.highestOffset + 1;
  }
}
