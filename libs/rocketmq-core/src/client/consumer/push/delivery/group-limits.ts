import type { Clock } from '../../../../runtime/index.js';
import { RECONSUME_TIMES } from '../../retry-limit.js';

interface RetrySettings {
  readonly retryMaxTimes: number;
  readonly retryQueueNums?: number;
}

interface GroupConfigs {
  config(group: string, address: string, options: { readonly mayCreate: true }): Promise<RetrySettings | undefined>;
}

/** Operators may change the setting while the consumer runs. */
const VALID_MS = 60_000;

/** Caches the retry settings of a group, for brokers that do not apply them and for predicting the next delivery of a message. */
export class GroupLimits {
  private readonly known = new Map<string, { readonly settings: Promise<RetrySettings | undefined>; readonly readAtMs: number }>();
  private lastLimit: number | undefined;

  constructor(
    private readonly group: string,
    private readonly groups: () => GroupConfigs,
    private readonly clock: Clock,
  ) {}

  /** Apache's default when the broker does not tell the limit: a failed message must go back nevertheless. */
  async at(address: string): Promise<number> {
    return (await this.settingsAt(address))?.retryMaxTimes ?? RECONSUME_TIMES;
  }

  /** The limit that any broker reported last. Does not wait: a value that is out of date is read again from `address` in the background. */
  recent(address: string | undefined): number | undefined {
    if (address !== undefined) void this.settingsAt(address);
    return this.lastLimit;
  }

  /** Treats the settings as out of date. @returns false, and does nothing, if no broker has told them yet */
  expire(): boolean {
    if (this.lastLimit === undefined) return false;
    for (const [address, { settings }] of this.known) this.known.set(address, { settings, readAtMs: -Infinity });
    return true;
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
    // Asking by name is cheaper than listing all groups, and the consumer's heartbeat creates the group anyway.
    const settings = await this.groups().config(this.group, address, { mayCreate: true });
    this.lastLimit = settings?.retryMaxTimes ?? this.lastLimit;
    return settings;
  }
}
