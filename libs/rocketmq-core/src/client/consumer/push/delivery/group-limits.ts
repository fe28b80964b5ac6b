import type { Clock } from '../../../../runtime/index.js';
import { RECONSUME_TIMES } from './next-delivery.js';

interface RetrySettings {
  readonly retryMaxTimes: number;
  readonly retryQueueNums?: number;
}

interface GroupConfigs {
  config(group: string, address: string): Promise<RetrySettings | undefined>;
}

/** Operators may change the setting while the consumer runs. */
const VALID_MS = 60_000;

/** Reads the retry settings of a group from brokers that do not apply them themselves. */
export class GroupLimits {
  private readonly known = new Map<string, { readonly settings: Promise<RetrySettings | undefined>; readonly readAtMs: number }>();

  constructor(
    private readonly group: string,
    private readonly groups: () => GroupConfigs,
    private readonly clock: Clock,
  ) {}

  /** Apache's default when the broker does not tell the limit: a failed message must go back nevertheless. */
  async at(address: string): Promise<number> {
    return (await this.settingsAt(address))?.retryMaxTimes ?? RECONSUME_TIMES;
  }

  /** False when the group is known to have its retries switched off. */
  async hasRetries(address: string): Promise<boolean> {
    return (await this.settingsAt(address))?.retryQueueNums !== 0;
  }

  private settingsAt(address: string): Promise<RetrySettings | undefined> {
    const nowMs = this.clock.monotonic();
    const row = this.known.get(address);
    if (row !== undefined && nowMs - row.readAtMs < VALID_MS) return row.settings;
    const settings = this.read(address).catch(() => row?.settings);
    this.known.set(address, { settings, readAtMs: nowMs });
    return settings;
  }

  private async read(address: string): Promise<RetrySettings | undefined> {
    return this.groups().config(this.group, address);
  }
}
