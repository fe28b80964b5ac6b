import type { Clock } from '../../runtime/index.js';

/** Longer than the interval of heartbeats, with which a requester registers at a broker that has restarted. */
export const REGISTRATION_MS = 35_000;
/** A client of this library connects again a second after it has lost its connection. */
const RECONNECT_MS = 2000;
const REMEMBERED_MAX = 1000;

/**
 * Decides whether a requester that a reply has missed may still return. A broker cannot tell it from one whose process has ended, and the replies
 * to such a process must not keep the listeners from other requests. A long wait therefore needs an outage that explains the absence.
 */
export class AbsentRequesters {
  /** By client id: since when replies have missed the requester. All times are monotonic. */
  private readonly missed = new Map<string, number>();
  private ownOutageMs = -Infinity;

  constructor(
    private readonly clock: Pick<Clock, 'monotonic'>,
    private readonly heartbeats: { readonly lastOutageMs: number } | undefined,
  ) {}

  /** A send has found its broker or the name servers away. */
  noteOutage(): void {
    this.ownOutageMs = this.clock.monotonic();
  }

  noteReached(clientId: string): void {
    this.missed.delete(clientId);
  }

  /** @param startedMs when the reply that has missed the requester began */
  mayReturn(clientId: string, startedMs: number): boolean {
    const { missed, clock, heartbeats } = this;
    const sinceMs = missed.get(clientId) ?? startedMs;
    missed.set(clientId, sinceMs);
    if (missed.size > REMEMBERED_MAX) missed.delete(missed.keys().next().value as string);
    const outageMs = Math.max(this.ownOutageMs, heartbeats?.lastOutageMs ?? -Infinity);
    return clock.monotonic() < Math.max(sinceMs + RECONNECT_MS, outageMs + REGISTRATION_MS);
  }
}
