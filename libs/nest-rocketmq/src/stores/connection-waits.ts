import type { Clock } from 'rocketmq-core/client';
import { causeText, DatabaseUnavailableError } from './outage.js';
import type { TransactionSlots } from './transaction-slots.js';

/** The wait of one transaction, first for its slot and then for its connection. */
interface ConnectionWait {
  /** Resolves when the transaction has its slot. */
  readonly admitted: Promise<void>;
  /** The connection has arrived. @throws DatabaseUnavailableError when it is too late: a pool cannot cancel a request */
  end(): void;
  /** Gives the slot back. Idempotent. */
  leave(): void;
}

/** A wait that continues after the pool has failed to connect. With a new limit for each request, the pool's own timeouts would add up. */
export interface ConnectionRetry {
  readonly sinceMs: number;
  readonly error: unknown;
}

interface Waiter {
  readonly sinceMs: number;
  readonly slots: TransactionSlots;
  readonly admit: () => void;
  readonly retry: ConnectionRetry | undefined;
}

/** A longer wait is reported. */
const SLOW_WAIT_MS = 5000;

const lacksSlot = ({ slots, admit }: Waiter) => slots.isWaiting(admit);

function causeOf(waiter: Waiter): string {
  if (lacksSlot(waiter)) return `the limit of ${waiter.slots.limit} open transactions (transactionsMax) has been reached`;
  return waiter.retry === undefined ? 'the pool is exhausted, or the database is not responding' : causeText(waiter.retry.error);
}

/** Limits how long transactions wait for a connection, and reports the slow waits. */
export class ConnectionWaits {
  private readonly waiters = new Set<Waiter>();

  constructor(
    private readonly clock: Clock,
    private readonly timeoutMs: number,
  ) {}

  /** Whether a transaction that has its slot has been waiting long for the pool. */
  get isPoolSlow(): boolean {
    return !this.slow().every(lacksSlot);
  }

  get problem(): string | undefined {
    const slow = this.slow();
    const waiter = slow.find((one) => !lacksSlot(one)) ?? slow[0];
    return waiter && `transactions have been waiting more than ${SLOW_WAIT_MS} ms for a database connection: ${causeOf(waiter)}`;
  }

  begin(slots: TransactionSlots, isListener: boolean, onTimeout: (error: Error) => void, retry?: ConnectionRetry): ConnectionWait {
    let admit = (): void => undefined;
    const admitted = new Promise<void>((resolve) => (admit = resolve));
    const nowMs = this.clock.monotonic();
    const waiter = { sinceMs: retry?.sinceMs ?? nowMs, slots, admit, retry };
    let timeout: Error | undefined;
    let hasLeft = false;
    const stopWaiting = () => {
      timer.cancel();
      this.waiters.delete(waiter);
    };
    const leave = () => {
      if (hasLeft) return;
      hasLeft = true;
      stopWaiting();
      if (lacksSlot(waiter)) slots.cancel(admit);
      else slots.release();
    };
    const timer = this.clock.after(Math.max(0, this.timeoutMs - (nowMs - waiter.sinceMs)), () => {
      const text = `timed out after ${this.timeoutMs} ms waiting for a database connection: ${causeOf(waiter)}`;
      timeout = new DatabaseUnavailableError(text, retry && { cause: retry.error });
      leave();
      onTimeout(timeout);
    });
    const end = () => {
      stopWaiting();
      if (timeout !== undefined) throw timeout;
    };
    this.waiters.add(waiter);
    slots.take(admit, isListener);
    return { admitted, end, leave };
  }

  private slow(): Waiter[] {
    const limitMs = this.clock.monotonic() - SLOW_WAIT_MS;
    return [...this.waiters].filter(({ sinceMs }) => sinceMs <= limitMs);
  }
}
