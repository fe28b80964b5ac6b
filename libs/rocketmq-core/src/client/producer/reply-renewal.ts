import type { RemotingClient } from '../../remoting/index.js';
import { type Clock, waitAtMost } from '../../runtime/index.js';
import type { BrokerCalls } from '../instance/calls.js';
import type { GroupTable } from '../instance/group-table.js';
import type { HeartbeatLoop } from '../instance/heartbeat-loop.js';
import type { ReplyTable } from './reply-table.js';

interface ReplyRenewalParts {
  readonly clientId: string;
  readonly groups: Pick<GroupTable, 'producerGroups'>;
  readonly replies: Pick<ReplyTable, 'size'>;
  readonly remoting: Pick<RemotingClient, 'isConnected'>;
  readonly heartbeats: Pick<HeartbeatLoop, 'beatAfter' | 'sessionAt' | 'silenceAt'>;
  readonly calls: Pick<BrokerCalls, 'unregister' | 'ignoresReasons'>;
  readonly mqClientApiTimeoutMs: number;
  readonly clock: Clock;
}

/** Both times are monotonic. */
interface Doubt {
  /** Until then, the broker may still forget the client. */
  readonly untilMs: number;
  renewedMs: number;
}

/** Apache drops a connection after two minutes without a heartbeat, and looks for such connections every 10 s. */
const STALE_CONNECTION_MS = 150_000;
const INTERVAL_MIN_MS = 1000;
/** A slow broker must not use up the time of a request, whose reply may well come through another broker. */
const WAIT_MAX_MS = 200;

/**
 * Keeps Apache's brokers able to pass replies to this client. They forget a client's id when any of its connections closes, even one that has long
 * been replaced, or when any of its producer groups leaves. Only a new registration restores the id, and a heartbeat does not (ProducerManager).
 *
 * A renewal unregisters a producer group and registers it again. No reply arrives in between, so it runs only while no other reply is expected, or
 * when replies are already missing.
 */
export class ReplyRenewal {
  private readonly doubts = new Map<string, Doubt>();
  private readonly running = new Set<Promise<unknown>>();

  constructor(private readonly parts: ReplyRenewalParts) {}

  connectionLost(address: string): void {
    this.doubt(address, STALE_CONNECTION_MS);
  }

  producerLeft(brokers: readonly { readonly address: string }[]): void {
    for (const { address } of brokers) this.doubt(address, 0);
    if (this.parts.replies.size > 0) this.renew();
  }

  /** Call this when the request is already in the table of replies. @returns undefined when there is no need to wait */
  beforeRequest(): Promise<void> | undefined {
    const { replies, clock } = this.parts;
    if (replies.size <= 1) this.renew();
    return this.running.size === 0 ? undefined : waitAtMost(clock, WAIT_MAX_MS, Promise.all(this.running));
  }

  /** Registers the client again at the brokers that may have forgotten it. */
  renew(): void {
    const { heartbeats, clock } = this.parts;
    for (const [address, doubt] of this.doubts) {
      // If the client is not registered, the next heartbeat is a new registration in any case.
      if (!this.mayBeRegisteredAt(address) || clock.monotonic() - doubt.renewedMs < INTERVAL_MIN_MS) continue;
      doubt.renewedMs = clock.monotonic();
      const renewal = heartbeats.beatAfter(address, () => this.unregister(address, doubt)).finally(() => this.running.delete(renewal));
      this.running.add(renewal);
    }
  }

  /** A broker registers the client before it responds to the heartbeat, so an open connection also counts, unless the broker is silent. */
  private mayBeRegisteredAt(address: string): boolean {
    const { remoting, heartbeats } = this.parts;
    return heartbeats.sessionAt(address) !== undefined || (remoting.isConnected(address) && heartbeats.silenceAt(address) === undefined);
  }

  private doubt(address: string, durationMs: number): void {
    const { calls, clock } = this.parts;
    // Our brokers, which store the reasons of retries, keep the id for as long as the client has a producer.
    if (!calls.ignoresReasons(address)) return;
    const untilMs = Math.max(clock.monotonic() + durationMs, this.doubts.get(address)?.untilMs ?? -Infinity);
    this.doubts.set(address, { untilMs, renewedMs: -Infinity });
  }

  private async unregister(address: string, doubt: Doubt): Promise<void> {
    const { clientId, groups, calls, mqClientApiTimeoutMs: timeoutMs } = this.parts;
    const [producerGroup] = groups.producerGroups;
    if (producerGroup === undefined) return;
    await calls.unregister(address, { clientID: clientId, producerGroup }, { timeoutMs });
    if (this.doubts.get(address) === doubt && doubt.renewedMs >= doubt.untilMs) this.doubts.delete(address);
  }
}
