import {
  continuesStore,
  decodeKVTable,
  FIRST_TERM,
  GetBrokerRuntimeInfo,
  MASTER_ID,
  type MasterClaim,
  nameTakenRemark,
} from '../protocol/index.js';
import type { Peer, RemotingClient } from '../remoting/index.js';
import type { Clock, Logger } from '../runtime/index.js';
import type { BrokerRegistry, Registration, RegistrationOutcome } from './broker-registry.js';
import type { BrokerKey, LiveBrokerTable } from './tables/live-broker-table.js';

/** Two probes must fit into the six seconds for which Apache's brokers of 4.x await a registration. */
const PROBE_TIMEOUT_MS = 2000;

interface Master extends BrokerKey, MasterClaim {
  readonly brokerName: string;
  readonly peer: Peer;
  /** The state version, which is 0 unless the master was elected. */
  readonly epoch: number;
  /** False for Apache's brokers, whose `bootTimestamp` is the time of their first registration. */
  readonly hasClaim: boolean;
}

export type Admission =
  | (RegistrationOutcome & { readonly claim?: MasterClaim; readonly hadOtherStore?: boolean })
  | { readonly kind: 'duplicate'; readonly reason: string };

export interface MasterArbiterOptions {
  readonly registry: BrokerRegistry;
  readonly live: LiveBrokerTable;
  readonly client: Pick<RemotingClient, 'invoke'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Admits one master for each name, because consumers would carry their offsets from one log to the other and skip messages. A master that does
 * not respond is replaced. Of two live ones, the higher term wins, and then the earlier start. This order does not depend on which of them has
 * registered first, so name servers agree without talking to each other.
 */
export class MasterArbiter {
  /** The latest master of each name. It stays after it has left, so that its successor gets a higher term. */
  private readonly masters = new Map<string, Master>();
  /** The winners by name. A refusal lasts as long as the connection, because a duplicate would otherwise take over while the original restarts. */
  private readonly refusals = new WeakMap<Peer, Map<string, Master>>();

  constructor(private readonly options: MasterArbiterOptions) {}

  async register(registration: Registration, peer: Peer, claim: MasterClaim | undefined): Promise<Admission> {
    const { brokerName, brokerId } = registration;
    if (brokerId !== MASTER_ID) {
      this.refusals.get(peer)?.delete(brokerName);
      return this.options.registry.register(registration);
    }
    const reason = this.standingRefusal(peer, brokerName);
    if (reason !== undefined) return { kind: 'duplicate', reason };
    const applicant = this.masterOf(registration, peer, claim);
    const holder = this.rivalOf(applicant);
    if (holder === undefined) return this.admit(registration, applicant);
    const isAlive = await responds(holder.peer);
    const holderWins = isAlive && !(await this.outranks(applicant, holder));
    // Nothing would remove the route of a broker whose connection has already closed.
    if (peer.closed) return this.refuse(applicant, holder);
    if (this.rivalOf(applicant)?.peer !== holder.peer) return this.register(registration, peer, claim);
    if (holderWins) return this.refuse(applicant, holder);
    this.evict(holder, applicant, isAlive);
    return this.admit(registration, applicant);
  }

  /** Apache's broker unregisters even if it was refused, and may have the address of the master. */
  unregister(key: BrokerKey, brokerName: string, peer: Peer, claim?: MasterClaim): void {
    const master = this.masters.get(brokerName);
    if (master?.peer === peer && claim?.logEnd !== undefined) this.masters.set(brokerName, { ...master, logEnd: claim.logEnd });
    if (this.refusals.get(peer)?.has(brokerName) !== true) this.options.registry.unregister(key, brokerName);
  }

  /** A winner that has become a slave without a restart had only been late to learn of an election. */
  private standingRefusal(peer: Peer, brokerName: string): string | undefined {
    const winner = this.refusals.get(peer)?.get(brokerName);
    if (winner !== undefined && !this.isSlave(winner)) return nameTakenRemark(brokerName, winner);
    this.refusals.get(peer)?.delete(brokerName);
    return undefined;
  }

  private masterOf({ cluster, address, brokerName, dataVersion }: Registration, peer: Peer, claim: MasterClaim | undefined): Master {
    const assumed = { bootTimestamp: this.options.clock.now(), hasEpochs: false, storeId: '', term: FIRST_TERM };
    return { ...(claim ?? assumed), hasClaim: claim !== undefined, cluster, address, brokerName, peer, epoch: dataVersion.stateVersion };
  }

