import type { Clock } from '../../runtime/index.js';

/** Longer than the slowest retry of a heartbeat together with its timeout, so signs that are further apart belong to different outages. */
const GAP_MS = 20_000;

/** The first and the latest sign of an outage, on the monotonic clock. */
export interface Outage {
  readonly firstMs: number;
  readonly lastMs: number;
}

/** The latest outage of each broker's master. */
export class OutageTable {
  private readonly outages = new Map<string | undefined, Outage>();

  constructor(private readonly clock: Pick<Clock, 'monotonic'>) {}

  /** @param brokerName undefined if no broker was found at all, which counts for every broker */
  note(brokerName: string | undefined): void {
    const lastMs = this.clock.monotonic();
    const known = this.outages.get(brokerName);
    this.outages.set(brokerName, { firstMs: known !== undefined && lastMs - known.lastMs < GAP_MS ? known.firstMs : lastMs, lastMs });
  }

  of(brokerName: string | undefined): Outage[] {
    return [this.outages.get(brokerName), this.outages.get(undefined)].filter((outage) => outage !== undefined);
  }
}
