import { MAY_BE_STORED_REMARK } from '../../protocol/index.js';
import type { Clock, Timer } from '../../runtime/index.js';
import { isQueued, type DispatchRequest } from '../dispatch/builders.js';
import type { ReputLoop } from '../dispatch/reput-loop.js';
import type { MessageDraft } from '../message-draft.js';
import type { AppendAcceptance, AppendOutcome } from '../outcomes.js';

/** `elected-…` are the roles of controller mode. An asynchronous master needs no role, because it waits for no replica. */
export type StoreRole = 'sync-master' | 'slave' | 'elected-master' | 'elected-slave';

export interface StoreReplication {
  readonly role: StoreRole;
  readonly config: { readonly slaveTimeout: number };
}

export interface ConfirmGateOptions extends StoreReplication {
  readonly clock: Clock;
  readonly reput: ReputLoop;
  /** End of the log, as durable as `flushDiskType` requires. */
  readonly durableOffset: () => number;
  /** Whether consumers see records before they are confirmed. */
  readonly showsUnconfirmed: boolean;
}

type Done = (outcome: AppendOutcome) => void;

interface Waiter {
  readonly acceptance: AppendAcceptance;
  /** Monotonic; Infinity for an append without a timeout. */
  readonly deadlineMs: number;
  readonly done: Done;
}

const endOf = ({ physicalOffset, size }: { readonly physicalOffset: number; readonly size: number }): number => physicalOffset + size;

/** The record is written, and the next master may have it. */
const abandoned = (reason: string): AppendOutcome => ({ kind: 'not-writable', reason: `${reason}: the message ${MAY_BE_STORED_REMARK}` });

/**
 * Holds answers and queue entries back until the replicas have their records. It stands between the writer of the log and the reput loop.
 *
 * Invariant: the confirm offset never falls, and never exceeds the durable end of this log.
 */
export class ConfirmGate {
  private confirmed = 0;
  /** The other replicas have the log up to here. */
  private replicated: number;
  private refusal: string | undefined = 'no slave is in sync yet';
  /** Why no further record will be confirmed. */
  private closeReason: string | undefined;
  private drainReason: string | undefined;
  private held: DispatchRequest[] = [];
  private heldEnd = 0;
  /** Since when the oldest held record is the next one to be confirmed. */
  private heldSinceMs = 0;
  private waiters: Waiter[] = [];
  private timeout: Timer | undefined;

  constructor(private readonly options: ConfirmGateOptions) {
    const { role } = options;
    // The classic wire has no confirm offset.
    this.replicated = role === 'slave' ? Infinity : 0;
    if (role === 'slave' || role === 'elected-slave') this.closeReason = 'the broker is a slave';
  }

  /** @param unconfirmed the last records of the log, which recovery has not dispatched */
  startAt(end: number, unconfirmed: readonly DispatchRequest[]): void {
    this.confirmed = unconfirmed[0]?.physicalOffset ?? end;
    this.dispatch(unconfirmed, end);
  }

  get confirmOffset(): number {
    return Math.max(this.confirmed, Math.min(this.replicated, this.options.durableOffset()));
  }

  /** @param refusal why too few replicas count. Appends are refused then, and the confirm offset stands still */
  confirm(replicatedOffset: number, refusal?: string): void {
    this.confirmed = this.confirmOffset;
    this.replicated = refusal === undefined ? replicatedOffset : 0;
    this.refusal = refusal;
    this.commit();
  }

  /** Refuses later appends. The waiting ones are still confirmed. */
  drain(reason: string): void {
    this.drainReason = reason;
  }

  /** Refuses waiting and later appends, so that their senders try another broker. */
  close(reason: string): void {
    this.closeReason ??= reason;
    this.timeout?.cancel();
    for (const { done } of this.take(() => true)) done(abandoned(reason));
  }

  /** Why appends are refused now. */
  get problem(): string | undefined {
    return this.drainReason ?? this.closeReason ?? this.refusal ?? this.stall();
  }

