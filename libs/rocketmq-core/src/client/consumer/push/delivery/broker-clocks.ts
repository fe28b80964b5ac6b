import { decodeKVTable, GetBrokerRuntimeInfo } from '../../../../protocol/index.js';
import type { Clock } from '../../../../runtime/index.js';
import type { BrokerCalls } from '../../../instance/calls.js';
import type { RouteTable } from '../../../instance/route-table.js';
import { ReadingCache } from './reading-cache.js';

/** A reading is reused only briefly, because an operator may correct the clock. */
const READING_MS = 5000;
/** As Java: StoreStatsService.getFormatRuntime. */
const UPTIME = /^\[ ([\d,]+) days, (\d+) hours, (\d+) minutes, (\d+) seconds \]$/;

interface BrokerClocksParts {
  readonly calls: Pick<BrokerCalls, 'ask'>;
  readonly table: Pick<RouteTable, 'masterAddress'>;
  readonly callTimeoutMs: number;
  readonly clock: Clock;
}

/** Reads the clocks of brokers. No request returns the time itself, but the status of a broker has its start time and its uptime in seconds. */
export class BrokerClocks {
  private readonly offsets: ReadingCache<number>;

  constructor(private readonly parts: BrokerClocksParts) {
    this.offsets = new ReadingCache(parts.clock, READING_MS);
  }

  /** @returns a time that the broker's clock has reached, or undefined if the broker does not show its status to this client */
  async now(brokerName: string): Promise<number | undefined> {
    const offsetMs = await this.offsets.get(brokerName, () => this.offsetOf(brokerName));
    return offsetMs === undefined ? undefined : this.parts.clock.monotonic() + offsetMs;
  }

  private async offsetOf(brokerName: string): Promise<number | undefined> {
    const { calls, table, clock, callTimeoutMs: timeoutMs } = this.parts;
    const address = table.masterAddress(brokerName);
    if (address === undefined) return undefined;
    const status = decodeKVTable((await calls.ask(address, GetBrokerRuntimeInfo, {}, { timeoutMs })).body).table;
    const [, days, hours, minutes, seconds] = UPTIME.exec(status.get('runtime') ?? '') ?? [];
    const uptimeSeconds = ((Number(days?.replaceAll(',', '')) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds);
    const nowMs = Number(status.get('bootTimestamp')) + uptimeSeconds * 1000;
    return Number.isNaN(nowMs) ? undefined : nowMs - clock.monotonic();
  }
}
