import { deferred, OperationFailed } from '../../base/index.js';
import {
  decodeClusterInfo,
  decodeKVTable,
  FIRST_TERM,
  GetBrokerClusterInfo,
  GetBrokerConfig,
  GetBrokerRuntimeInfo,
  MASTER_CLAIM,
  MASTER_ID,
  MasterClaim,
  NAME_REGAINED,
  NAME_TAKEN,
  nameTakenRemark,
  type RegisterBroker,
  ResponseCode,
} from '../../protocol/index.js';
import type { Answer, CallOptions, RemotingClient } from '../../remoting/index.js';
import { type Clock, type Logger, readPropertiesText, waitAtMost } from '../../runtime/index.js';
import type { BrokerIdentity } from '../config/listen-address.js';
import type { Displacement } from './displacement.js';

const PROBE_TIMEOUT_MS = 2000;
/** The longest time by which a silent name server delays the first registration with another one. */
const OTHERS_WAIT_MS = 500;
/** Apache's name server drops a silent broker after 120 seconds, and looks for such brokers at least every 10 seconds. */
const EXPIRY_MS = 135_000;

/** What a name server knows about the name. */
interface Listing {
  readonly nameServer: string;
  readonly hasMaster: boolean;
  /** The reason for a refusal, if a broker responds at the master's address but does not tell its name. */
  readonly doubt?: string;
}

export interface NameClaimOptions {
  readonly client: Pick<RemotingClient, 'invoke' | 'disconnect'>;
  readonly addresses: () => readonly string[];
  readonly identity: () => BrokerIdentity;
  readonly bootTimestamp: number;
  readonly hasEpochs: () => boolean;
  /** An elected master replaces its predecessor even while that one is alive. */
  readonly isElected: boolean;
  readonly displacement: Displacement;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * A master's claim to its name, which all its links share. One refusal ends the claim at every name server until the broker is restarted: a
 * duplicate that kept trying would take over while the original restarts.
 */
export class NameClaim {
  private term = 0;
  private doubtedSinceMs: number | undefined;
  private readonly firstAnswer = deferred<void>();
  private reason: string | undefined;

  constructor(private readonly options: NameClaimOptions) {}

  /** Why this broker may not use its name. */
  get refusal(): string | undefined {
    return this.reason;
  }

  private get wasAccepted(): boolean {
    return this.term >= FIRST_TERM;
  }

  /** The ext field of a registration. @throws OperationFailed `refused` once the claim has ended */
  field(): [string, string] {
    this.assertHeld();
    const { bootTimestamp, hasEpochs } = this.options;
    return [MASTER_CLAIM, MasterClaim.encode({ bootTimestamp, hasEpochs: hasEpochs(), term: this.term }).toString()];
  }

  /**
   * Apache's name servers accept every master, so a new one looks for a rival itself. It asks all of them, because one may have just restarted.
   * @throws OperationFailed if `nameServer` does not respond, or if it is still unknown whether the name is free
   */
  async checkBefore(nameServer: string, limits: CallOptions): Promise<void> {
    const { isElected, addresses, clock } = this.options;
    if (isElected || this.wasAccepted) return;
    const listings: Listing[] = [];
    const check = async (address: string) => listings.push(await this.checkAt(address, limits));
    const others = addresses().flatMap((other) => (other === nameServer ? [] : check(other)));
    await Promise.all([check(nameServer), waitAtMost(clock, OTHERS_WAIT_MS, Promise.allSettled(others))]);
    this.assertHeld();
    this.assertNoDoubt(listings);
    // One name server decides first, preferably one that knows a master. Two new masters could otherwise each be refused by a different one.
    const [first] = listings.toSorted((a, b) => Number(b.hasMaster) - Number(a.hasMaster) || (a.nameServer < b.nameServer ? -1 : 1));
    if (first?.nameServer !== nameServer) await waitAtMost(clock, OTHERS_WAIT_MS, this.firstAnswer.promise);
  }

