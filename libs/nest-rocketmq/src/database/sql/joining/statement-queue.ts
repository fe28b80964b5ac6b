import type { Clock, Timer } from 'rocketmq-core/client';

/** @param isIdle whether the connection has been unused for a moment, so that the code which holds it back may be waiting for this statement */
type MustWait = (isIdle: boolean) => boolean;

interface Waiter {
  readonly mustWait: MustWait;
  readonly admit: () => void;
}

interface TurnsParts {
  readonly clock: Clock;
  /** The number of inner transactions that can hold statements back. */
  readonly depth: () => number;
  readonly waitMaxMs: number;
  /** Called when statements have waited for `waitMaxMs` while the connection was unused. */
  readonly onStall: () => void;
}

/** Any timer fires after the promise callbacks with which a library gets from one of its statements to the next. */
const IDLE_MS = 1;
/** A statement that idle code is waiting for has usually arrived last, so the rest of a long line is examined only after a longer pause. */
const RECENT_MAX = 32;
const LONG_IDLE_MS = 250;

/** Gives the connection to one statement at a time, in the order of arrival. A statement that is held back lets later ones pass. */
export class Turns {
  isTaken = false;
  private readonly arrived: Waiter[] = [];
  /** One line for each depth. While the connection is busy, only the head of a line is examined, so many parallel transactions take linear time. */
  private readonly heldBack: Waiter[][] = [];
  private timer: Timer | undefined;

  constructor(private readonly parts: TurnsParts) {}

  /** @returns undefined when the caller has its turn at once */
  take(mustWait: MustWait): Promise<void> | undefined {
    if (!this.isTaken && !mustWait(false)) return void this.occupy();
    return new Promise((admit) => {
      this.arrived.push({ mustWait, admit });
      this.advance();
    });
  }

  leave(): void {
    this.isTaken = false;
    this.advance();
  }

  /** Must be called whenever the reason for a wait may have ended. */
  advance(): void {
    if (this.isTaken) return;
    const next = this.heldBack.findLast(([head]) => head?.mustWait(false) === false)?.shift() ?? this.nextArrived();
    if (next !== undefined) return this.occupy(next);
    this.timer?.cancel();
    if (this.heldBack.some((line) => line.length > 0)) this.timer = this.parts.clock.after(IDLE_MS, () => this.advanceWhenIdle(RECENT_MAX));
  }

  private nextArrived(): Waiter | undefined {
    const depth = this.parts.depth();
    for (let waiter = this.arrived.shift(); waiter !== undefined; waiter = this.arrived.shift()) {
      if (!waiter.mustWait(false)) return waiter;
      while (this.heldBack.length <= depth) this.heldBack.push([]);
      this.heldBack[depth]?.push(waiter);
    }
    return undefined;
  }

  private advanceWhenIdle(countMax: number): void {
    // A statement that nothing holds back goes first, because it may let the open transaction end undisturbed.
    for (const isIdle of [false, true])
      for (const line of this.heldBack.toReversed()) {
        const start = Math.max(0, line.length - countMax);
        const at = line.slice(start).findIndex(({ mustWait }) => !mustWait(isIdle));
        if (at !== -1) return this.occupy(line.splice(start + at, 1)[0]);
      }
    const { clock, waitMaxMs, onStall } = this.parts;
    const isComplete = this.heldBack.every((line) => line.length <= countMax);
    this.timer = isComplete ? clock.after(waitMaxMs, onStall, 'timeout') : clock.after(LONG_IDLE_MS, () => this.advanceWhenIdle(Infinity));
  }

  private occupy(waiter?: Waiter): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.isTaken = true;
    waiter?.admit();
  }
}
