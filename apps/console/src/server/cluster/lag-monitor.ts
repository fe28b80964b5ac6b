import type { AdminClient, Clock, ClusterResult, GroupLag } from 'rocketmq-core/client';
import type { Series } from '../../api/index.js';
import { History } from './history.js';
import { type ReadCache, ttlBySize } from './read-cache.js';

/** A read of all groups lasts for 10 s with 100 groups. */
export const TTL_MS_PER_GROUP = 100;

/** The lag of all groups, now and over the last hour. */
export class LagMonitor {
  private readonly history = new History();

  constructor(
    private readonly catalog: AdminClient['catalog'],
    private readonly cache: ReadCache,
    private readonly clock: Clock,
  ) {}

  current(): Promise<ClusterResult<GroupLag> & { readonly at: number }> {
    return this.cache.read(
      'lags',
      async () => ({ ...(await this.catalog.lags()), at: this.clock.now() }),
      ({ items }) => ttlBySize(items.length, TTL_MS_PER_GROUP),
    );
  }

  seriesOf(group: string): Series<'lag'> {
    return { at: this.history.at, lag: this.history.valuesOf(group) };
  }

  /** A broker that fails leaves a gap, because a partial sum would look like a recovery. */
  async sample(): Promise<void> {
    const lags = await this.current().catch(() => undefined);
    const items = lags?.failures.length === 0 ? lags.items : [];
    this.history.add(lags?.at ?? this.clock.now(), new Map(items.map(({ group, lag }) => [group, lag])));
  }
}
