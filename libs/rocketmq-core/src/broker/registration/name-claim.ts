import { OperationFailed } from '../../base/index.js';
import {
  FIRST_TERM,
  MASTER_CLAIM,
  MasterClaim,
  NAME_REGAINED,
  NAME_TAKEN,
  nameTakenRemark,
  type RegisterBroker,
  ResponseCode,
} from '../../protocol/index.js';
import type { Answer, CallOptions, RemotingClient } from '../../remoting/index.js';
import { type Clock, type Logger, waitAtMost } from '../../runtime/index.js';
import type { BrokerIdentity } from '../config/listen-address.js';
import type { Displacement } from './displacement.js';
import { isRival, listingAt } from './name-listing.js';
import type { StoreIdentity } from './store-identity.js';

const PROBE_TIMEOUT_MS = 2000;
/** The longest time by which a silent name server delays the first registration with another one. */
const OTHERS_WAIT_MS = 500;
/** Apache's name server drops a silent broker after 120 seconds, and looks for such brokers at least every 10 seconds. */
const EXPIRY_MS = 135_000;

export function logRefusal(logger: Logger, reason: string): void {
  logger.log('error', 'this broker is out of service because another master has its name', { reason });
}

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
  readonly storeIdentity: StoreIdentity;
  readonly hasEpochs: () => boolean;
  /** An elected master replaces its predecessor even while that one is alive. */
  readonly isElected: boolean;
  /** Whether this master with a fixed role was a slave until its start. */
  readonly isPromoted: () => boolean;
  /** Called if a promoted slave is refused before it has had the name. */
  readonly onEarlyPromotion: (refusal: string) => void;
  readonly displacement: Displacement;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * A master's claim to its name, which all its links share. One refusal ends the claim at every name server until the broker is restarted: a
 * duplicate that kept trying would take over while the original restarts. Only a promoted slave makes a new claim later; see `Succession`.
 */
export class NameClaim {
  private term = 0;
  private doubtedSinceMs: number | undefined;
  private readonly firstAnswer = Promise.withResolvers<void>();
  private reason: string | undefined;

  constructor(private readonly options: NameClaimOptions) {}

  /** Why this broker may not use its name. */
  get refusal(): string | undefined {
    return this.reason;
  }

  get hasEnded(): boolean {
    return this.reason !== undefined;
  }

  private get wasAccepted(): boolean {
    return this.term >= FIRST_TERM;
  }

  /** The ext field of a registration. @throws OperationFailed `refused` once the claim has ended */
  field(): [string, string] {
    this.assertHeld();
    const { bootTimestamp, storeIdentity, hasEpochs } = this.options;
    const claim = { bootTimestamp, ...storeIdentity.lineage, hasEpochs: hasEpochs(), term: this.term };
    return [MASTER_CLAIM, MasterClaim.encode(claim).toString()];
  }

  /**
   * Apache's name servers accept every master, so a new one looks for a rival itself. It asks all of them, because one may have just restarted.
   * @throws OperationFailed if `nameServer` does not respond, or if it is still unknown whether the name is free
   */
  async checkBefore(nameServer: string, limits: CallOptions): Promise<void> {
    const { isElected, addresses, clock, storeIdentity, bootTimestamp, identity } = this.options;
    if (isElected || this.wasAccepted) return;
    const listings: Listing[] = [];
    const check = async (address: string) => listings.push(await this.checkAt(address, limits));
    const others = addresses().flatMap((other) => (other === nameServer ? [] : check(other)));
    await Promise.all([check(nameServer), waitAtMost(clock, OTHERS_WAIT_MS, Promise.allSettled(others))]);
    this.assertHeld();
    const rival = listings.find((listing) => listing.rival !== undefined)?.rival;
    if (rival !== undefined) this.giveUp(rival);
    this.assertNoDoubt(listings);
    // Not earlier, because starts that reach no name server would push those that name servers know out of the list.
    await storeIdentity.recordStart(`${bootTimestamp}@${identity().address}`);
    // One name server decides first, preferably one that knows a master. Two new masters could otherwise each be refused by a different one.
    const [first] = listings.toSorted((a, b) => Number(b.hasMaster) - Number(a.hasMaster) || (a.nameServer < b.nameServer ? -1 : 1));
    if (first?.nameServer === nameServer) return;
    await waitAtMost(clock, OTHERS_WAIT_MS, this.firstAnswer.promise);
  }

  /** @throws OperationFailed `refused` once the claim has ended */
  answered({ code, ext, remark = '' }: Answer<typeof RegisterBroker>): void {
    this.firstAnswer.resolve();
    if (ext.has(NAME_TAKEN)) this.giveUp(remark);
    this.assertHeld();
    if (code !== ResponseCode.SUCCESS) return;
    const { displacement, isElected, isPromoted } = this.options;
    // The members of a replica set share one commit log, so offsets stay valid after a failover or a promotion.
    displacement.accepted(ext.has(NAME_REGAINED) && !isElected && !isPromoted());
    this.term = Math.max(this.term, FIRST_TERM, MasterClaim.decode(ext.get(MASTER_CLAIM) ?? '{}').term);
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
    const { addresses, client, displacement, logger, isPromoted, onEarlyPromotion } = this.options;
    if (this.reason === undefined) {
      this.reason = remark;
      if (isPromoted() && !this.wasAccepted) onEarlyPromotion(remark);
      else {
        displacement.refused();
        logRefusal(logger, remark);
      }
    }
    // Closing removes exactly this broker's registrations, including those under way. A request to unregister could remove the rival's.
    for (const address of addresses()) client.disconnect(address, this.reason);
    throw new OperationFailed('refused', this.reason);
  }

  private async checkAt(nameServer: string, limits: CallOptions): Promise<Listing> {
    const { brokerName, address: ownAddress } = this.options.identity();
    const asker = { ...this.options, brokerName };
    const { master, judgesClaims } = await listingAt(nameServer, asker, limits);
    const listing = { nameServer, hasMaster: master !== undefined };
    // A name server that judges claims asks the master itself, whereas its address may lead to any broker by now.
    if (master === undefined || master.address === ownAddress || judgesClaims) return listing;
    const verdict = await isRival(master.address, asker, { ...limits, timeoutMs: PROBE_TIMEOUT_MS }).catch(() => false);
    if (verdict === false || this.wasAccepted) return listing;
    const reason = nameTakenRemark(brokerName, master);
    return verdict === 'unknown' ? { ...listing, doubt: reason } : { ...listing, rival: reason };
  }
}
