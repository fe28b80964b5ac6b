import { type Clock, isCallRefused, isInvalidInput, isNoPermission, isOperationFailed } from 'rocketmq-core/client';
import { detached, sleep } from 'rocketmq-core/internal/runtime';
import { isMissingTopics } from '../common/errors.js';
import type { StartupMode } from '../rocketmq.options.js';

export interface StartupParts {
  readonly mode: StartupMode;
  /** For `retry`: how long attempts are repeated, in milliseconds. */
  readonly timeoutMs: number;
  readonly clock: Clock;
  /** Called after a failed attempt; the next one begins after `delayMs`. */
  readonly onRetry: (error: unknown, delayMs: number) => void;
  /** Called when the time of `retry` is over, before `run` rejects. */
  readonly onTimeout: (timeoutMs: number) => void;
  /** Called when a `background` start fails for good, because the caller of `run` does not wait for it. */
  readonly onBackgroundFailure: (error: unknown) => void;
}

const FIRST_DELAY_MS = 250;
const LONGEST_DELAY_MS = 5000;

/** Whether a later attempt may succeed: the cluster did not answer, is not ready, or lacks topics. */
function isTransient(error: unknown): boolean {
  if (isMissingTopics(error)) return true;
  return isOperationFailed(error) && !isInvalidInput(error) && (!isCallRefused(error) || error.retriable);
}

/** Repeats a start that needs the cluster, as the startup mode says. */
export class Startup {
  private readonly stopped = new AbortController();
  private running: Promise<void> = Promise.resolve();

  constructor(private readonly parts: StartupParts) {}

  /**
   * Resolves when the application may continue its start, or is being shut down.
   * @throws the error of the last attempt
   */
  async run(attempt: () => Promise<void>): Promise<void> {
    const { mode, timeoutMs, clock, onBackgroundFailure } = this.parts;
    if (mode === 'fail') return attempt();
    // A rejection during a shutdown would end the process before the other shutdown hooks have run.
    const repeatUntil = (deadlineMs: number) =>
      this.repeat(attempt, deadlineMs).catch((error: unknown) => {
        if (!this.stopped.signal.aborted) throw error;
      });
    if (mode === 'retry') return repeatUntil(clock.monotonic() + timeoutMs);
    this.running = detached(() => repeatUntil(Infinity).catch(onBackgroundFailure));
  }

  /** Prevents further attempts and resolves when the running one has ended. */
  async stop(): Promise<void> {
    this.stopped.abort();
    await this.running;
  }

  private async repeat(attempt: () => Promise<void>, deadlineMs: number): Promise<void> {
    const { clock, mode, timeoutMs, onRetry, onTimeout } = this.parts;
    // A background start has no caller to fail, so it retries until an administrator grants the permission.
    const mayHelp = (error: unknown) => isTransient(error) || (mode === 'background' && isNoPermission(error));
    for (let delayMs = FIRST_DELAY_MS; ; delayMs = Math.min(2 * delayMs, LONGEST_DELAY_MS)) {
      try {
        await attempt();
        return;
      } catch (error) {
        if (this.stopped.signal.aborted || !mayHelp(error)) throw error;
        if (clock.monotonic() + delayMs > deadlineMs) {
          onTimeout(timeoutMs);
          throw error;
        }
        onRetry(error, delayMs);
      }
      await sleep(clock, delayMs, this.stopped.signal);
    }
  }
}
