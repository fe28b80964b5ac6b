import type { CopyMark, SavedLease, SavedRow } from '../../protocol/index.js';
import { withCopy } from './copy-marks.js';
import { keyOf, type QueuePosition } from './queue-position.js';

/** The terms of a delivery, or of a change of its invisible time. */
export interface LeaseTerms {
  readonly popTime: number;
  readonly untilMs: number;
  readonly isOrdered: boolean;
  readonly isApacheClient?: boolean | undefined;
}

/**
 * - `invisible`: a consumer has the message.
 * - `due`: it waits to be delivered again in place.
 * - `copying`: it is on its way to a retry topic or to the dead letters.
 */
type LeaseState = 'invisible' | 'due' | 'copying' | 'ended';

/** A `pulled retry` moves a retry to `%RETRY%<group>`, for a group that has gone back to pulling. */
export type CopyKind = 'retry' | 'pulled retry' | 'dead letter';

/** The kinds of this project's consumers. A push consumer renews its leases, so one expires only when its process has died or frozen. */
export type Holder = 'push' | 'simple';

/** One message in flight. Only its row changes it, except for `holder` and the two fields of the deadline queue. */
export class Lease implements SavedLease {
  state: LeaseState = 'invisible';
  sinceMs: number;
  /** The popTime of the newest handle. */
  newestMs: number;
  untilMs: number;
  count = 0;
  isOrdered: boolean;
  isApacheClient: boolean | undefined;
  isSuspended = false;
  /** Set until that consumer asks for a retry. It is not saved. */
  holder: Holder | undefined;
  copyKind: CopyKind = 'retry';
  /** The store has refused the last copy. The next delivery goes to a consumer even if the message has had all its attempts. */
  isCopyRefused = false;
  deadlineMs = Infinity;
  heapIndex = -1;

  constructor(
    readonly row: PopQueueState,
    readonly queueOffset: number,
    { popTime, untilMs, isOrdered, isApacheClient }: LeaseTerms,
  ) {
    this.sinceMs = this.newestMs = popTime;
    this.untilMs = untilMs;
    this.isOrdered = isOrdered;
    this.isApacheClient = isApacheClient;
  }

  /** Whether the message stays in its queue when its invisible time ends. */
  get staysInPlace(): boolean {
    return this.isOrdered || this.isSuspended || this.holder !== undefined;
  }

  /** Whether the message is acknowledged, but comes again if an earlier one of its batch does. */
  get isRepeatable(): boolean {
    return this.state === 'ended' && this.isOrdered && this.isApacheClient === true;
  }

  /** `count` as the next delivery in place will have it. */
  get nextCount(): number {
    if (this.state !== 'due' || this.isSuspended) return this.count;
    // A crash hits every message of the process, so only the first one counts. TRACK_CALL then finds the message that causes them.
    return this.holder === 'push' ? Math.max(1, this.count) : this.count + 1;
  }
}

/** Ended leases stay in the list until they outnumber the others by this many. So `rewind` finds all of a batch. */
const ENDED_SLACK = 32;

/**
 * What a group has popped from one queue. Knows no clock and no store.
 *
 * Invariant: each message below the floor is acknowledged, filtered out, or safely copied. Safety rests on that alone; the cursor and the
 * leases only prevent duplicates.
 */
export class PopQueueState {
  readonly key: string;
  attemptId: string | undefined;
  /** The table no longer has this row. Work that began before must not change it. */
  isDropped = false;
  /** A POP has left messages here because of the leases, so the end of a lease has to wake held requests. */
  isStalled = false;
  /** Sorted by offset. An array, because a map with an insertion and a deletion for each message burdens the garbage collector. */
  private list: Lease[] = [];
  /** Index of the first lease that has not ended. */
  private first = 0;
  private copies: SavedRow['copies'];
  private leaseCount = 0;
  private dueLeaseCount = 0;

  /** @param onChange called after each change that a save would show, with the change in the number of leases */
  constructor(
    readonly position: QueuePosition,
    private next: number,
    private readonly onChange: (row: PopQueueState, addedLeases: number) => void,
  ) {
    this.key = keyOf(position.topic, position.group);
  }

