import { waitAtMost } from 'rocketmq-core/internal/runtime';
import { BrokerLink, type ClientIdentity, type LinkParts } from '../cluster/broker-link.js';
import type { Call, Channel } from '../server/call.js';
import { Roster } from '../server/roster.js';
import type { Codec } from '../wire/codec.js';
import type { BulkRequests } from './bulk-requests.js';
import { Leases } from './leases.js';
import { Membership } from './membership.js';
import { Polling } from './polling.js';
import { relays } from './relays.js';
import { Telemetry } from './telemetry.js';

/** Time for a client to connect again. */
const DISCONNECTED_MS = 5000;
/** The SDKs send a heartbeat every 10 or 30 s. As Java: ProxyConfig.channelExpiredTimeout. */
const SILENT_MS = 120_000;
/** Apache's brokers keep holding the requests of a client that has left. */
const LAST_CALLS_MS = 10_000;

export interface ClientParts extends LinkParts {
  readonly codec: Codec;
}

/** One producer or consumer of an SDK. Any call creates it, so a client can go on at another gateway, or after a restart. */
export class Client {
  readonly link: BrokerLink;
  readonly telemetry: Telemetry;
  readonly membership: Membership;
  readonly polling: Polling;
  readonly leases: Leases;
  hasWarnedAboutOrder = false;
  /** From its settings. Until they come, the default of the SDKs. */
  requestTimeoutMs = 3000;
  /**
   * The connections of the calls since the last telemetry stream ended. Earlier ones prove nothing, because a proxy keeps them open after the death
   * of the client. Later ones count, because the SDKs for Go and Python work for minutes before they open a new stream.
   */
  private readonly channels = new Set<Channel>();
  private heardAtMs = 0;
  private connectedAtMs = 0;
  private readonly running = new Roster<Call>();
  private readonly idle = Promise.withResolvers<void>();

  constructor(
    readonly identity: ClientIdentity,
    private readonly parts: ClientParts,
    bulk: BulkRequests,
  ) {
    const { codec, clock } = parts;
    this.telemetry = new Telemetry(codec, clock, () => this.channels.clear());
    this.link = new BrokerLink(
      identity,
      relays(this.telemetry, () => [...this.membership.subscriptions.values()], clock),
      parts,
    );
    this.membership = new Membership(identity.clientId, this.link, parts);
    this.leases = new Leases(this.link, clock, bulk);
    this.polling = new Polling(this.link, this.leases, parts);
  }

  /** The connections to the brokers stay open until the work has ended. */
  async run(call: Call, work: () => Promise<void>): Promise<void> {
    this.channels.add(call.channel);
    this.heardAtMs = this.connectedAtMs = this.parts.clock.monotonic();
    const place = this.running.add(call);
    try {
      await work();
    } finally {
      this.running.remove(place);
      if (this.running.size === 0 && this.link.isClosing) this.idle.resolve();
    }
  }

  /** Starts the work that is due. @returns false when the client is gone */
  review(nowMs: number): boolean {
    for (const channel of this.channels) if (channel.isClosed) this.channels.delete(channel);
    if (this.channels.size > 0 || this.telemetry.isOpen || this.running.items().some(({ isOver }) => !isOver)) this.connectedAtMs = nowMs;
    const isSilent = nowMs - this.heardAtMs >= SILENT_MS;
    if (nowMs - this.connectedAtMs >= DISCONNECTED_MS || (isSilent && !this.telemetry.isOpen)) return false;
    void (isSilent ? this.leases.handBackRenewed(false) : this.leases.renewDue(nowMs));
    this.leases.forgetOldAcks(nowMs);
    this.link.leaveReplacedMasters(nowMs);
    void this.membership.announceIfDue(this.telemetry.isOpen);
    return true;
  }

  /**
   * Ends the held receives and leaves the groups. When the gateway stops, the messages stay with the client, which can acknowledge them elsewhere.
   * Never rejects.
   */
  async close(reason: 'left' | 'lost' | 'stopped'): Promise<void> {
    this.link.isClosing = true;
    this.telemetry.close();
    await this.membership.leave(reason !== 'left');
    if (reason !== 'stopped') await this.leases.handBackRenewed(reason === 'left');
    if (this.running.size > 0) await waitAtMost(this.parts.clock, LAST_CALLS_MS, this.idle.promise);
    await this.abort();
  }

  /** Fails the running requests. */
  abort(): Promise<void> {
    this.idle.resolve();
    return this.link.remoting.close(0);
  }
}
