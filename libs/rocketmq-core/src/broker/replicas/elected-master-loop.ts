import { HANDOVER_REMARK, type HARuntimeInfo, type SyncStateSet } from '../../protocol/index.js';
import { HaMaster, type EpochFile, type SlaveState } from '../../replication/index.js';
import { Loop } from '../../runtime/index.js';
import type { InheritedLocks } from '../clients/inherited-locks.js';
import type { MasterLink, MasterLinkParts } from '../roles/assignment.js';
import type { ControllerClient, SetView } from './controller-client.js';
import { LockCopy } from './lock-copy.js';
import { SetKeeper } from './set-keeper.js';

export interface Election {
  readonly brokerId: number;
  readonly view: SetView;
  readonly epochs: EpochFile;
  readonly controller: Pick<ControllerClient, 'alter'>;
  readonly locks: InheritedLocks;
}

/** A master for one epoch: connects the set keeper to the slaves, the store and the controller. */
export class ElectedMasterLoop implements MasterLink {
  readonly lockCopies: LockCopy;
  private readonly keeper: SetKeeper;
  private readonly port: HaMaster;
  private readonly loop: Loop;
  private loggedMembers: readonly number[];
  private state: 'new' | 'leading' | 'stopped' = 'new';

  constructor(
    private readonly parts: MasterLinkParts,
    private readonly election: Election,
  ) {
    const { config, store, clock, logger } = parts;
    const { brokerId: masterId, view, epochs, locks } = election;
    const inherited = { agreed: view.set, inheritedEnd: store.maxPhysicalOffset, isSuccessor: this.isSuccessor };
    const keeper = (this.keeper = new SetKeeper({ masterId, ...inherited, settings: config }));
    this.loggedMembers = keeper.members;
    const { masterEpoch } = view;
    const isComplete = !inherited.isSuccessor || locks.areCompleteFor(masterEpoch, clock.monotonic());
    this.lockCopies = new LockCopy(parts, { masterEpoch, isComplete, inSync: () => keeper.members });
    const onReport = ({ brokerId, isLearner, ackOffset, reportCount }: SlaveState) => {
      // The name server on the machine of a returning slave has usually restarted too, and has no routes.
      if (reportCount === 1) parts.retryRegistration();
      if (!isLearner) this.lockCopies.connected(brokerId);
      if (!isLearner) keeper.reported(brokerId, ackOffset);
      this.advance();
    };
    const onDisconnect = ({ brokerId }: SlaveState) => {
      keeper.disconnected(brokerId);
      this.lockCopies.disconnected(brokerId);
      this.advance();
    };
    const run = () => {
      keeper.tick(clock.monotonic(), store.maxPhysicalOffset);
      this.advance();
    };
    this.port = new HaMaster({ ...parts, epochs, onReport, onDisconnect });
    this.loop = new Loop({ name: 'check of the sync state set', clock, logger, periodMs: config.checkSyncStateSetPeriod, run });
  }

  /** Why sends are refused. */
  get refusal(): string | undefined {
    if (this.keeper.acceptsWrites) return undefined;
    return `fewer than minInSyncReplicas=${this.parts.config.minInSyncReplicas} replicas are in sync`;
  }

  get isCutOff(): boolean {
    return this.keeper.isCutOff;
  }

  get loneSetEpoch(): number | undefined {
    return this.state === 'leading' ? this.keeper.loneSetEpoch : undefined;
  }

  /** Whether the set has had a master before this one. */
  private get isSuccessor(): boolean {
    return this.election.view.masterEpoch > 1;
  }

  get awaitsFirstSlave(): boolean {
    const { keeper } = this;
    return !this.isSuccessor && keeper.isAlone && !keeper.acceptsWrites && !this.port.hasConnections;
  }

  /** Whether this master cannot write, while the other members are enough to go on. */
  get shouldYield(): boolean {
    const { store, config } = this.parts;
    const { acceptsWrites, members } = this.keeper;
    return this.state === 'leading' && store.writeProblem !== undefined && acceptsWrites && members.length > config.minInSyncReplicas;
  }

  get canHandOver(): boolean {
    return this.state === 'leading' && this.keeper.isDispensable;
  }

  /** Refuses further appends. Resolves when the in-sync slaves have the earlier ones and the offsets of the groups, or cannot get them. */
  async endLog(): Promise<void> {
    const { store } = this.parts;
    const confirmed = store.appendMarker(['offsets']);
    store.refuseAppends(HANDOVER_REMARK);
    await confirmed;
    // A slave with unconfirmed records opens its store as after a crash, which would double the time of its promotion.
    this.port.sendConfirmOffset();
  }

  async start(port: number): Promise<{ readonly port: number }> {
    const { epochs, view } = this.election;
    await epochs.begin(view.masterEpoch, this.parts.store);
    const bound = await this.port.start(port);
    this.state = 'leading';
    this.advance();
    this.loop.start();
    return bound;
  }

  /** Idempotent. */
  async stop(): Promise<void> {
    const { locks, view } = this.election;
    if (this.state !== 'stopped' && this.lockCopies.waitMs === 0) locks.led(view.masterEpoch);
    this.state = 'stopped';
    this.lockCopies.stop();
    await Promise.all([this.port.stop(), this.loop.stop()]);
  }

  /** Makes up for a lost answer to a proposal. */
  learn({ masterEpoch, master, set }: SetView): void {
    if (masterEpoch !== this.election.view.masterEpoch || master === undefined) return;
    this.keeper.learn(set);
    this.advance();
  }

  runtimeInfo(): HARuntimeInfo {
    return this.port.runtimeInfo(({ brokerId }) => this.keeper.members.includes(brokerId));
  }

  // One synchronous step, so that no record is confirmed between the check of a slave and its proposal.
  private advance(): void {
    if (this.state !== 'leading') return;
    const { keeper } = this;
    const { store, logger } = this.parts;
    const confirmOffset = keeper.confirmOffset(store.maxPhysicalOffset);
    const proposal = keeper.propose();
    store.confirm(keeper.isAlone ? Infinity : confirmOffset, this.refusal);
    if (proposal !== undefined) void this.submit(proposal);
    if (keeper.members === this.loggedMembers) return;
    logger.log('info', 'the sync state set has changed', { from: this.loggedMembers, to: keeper.members });
    this.loggedMembers = keeper.members;
  }

  private async submit(proposal: SyncStateSet): Promise<void> {
    const { controller, brokerId, view } = this.election;
    this.keeper.settled(await controller.alter(brokerId, view.masterEpoch, proposal));
    this.advance();
  }
}
