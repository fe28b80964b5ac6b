export const HISTORY_MS = 3_600_000;

/** The values of many keys over the last hour, on one time axis. */
export class History {
  private readonly times: number[] = [];
  /** NaN marks a gap, which keeps the arrays unboxed. */
  private readonly columns = new Map<string, number[]>();

  get at(): number[] {
    return [...this.times];
  }

  /** A key without a value gets a gap. Ignores a sample that is not newer than the last one. */
  add(at: number, values: ReadonlyMap<string, number>): void {
    if (at <= (this.times.at(-1) ?? -Infinity)) return;
    for (const key of values.keys())
      if (!this.columns.has(key))
        this.columns.set(
          key,
          this.times.map(() => NaN),
        );
    this.times.push(at);
    const expired = this.times.findIndex((time) => time > at - HISTORY_MS);
    this.times.splice(0, expired);
    for (const [key, column] of this.columns) {
      column.push(values.get(key) ?? NaN);
      column.splice(0, expired);
      if (column.every(Number.isNaN)) this.columns.delete(key);
    }
  }

  valuesOf(key: string): (number | null)[] {
    return this.columns.get(key)?.map((value) => (Number.isNaN(value) ? null : value)) ?? this.times.map(() => null);
  }
}
