import type { Clock } from 'rocketmq-core/internal/runtime';

/** A few milliseconds of work. */
const CALLS_PER_TURN = 64;

/**
 * Begins calls in batches, one batch in each turn of the event loop, which also serves the broker's timers and its remoting clients. A batch takes
 * less CPU time than calls that each run inside a callback of the HTTP/2 parser.
 */
export class Turns {
  private readonly waiting: (() => void)[] = [];

  constructor(private readonly clock: Pick<Clock, 'nextTurn'>) {}

  /** Resolves when the call may begin. Calls keep their order. */
  take(): Promise<void> {
    if (this.waiting.length === 0) this.clock.nextTurn(this.beginBatch);
    return new Promise((resolve) => this.waiting.push(resolve));
  }

  private readonly beginBatch = (): void => {
    for (const begin of this.waiting.splice(0, CALLS_PER_TURN)) begin();
    if (this.waiting.length > 0) this.clock.nextTurn(this.beginBatch);
  };
}
