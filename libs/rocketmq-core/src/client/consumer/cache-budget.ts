import { MIB } from '../../base/index.js';
import type { MessageQueue } from '../../protocol/index.js';
import type { Clock } from '../../runtime/index.js';
import type { PullOutcome } from './pull.js';
import type { CacheUsage } from './pull-limits.js';

/** Default for the cached messages of one consumer, and of the push consumers of a client together. */
export const CACHE_MIB = 32;
/** What a consumer may cache whatever the others hold, so that a stuck group cannot stop the rest. */
const GUARANTEED_BYTES = 6 * MIB;
/** The same for each topic of a consumer, whose other topics may have filled a budget that has since shrunk. */
const GUARANTEED_TOPIC_BYTES = MIB;
/** Queues with cached messages share this part of the budget. The rest is for empty ones, so that a slow listener does not stop the others. */
const PREFETCH_PART = 3 / 4;
/** Estimated size of the objects of a cached message. */
const OBJECT_BYTES = 400;
/** The first answer may have a message of the brokers' default `maxMessageSize`. */
const FIRST_ANSWER_BYTES = 4 * MIB;
/** A reservation expires. The queues of other brokers ignore it sooner, so that a broker that does not answer cannot block them. */
const RESERVATION_MS = 15_000;
const FOREIGN_RESERVATION_MS = 1000;

/** A listener gets no further call while its running calls have bodies of this size. */
export const runningBytesMax = (cacheMib = CACHE_MIB): number => (cacheMib / 2) * MIB;

/** Limits the memory of all queues of a consumer together, including the answers that are on their way. */
export class CacheBudget {
  /** The topics in which an empty queue has found no room since the last pull. */
  readonly contended = new Set<string>();

  readonly own = new Set<CacheAccount>();

  /** @param accounts those of all consumers that share the budget, except idle ones, so that a pull does not cost more with each queue */
  constructor(
    readonly clock: Pick<Clock, 'monotonic'>,
    private readonly sizeMib = CACHE_MIB,
    readonly accounts = new Set<CacheAccount>(),
  ) {}

  /** @param bytesOf is asked about the accounts of the other consumers */
  bytesMax(bytesOf: (account: CacheAccount) => number): number {
    const bytes = this.sizeMib * MIB;
    let othersBytes = 0;
    for (const account of this.accounts) {
      if (othersBytes >= bytes) break;
      if (!this.own.has(account)) othersBytes += bytesOf(account);
    }
    return Math.max(bytes - othersBytes, Math.min(bytes, GUARANTEED_BYTES));
  }

  open(cache: CacheUsage, queue: MessageQueue): CacheAccount {
    const account = new CacheAccount(this, cache, queue);
    this.own.add(account);
    return account;
  }
}

/** One queue's use of the budget. */
export class CacheAccount {
  private expectedBytes = FIRST_ANSWER_BYTES;
  private reservedAtMs = -Infinity;
  /** Memory of a message besides its body. */
  private overheadBytes = OBJECT_BYTES;
  private hasWaited = false;

  constructor(
    private readonly budget: CacheBudget,
    private readonly cache: CacheUsage,
    private readonly queue: MessageQueue,
  ) {}

  /** Reserves room for one answer. @returns false when the queue has to wait */
  reserve(): boolean {
    const { budget } = this;
    const { topic, brokerName } = this.queue;
    const nowMs = budget.clock.monotonic();
    this.reservedAtMs = -Infinity;
    let usedBytes = 0;
    let topicBytes = 0;
    for (const account of budget.own) {
      const bytes = account.bytesAt(nowMs, brokerName);
      usedBytes += bytes;
      if (account.queue.topic === topic) topicBytes += bytes;
    }
    const part = this.cache.count > 0 ? PREFETCH_PART : 1;
    const bytesMax = budget.bytesMax((account) => account.bytesAt(nowMs, brokerName));
    const freeBytes = Math.max(bytesMax * part - usedBytes, GUARANTEED_TOPIC_BYTES * part - topicBytes);
    // A queue may have as much as is still free: one busy queue gets half, and many get equal parts.
    const hasRoom = this.cache.count > 0 ? this.bytesAt(nowMs, brokerName) < freeBytes : this.takeTurn(freeBytes <= 0);
    if (hasRoom) this.reservedAtMs = nowMs;
    this.setIdle(this.cache.count === 0 && (!hasRoom || this.expectedBytes === 0));
    return hasRoom;
  }

  answered(outcome: PullOutcome): void {
    this.reservedAtMs = -Infinity;
    this.expectedBytes = 0;
    if (outcome.kind !== 'found') return;
    this.setIdle(false);
    const { messages, nextOffset, bounds } = outcome;
    const [first] = messages;
    if (first === undefined) return;
    this.overheadBytes = OBJECT_BYTES + first.storeSize - first.bodySize;
    if (nextOffset < bounds.maxOffset) this.expectedBytes = first.storeSize * messages.length;
  }

  close(): void {
    this.budget.own.delete(this);
    this.setIdle(true);
  }

  private setIdle(isIdle: boolean): void {
    const { accounts, own } = this.budget;
    if (isIdle || !own.has(this)) accounts.delete(this);
    else accounts.add(this);
  }

  /** A queue that has just freed room waits once, or it would take that room again until its backlog has ended. */
  private takeTurn(isFull: boolean): boolean {
    const { contended } = this.budget;
    const { topic } = this.queue;
    this.hasWaited = isFull || (contended.has(topic) && !this.hasWaited);
    if (this.hasWaited) contended.add(topic);
    else contended.delete(topic);
    return !this.hasWaited;
  }

  private bytesAt(nowMs: number, askingBroker: string): number {
    const isReserved = nowMs - this.reservedAtMs < (askingBroker === this.queue.brokerName ? RESERVATION_MS : FOREIGN_RESERVATION_MS);
    return this.cache.bytes + this.cache.count * this.overheadBytes + (isReserved ? this.expectedBytes : 0);
  }
}
