/** One crash may have any cause, such as a deployment. After this many, a message runs alone. */
const SHARED_CRASHES_MAX = 2;
/** Beyond this the oldest entries are forgotten, which only delays their isolation. */
const ENTRIES_MAX = 100_000;

/** Counts for each message the listener calls that began and never ended. A consumer cannot, because the count has to outlive its process. */
export class OpenCalls {
  private readonly counts = new Map<string, number>();

  /** Counts the call, unless it needs isolation and does not have it. */
  begin(group: string, ids: readonly string[], isAlone: boolean): { readonly crashCount: number; readonly needsIsolation: boolean } {
    const { counts } = this;
    const keys = ids.map((id) => `${group} ${id}`);
    const crashCount = Math.max(...keys.map((key) => counts.get(key) ?? 0));
    const needsIsolation = crashCount >= SHARED_CRASHES_MAX;
    if (isAlone || !needsIsolation) for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
    for (const key of counts.keys()) {
      if (counts.size <= ENTRIES_MAX) break;
      counts.delete(key);
    }
    return { crashCount, needsIsolation };
  }

  end(group: string, ids: readonly string[]): void {
    for (const id of ids) this.counts.delete(`${group} ${id}`);
  }
}
