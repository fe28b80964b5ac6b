const PORTION = { min: 16, max: 256 };
/** A running request takes some KiB, and all clients may renew all their messages in the same second. */
const RUNNING_MAX = 1024;

/** Runs long lists of requests in portions, for all clients of a gateway. Under load the portions shrink, so no client waits for another. */
export class BulkRequests {
  private runningCount = 0;

  /** Never rejects. */
  async run<T>(items: readonly T[], request: (item: T) => Promise<unknown>): Promise<void> {
    for (let at = 0; at < items.length;) {
      const size = Math.min(PORTION.max, Math.max(PORTION.min, RUNNING_MAX - this.runningCount));
      const portion = items.slice(at, at + size);
      at += size;
      this.runningCount += portion.length;
      await Promise.allSettled(portion.map(request));
      this.runningCount -= portion.length;
    }
  }
}