  /** @throws OperationFailed `refused` once the claim has ended */
  answered({ code, ext, remark = '' }: Answer<typeof RegisterBroker>): void {
    this.firstAnswer.resolve();
    if (ext.has(NAME_TAKEN)) this.giveUp(remark);
    this.assertHeld();
    if (code !== ResponseCode.SUCCESS) return;
    // The members of a replica set share one commit log, so offsets stay valid after a failover.
    this.options.displacement.accepted(ext.has(NAME_REGAINED) && !this.options.isElected);
    this.term = Math.max(this.term, FIRST_TERM, MasterClaim.decode(ext.get(MASTER_CLAIM) ?? '{}').term);
  }

  private assertHeld(): void {
    if (this.reason === undefined) return;
    // Closing removes exactly this broker's registrations, including those under way. A request to unregister could remove the rival's.
    for (const address of this.options.addresses()) this.options.client.disconnect(address, this.reason);
    throw new OperationFailed('refused', this.reason);
  }

  /** The entry of a dead master expires, whereas a live one renews it. */
  private assertNoDoubt(listings: readonly Listing[]): void {
    const doubt = listings.find((listing) => listing.doubt !== undefined)?.doubt;
    if (doubt === undefined) return;
    const nowMs = this.options.clock.monotonic();
    this.doubtedSinceMs ??= nowMs;
    if (nowMs - this.doubtedSinceMs > EXPIRY_MS) this.giveUp(doubt);
    throw new OperationFailed('refused', `${doubt}. If that master is dead, this broker takes over within about two minutes`);
  }

  private giveUp(reason: string): void {
    if (this.reason !== undefined) return;
    this.reason = reason;
    this.options.displacement.refused();
    this.options.logger.log('error', 'this broker is out of service because another master has its name', { reason });
  }

  private async checkAt(nameServer: string, limits: CallOptions): Promise<Listing> {
    const { brokerName, address: ownAddress } = this.options.identity();
    const options = { ...limits, ext: new Map([[MASTER_CLAIM, 'true']]) };
    const { code, body, ext } = await this.options.client.invoke(nameServer, GetBrokerClusterInfo, {}, options);
    const set = code === ResponseCode.SUCCESS ? decodeClusterInfo(body).brokerAddrTable.get(brokerName) : undefined;
    const address = set?.brokerAddrs.get(MASTER_ID);
    const listing = { nameServer, hasMaster: address !== undefined };
    // A name server that judges claims asks the master itself, whereas its address may lead to any broker by now.
    if (set === undefined || address === undefined || address === ownAddress || ext.has(MASTER_CLAIM)) return listing;
    const isRival = await this.isRival(address, { ...limits, timeoutMs: PROBE_TIMEOUT_MS }).catch(() => false);
    if (isRival === false || this.wasAccepted) return listing;
    const reason = nameTakenRemark(brokerName, { address, cluster: set.cluster });
    if (isRival === 'unknown') return { ...listing, doubt: reason };
    this.giveUp(reason);
    return listing;
  }

  /** The address of a dead master may now lead to a slave, to a broker with another name, or to this very process. */
  private async isRival(address: string, limits: CallOptions): Promise<boolean | 'unknown'> {
    const { client, identity, bootTimestamp } = this.options;
    const config = await client.invoke(address, GetBrokerConfig, {}, limits);
    // With access control, Apache 4.x rejects an unauthenticated request with SYSTEM_ERROR.
    if (config.code !== ResponseCode.SUCCESS)
      return config.code === ResponseCode.NO_PERMISSION || config.code === ResponseCode.SYSTEM_ERROR ? 'unknown' : false;
    const settings = readPropertiesText(config.body?.toString() ?? '');
    if (settings.get('brokerName') !== identity().brokerName || settings.get('brokerRole') === 'SLAVE') return false;
    const { code, body } = await client.invoke(address, GetBrokerRuntimeInfo, {}, limits);
    return code !== ResponseCode.SUCCESS || decodeKVTable(body).table.get('bootTimestamp') !== String(bootTimestamp);
  }
}
