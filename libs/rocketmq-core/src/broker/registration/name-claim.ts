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

const awaitedNameRemark = (remark: string): string =>
  `${remark.split(': ')[0]}: this promoted slave takes over when that master stops, but it no longer copies that master's messages`;

/** What a name server knows about the name. */
interface Listing {
  readonly nameServer: string;
  readonly hasMaster: boolean;
  /** The reason for a refusal, if a master with the name responds at the listed address. */
  readonly rival?: string;
  /** The reason for a refusal, if a broker responds at the master's address but does not tell its name. */
  readonly doubt?: string;
}

export interface NameClaimOptions {
  readonly client: Pick<RemotingClient, 'invoke' | 'disconnect'>;
  readonly addresses: () => readonly string[];
  readonly identity: () => BrokerIdentity;
  readonly bootTimestamp: number;
  readonly store: () => Pick<MasterClaim, 'hasEpochs' | 'storeId'>;
  /** An elected master replaces its predecessor even while that one is alive. */
  readonly isElected: boolean;
  /** Whether this master with a fixed role was a slave until its start. */
  readonly isPromoted: () => boolean;
  /** Called when a promoted slave gets the name after a refusal. */
  readonly onTakeover: () => void;
  readonly displacement: Displacement;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * A master's claim to its name, which all its links share. One refusal ends the claim at every name server until the broker is restarted: a
 * duplicate that kept trying would take over while the original restarts. Only a promoted slave keeps trying, because it is meant to take over.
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

  /** Whether this promoted slave has been refused, and keeps trying. */
  get isWaiting(): boolean {
    return this.reason !== undefined && !this.wasAccepted && this.options.isPromoted();
  }

  get hasEnded(): boolean {
    return this.reason !== undefined && !this.isWaiting;
  }

  private get wasAccepted(): boolean {
    return this.term >= FIRST_TERM;
  }

  /** The ext field of a registration. @throws OperationFailed `refused` once the claim has ended */
  field(): [string, string] {
    this.assertHeld();
    const { bootTimestamp, store } = this.options;
    return [MASTER_CLAIM, MasterClaim.encode({ bootTimestamp, ...store(), term: this.term }).toString()];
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
    const rival = listings.find((listing) => listing.rival !== undefined)?.rival;
    if (rival !== undefined) this.giveUp(rival);
    this.assertNoDoubt(listings);
    // One name server decides first, preferably one that knows a master. Two new masters could otherwise each be refused by a different one.
    const [first] = listings.toSorted((a, b) => Number(b.hasMaster) - Number(a.hasMaster) || (a.nameServer < b.nameServer ? -1 : 1));
    if (first?.nameServer === nameServer) return;
    if (this.isWaiting) throw new OperationFailed('refused', 'another name server decides first');
    await waitAtMost(clock, OTHERS_WAIT_MS, this.firstAnswer.promise);
  }

  /** @throws OperationFailed `refused` once the claim has ended */
  answered({ code, ext, remark = '' }: Answer<typeof RegisterBroker>): void {
    this.firstAnswer.resolve();
    if (ext.has(NAME_TAKEN)) this.giveUp(remark);
    this.assertHeld();
    if (code !== ResponseCode.SUCCESS) return;
    const { displacement, isElected, isPromoted, onTakeover } = this.options;
    // The members of a replica set share one commit log, so offsets stay valid after a failover or a promotion.
    displacement.accepted(ext.has(NAME_REGAINED) && !isElected && !isPromoted());
    this.term = Math.max(this.term, FIRST_TERM, MasterClaim.decode(ext.get(MASTER_CLAIM) ?? '{}').term);
    if (this.reason === undefined) return;
    this.reason = undefined;
    onTakeover();
  }

  private assertHeld(): void {
    if (this.hasEnded) this.giveUp('');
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

  /** The first reason stays. */
  private giveUp(remark: string): never {
    const { addresses, client, displacement, logger } = this.options;
    if (this.reason === undefined) {
      this.reason = remark;
      if (this.isWaiting) this.reason = awaitedNameRemark(remark);
      displacement.refused();
      logger.log('error', 'this broker is out of service because another master has its name', { reason: this.reason });
    }
    // Closing removes exactly this broker's registrations, including those under way. A request to unregister could remove the rival's.
    for (const address of addresses()) client.disconnect(address, this.reason);
    throw new OperationFailed('refused', this.reason);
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
    return isRival === 'unknown' ? { ...listing, doubt: reason } : { ...listing, rival: reason };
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
