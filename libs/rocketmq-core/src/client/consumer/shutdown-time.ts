import { messageOf } from '../../base/index.js';
import { countdown, within, type Clock, type Logger } from '../../runtime/index.js';

/** Time for the last calls to the brokers when the earlier steps have used up the deadline, ms. */
const LEAVING_MIN_MS = 1000;

/** The deadline that the steps of one shutdown share. A step that takes longer is not waited for, and ends in the background. */
export class ShutdownTime {
  private left: () => number;

  constructor(
    deadlineMs: number,
    private readonly group: string,
    private readonly clock: Clock,
    private readonly logger: Logger,
  ) {
    this.left = countdown(clock, deadlineMs);
  }

  get leftMs(): number {
    return this.left();
  }

  /** The last commits and the unregistration follow. They get at least a second. */
  beginLeaving(): void {
    this.left = countdown(this.clock, Math.max(this.leftMs, LEAVING_MIN_MS));
  }

  /** Resolves when the step has ended or no time is left. */
  async waitFor(what: string, step: Promise<unknown>): Promise<void> {
    await within(step, { clock: this.clock, timeoutMs: this.leftMs, what }).catch((error: unknown) =>
      this.logger.log('warn', 'a shutdown step did not complete; continuing with the shutdown', {
        group: this.group,
        error: messageOf(error),
      }),
    );
  }
}
