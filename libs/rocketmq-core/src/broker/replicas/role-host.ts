import { assert, messageOf } from '../../base/index.js';
import { MASTER_ID, type EpochEntryCache } from '../../protocol/index.js';
import { endpointOf } from '../../remoting/index.js';
import type { EpochFile } from '../../replication/index.js';
import { SerialQueue, type Clock, type Logger } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import { Broker, type BrokerOptions } from '../broker.js';
import { InheritedLocks } from '../clients/inherited-locks.js';
import type { BrokerConfig } from '../config/broker-config.js';
import type { LinkParts, RoleAssignment } from '../roles/assignment.js';
import type { ControllerClient, SetView } from './controller-client.js';
import { ElectedMasterLoop } from './elected-master-loop.js';
import { ElectedSlave } from './elected-slave.js';
import { longestStall } from './longest-stall.js';

/** What a replica has to be. A slave has no view as long as no controller has answered. */
export type Duty =
  | { readonly role: 'standby'; readonly brokerId?: undefined; readonly view?: undefined }
  | { readonly role: 'slave'; readonly brokerId: number; readonly view?: SetView }
  | { readonly role: 'master'; readonly brokerId: number; readonly view: SetView };

export interface RoleHostOptions {
  readonly broker: BrokerOptions & { readonly config: BrokerConfig; readonly clock: Clock; readonly logger: Logger };
  readonly epochs: EpochFile;
  readonly controller: ControllerClient;
  /** Called for NOTIFY_BROKER_ROLE_CHANGED. */
  readonly onNotice: () => void;
  readonly onFailure: (reason: string) => void;
}

/** How long a change of role waits for clients and name servers, one of which may be on the lost machine. */
const CHANGE_DEADLINE_MS = 200;
/** A broker without an id neither registers nor follows, so peers never see this one. */
const STANDBY_ID = 1;

const epochOf = ({ view }: Duty): number => view?.masterEpoch ?? 0;

/** Runs one `Broker` after the other on the same store and port, because the role of a `Broker` never changes. */
export class RoleHost {
  broker: Broker;
  /** The predecessor of `broker`, until that has started and read its users. */
  former: Broker | undefined;
  /** The link of the present broker, by its role. */
  master: ElectedMasterLoop | undefined;
  slave: ElectedSlave | undefined;
  /** The store that was opened last. */
  store: MessageStore | undefined;
  private duty: Duty = { role: 'standby' };
  private wanted = this.duty;
  private config: BrokerConfig;
  private boundAddress: string | undefined;
  private isEnding = false;
  private isColdStart = true;
  private readonly bootTimestamp: number;
  private readonly locks = new InheritedLocks();
  /** The last epoch in which a start as master has finished. */
  private promotedEpoch = 0;
  /** The longest stall of the thread in the last promotion and in the starts since then. Opening a store is mostly synchronous. */
  private stallMs = 0;
  private readonly changes = new SerialQueue();

  /** @throws OperationFailed `refused` for invalid settings */
  constructor(private readonly options: RoleHostOptions) {
    this.config = options.broker.config;
    this.bootTimestamp = options.broker.clock.now();
    this.broker = this.newBroker();
  }

  get role(): Duty['role'] {
    return this.duty.role;
  }

  get address(): string {
    return this.boundAddress ?? this.broker.address;
  }

  /** How long the thread may stall because the broker is becoming the master, judged by earlier starts; 0 at all other times. */
  get expectedStallMs(): number {
    return this.wanted.role === 'master' && epochOf(this.wanted) !== this.promotedEpoch ? this.stallMs : 0;
  }

  /** @param brokerId of an earlier run. With it the broker serves reads before a controller answers */
  async start(brokerId: number | undefined): Promise<void> {
    if (brokerId !== undefined) {
      this.duty = this.wanted = { role: 'slave', brokerId };
      this.broker = this.newBroker();
    }
    this.stallMs = await longestStall(this.options.broker.clock, () => this.broker.start());
    this.boundAddress = this.broker.address;
  }

  /** Takes effect in the background. Of the duties that arrive during a change, only the last one does. */
  assign(duty: Duty): void {
    if (this.role === 'master' || (this.slave?.status.masterOffset ?? 0) > 0) this.isColdStart = false;
    this.wanted = duty;
    if (duty.view !== undefined) {
      this.locks.learn(duty.view.masterEpoch, duty.view.master !== undefined);
      this.master?.learn(duty.view);
    }
    this.changes
      .run(() => this.change())
      .catch((error: unknown) => {
        this.isEnding = true;
        this.options.onFailure(`the broker cannot become ${this.role}: ${messageOf(error)}`);
      });
  }

