import type { Clock } from 'rocketmq-core/client';
import { sleep } from 'rocketmq-core/internal/runtime';
import type { ReadCache } from './read-cache.js';

/** After this time, a survey continues in the background, and pages show the results that are known so far. */
const WAIT_MS = 3000;

/** Passes on the result of each group as it arrives. @returns how long the results stay valid, in milliseconds */
type Run<T> = (note: (group: string, result: T) => void) => Promise<number>;

/** The latest results of a read that asks every group, and can therefore take longer than a page should wait. */
export class Survey<T> {
  private known = new Map<string, T>();
  private ready: Promise<unknown> | undefined;
  private runCount = 0;

  constructor(
    private readonly key: string,
    private readonly cache: ReadCache,
    private readonly clock: Clock,
  ) {}

  async read(run: Run<T>): Promise<ReadonlyMap<string, T>> {
    const begin = () => {
      const finished = this.renew(run);
      const ended = new AbortController();
      this.ready = Promise.race([finished, sleep(this.clock, WAIT_MS, ended.signal)]).finally(() => ended.abort());
      return finished;
    };
    // The cache handles a rejection, and the next request then begins another run.
    void this.cache.read(this.key, begin, (ttlMs) => ttlMs);
    await this.ready;
    return this.known;
  }

  private async renew(run: Run<T>): Promise<number> {
    const runNumber = (this.runCount += 1);
    const results = new Map<string, T>();
    const ttlMs = await run((group, result) => {
      results.set(group, result);
      this.known.set(group, result);
    });
    // Runs overlap when a change has cleared the cache.
    if (runNumber === this.runCount) this.known = results;
    return ttlMs;
  }
}
