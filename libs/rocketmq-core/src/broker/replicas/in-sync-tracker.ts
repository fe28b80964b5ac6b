import type { SyncStateSet } from '../../protocol/index.js';

export interface InSyncTrackerOptions {
  readonly masterId: number;
  /** The set as the controller has it at the election. */
  readonly agreed: SyncStateSet;
  /** The end of the log at the election. Every message that an earlier master acknowledged lies before it. */
  readonly inheritedEnd: number;
  /** Whether the set had a master before, whose in-sync replicas the controller may still elect. */
  readonly isSuccessor?: boolean;
  readonly settings: { readonly minInSyncReplicas: number; readonly haMaxTimeSlaveNotCatchup: number };
}

/** A connected slave. */
interface Progress {
  end: number;
  /** An end of the master's log, and since when the slave has to reach it. */
  due: { readonly end: number; readonly sinceMs: number } | undefined;
  isStalled: boolean;
}

/**
 * The sync state set of a master for one epoch: which replicas must have a record, and which change the controller is asked for. Pure.
 *
 * Invariant: every replica that the controller may elect has the log up to the confirm offset. A slave therefore counts from the moment
 * it is proposed, and until the set has a later epoch without it.
 *
 * The set does not shrink below `minInSyncReplicas`. Nothing is confirmed then, so the slaves that left last stay complete and electable,
 * as in Kafka's KIP-966.
 */
export class InSyncTracker {
  private agreed: SyncStateSet;
  private readonly slaves = new Map<number, Progress>();
  private inFlight: SyncStateSet | undefined;
  /** Slaves of failed proposals. Until the epoch of the set moves, the controller may accept a late one, or a duplicate of a refused one. */
  private readonly inDoubt = new Set<number>();
  private awaited: readonly number[] = [];
  private confirmed: number;
  /** Failed proposals in this epoch of the set. It selects among the alternatives, so one that is always refused blocks no other. */
  private failures = 0;
  private waitsForTick = false;

  constructor(private readonly options: InSyncTrackerOptions) {
    this.agreed = options.agreed;
    this.confirmed = options.inheritedEnd;
    this.recount();
  }

  get members(): readonly number[] {
    return this.agreed.syncStateSet;
  }

  /** Whether no slave has to report a record. */
  get isAlone(): boolean {
    return this.awaited.length === 0;
  }

  /** Whether a record that is written now can be expected to reach enough replicas. */
  get acceptsWrites(): boolean {
    let count = 0;
    for (const id of this.members) if (this.keepsUp(id)) count += 1;
    return count >= this.options.settings.minInSyncReplicas;
  }

  /** Whether the other members are enough to accept writes without this master. */
  get isDispensable(): boolean {
    return this.members.filter((id) => this.keepsUp(id)).length > this.options.settings.minInSyncReplicas;
  }

  /** Whether a slave is a member that has shown, on its present connection, that it has all confirmed records. */
  canSucceed(brokerId: number): boolean {
    return this.members.includes(brokerId) && this.keepsUp(brokerId) && (this.slaves.get(brokerId)?.end ?? -1) >= this.confirmed;
  }

  /** Whether the controller may elect another replica, although none keeps up. It lasts until one does, or the controller has agreed to their removal. */
  get isCutOff(): boolean {
    if (this.members.length === 1) return this.options.isSuccessor === true && !this.acceptsWrites;
    return !this.members.some((id) => id !== this.options.masterId && this.keepsUp(id));
  }

  /** The epoch of the set while it is that of the election, in which this master is alone and refuses messages and changes of tables. */
  get loneSetEpoch(): number | undefined {
    return this.members.length === 1 && this.isCutOff && this.agreed === this.options.agreed ? this.agreed.syncStateSetEpoch : undefined;
  }

  /** The end of the committed records. It never falls, and stands still while the set is too small. */
  confirmOffset(ownEnd: number): number {
    if (this.members.length < this.options.settings.minInSyncReplicas) return this.confirmed;
    let lowest = ownEnd;
    for (const id of this.awaited) lowest = Math.min(lowest, this.slaves.get(id)?.end ?? 0);
    return (this.confirmed = Math.max(this.confirmed, lowest));
  }

