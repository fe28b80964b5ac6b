import { HighChurnMap } from '../../../../base/index.js';
import type { MessageExt, MessageQueue } from '../../../../protocol/index.js';
import type { Lease } from '../../pop/lease-calls.js';
import type { DeliveryShare } from '../delivery/delivery-shares.js';
import type { CachedMessage, DeliveryQueue } from '../delivery/process-queue.js';

/** A popped message that waits for its listener, or is in a call. It is a class for the reason that `young` explains. */
export class LeasedMessage implements CachedMessage {
  readonly message: MessageExt;
  readonly bounds = undefined;
  localFailures: number;
  done = false;
  /** Whether the message has gone back to its broker or its lease is lost, so that the end of its call must not acknowledge it. */
  isHandedBack = false;

  constructor(
    readonly lease: Lease,
    readonly share: DeliveryShare,
    readonly isInterrupted: boolean,
  ) {
    this.message = lease.message;
    this.localFailures = lease.earlierCount;
  }
}

interface LeasedQueueOwner {
  /** A listener call is done with the message. */
  completed(queue: LeasedQueue, leased: LeasedMessage): void;
  /** Whether no further message of the queue may be delivered once the lease of this one has ended. */
  blocks(leased: LeasedMessage): boolean;
}

/** The popped messages of one queue that this consumer is responsible for. Unlike a `ProcessQueue` it has no offset: each message is settled by itself. */
export class LeasedQueue implements DeliveryQueue {
  /** In the order of their arrival. */
  private readonly held = new HighChurnMap<MessageExt, LeasedMessage>();
  private heldBytes = 0;
  private isDropped = false;
  /** Messages that are done, and whose acknowledgement has no answer yet. */
  ackingCount = 0;
  /** With order: the acknowledged leases of the current batch, and the connection that took the last of them. */
  acknowledged = new Set<Lease>();
  ackSession: number | undefined;

  constructor(
    readonly queue: MessageQueue,
    /** The subscribed topic. */
    readonly topic: string,
    private readonly owner: LeasedQueueOwner,
  ) {}

  get count(): number {
    return this.held.size;
  }

  /** Bytes of the bodies. */
  get bytes(): number {
    return this.heldBytes;
  }

  get messages(): LeasedMessage[] {
    return [...this.held.values()];
  }

  get first(): LeasedMessage | undefined {
    const [first] = this.held.values();
    return first;
  }

  /** Looks at the deadline itself: after a listener has blocked the process, the next call would begin before any timer fires. */
  get dropped(): boolean {
    const { first } = this;
    // For good: the delivery may have ignored a result, so a renewal that arrives late must not bring the queue back.
    return (this.isDropped ||= first !== undefined && this.owner.blocks(first));
  }

  /** Replaces the set, because a cleared one would keep its leases for the reason that `HighChurnMap` explains. */
  beginBatch(): void {
    if (this.acknowledged.size > 0) this.acknowledged = new Set();
  }

  drop(): void {
    this.isDropped = true;
  }

  find(message: MessageExt): LeasedMessage | undefined {
    return this.held.get(message);
  }

  add(leased: LeasedMessage): void {
    this.held.set(leased.message, leased);
    this.heldBytes += leased.message.bodySize;
  }

  /** @returns false when the message was removed before */
  remove({ message }: CachedMessage): boolean {
    if (!this.held.delete(message)) return false;
    this.heldBytes -= message.bodySize;
    return true;
  }

  complete(messages: readonly CachedMessage[]): void {
    for (const cached of messages) {
      if (cached.done) continue;
      cached.done = true;
      this.remove(cached);
      this.owner.completed(this, cached as LeasedMessage);
    }
  }
}
