import { innerSigning, type Login } from '../../auth/index.js';
import { messageOf, OperationFailed, type Corruption } from '../../base/index.js';
import { createSystemNetwork, outgoingTls, RemotingClient } from '../../remoting/index.js';
import { EpochFile } from '../../replication/index.js';
import {
  upkeepClock,
  type Clock,
  countdown,
  detached,
  type Logger,
  NodeFileSystem,
  silentLogger,
  sleep,
  SystemClock,
  waitAtMost,
} from '../../runtime/index.js';
import { storePaths, StoreSuspicion, watchedFiles } from '../../store/index.js';
import { Broker, type BrokerHealth, type BrokerOptions } from '../broker.js';
import { brokerConfigOf } from '../config/broker-config.js';
import { withStatedSettings } from '../config/stated-settings.js';
import type { Metric } from '../stats/metrics.js';
import { BootFile, systemBootId } from './boot-file.js';
import { ControllerClient } from './controller-client.js';
import { controllerModeProblem } from './controller-mode-problem.js';
import type { ElectedMasterLoop } from './elected-master-loop.js';
import { HealthLoop } from './health-loop.js';
import { IdentityFile } from './identity-file.js';
import { MembershipLoop } from './membership-loop.js';
import { RoleHost } from './role-host.js';
import { SetClock } from './set-clock.js';
import { StoreAside } from './store-aside.js';

export interface ReplicaOptions extends Omit<BrokerOptions, 'assignment'> {
  /** Changes whenever unsynced writes may have been lost. Default: the boot of this machine. */
  readonly bootId?: string;
}

/** How long a stopping replica waits for the others: a master for the copy of its last records, a slave for its removal from the set. */
const PEER_WAIT_MS = 1000;
/** Our clients look for the master every 2 s, also while they send nothing. */
const REDIRECT_MS = 2500;

/** A `Replica` with `enableControllerMode`, otherwise a `Broker`. @throws OperationFailed `refused` for invalid settings */
export function createBroker(options: ReplicaOptions = {}): Broker | Replica {
  return options.config?.enableControllerMode === true ? new Replica(options) : new Broker(options);
}

/** A broker in controller mode: master or slave of its set, as the controllers decide. */
export class Replica {
  private readonly clients: readonly [requests: RemotingClient, heartbeats: RemotingClient];
  private readonly identity: IdentityFile;
  private readonly boot: BootFile;
  private readonly host: RoleHost;
  private readonly membership: MembershipLoop;
  private readonly suspicion: StoreSuspicion;
  private readonly aside: StoreAside;
  private readonly healthLoop: HealthLoop;
  private readonly clock: Clock;
  private readonly logger: Logger;
  private readonly failureListeners: ((reason: string) => void)[] = [];
  private failure: string | undefined;
  private isRunning = false;
  private starting: Promise<void> | undefined;
  private stopping: Promise<void> | undefined;

  /** @throws OperationFailed `refused` for invalid settings */
  constructor(options: ReplicaOptions) {
    const { files = new NodeFileSystem(), logger = silentLogger, network = createSystemNetwork() } = options;
    const clock = new SetClock(upkeepClock(options.clock ?? new SystemClock()), logger);
    const config = brokerConfigOf(withStatedSettings({ ...options.config, enableControllerMode: true }));
    const problem = controllerModeProblem(config);
    if (problem !== undefined) throw new OperationFailed('refused', problem);
    const { root } = storePaths(config);
    const newClient = () => new RemotingClient({ clock, logger, network, hooks: innerSigning(config), tls: outgoingTls(config, files) });
    const [client, heartbeatClient] = (this.clients = [newClient(), newClient()] as const);
    const controller = new ControllerClient({ client, heartbeatClient, clock, settings: config });
    const suspicion = (this.suspicion = new StoreSuspicion(config, clock, logger));
    const aside = (this.aside = new StoreAside(files, storePaths(config)));
    const epochs = new EpochFile(watchedFiles({ files, suspicion, config, clock, logger }), `${root}/epochFileCheckpoint`);
    const identity = (this.identity = new IdentityFile(files, `${root}/brokerIdentity`, config));
    const boot = (this.boot = new BootFile(files, root, options.bootId ?? systemBootId(files, clock)));
    const onFailure = (reason: string) => this.fail(reason);
    const broker = { ...options, config, clock, files, logger, network };
    const rescue = (damage: Corruption) => this.healthLoop.rescue(damage);
    const onNotice = () => this.membership.noticed();
    // The controllers must know where the log starts before this replica is in sync.
    const onLateStart = () => this.membership.beat();
    const host = (this.host = new RoleHost({ broker, epochs, controller, suspicion, rescue, onFailure, onNotice, onLateStart }));
    this.healthLoop = new HealthLoop({ config, host, controller, client, suspicion, aside, boot, epochs, files, clock, logger });
    // Slaves would copy the outdated table, so this replica must get the present one from a master before it leads.
    suspicion.onOutdatedTable = (damage) => {
      if (host.role === 'master') throw damage;
      boot.markIncomplete();
    };
    this.membership = new MembershipLoop({ config, controller, host, identity, boot, epochs, clock, logger, onFailure });
    this.clock = clock;
    this.logger = logger;
  }

  /** `ip:port` for clients, the same in every role. @throws OperationFailed `unavailable` before the start */
  get address(): string {
    return this.host.address;
  }