  /** A slave that is no learner has the log up to `end`. */
  reported(brokerId: number, end: number): void {
    const slave = this.slaves.get(brokerId);
    if (slave === undefined) {
      this.slaves.set(brokerId, { end, due: undefined, isStalled: false });
      return;
    }
    slave.end = Math.max(slave.end, end);
    if (slave.due === undefined || slave.end < slave.due.end) return;
    slave.due = undefined;
    slave.isStalled = false;
  }

  /** A report counts only as long as its connection: the slave may return with a shorter log. */
  disconnected(brokerId: number): void {
    this.slaves.delete(brokerId);
  }

  tick(nowMs: number, ownEnd: number): void {
    this.waitsForTick = false;
    for (const slave of this.slaves.values()) {
      if (slave.end >= ownEnd) continue;
      slave.due ??= { end: ownEnd, sinceMs: nowMs };
      slave.isStalled = nowMs - slave.due.sinceMs >= this.options.settings.haMaxTimeSlaveNotCatchup;
    }
  }

  /** @returns a change to send to the controller exactly once. There is no other until `settled` */
  propose(): SyncStateSet | undefined {
    if (this.inFlight !== undefined || this.waitsForTick) return undefined;
    const changes = this.changes();
    if (changes.length === 0) return undefined;
    this.inFlight = { ...this.agreed, syncStateSet: changes[this.failures % changes.length] ?? this.members };
    this.recount();
    return this.inFlight;
  }

  /** @param outcome the new set; `failed` after a refusal and without an answer */
  settled(outcome: SyncStateSet | 'failed'): void {
    if (outcome === 'failed') {
      for (const id of this.proposedSlaves()) this.inDoubt.add(id);
      this.failures += 1;
      this.waitsForTick = true;
    } else this.learn(outcome);
    this.inFlight = undefined;
    this.recount();
  }

  /** Takes a set that the controller has under this master. Older ones are ignored. */
  learn(set: SyncStateSet): void {
    if (set.syncStateSetEpoch <= this.agreed.syncStateSetEpoch) return;
    this.agreed = set;
    this.inDoubt.clear();
    this.failures = 0;
    this.recount();
  }

  private keepsUp(id: number): boolean {
    return id === this.options.masterId || this.slaves.get(id)?.isStalled === false;
  }

  private changes(): (readonly number[])[] {
    const { members } = this;
    const staying = members.filter((id) => this.keepsUp(id));
    const joining: number[] = [];
    for (const [id, { end, isStalled }] of this.slaves) if (!members.includes(id) && !isStalled && end >= this.confirmed) joining.push(id);
    if (staying.length < members.length) return this.replacements(staying, joining);
    const changes = joining.map((id) => [...members, id]);
    return [...this.inDoubt].every((id) => this.keepsUp(id)) ? changes : [...changes, ...this.waysOutOfDoubt()];
  }

  /** The sets without the members that have left, filled up to `minInSyncReplicas` in as many ways as slaves want to join. */
  private replacements(staying: readonly number[], joining: readonly number[]): (readonly number[])[] {
    const missing = this.options.settings.minInSyncReplicas - staying.length;
    if (missing <= 0) return [staying];
    if (missing > joining.length) return [];
    return joining.map((_, first) => [...staying, ...[...joining, ...joining].slice(first, first + missing)]);
  }

  /**
   * Any accepted proposal makes the open ones void. Our controller accepts the unchanged set. Apache's does not, but it accepts the open
   * proposal while its slave is alive, and a set without one member, which then joins again.
   */
  private waysOutOfDoubt(): (readonly number[])[] {
    const { members } = this;
    const spared = members.find((id) => id !== this.options.masterId);
    const unchanged = [members, [...members, ...this.inDoubt]];
    return spared === undefined ? unchanged : [...unchanged, members.filter((id) => id !== spared)];
  }

  private proposedSlaves(): readonly number[] {
    if (this.inFlight?.syncStateSetEpoch !== this.agreed.syncStateSetEpoch) return [];
    return this.inFlight.syncStateSet.filter((id) => !this.members.includes(id));
  }

  private recount(): void {
    this.awaited = [...this.members, ...this.inDoubt, ...this.proposedSlaves()].filter((id) => id !== this.options.masterId);
  }
}