  /** @returns the callback to append with; undefined when the append is refused, and `done` has the refusal */
  admit(draft: Pick<MessageDraft, 'waitForStore' | 'isCopy'>, done: Done): Done | undefined {
    const { role } = this.options;
    if (role === 'sync-master' && !draft.waitForStore) return done;
    const reason = this.problem;
    if (reason !== undefined) return void done({ kind: 'not-writable', reason });
    // The writer of a copy gives up the original when it has the answer, and slaves take over that progress. After a timeout, it would
    // have to write a duplicate.
    const isPatient = role === 'elected-master' && draft.isCopy === true;
    if (!isPatient && !draft.waitForStore) return done;
    return (outcome) => {
      if (outcome.kind === 'ok') this.wait(outcome, isPatient, done);
      // The confirm offset waits for the disk too, so the late flush has completed when this wait ends.
      else if (isPatient && outcome.kind === 'flush-disk-timeout') this.wait({ ...outcome, kind: 'ok' }, isPatient, done);
      else done(outcome);
    };
  }

  // A master that is cut off cannot shrink its set. Without this limit it would hold records until its memory is full.
  private stall(): string | undefined {
    const { clock, config } = this.options;
    const isStalled = this.held.length > 0 && clock.monotonic() - this.heldSinceMs >= config.slaveTimeout;
    return isStalled ? `the slaves have not confirmed any data for ${config.slaveTimeout} ms` : undefined;
  }

  private wait(acceptance: AppendAcceptance, isPatient: boolean, done: Done): void {
    if (endOf(acceptance) <= this.confirmOffset) return done(acceptance);
    if (this.closeReason !== undefined) return done(abandoned(this.closeReason));
    const { clock, config } = this.options;
    const deadlineMs = isPatient ? Infinity : clock.monotonic() + config.slaveTimeout;
    this.waiters.push({ acceptance, deadlineMs, done });
    this.armTimeout(deadlineMs);
  }

  private armTimeout(deadlineMs: number): void {
    const { clock } = this.options;
    if (deadlineMs < Infinity) this.timeout ??= clock.after(deadlineMs - clock.monotonic(), () => this.onTimeout(), 'timeout');
  }

  private onTimeout(): void {
    const now = this.options.clock.monotonic();
    const late = this.take(({ deadlineMs }) => deadlineMs <= now);
    this.timeout = undefined;
    this.armTimeout(this.waiters.reduce((first, { deadlineMs }) => Math.min(first, deadlineMs), Infinity));
    for (const { done, acceptance } of late) done({ ...acceptance, kind: 'flush-slave-timeout' });
  }

  private take(isDue: (waiter: Waiter) => boolean): readonly Waiter[] {
    const due = this.waiters.filter(isDue);
    if (due.length > 0) this.waiters = this.waiters.filter((waiter) => !isDue(waiter));
    return due;
  }

  /** As `ReputLoop.dispatch`. */
  dispatch(requests: readonly DispatchRequest[], end: number): void {
    if (this.held.length === 0) this.heldSinceMs = this.options.clock.monotonic();
    for (const request of requests) this.held.push(request);
    this.heldEnd = end;
  }

  /** Makes the confirmed records readable, and then answers their appends. */
  commit(): void {
    const { confirmOffset } = this;
    this.release(this.options.showsUnconfirmed ? Infinity : confirmOffset);
    for (const { done, acceptance } of this.take((waiter) => endOf(waiter.acceptance) <= confirmOffset)) done(acceptance);
  }

  /** Passes the records up to an offset on to the queues. */
  release(end: number): void {
    const { reput, clock } = this.options;
    const firstKept = this.held.findIndex((request) => endOf(request) > end);
    if (firstKept === 0) return;
    const released = this.held.splice(0, firstKept < 0 ? Infinity : firstKept);
    this.heldSinceMs = clock.monotonic();
    reput.dispatch(released, this.held[0]?.physicalOffset ?? this.heldEnd);
    reput.commit();
  }

  /** The last record that the log has for a queue, unless the queue has it too. */
  lastHeld(topic: string, queueId: number): DispatchRequest | undefined {
    return this.held.findLast(isOf(topic, queueId));
  }

  firstHeld(topic: string, queueId: number): DispatchRequest | undefined {
    return this.held.find(isOf(topic, queueId));
  }
}

const isOf = (topic: string, queueId: number) => (one: DispatchRequest) =>
  one.queueId === queueId && one.topic === topic && isQueued(one.sysFlag);
