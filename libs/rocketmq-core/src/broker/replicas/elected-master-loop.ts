import { HANDOVER_REMARK, type HARuntimeInfo, type SyncStateSet } from '../../protocol/index.js';
import { HaMaster, type EpochFile, type SlaveState } from '../../replication/index.js';
import { Loop } from '../../runtime/index.js';
import type { InheritedLocks } from '../clients/inherited-locks.js';
import type { MasterLink, MasterLinkParts } from '../roles/assignment.js';
import type { ControllerClient, SetView } from './controller-client.js';
import { LockCopy } from './lock-copy.js';
import { InSyncTracker } from './in-sync-tracker.js';

export interface Election {
  readonly brokerId: number;
  readonly view: SetView;
  readonly epochs: EpochFile;
  readonly controller: Pick<ControllerClient, 'alter'>;
  readonly locks: InheritedLocks;
}

/** A master for one epoch: connects the in-sync tracker to the slaves, the store and the controller. */
export class ElectedMasterLoop implements MasterLink {
  readonly lockCopies: LockCopy;
  private readonly tracker: InSyncTracker;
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
    const tracker = (this.tracker = new InSyncTracker({ masterId, ...inherited, settings: config }));
    this.loggedMembers = tracker.members;
    const { masterEpoch } = view;
    const isComplete = !inherited.isSuccessor || locks.areCompleteFor(masterEpoch, clock.monotonic());
    this.lockCopies = new LockCopy(parts, { masterEpoch, isComplete, inSync: () => tracker.members, isCutOff: () => tracker.isCutOff });
    const onReport = ({ brokerId, isLearner, ackOffset, reportCount }: SlaveState) => {
      // The name server on the machine of a returning slave has usually restarted too, and has no routes.
      if (reportCount === 1) parts.retryRegistration();
      if (!isLearner) this.lockCopies.connected(brokerId);
      if (!isLearner) tracker.reported(brokerId, ackOffset);
      this.advance();
    };
    const lastEnds = new Map<number, number>();
    let verifiedFrom = -1;
    const onDisconnect = ({ brokerId, ackOffset, sentOffset }: SlaveState) => {
      // A slave leaves when it gets a damaged record, and the wire cannot carry its reason.
      if (ackOffset < sentOffset && lastEnds.get(brokerId) === ackOffset && verifiedFrom !== ackOffset) {
        verifiedFrom = ackOffset;
        store.verifySoon(ackOffset, sentOffset);
      }
      lastEnds.set(brokerId, ackOffset);
      tracker.disconnected(brokerId);
      this.lockCopies.disconnected(brokerId);
      this.advance();
    };
    const run = () => {
      tracker.tick(clock.monotonic(), store.maxPhysicalOffset);
      this.advance();
    };
    this.port = new HaMaster({ ...parts, epochs, onReport, onDisconnect });
    this.loop = new Loop({ name: 'checking which replicas are in sync', clock, logger, periodMs: config.checkSyncStateSetPeriod, run });
  }

  /** Why sends are refused. */
  get refusal(): string | undefined {
    if (this.tracker.acceptsWrites) return undefined;
    return `fewer than minInSyncReplicas=${this.parts.config.minInSyncReplicas} replicas are in sync`;
  }

  get isCutOff(): boolean {
    return this.tracker.isCutOff;
  }

  get loneSetEpoch(): number | undefined {
    return this.state === 'leading' ? this.tracker.loneSetEpoch : undefined;
  }

  /** Whether the set has had a master before this one. */
  private get isSuccessor(): boolean {
    return this.election.view.masterEpoch > 1;
  }

  get awaitsFirstSlave(): boolean {
    const { tracker } = this;
    return !this.isSuccessor && tracker.isAlone && !tracker.acceptsWrites && !this.port.hasConnections;
  }

  /** Whether this master cannot write, while the other members are enough to go on. */
  get shouldYield(): boolean {
    const { store, config } = this.parts;
    const { acceptsWrites, members } = this.tracker;
    return this.state === 'leading' && store.writeProblem !== undefined && acceptsWrites && members.length > config.minInSyncReplicas;
  }

  get canHandOver(): boolean {
    return this.state === 'leading' && this.tracker.isDispensable;
  }

  canHandOverTo(brokerId: number): boolean {
    return this.state === 'leading' && this.tracker.canSucceed(brokerId);
  }

  /** Refuses further appends. Resolves when the in-sync slaves have the earlier ones and the progress of groups and delays, or cannot get them. */
  async endLog(): Promise<void> {
    const { store } = this.parts;
    const confirmed = store.appendMarker(['offsets', 'delays']);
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
    this.lockCopies.confirmed();
    this.tracker.learn(set);
    this.advance();
  }

  runtimeInfo(): HARuntimeInfo {
    return this.port.runtimeInfo(({ brokerId }) => this.tracker.members.includes(brokerId));
  }

  // One synchronous step, so that no record is confirmed between the check of a slave and its proposal.
  private advance(): void {
    if (this.state !== 'leading') return;
    const { tracker } = this;
    const { store, logger } = this.parts;
    const confirmOffset = tracker.confirmOffset(store.maxPhysicalOffset);
    const proposal = tracker.propose();
    store.confirm(tracker.isAlone ? Infinity : confirmOffset, this.refusal);
    if (proposal !== undefined) void this.submit(proposal);
    if (tracker.members === this.loggedMembers) return;
    logger.log('info', 'the sync-state set has changed', { from: this.loggedMembers, to: tracker.members });
    this.loggedMembers = tracker.members;
  }

  private async submit(proposal: SyncStateSet): Promise<void> {
    const { controller, brokerId, view } = this.election;
    this.tracker.settled(await controller.alter(brokerId, view.masterEpoch, proposal));
    this.advance();
  }
}
