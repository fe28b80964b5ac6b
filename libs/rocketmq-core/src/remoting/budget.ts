/** Enough for heartbeats, offsets and small messages. */
const SHARE_SIZE_MIN = 16 * 1024;

/**
 * Bytes that all connections use together. `take` never fails, because the bytes are in memory already. A connection that finds the budget exhausted
 * stops reading or writing; `whenFree` calls it back when a quarter of the budget is free again.
 */
export class Budget {
  private taken = 0;
  private overdrawnBy: object | undefined;
  private readonly waiting = new Set<() => void>();

  constructor(readonly max: number) {}

  get used(): number {
    return this.taken;
  }

  get exhausted(): boolean {
    return this.taken >= this.max;
  }

  /** Whether memory may be reserved for bytes that have not arrived. The rest of the budget is kept for those that have. */
  get isPlentiful(): boolean {
    return this.taken < this.max / 4;
  }

  /** What one connection may use although the budget is exhausted. Thousands of full shares would be gigabytes, so they shrink at twice the budget. */
  share(fairShareSize: number): number {
    return this.taken < 2 * this.max ? fairShareSize : Math.min(fairShareSize, SHARE_SIZE_MIN);
  }

  /** Lets one user at a time go beyond its share, until `endOverdraft`. @returns whether that is this one */
  overdraw(user: object): boolean {
    this.overdrawnBy ??= user;
    return this.overdrawnBy === user;
  }

  endOverdraft(user: object): void {
    if (this.overdrawnBy !== user) return;
    this.overdrawnBy = undefined;
    this.resumeAll();
  }

  take(bytes: number): void {
    this.taken += bytes;
  }

  give(bytes: number): void {
    this.taken -= bytes;
    if (this.waiting.size > 0 && this.taken <= this.max * 0.75) this.resumeAll();
  }

  private resumeAll(): void {
    const ready = [...this.waiting];
    this.waiting.clear();
    for (const resume of ready) resume();
  }

  /** Calls `resume` once when there is room, or an overdraft has ended. Registering the same function twice has no effect. */
  whenFree(resume: () => void): void {
    this.waiting.add(resume);
  }

  forget(resume: () => void): void {
    this.waiting.delete(resume);
  }
}
