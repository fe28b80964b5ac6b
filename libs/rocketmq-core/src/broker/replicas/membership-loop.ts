import { messageOf } from '../../base/index.js';
import type { EpochFile } from '../../replication/index.js';
import { Loop, sleep, type Clock, type Logger } from '../../runtime/index.js';
import type { BrokerConfig } from '../config/broker-config.js';
import type { BootFile } from './boot-file.js';
import type { ControllerClient, SetView } from './controller-client.js';
import type { IdentityFile } from './identity-file.js';
import type { RoleHost } from './role-host.js';

export interface MembershipOptions {
  readonly config: BrokerConfig;
  readonly controller: ControllerClient;
  readonly host: RoleHost;
  readonly identity: IdentityFile;
  readonly boot: BootFile;
  readonly epochs: EpochFile;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onFailure: (reason: string) => void;
}

interface Member {
  readonly brokerId: number;
  readonly address: string;
  /** This process may lead only in later epochs: its log may differ from the one for which it was elected. */
  readonly spentEpoch: number;
  /** The last epoch in which it has been the master. */
  ledEpoch: number;
  view: SetView;
}

/** The pause between requests while the replica has no working master. */
const HURRIED_PERIOD_MS = 200;
const REMOVAL_PERIOD_MS = 50;
/** One stall can delay the timer of a heartbeat and another its write. Above 2, so the timeout grows with every promotion that fails. */
const STALL_FACTOR = 3;
/** A process that was suspended during a change of role has measured a stall of any length. */
const PROMOTION_TIMEOUT_MAX_MS = 300_000;

/** Within an epoch a set can lose its master, but not get another. */
const isOlder = (view: SetView, known: SetView): boolean =>
  view.masterEpoch === known.masterEpoch
    ? known.master === undefined || view.set.syncStateSetEpoch < known.set.syncStateSetEpoch
    : view.masterEpoch < known.masterEpoch;

/** Joins the set, sends heartbeats, and passes the decisions of the controller on to the role host. As Java: ReplicasManager. */
export class MembershipLoop {
  private member: Member | undefined;
  private askedMs = -Infinity;
  private isStopped = false;
  private readingNotice: Promise<void> | undefined;
  private lastError: string | undefined;
  private readonly rounds: Loop;
  private readonly heartbeats: Loop;

  constructor(private readonly options: MembershipOptions) {
    const { config, clock, logger } = options;
    const periodMs = Math.min(HURRIED_PERIOD_MS, config.syncBrokerMetadataPeriod);
    this.rounds = new Loop({ name: 'controller synchronization', clock, logger, periodMs, initialDelayMs: 0, run: () => this.round() });
    this.heartbeats = new Loop({
      name: 'controller heartbeat',
      clock,
      logger,
      periodMs: config.brokerHeartbeatInterval,
      run: () => this.beat(),
    });
  }

  /** Why this replica does not take part in a working set. */
  get problem(): string | undefined {
    const { member } = this;
    const { host, boot } = this.options;
    if (member === undefined) return this.lastError ?? 'the broker has not joined its replica set yet';
    if (boot.mayHaveLostBytes) return incompletenessOf(boot);
    if (member.view.master === undefined) return vacancyOf(member.view);
    return host.master === undefined ? this.slaveProblem(member) : host.master.refusal;
  }

  start(): void {
    const { boot, logger } = this.options;
    if (boot.mayHaveLostBytes) logger.log('warn', 'this broker is not eligible for election', { reason: incompletenessOf(boot) });
    this.rounds.start();
    this.heartbeats.start();
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all([this.rounds.stop(), this.heartbeats.stop(), this.readingNotice]);
  }

  /** For a slave that has stopped following: resolves when its master no longer waits for it, or when the controllers cannot be asked. */
  async removed(): Promise<void> {
    const { member } = this;
    const { controller, config, clock } = this.options;
    if (member === undefined) return;
    const isAwaited = ({ masterEpoch, set: { syncStateSet } }: SetView) =>
      masterEpoch === member.view.masterEpoch && syncStateSet.includes(member.brokerId) && syncStateSet.length > config.minInSyncReplicas;
    while (await controller.view().then(isAwaited, () => false)) await sleep(clock, REMOVAL_PERIOD_MS);
  }

