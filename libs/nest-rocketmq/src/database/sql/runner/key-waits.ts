import { HighChurnSet } from 'rocketmq-core/internal/base';
import type { Clock, Timer } from 'rocketmq-core/client';
import { DatabaseUnavailableError } from '../../../supervision/driver-errors.js';
import { SLOW_WAIT_MS } from '../../unit-of-work/connection-waits.js';
import type { TransactionSlots } from '../../unit-of-work/transaction-slots.js';
import type { KeyLock, Query } from '../base/database-adapter.js';

interface Waiter extends KeyLock {
  /** When the wait began, or when one of its keys last passed to another transaction. */
  sinceMs: number;
  readonly abort: (error: Error) => void;
  /** Whether a rollback would make a listener give up its message. */
  readonly isSpared: () => boolean;
}

const CHECK_MS = 500;
/** After this time without progress, the database is asked whether other processes are making any. */
const PROBE_AFTER_MS = 1000;
const PROBED_KEYS_MAX = 64;
const SLOW = `a commit has been waiting more than ${SLOW_WAIT_MS} ms for the lock on a sharding key, which a slow transaction or a frozen process may be holding`;

const displaced = () =>
  new DatabaseUnavailableError(`the transaction was rolled back to free its connection for other work, because ${SLOW}`);

/** The commits that wait for sharding keys. Each keeps its connection, so only a rollback can free a slot for work with other keys. */
export class KeyWaits {
  private readonly waiters = new HighChurnSet<Waiter>();
  private timer: Timer | undefined;
  private turns = new Map<string, unknown>();
  private isProbing = false;

  constructor(
    private readonly clock: Clock,
    private readonly slots: TransactionSlots,
    private readonly maintain: <T>(work: (query: Query) => Promise<T>) => Promise<T>,
  ) {}

  get problem(): string | undefined {
    return [...this.waiters].some((waiter) => this.isSlow(waiter)) ? SLOW : undefined;
  }

  /** @throws DatabaseUnavailableError if too many commits are already stuck behind one of the keys */
  async run({ keys, turnsOf }: KeyLock, lock: () => Promise<void>, abort: Waiter['abort'], isSpared: Waiter['isSpared']): Promise<void> {
    const waiter = { keys, turnsOf, abort, isSpared, sinceMs: this.clock.monotonic() };
    if (this.waiters.add(waiter).size === 1) this.checkAfter(PROBE_AFTER_MS);
    try {
      if (this.excess().includes(waiter)) throw displaced();
      await lock();
      this.noteProgress(keys);
    } finally {
      this.waiters.delete(waiter);
      if (this.waiters.size === 0) this.timer?.cancel();
    }
  }

  private checkAfter(delayMs: number): void {
    const check = () => {
      for (const waiter of this.excess()) if (this.waiters.delete(waiter)) waiter.abort(displaced());
      if (!this.isProbing) void this.probe();
      this.checkAfter(CHECK_MS);
    };
    this.timer = this.clock.after(delayMs, check, 'timeout');
  }

  private noteProgress(keys: readonly string[]): void {
    const moving = new Set(keys);
    for (const waiter of this.waiters) if (waiter.keys.some((key) => moving.has(key))) waiter.sinceMs = this.clock.monotonic();
  }

  /** Never rejects. Without a response, the keys count as stuck. */
  private async probe(): Promise<void> {
    const idle = [...this.waiters].filter(({ sinceMs }) => this.clock.monotonic() - sinceMs >= PROBE_AFTER_MS);
    const [first] = idle;
    if (first === undefined) return;
    const keys = [...new Set(idle.flatMap((waiter) => waiter.keys))].slice(0, PROBED_KEYS_MAX);
    this.isProbing = true;
    const turns = await this.maintain((query) => first.turnsOf(query, keys)).catch(() => []);
    this.isProbing = false;
    this.noteProgress(keys.filter((key, at) => turns[at] && this.turns.has(key) && this.turns.get(key) !== turns[at]));
    this.turns = new Map(keys.slice(0, turns.length).map((key, at) => [key, turns[at]]));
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