  /** The next offset that was never handed out. */
  get cursor(): number {
    return this.next;
  }

  /** The lowest unfinished offset, which is the committed offset of the group. */
  get floor(): number {
    return this.list[this.first]?.queueOffset ?? this.next;
  }

  get size(): number {
    return this.leaseCount;
  }

  get dueCount(): number {
    return this.dueLeaseCount;
  }

  /** Whether a consumer has a message, or its copy is under way. */
  get hasTakenLeases(): boolean {
    return this.leaseCount > this.dueLeaseCount;
  }

  /** In ascending order of their offsets. */
  *leases(): Generator<Lease> {
    for (const lease of this.list) if (lease.state !== 'ended') yield lease;
  }

  /** The lease for which a handle counts. Every handle of the current delivery does, and no other. */
  find(queueOffset: number, popTime: number): Lease | undefined {
    const lease = this.leaseAt(queueOffset);
    if (lease === undefined || lease.state === 'ended' || lease.state === 'copying') return undefined;
    return popTime >= lease.sinceMs && popTime <= lease.newestMs ? lease : undefined;
  }

  /** Hands out new messages. @param cursor after the last of them; the offsets in between are filtered out or gone */
  advance(cursor: number, queueOffsets: readonly number[], terms: LeaseTerms): Lease[] {
    const leases = queueOffsets.map((queueOffset) => new Lease(this, queueOffset, terms));
    for (const lease of leases) this.list.push(lease);
    this.leaseCount += leases.length;
    this.next = cursor;
    this.onChange(this, leases.length);
    return leases;
  }

  /** Hands a message out again. A due one begins a new delivery, for which `popTime` must be later than its newest handle. */
  redeliver(lease: Lease, terms: LeaseTerms): void {
    if (lease.state === 'due') lease.sinceMs = terms.popTime;
    lease.count = lease.nextCount;
    lease.isOrdered = terms.isOrdered;
    lease.isApacheClient = terms.isApacheClient;
    lease.isCopyRefused = false;
    this.renew(lease, terms, false);
  }

  renew(lease: Lease, { popTime, untilMs }: Pick<LeaseTerms, 'popTime' | 'untilMs'>, isSuspended: boolean): void {
    lease.newestMs = Math.max(lease.newestMs, popTime);
    lease.untilMs = untilMs;
    lease.isSuspended = isSuspended;
    this.setState(lease, 'invisible');
  }

  /** Ends the invisible time. The lease is then due, or has to be copied. */
  expire(lease: Lease): void {
    lease.untilMs = 0;
    this.setState(lease, lease.staysInPlace ? 'due' : 'copying');
  }

  /**
   * Takes a message away from the consumers, to make it a dead letter. The messages behind an ordered one have failed only because they
   * came in its batch, so their attempts begin again.
   */
  giveUp(lease: Lease): void {
    if (lease.isOrdered) for (const other of this.leases()) if (other !== lease) Object.assign(other, { count: 0, isSuspended: true });
    lease.count = lease.nextCount;
    lease.untilMs = 0;
    lease.copyKind = 'dead letter';
    this.attemptId = undefined;
    this.setState(lease, 'copying');
  }

  /** Makes the acknowledged messages behind the first open one of an ordered batch due again, so that their effects come last. */
  rewind(): void {
    this.list = this.list.slice(this.first);
    this.first = 0;
    const [head] = this.list;
    if (head?.isOrdered !== true) return;
    const acknowledged = this.list.filter(({ isRepeatable }) => isRepeatable);
    for (const lease of acknowledged) Object.assign(lease, { state: 'due', untilMs: 0, isSuspended: head.isSuspended });
    this.leaseCount += acknowledged.length;
    this.dueLeaseCount += acknowledged.length;
    this.onChange(this, acknowledged.length);
  }

  /** Takes a retry away from the consumers that pop, for those that pull. */
  handOver(lease: Lease): void {
    lease.untilMs = 0;
    lease.copyKind = 'pulled retry';
    this.setState(lease, 'copying');
  }

