import { MIB } from '../../base/index.js';
import type { Clock } from '../../runtime/index.js';
import type { PullOutcome } from './pull.js';
import type { CacheUsage } from './pull-limits.js';

/** Default for the cached messages of one consumer. */
export const CACHE_MIB = 48;
/** Queues with cached messages share this part of the budget. The rest is for empty ones, so that a slow listener does not stop the others. */
const PREFETCH_PART = 3 / 4;
/** Estimated size of the objects of a cached message. */
const OBJECT_BYTES = 400;
/** The first answer may have a message of the brokers' default `maxMessageSize`. */
const FIRST_ANSWER_BYTES = 4 * MIB;
/** A reservation expires, so that a broker that does not answer cannot block the queues of other brokers. */
const RESERVATION_MS = 1000;

/** Limits the memory of all queues of a consumer together, including the answers that are on their way. */
export class CacheBudget {
  readonly accounts = new Set<CacheAccount>();
  readonly bytesMax: number;
  /** Whether an empty queue has found no room since the last pull. */
  isContended = false;

  constructor(
    readonly clock: Pick<Clock, 'monotonic'>,
    sizeMib = CACHE_MIB,
  ) {
    this.bytesMax = sizeMib * MIB;
  }

  open(cache: CacheUsage): CacheAccount {
    const account = new CacheAccount(this, cache);
    this.accounts.add(account);
    return account;
  }
}

/** One queue's use of the budget. */
export class CacheAccount {
  private expectedBytes = FIRST_ANSWER_BYTES;
  private reservedUntilMs = -Infinity;
  /** Memory of a message besides its body. */
  private overheadBytes = OBJECT_BYTES;
  private hasWaited = false;

  constructor(
    private readonly budget: CacheBudget,
    private readonly cache: CacheUsage,
  ) {}

  /** Reserves room for one answer. @returns false when the queue has to wait */
  reserve(): boolean {
    const { budget } = this;
    const nowMs = budget.clock.monotonic();
    this.reservedUntilMs = -Infinity;
    let usedBytes = 0;
    for (const account of budget.accounts) usedBytes += account.bytesAt(nowMs);
    // A queue may have as much as is still free: one busy queue gets half, and many get equal parts.
    const hasRoom = this.cache.count > 0 ? this.bytesAt(nowMs) < budget.bytesMax * PREFETCH_PART - usedBytes : this.takeTurn(usedBytes);
    if (hasRoom) this.reservedUntilMs = nowMs + RESERVATION_MS;
    return hasRoom;
  }

  answered(outcome: PullOutcome): void {
    this.reservedUntilMs = -Infinity;
    this.expectedBytes = 0;
    if (outcome.kind !== 'found') return;
    const { messages, nextOffset, bounds } = outcome;
    const [first] = messages;
    if (first === undefined) return;
    this.overheadBytes = OBJECT_BYTES + first.storeSize - first.bodySize;
    if (nextOffset < bounds.maxOffset) this.expectedBytes = first.storeSize * messages.length;
  }

  close(): void {
    this.budget.accounts.delete(this);
  }

  /** A queue that has just freed room waits once, or it would take that room again until its backlog has ended. */
  private takeTurn(usedBytes: number): boolean {
    const { budget } = this;
    this.hasWaited = usedBytes >= budget.bytesMax || (budget.isContended && !this.hasWaited);
    budget.isContended = this.hasWaited;
    return !this.hasWaited;
  }

  private bytesAt(nowMs: number): number {
    return this.cache.bytes + this.cache.count * this.overheadBytes + (nowMs < this.reservedUntilMs ? this.expectedBytes : 0);
  }
}
