import type { Clock, Timer } from 'rocketmq-core/client';
import { HighChurnSet } from '../../high-churn.js';
import { DatabaseUnavailableError } from '../../supervision/driver-errors.js';
import { SLOW_WAIT_MS } from '../../unit-of-work/connection-waits.js';
import type { TransactionSlots } from '../../unit-of-work/transaction-slots.js';

interface Waiter {
  readonly keys: readonly string[];
  readonly sinceMs: number;
  readonly abort: (error: Error) => void;
  /** Whether a rollback would make a listener give up its message. */
  readonly isSpared: () => boolean;
}

const CHECK_MS = 250;
const SLOW = `a commit has been waiting more than ${SLOW_WAIT_MS} ms for the lock on a sharding key, which a slow transaction or a frozen process may be holding`;

const displaced = () =>
  new DatabaseUnavailableError(`the transaction was rolled back to free its connection for other work, because ${SLOW}`);

/** The commits that wait for sharding keys. Each keeps its connection, so only a rollback can free a slot for work with other keys. */
export class KeyWaits {
  private readonly waiters = new HighChurnSet<Waiter>();
  private timer: Timer | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly slots: TransactionSlots,
  ) {}

  get problem(): string | undefined {
    const [oldest] = this.waiters;
    return oldest !== undefined && this.isSlow(oldest) ? SLOW : undefined;
  }

  /** @throws DatabaseUnavailableError if too many commits are already stuck behind one of the keys */
  async run(keys: readonly string[], lock: () => Promise<void>, abort: Waiter['abort'], isSpared: Waiter['isSpared']): Promise<void> {
    const waiter = { keys, abort, isSpared, sinceMs: this.clock.monotonic() };
    if (this.waiters.add(waiter).size === 1) this.checkAfter(SLOW_WAIT_MS);
    try {
      if (this.excess().includes(waiter)) throw displaced();
      await lock();
    } finally {
      this.waiters.delete(waiter);
      if (this.waiters.size === 0) this.timer?.cancel();
    }
  }

  private checkAfter(delayMs: number): void {
    const check = () => {
      for (const waiter of this.excess()) if (this.waiters.delete(waiter)) waiter.abort(displaced());
      this.checkAfter(CHECK_MS);
    };
    this.timer = this.clock.after(delayMs, check, 'timeout');
  }

  /** While other calls need a slot, stuck commits may keep half of them. The first commit of each key always stays, because it may merely be slow. */
  private excess(): Waiter[] {
    if (!this.slots.hasWaiting || this.problem === undefined) return [];
    const stuckKeys = new Set<string>();
    const followers: Waiter[] = [];
    let room = Math.floor(this.slots.limit / 2);
    for (const waiter of this.waiters) {
      if (waiter.keys.some((key) => stuckKeys.has(key)) && !waiter.isSpared()) followers.push(waiter);
      else if (this.isSlow(waiter)) room -= 1;
      if (this.isSlow(waiter)) for (const key of waiter.keys) stuckKeys.add(key);
    }
    return followers.slice(Math.max(0, room));
  }

  private isSlow({ sinceMs }: Waiter): boolean {
    return this.clock.monotonic() - sinceMs >= SLOW_WAIT_MS;
  }
}
