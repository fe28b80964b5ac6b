import type { Clock } from 'rocketmq-core/gateway';

/** A few milliseconds of work. */
const CALLS_PER_TURN = 64;

/** Spreads a burst of calls over turns of the event loop, which also serves the broker's timers and its remoting clients. */
export class Turns {
  private begunCount = 0;
  private readonly waiting: (() => void)[] = [];

  constructor(private readonly clock: Pick<Clock, 'nextTurn'>) {}

  /** Calls keep their order. @returns undefined when the call may begin now */
  take(): Promise<void> | undefined {
    if (this.begunCount === CALLS_PER_TURN) return new Promise((resolve) => this.waiting.push(resolve));
    this.count(1);
    return undefined;
  }

  /** Only a full count is reset, so that a quiet gateway does not schedule a callback for each call. */
  private count(calls: number): void {
    this.begunCount += calls;
    if (this.begunCount < CALLS_PER_TURN) return;
    this.clock.nextTurn(() => {
      const next = this.waiting.splice(0, CALLS_PER_TURN);
      this.begunCount = 0;
      this.count(next.length);
      for (const begin of next) begin();
    });
  }
}