  /**
   * A notice names neither its set nor its sender, so the controller is asked. That happens beside the rounds, which may be waiting for a
   * leader that is lost; they make up for a failure here.
   */
  noticed(): void {
    const { member } = this;
    if (member === undefined) return;
    this.askedMs = -Infinity;
    this.options.controller.forgetLeader();
    this.readingNotice ??= this.refresh(member)
      .catch(() => undefined)
      .finally(() => (this.readingNotice = undefined));
  }

  private slaveProblem(member: Member): string | undefined {
    const { host, config } = this.options;
    const { isCaughtUp = false, problem = 'the slave has not caught up with its master' } = host.slave?.status ?? {};
    if (!isCaughtUp) return problem;
    // A rolling restart takes the master next, and only an in-sync replica can replace it.
    const isCounted = config.asyncLearner || member.view.set.syncStateSet.includes(member.brokerId);
    return isCounted
      ? undefined
      : 'the controller does not count this slave as in sync. If this persists, check that controllerAddr lists all controllers';
  }

  private async round(): Promise<void> {
    const { clock, config, logger } = this.options;
    if (this.problem === undefined && clock.monotonic() - this.askedMs < config.syncBrokerMetadataPeriod) return;
    this.askedMs = clock.monotonic();
    try {
      this.member ??= await this.join();
      if (this.member !== undefined) await this.keepUp(this.member);
      this.lastError = undefined;
    } catch (error) {
      const isFirst = this.lastError === undefined && !this.isStopped;
      this.lastError = messageOf(error);
      if (isFirst) logger.log('warn', 'the broker failed to get its role from a controller', { reason: this.lastError });
    }
  }

  private async join(): Promise<Member | undefined> {
    const { config, controller, identity, host, boot, epochs, clock, onFailure } = this.options;
    // The first master of a set is chosen among all its replicas.
    if (config.asyncLearner && (await controller.view()).master === undefined) return undefined;
    // A log without epochs has no byte on which a set relies.
    if (!boot.mayHaveLostBytes || epochs.lastEpoch === 0) await this.markComplete();
    const brokerId = await identity.obtain(controller, `${host.address};${clock.now()}`);
    if (brokerId === undefined) return undefined;
    if (!(await controller.register(brokerId, host.address))) {
      onFailure(
        `replica ${brokerId} is not registered with the controller: check controllerAddr, or delete ${identity.path} to join as a new replica`,
      );
      return undefined;
    }
    const view = await controller.view();
    return { brokerId, address: host.address, view, ledEpoch: 0, spentEpoch: Math.max(epochs.lastEpoch, view.masterEpoch) };
  }

  private async keepUp(member: Member): Promise<void> {
    const { controller, host, boot } = this.options;
    await this.refresh(member);
    // A replica without heartbeats becomes master only with the longest log of all, or by the choice of an operator.
    if (boot.mayHaveLostBytes && (leads(member) || host.slave?.status.isCaughtUp === true)) {
      await this.markComplete();
      this.beat();
    }
    // Apache's controller ends the epoch of a silent master by itself only if it has had a heartbeat from it.
    if (isFormerMaster(member)) await controller.elect();
    else if (member.view.master === undefined && (await this.askForElection(member))) await this.refresh(member);
  }

  /** @returns whether a master was elected */
  private async askForElection({ brokerId }: Member): Promise<boolean> {
    const { controller, host, boot, epochs } = this.options;
    if (!boot.mayHaveLostBytes) return controller.elect(brokerId);
    const maxOffset = host.store?.maxPhysicalOffset;
    return maxOffset !== undefined && controller.reportIncomplete(brokerId, { epoch: epochs.lastEpoch, maxOffset, ...host.logStart });
  }