  /** `standby` until a new replica has joined a set with a master. */
  get role(): 'master' | 'slave' | 'standby' {
    return this.host.role;
  }

  /** As `Broker.gatewayHost`. */
  get gatewayHost(): Broker['gatewayHost'] {
    return (this.host.former ?? this.host.broker).gatewayHost;
  }

  /** Stays up during a change of role. */
  health(): BrokerHealth {
    if (this.failure !== undefined) return { status: 'down', reason: this.failure };
    const health = this.host.broker.health();
    return health.status === 'down' && this.isRunning && this.stopping === undefined ? { status: 'up' } : health;
  }

  /** Up for a registered master that accepts sends, and for a registered slave that is in sync. */
  readiness(): BrokerHealth {
    const health = this.health();
    if (health.status === 'down') return health;
    const reason = this.suspicion.problem ?? this.membership.problem;
    return reason === undefined ? this.host.broker.readiness() : { status: 'down', reason };
  }

  /** As `Broker.mayRead`. */
  mayRead(login: Login): boolean {
    return this.host.broker.mayRead(login);
  }

  /** Called once when the replica has left its set for good: its store has failed or does not belong there, or a role cannot start. */
  onFailure(listener: (reason: string) => void): void {
    if (this.failure === undefined) this.failureListeners.push(listener);
    else listener(this.failure);
  }

  /** As `Broker.metrics`. Counters start at 0 with each change of role. */
  async metrics(): Promise<Metric[]> {
    return (await this.host.settled()).metrics();
  }

  /** Resolves when store and port are open. The replica joins its set in the background; `readiness` tells when. Throws as `Broker.start`. */
  start(): Promise<void> {
    if ((this.starting ?? this.stopping) !== undefined) throw new OperationFailed('refused', 'a broker can be started only once');
    return (this.starting = detached(() => this.run()));
  }

  /**
   * As `Broker.stop`. A master first hands over, if its slaves are enough to go on. That takes up to 80 % of the time.
   * @param options `handsOver: false` saves that time when the whole set stops
   */
  stop(deadlineMs: number, options: { readonly handsOver?: boolean } = {}): Promise<void> {
    return (this.stopping ??= this.shutDown(deadlineMs, options.handsOver ?? deadlineMs > 0));
  }

  private async run(): Promise<void> {
    if (this.aside.isInterrupted) await this.aside.resume();
    await this.host.start(this.identity.load()).catch(async (error: unknown) => {
      await this.leave();
      throw error;
    });
    // Only the process that has locked the store may remove this file at its stop.
    this.boot.load();
    this.isRunning = true;
    this.membership.start();
    this.healthLoop.start();
  }

  private async shutDown(deadlineMs: number, handsOver: boolean): Promise<void> {
    const { host } = this;
    const leftMs = countdown(this.clock, deadlineMs);
    const isPlanned = handsOver && this.failure === undefined && host.broker.health().status === 'up';
    const isFollowing = isPlanned && host.slave?.status.isConnected === true;
    host.keepRole();
    // A running start may still create a broker. Leaving ends its requests to the controllers.
    if (!this.isRunning) await Promise.allSettled([this.leave(), this.starting]);
    if (isPlanned && host.master?.canHandOver === true) await this.handOver(host.master, deadlineMs);
    await host.stop(leftMs());
    await (isFollowing ? this.leaveWhenRemoved(Math.min(PEER_WAIT_MS, leftMs())) : this.leave());
    if (this.failure !== undefined || this.boot.mayHaveLostBytes) return;
    await this.boot.markDurable().catch((error: unknown) => {
      this.logger.log('warn', 'failed to record the clean shutdown', { error: messageOf(error) });
    });
  }

  /**
   * The controllers elect a successor as soon as the connection of the heartbeats ends. Clients are refused until they have found it, because a
   * sender cannot tell whether a message was stored when its connection closes.
   */
  private async handOver(master: ElectedMasterLoop, deadlineMs: number): Promise<void> {
    const { clock, host } = this;
    this.logger.log('info', 'the master is handing its role over to another replica', {});
    await waitAtMost(clock, Math.min(PEER_WAIT_MS, deadlineMs * 0.1), host.broker.handOverTransactions());
    await waitAtMost(clock, Math.min(PEER_WAIT_MS, deadlineMs * 0.2), master.endLog());
    const redirectMs = Math.min(REDIRECT_MS, deadlineMs * 0.6);
    await Promise.all([this.leave(), host.broker.retire(redirectMs), sleep(clock, redirectMs)]);
  }

  /** Sends wait until the controllers have removed this slave. Their leader may be in this process and stop next, which costs a Raft election. */
  private async leaveWhenRemoved(timeoutMs: number): Promise<void> {
    const [, heartbeats] = this.clients;
    const removed = Promise.all([heartbeats.close(0), this.membership.removed()]);
    await waitAtMost(this.clock, timeoutMs, removed);
    await Promise.all([this.leave(), removed]);
  }

  private async leave(): Promise<void> {
    await Promise.all([this.membership.stop(), this.healthLoop.stop(), ...this.clients.map((client) => client.close(0))]);
  }

  private fail(reason: string): void {
    if (this.failure !== undefined) return;
    this.failure = reason;
    void this.leave();
    for (const listener of this.failureListeners) listener(reason);
  }
}
