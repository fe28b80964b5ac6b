import type { Clock } from '../../../runtime/index.js';
import { RECONSUME_TIMES } from './next-delivery.js';

interface GroupConfigs {
  config(group: string, address: string): Promise<{ readonly retryMaxTimes: number } | undefined>;
}

/** Operators may change the setting while the consumer runs. */
const VALID_MS = 60_000;

/** Reads `retryMaxTimes` of a group from brokers that do not apply it themselves. */
export class GroupLimits {
  private readonly known = new Map<string, { readonly limit: Promise<number>; readonly readAtMs: number }>();

  constructor(
    private readonly group: string,
    private readonly groups: () => GroupConfigs,
    private readonly clock: Clock,
  ) {}

  /** Apache's default when the broker does not tell the limit: a failed message must go back nevertheless. */
  at(address: string): Promise<number> {
    const nowMs = this.clock.monotonic();
    const row = this.known.get(address);
    if (row !== undefined && nowMs - row.readAtMs < VALID_MS) return row.limit;
    const limit = this.read(address).catch(() => row?.limit ?? RECONSUME_TIMES);
    this.known.set(address, { limit, readAtMs: nowMs });
    return limit;
  }

  private async read(address: string): Promise<number> {
    return (await this.groups().config(this.group, address))?.retryMaxTimes ?? RECONSUME_TIMES;
  }
}