  private async refresh(member: Member): Promise<void> {
    const { controller, host } = this.options;
    const wasUnready = this.problem !== undefined;
    learn(member, await controller.view());
    if (hasToClaim(member)) await this.claim(member);
    const { brokerId, view } = member;
    const role = leads(member) && !hasToClaim(member) ? 'master' : 'slave';
    if (role === 'master') member.ledEpoch = view.masterEpoch;
    if (view.master !== undefined || host.role !== 'standby') host.assign({ role, brokerId, view });
    // An operator may elect a replica as soon as it is ready, so the controllers need its present log.
    if (wasUnready || this.isHeartbeatUrgent) this.beat();
  }

  /** A slave is accepted into the sync state set only after its first heartbeat, and a longer timeout has to arrive before the stall. */
  private get isHeartbeatUrgent(): boolean {
    return this.problem !== undefined || this.heartbeatTimeoutMs > this.options.config.controllerHeartBeatTimeoutMills;
  }

  /** A master shows all of its log, so the replicas that may lack its end must leave the set. Those that have it stay `eligible`. */
  private async claim(member: Member): Promise<void> {
    const { brokerId, view } = member;
    const set = await this.options.controller.alter(brokerId, view.masterEpoch, { ...view.set, syncStateSet: [brokerId] });
    if (set !== 'failed') learn(member, { ...view, set });
  }

  private async markComplete(): Promise<void> {
    const { config, boot } = this.options;
    await (config.flushDiskType === 'SYNC_FLUSH' ? boot.markDurable() : boot.markVolatile());
  }

  /** A heartbeat offers this replica as master. */
  beat(): void {
    const { member } = this;
    const { controller, host, boot, epochs } = this.options;
    if (member === undefined || host.store === undefined || this.isStopped) return;
    if (boot.mayHaveLostBytes || isFormerMaster(member) || host.master?.shouldYield === true) return;
    const { maxPhysicalOffset: maxOffset, confirmOffset } = host.store;
    const log = { epoch: epochs.lastEpoch, maxOffset, confirmOffset, loneSetEpoch: host.master?.loneSetEpoch, ...host.logStart };
    controller.heartbeat({ brokerId: member.brokerId, brokerAddr: host.address, ...log, heartbeatTimeoutMills: this.heartbeatTimeoutMs });
  }

  /**
   * Longer than configured only while a replica with slow starts becomes the master: it would be deposed and elected again without end.
   * Apache's controller, too, takes the timeout from each heartbeat (DefaultBrokerHeartbeatManager.onBrokerHeartbeat).
   */
  private get heartbeatTimeoutMs(): number {
    const { config, host } = this.options;
    const neededMs = config.brokerHeartbeatInterval + Math.ceil(STALL_FACTOR * host.expectedStallMs);
    return Math.max(config.controllerHeartBeatTimeoutMills, Math.min(neededMs, PROMOTION_TIMEOUT_MAX_MS));
  }
}

/** The address counts too: a copy of the store has the same id. */
const leads = ({ view, brokerId, address, spentEpoch }: Member): boolean =>
  view.master?.brokerId === brokerId && view.master.address === address && view.masterEpoch > spentEpoch;

/** Our controller leaves the sync state set as it was at an election, see `withMaster`. */
const hasToClaim = (member: Member): boolean =>
  leads(member) && member.ledEpoch < member.view.masterEpoch && member.view.set.syncStateSet.length > 1;

function learn(member: Member, view: SetView): void {
  if (!isOlder(view, member.view)) member.view = view;
}

/** Whether the controller takes an earlier process of this replica for the master. */
const isFormerMaster = (member: Member): boolean => member.view.master?.brokerId === member.brokerId && !leads(member);

const vacancyOf = ({ set: { syncStateSet } }: SetView): string =>
  syncStateSet.length === 0
    ? 'the replica set has no master'
    : `the replica set has no master: one will be elected when in-sync replica ${syncStateSet.join(' or ')} returns with a complete log, or when all replicas are running`;

const incompletenessOf = ({ isMarkedIncomplete }: BootFile): string =>
  (isMarkedIncomplete ? 'store files were damaged' : 'the machine stopped before the commit log was flushed') +
  ', so the broker is waiting for a master to restore its data. If the replica set has no master, ' +
  'start all replicas, and the one with the longest log will be elected. If a replica is permanently lost, or if the controllers are Apache controllers, choose a master with mqadmin electMaster';