  /** The registered master of the same name, unless it is the applicant itself or an election has decided between the two. */
  private rivalOf(applicant: Master): Master | undefined {
    const holder = this.masters.get(applicant.brokerName);
    if (holder === undefined || this.idOf(holder) !== MASTER_ID || isSameProcess(holder, applicant)) return undefined;
    // Apache's DLedger brokers of 4.x have no epochs, but only an election promotes a slave without a restart.
    return this.isSlave(applicant) || epochsDecide(applicant, holder) ? undefined : holder;
  }

  private isSlave(broker: Master): boolean {
    return (this.idOf(broker) ?? MASTER_ID) !== MASTER_ID;
  }

  /** The broker id under which this process is registered now. */
  private idOf(master: Master): number | undefined {
    const broker = this.options.live.get(master);
    return broker?.peerId === master.peer.id && broker.brokerName === master.brokerName ? broker.brokerId : undefined;
  }

  private async outranks(applicant: Master, holder: Master): Promise<boolean> {
    if (applicant.term !== holder.term) return applicant.term > holder.term;
    if (applicant.hasClaim)
      return applicant.bootTimestamp === holder.bootTimestamp
        ? applicant.address < holder.address
        : applicant.bootTimestamp < holder.bootTimestamp;
    // A broker without a claim keeps trying after a refusal, so it may be a duplicate that has outlived a restart of the holder.
    if (holder.hasClaim) return false;
    const [own, other] = await Promise.all([this.bootTimestampOf(applicant), this.bootTimestampOf(holder)]);
    return own < other;
  }

  /** @returns NaN if the broker does not tell it */
  private bootTimestampOf({ address }: Master): Promise<number> {
    return this.options.client
      .invoke(address, GetBrokerRuntimeInfo, {}, { timeoutMs: PROBE_TIMEOUT_MS })
      .then(({ body }) => Number(decodeKVTable(body).table.get('bootTimestamp')))
      .catch(() => NaN);
  }

  private admit(registration: Registration, applicant: Master): Admission {
    const outcome = this.options.registry.register({ ...registration, store: applicant });
    if (outcome.kind !== 'registered') return outcome;
    const last = this.masters.get(applicant.brokerName) ?? applicant;
    const master = isSameProcess(last, applicant)
      ? { ...applicant, term: Math.max(applicant.term, last.term, FIRST_TERM), bootTimestamp: last.bootTimestamp }
      : { ...applicant, term: Math.max(applicant.term, last.term + 1) };
    // A master without an id is taken to have the last store, as it has after a failover or a switch to Apache.
    const store = master.storeId === '' ? last : master;
    this.masters.set(master.brokerName, { ...master, storeId: store.storeId, starts: store.starts, logEnd: store.logEnd });
    return { ...outcome, ...(master.hasClaim && { claim: master, hadOtherStore: last.storeId !== '' && !continuesStore(store, last) }) };
  }

  private refuse({ cluster, address, brokerName, peer }: Master, holder: Master): Admission {
    const reason = nameTakenRemark(brokerName, holder);
    this.refusals.set(peer, new Map(this.refusals.get(peer)).set(brokerName, holder));
    this.options.logger.log('warn', 'registration refused', { cluster, address, reason });
    return { kind: 'duplicate', reason };
  }

  /** Closing the connection makes the holder register again as soon as it can, and so learn that it was replaced. */
  private evict(holder: Master, successor: Master, isAlive: boolean): void {
    const { brokerName, address, peer } = holder;
    const reason = isAlive ? 'another master has a prior claim to the name' : 'the master does not respond';
    this.options.logger.log('warn', 'master replaced', { brokerName, address, successor: successor.address, reason });
    this.options.registry.unregister(holder, brokerName);
    // Outranking a live master earns no new term, because that master may have a higher one by now, which must still win.
    if (isAlive) this.masters.delete(brokerName);
    peer.close(reason);
  }
}

/** A process has two connections if its list has this name server under two addresses. */
function isSameProcess(one: Master, other: Master): boolean {
  if (one.peer === other.peer) return true;
  return one.address === other.address && one.hasClaim === other.hasClaim && (!one.hasClaim || one.bootTimestamp === other.bootTimestamp);
}

/** The registry compares the epochs of elected masters. A member that was started without its controllers also gives way to an elected one. */
const epochsDecide = (applicant: Master, holder: Master): boolean =>
  applicant.epoch > 0 && applicant.epoch !== holder.epoch && (holder.epoch > 0 || holder.hasEpochs);

/**
 * Uses the broker's own connection, which needs neither credentials nor a route to its advertised address. Brokers serve nothing there, but
 * every version says so in a response. The second attempt covers a pause of this process during the first.
 */
function responds(peer: Peer): Promise<boolean> {
  const probe = () => peer.invoke(GetBrokerRuntimeInfo, {}, { timeoutMs: PROBE_TIMEOUT_MS });
  return probe()
    .catch(probe)
    .then(
      () => true,
      () => false,
    );
}
