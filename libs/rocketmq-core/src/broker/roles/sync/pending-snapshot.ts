/** State of a master that a slave may apply only when its log has the messages behind that state. */
export class PendingSnapshot<T> {
  private pending: { readonly value: T; readonly logEnd: number } | undefined;

  get isEmpty(): boolean {
    return this.pending === undefined;
  }

  /** An earlier snapshot stays, because a slave that always lags would never reach the newest one. */
  offer(value: T, logEnd: number): void {
    this.pending ??= { value, logEnd };
  }

  takeIfReached(physicalOffset: number): T | undefined {
    const { pending } = this;
    if (pending === undefined || physicalOffset < pending.logEnd) return undefined;
    this.pending = undefined;
    return pending.value;
  }

  invalidate(): void {
    this.pending = undefined;
  }
}
