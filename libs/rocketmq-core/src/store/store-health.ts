import { isOperationFailed, messageOf } from '../base/index.js';
import type { Logger } from '../runtime/index.js';

export type StoreStatus =
  | { readonly kind: 'new' }
  | { readonly kind: 'running' }
  /** Permanent: after a failed sync the content on the disk is unknown, so nothing is accepted until a new start has verified it. */
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'closed' };

/** Whether the store accepts messages. Notifies listeners when the store fails. */
export class StoreHealth {
  private current: StoreStatus = { kind: 'new' };
  private fullReason: string | undefined;
  private hasReserve = false;
  private readonly listeners: ((reason: string) => void)[] = [];

  constructor(private readonly logger: Logger) {}

  get status(): StoreStatus {
    return this.current;
  }
  get isRunning(): boolean {
    return this.current.kind === 'running';
  }
  /** Whether messages are accepted. */
  get isWritable(): boolean {
    return this.current.kind === 'running' && this.fullReason === undefined;
  }
  /** Whether the broker may write stored messages again, and a slave the log of its master. */
  get acceptsCopies(): boolean {
    return this.isWritable || (this.isRunning && this.hasReserve);
  }
  /** Why messages are not accepted. */
  get reason(): string {
    if (this.current.kind === 'running' && this.fullReason !== undefined) return this.fullReason;
    return this.current.kind === 'failed' ? `the store has failed: ${this.current.reason}` : 'the store is not open';
  }

  started(): void {
    this.current = { kind: 'running' };
  }

  closed(): void {
    if (this.current.kind !== 'failed') this.current = { kind: 'closed' };
  }

  /** Refuses new messages until `diskHasRoom`. @param hasReserve whether copies are still accepted */
  diskFull(reason: string, hasReserve = false): void {
    this.hasReserve = hasReserve;
    this.fullReason = reason;
  }

  diskHasRoom(): void {
    this.fullReason = undefined;
  }

  fail(reason: string): void {
    if (this.current.kind === 'failed') return;
    this.current = { kind: 'failed', reason };
    this.logger.log('error', 'the store has failed and refuses writes', { reason });
    for (const listener of this.listeners) listener(reason);
  }

  /** Handles a failed sync. If only a file descriptor was missing, no data is lost, and a later sync covers it. */
  syncFailed(error: unknown): void {
    if (!isOperationFailed(error) || !error.retriable) this.fail(messageOf(error));
  }

  onFailure(listener: (reason: string) => void): void {
    this.listeners.push(listener);
    if (this.current.kind === 'failed') listener(this.current.reason);
  }
}
