import type { Clock } from '../../../../runtime/index.js';

/** Longest series of listener calls before the event loop continues, ms. */
const TURN_MS = 10;

/**
 * Interrupts long series of listener calls, so that pulls, heartbeats and timers run in between. Promises do not interrupt them: Node runs every
 * settled promise, and those that settle meanwhile, before the event loop continues.
 */
export class ListenerTurn {
  /**
   * Monotonic; undefined until the first call of a turn. The event loop may have continued unnoticed between calls that are far apart. The turn then
   * ends too early, which does no harm.
   */
  private endMs: number | undefined;
  private ending: Promise<void> | undefined;

  constructor(private readonly clock: Clock) {}

  /** @param nowMs monotonic */
  isOver(nowMs: number): boolean {
    this.endMs ??= nowMs + TURN_MS;
    return nowMs >= this.endMs;
  }

  /** Resolves in the next round of the event loop. Callers that wait at the same time share the round, and the turn that follows. */
  next(): Promise<void> {
    this.ending ??= new Promise((resolve) =>
      this.clock.nextTurn(() => {
        this.ending = undefined;
        this.endMs = undefined;
        resolve();
      }),
    );
    return this.ending;
  }
}
