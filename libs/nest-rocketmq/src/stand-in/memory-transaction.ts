import { TransactionEndedError } from '../errors.js';
import type { OutboxMessage } from '../outbox/outbox-store.js';
import { causeText } from '../supervision/driver-errors.js';
import type { EndHook } from '../unit-of-work/end-hooks.js';
import type { OpenTransaction } from '../unit-of-work/unit-of-work.js';

/** A transaction of MemoryDatabase, or an inner transaction within it. */
export interface Level {
  readonly transaction: MemoryTransaction;
  readonly parent?: Level;
  isUndone?: boolean;
}

export const isKept = (level: Level | undefined): boolean => level === undefined || (level.isUndone !== true && isKept(level.parent));

/** Collects the messages and hooks of one transaction of MemoryDatabase. */
export class MemoryTransaction implements OpenTransaction {
  status: OpenTransaction['status'] = 'open';
  /** Undefined after the end. */
  hooks: EndHook[] | undefined = [];
  private readonly writes: { readonly level: Level; readonly messages: readonly OutboxMessage[]; readonly turn: number }[] = [];
  private readonly pending: Promise<unknown>[] = [];
  private lastTurn = 0;
  private hasReturned = false;
  private cause: unknown;

  add(level: Level, messages: readonly OutboxMessage[], turn = this.lastTurn): void {
    this.assertOpen();
    if (!isKept(level)) throw new TransactionEndedError('the nested transaction has already been rolled back');
    this.lastTurn = Math.max(this.lastTurn, turn);
    this.writes.push({ level, messages, turn });
  }

  /** The commit takes no time, so no call can arrive during it. */
  route<T>(joined: () => T): T {
    return joined();
  }

  keepOpen<T>(write: Promise<T>): Promise<T> {
    this.pending.push(write.catch((error: unknown) => (this.hasReturned ? this.fail(error) : undefined)));
    return write;
  }

  fail(cause: unknown): void {
    if (this.status !== 'open') return;
    this.status = 'failed';
    this.cause = cause;
  }

  assertOpen(): void {
    const { status, cause } = this;
    if (status === 'failed') throw new TransactionEndedError(`the transaction was rolled back: ${causeText(cause)}`, { cause });
  }

  /** Waits for the sends that the work has not awaited. @returns the messages to publish */
  async commit(): Promise<OutboxMessage[]> {
    this.hasReturned = true;
    while (this.pending.length > 0) await Promise.all(this.pending.splice(0));
    this.assertOpen();
    this.status = 'committed';
    return this.writes.sort((a, b) => a.turn - b.turn).flatMap(({ level, messages }) => (isKept(level) ? messages : []));
  }
}
