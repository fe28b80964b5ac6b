import { HighChurnMap } from '../../../../base/index.js';
import type { Clock } from '../../../../runtime/index.js';
import type { OrderedBacklog } from './ordered-backlog.js';
import type { CachedMessage, DeliveryQueue } from './process-queue.js';

/**
 * The backlogs of one ordered queue, by key.
 *
 * Keys overtake each other, but the next owner of the queue starts at one offset. So a closing queue still delivers the messages that were
 * overtaken: otherwise all finished messages behind them would come twice.
 */
export class OrderedQueue {
  readonly backlogs = new HighChurnMap<string, OrderedBacklog>();
  /** Backlogs that have a place. */
  workingCount = 0;
  /** Backlogs that wait for a place. */
  readyCount = 0;
  /** The highest offset that has been in a call. */
  private frontOffset = -1;
  /** Until when a closing queue delivers overtaken messages, monotonic. */
  private closingUntilMs: number | undefined;
  private readonly idleListeners: ((isIdle: boolean) => void)[] = [];

  constructor(
    readonly processQueue: DeliveryQueue,
    private readonly clock: Pick<Clock, 'monotonic'>,
  ) {}

  get isClosing(): boolean {
    return this.closingUntilMs !== undefined;
  }

  admits({ message }: CachedMessage): boolean {
    const { closingUntilMs } = this;
    return closingUntilMs === undefined || (message.queueOffset < this.frontOffset && this.clock.monotonic() < closingUntilMs);
  }

  noteCall(messages: readonly CachedMessage[]): void {
    this.frontOffset = Math.max(this.frontOffset, messages.at(-1)?.message.queueOffset ?? -1);
  }

  close(catchUpMs: number): void {
    this.closingUntilMs = Math.min(this.closingUntilMs ?? Infinity, this.clock.monotonic() + catchUpMs);
    for (const backlog of this.backlogs.values()) backlog.cancelTimers();
  }

  /** Resolves with true when no backlog has a place or waits for one, and with false after `abandon`. */
  idle(): Promise<boolean> {
    return new Promise((resolve) => {
      this.idleListeners.push(resolve);
      this.checkIdle();
    });
  }

  checkIdle(): void {
    if (this.idleListeners.length > 0 && this.workingCount + this.readyCount === 0)
      for (const resolve of this.idleListeners.splice(0)) resolve(true);
  }

  abandon(): void {
    for (const resolve of this.idleListeners.splice(0)) resolve(false);
  }
}
