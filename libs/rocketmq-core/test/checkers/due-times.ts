const NAMED_MAX = 20;

/** The due time and the first delivery of each message in milliseconds of the broker's clock. */
export class DueTimes {
  private readonly due = new Map<string, number>();
  private readonly delivered = new Map<string, number>();

  /** Records a due time. The latest one of a message counts. */
  isDue(key: string, dueMs: number): void {
    this.due.set(key, Math.max(dueMs, this.due.get(key) ?? 0));
  }

  isDelivered(key: string, storedMs: number): void {
    this.delivered.set(key, Math.min(storedMs, this.delivered.get(key) ?? Infinity));
  }

  /** Messages that were delivered before their due time, or without a delay. Only the first `limit` are named. */
  early(limit = NAMED_MAX): string[] {
    const named: string[] = [];
    for (const [key, storedMs] of this.delivered) {
      const dueMs = this.due.get(key);
      const isRight = dueMs !== undefined && storedMs >= dueMs;
      if (!isRight && named.length < limit) named.push(key);
    }
    return named;
  }

  latestMs(): number {
    let latest = 0;
    for (const [key, storedMs] of this.delivered) latest = Math.max(latest, storedMs - (this.due.get(key) ?? storedMs));
    return latest;
  }
}
