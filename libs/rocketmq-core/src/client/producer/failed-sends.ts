import { messageOf } from '../../base/index.js';
import type { Clock, Logger } from '../../runtime/index.js';
import type { ApplicationProblem } from '../application-problems.js';

/** A later success does not bring the messages back, so only time ends the problem. */
const LIFETIME_MS = 120_000;
/** An application may compute its topics, so only the latest ones are remembered. */
const TOPICS_MAX = 20;

/** Reports the sends that have failed without throwing an error, because their callers may never look at the result. */
export class FailedSends {
  private readonly latest = new Map<string, { readonly reason: string; readonly atMs: number }>();

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly logger: Logger,
  ) {}

  get problems(): readonly ApplicationProblem[] {
    return [...this.latest]
      .filter(([, { atMs }]) => this.clock.monotonic() - atMs < LIFETIME_MS)
      .map(([topic, { reason }]) => ({ kind: 'send-failed', text: `a send to ${topic} has failed without throwing an error`, reason }));
  }

  /** Adds the problem for a failure that has already been logged. */
  record(topic: string, error: unknown): void {
    this.latest.delete(topic);
    this.latest.set(topic, { reason: messageOf(error), atMs: this.clock.monotonic() });
    for (const oldest of this.latest.keys()) if (this.latest.size > TOPICS_MAX) this.latest.delete(oldest);
  }

  report(text: string, destination: string, error: unknown): void {
    this.logger.log('warn', text, { destination, error: messageOf(error) });
    this.record(destination, error);
  }
}