  /** The store has refused the copy, so the message comes again in place. */
  keepInPlace(lease: Lease): void {
    lease.isSuspended = lease.isCopyRefused = true;
    lease.copyKind = 'retry';
    this.setState(lease, 'due');
  }

  /** Call it before a copy ends its lease. */
  noteCopy(copy: CopyMark): void {
    this.copies = withCopy(this.copies ?? [], copy);
  }

  /** The message is acknowledged, safely copied, or gone. */
  end(lease: Lease): void {
    if (lease.state === 'due') this.dueLeaseCount -= 1;
    lease.state = 'ended';
    this.leaseCount -= 1;
    while (this.list[this.first]?.state === 'ended') this.first += 1;
    if (this.leaseCount === 0 || this.list.length > 2 * this.leaseCount + ENDED_SLACK) {
      this.list = this.list.filter(({ state }) => state !== 'ended');
      this.first = 0;
    }
    this.onChange(this, -1);
  }

  /** A copy, which later changes leave alone. A lease that is being copied is saved as one whose time has ended. */
  saved(): SavedRow {
    const kept = this.list.filter(({ state, isRepeatable }, at) => state !== 'ended' || (isRepeatable && at > this.first));
    const leases = kept.map((lease) => {
      const { queueOffset, sinceMs, untilMs, count, isOrdered, isApacheClient, isRepeatable } = lease;
      // A push consumer cannot renew its leases while the broker is away, so their expiry after a restart or a failover uses no attempt.
      const isSuspended = lease.isSuspended || (lease.holder === 'push' && lease.state === 'invisible');
      return { queueOffset, sinceMs, untilMs, count, isOrdered, isSuspended, isApacheClient, isAcknowledged: isRepeatable || undefined };
    });
    return { cursor: this.next, leases, attemptId: this.attemptId, copies: this.copies };
  }

  /**
   * The leases that outlive a reset to this offset. Apache retries every unordered message that was in flight, also one that the reset skips.
   * They must not stay in place, where they would keep the floor below the reset until a consumer comes.
   */
  leasesAfterReset(cursor: number): SavedLease[] {
    return this.saved()
      .leases.filter(({ queueOffset, isApacheClient, isOrdered }) => queueOffset < cursor && isApacheClient === true && !isOrdered)
      .map((lease) => ({ ...lease, isSuspended: false }));
  }

  /** The row that hands out the messages from `cursor` on again, and leaves the earlier ones as they are. */
  rewoundTo(cursor: number): SavedRow {
    const { leases, copies } = this.saved();
    return { cursor, leases: leases.filter(({ queueOffset }) => queueOffset < cursor), copies };
  }

  /** Fills a new row. @param nowMs handles up to this time count, because renewals since the save are not known */
  restore({ cursor, leases, attemptId, copies }: SavedRow, nowMs: number): void {
    this.list = leases.map(({ queueOffset, sinceMs, untilMs, count, isOrdered, isSuspended, isApacheClient, isAcknowledged }) => {
      const lease = new Lease(this, queueOffset, { popTime: sinceMs, untilMs, isOrdered, isApacheClient });
      if (isAcknowledged === true) lease.state = 'ended';
      return Object.assign(lease, { newestMs: Math.max(sinceMs, nowMs), count, isSuspended });
    });
    this.leaseCount = [...this.leases()].length;
    this.next = cursor;
    this.attemptId = attemptId;
    this.copies = copies;
    this.onChange(this, this.leaseCount);
  }

  private setState(lease: Lease, state: LeaseState): void {
    this.dueLeaseCount += Number(state === 'due') - Number(lease.state === 'due');
    lease.state = state;
    this.onChange(this, 0);
  }

  private leaseAt(queueOffset: number): Lease | undefined {
    const { list } = this;
    let low = this.first;
    // Offsets ascend by at least 1, so the lease is not further on than this. Without gaps it is exactly there.
    let high = Math.min(list.length - 1, low + queueOffset - this.floor);
    for (let at = high; low <= high; at = (low + high) >> 1) {
      const lease = list[at];
      if (lease === undefined || lease.queueOffset === queueOffset) return lease;
      if (lease.queueOffset < queueOffset) low = at + 1;
      else high = at - 1;
    }
    return undefined;
  }
}