  /** Resolves with the broker once no change is under way. */
  async settled(): Promise<Broker> {
    await this.changes.drained();
    return this.broker;
  }

  /** Ignores all later duties. */
  keepRole(): void {
    this.isEnding = true;
  }

  async stop(deadlineMs: number): Promise<void> {
    this.keepRole();
    await Promise.all([this.broker.stop(deadlineMs), this.changes.drained()]);
  }

  private async change(): Promise<void> {
    const { duty, wanted } = this;
    const isSame = duty.role === wanted.role && epochOf(duty) === epochOf(wanted) && this.masterOf(duty) === this.masterOf(wanted);
    if (this.isEnding || isSame) return;
    if (duty.role === 'slave' && wanted.role === 'slave') {
      this.adopt();
      // The link to a master of an earlier epoch must not count as caught up.
      this.broker.follow(undefined);
      return this.broker.follow(this.masterOf(wanted));
    }
    const stallMs = await longestStall(this.options.broker.clock, () => this.replaceBroker());
    if (this.role === 'master') this.promotedEpoch = epochOf(this.duty);
    this.stallMs = this.role === 'master' ? stallMs : Math.max(this.stallMs, stallMs);
  }

  private async replaceBroker(): Promise<void> {
    // First, so that waiting sends are refused while their connections are open.
    await this.master?.stop();
    await this.broker.stop(CHANGE_DEADLINE_MS);
    if (this.isEnding) return;
    this.master = this.slave = undefined;
    this.adopt();
    this.former = this.broker;
    this.broker = this.newBroker();
    await this.broker.start();
    this.former = undefined;
  }

  private adopt(): void {
    const { role, brokerId, view } = (this.duty = this.wanted);
    this.options.broker.logger.log('info', 'role assigned', { role, brokerId, epoch: view?.masterEpoch, master: view?.master?.address });
  }

  /** The master at the own address is an earlier process, or the replica whose disk was replaced. */
  private masterOf({ view }: Duty): string | undefined {
    return view?.master?.address === this.boundAddress ? undefined : view?.master?.address;
  }

  private newBroker(): Broker {
    const { duty } = this;
    const config: BrokerConfig = {
      ...this.config,
      brokerRole: duty.role === 'master' ? 'SYNC_MASTER' : 'SLAVE',
      brokerId: duty.role === 'master' ? MASTER_ID : (duty.brokerId ?? STANDBY_ID),
    };
    const broker = new Broker({ ...this.options.broker, config, assignment: this.assignmentOf(duty) });
    broker.onFailure(this.options.onFailure);
    return broker;
  }

  private assignmentOf(duty: Duty): RoleAssignment {
    const { epochs, controller, onNotice, onFailure } = this.options;
    const { locks } = this;
    const onHandshake = () => locks.doubt();
    // Consumers must not read messages that are not known to be those of the set.
    const isStandby = () => duty.role === 'standby' || (epochs.lastEpoch === 0 && this.store?.maxPhysicalOffset !== 0);
    const masterEpoch = () => Math.max(epochOf(this.duty), epochs.lastEpoch);
    return {
      masterEpoch: masterEpoch(),
      masterAddress: this.masterOf(duty),
      bootTimestamp: this.bootTimestamp,
      isColdStart: this.isColdStart,
      boundPort: this.boundAddress === undefined ? undefined : endpointOf(this.boundAddress).port,
      inherited: locks,
      get isStandby() {
        return isStandby();
      },
      masterLink: (parts) => {
        assert(duty.role === 'master', 'only a master has a link to slaves');
        return (this.master = new ElectedMasterLoop(this.opened(parts), { ...duty, epochs, controller, locks }));
      },
      slaveLink: (parts, tableGate) =>
        (this.slave = new ElectedSlave(this.opened(parts), { epochs, tableGate, controller, masterEpoch, onHandshake, onFailure })),
      epochs: () => this.epochCache(),
      roleChanged: onNotice,
    };
  }

  /** The next broker inherits the settings of this one, with the changes of `mqadmin updateBrokerConfig`. */
  private opened<Parts extends LinkParts>(parts: Parts): Parts {
    this.config = parts.config;
    this.store = parts.store;
    return parts;
  }

  private epochCache(): EpochEntryCache {
    const { brokerClusterName: clusterName, brokerName, brokerId } = this.config;
    const maxOffset = this.store?.maxPhysicalOffset ?? 0;
    return { clusterName, brokerName, brokerId, maxOffset, epochList: this.options.epochs.entries(maxOffset) };
  }
}
