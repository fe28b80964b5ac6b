import type { QueueLocks } from './queue-lock-table.js';

/** How long a master's assurance holds that a slave has all locks. Far above the time of a fail-over. */
export const ASSURANCE_LIFE_MS = 20_000;

/**
 * The queue locks that a replica takes from one role into the next, and whether they are all that consumers may hold. They are only in
 * memory, so a process that has just started knows that it lacks some. Times are monotonic milliseconds.
 */
export class InheritedLocks {
  readonly locks: QueueLocks = new Map();
  /** The epoch in which they are complete, and until when. */
  private complete: { readonly epoch: number; readonly untilMs: number } | undefined;
  private knownEpoch = 0;
  private vacantEpoch: number | undefined;

  /** Takes the latest decision of the controller. */
  learn(masterEpoch: number, hasMaster: boolean): void {
    this.knownEpoch = masterEpoch;
    if (!hasMaster) this.vacantEpoch = masterEpoch;
  }

  /** Whether the master of an epoch is known to be replaced. Its copies are refused, so that it grants no further lock. */
  isOver(masterEpoch: number): boolean {
    return masterEpoch < this.knownEpoch;
  }

  /** The master has copied all its locks to this slave. */
  assured(masterEpoch: number, nowMs: number): void {
    if (masterEpoch === this.knownEpoch) this.complete = { epoch: masterEpoch, untilMs: nowMs + ASSURANCE_LIFE_MS };
  }

  /** This replica was the master, and knew all locks. */
  led(masterEpoch: number): void {
    this.complete = { epoch: masterEpoch, untilMs: Infinity };
  }

  /** A slave that connects may have missed locks, and may be in sync before it gets them. */
  doubt(): void {
    this.complete = undefined;
  }

  /** Whether the master of an epoch inherits every lock. Another master in between may have granted some alone. */
  areCompleteFor(masterEpoch: number, nowMs: number): boolean {
    const previous = this.vacantEpoch === masterEpoch - 1 ? masterEpoch - 2 : masterEpoch - 1;
    return this.complete !== undefined && this.complete.epoch >= previous && nowMs <= this.complete.untilMs;
  }
}
