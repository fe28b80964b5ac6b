import type { Clock } from '../../runtime/index.js';
import { QUICK_RETRIES, RETRY_MS, SLOW_RETRY_MS } from '../instance/heartbeat-loop.js';
import type { Outage, OutageTable } from '../instance/outage-table.js';
import type { WaitingRequester } from './reply-properties.js';

/** Longer than the interval of heartbeats, with which a client of another library registers at a broker that has restarted. */
export const REGISTRATION_MS = 35_000;
/** A client of this library connects again a second after it has lost its connection. */
const RECONNECT_MS = 2000;
/** The requester may have noticed an outage earlier, and so may have slowed down its retries earlier. */
const LONG_OUTAGE_MS = QUICK_RETRIES * RETRY_MS - 5000;
const REMEMBERED_MAX = 1000;

/** The time by which a requester that is still running has registered again. */
function returnAfter({ firstMs, lastMs }: Outage, { reconnects }: WaitingRequester): number {
  if (!reconnects) return lastMs + REGISTRATION_MS;
  return lastMs + (lastMs - firstMs < LONG_OUTAGE_MS ? RETRY_MS : SLOW_RETRY_MS) + RECONNECT_MS;
}

/**
 * Decides whether a requester that a reply has missed may still return. A broker cannot tell it from one whose process has ended, and the replies
 * to such a process must not keep the listeners from other requests. A longer wait therefore needs an outage of a broker that has missed it.
 */
export class AbsentRequesters {
  /** By client id: until when the requester may return, on the monotonic clock. */
  private readonly missed = new Map<string, number>();

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly outages: Pick<OutageTable, 'of'>,
  ) {}

  noteReached(clientId: string): void {
    this.missed.delete(clientId);
  }

  /** @param startedMs when the reply that has missed the requester began */
  noteMissed(requester: WaitingRequester, brokerName: string | undefined, startedMs: number): void {
    const { missed, outages } = this;
    const returns = outages.of(brokerName).map((outage) => returnAfter(outage, requester));
    missed.set(requester.clientId, Math.max(missed.get(requester.clientId) ?? startedMs + RECONNECT_MS, ...returns));
    if (missed.size > REMEMBERED_MAX) missed.delete(missed.keys().next().value as string);
  }

  mayReturn(clientId: string): boolean {
    return this.clock.monotonic() < (this.missed.get(clientId) ?? -Infinity);
  }
}
