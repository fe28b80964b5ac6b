import type { Login, NewUser } from '../auth/index.js';
import { messageOf, OperationFailed, RequestRejected } from '../base/index.js';
import {
  AUTO_CREATE_QUEUES,
  AUTO_CREATE_TOPIC,
  HANDOVER_REMARK,
  isDlqTopic,
  isRetryTopic,
  ResponseCode,
  topicProblem,
  offsetMessageId,
} from '../protocol/index.js';
import { createSystemNetwork, RemotingServer, type Network, type ServerHook } from '../remoting/index.js';
import {
  upkeepClock,
  type Clock,
  countdown,
  detached,
  type FileSystem,
  type Logger,
  NodeFileSystem,
  type Random,
  SerialQueue,
  silentLogger,
  SystemClock,
  SystemRandom,
} from '../runtime/index.js';
import { refuseIncomplete } from './backup/new-folder.js';
import { idleLoop } from './clients/idle-loop.js';
import { brokerConfigOf, isMaster, type BrokerConfig } from './config/broker-config.js';
import { addressOf, advertisedIp, resolvedHost, vipPortOf, type AdvertisedHost } from './config/listen-address.js';
import { settingsProblem } from './config/settings-problem.js';
import { NO_AUTO_CREATION, withStatedSettings } from './config/stated-settings.js';
import { connectionLimits } from './flow-control/broker-lanes.js';
import { type GatewayHost, gatewayHostOf } from './gateway-host.js';
import { Parts, type Runtime } from './parts.js';
import { type Metric, metricsOf } from './statistics.js';
import { closeStoreToOthers } from './private-store.js';
import { holdLoop } from './pulling/hold-loop.js';
import { expectedRefusal, type Refusal, Succession, waitingSettings } from './registration/succession.js';
import { requestPartsOf } from './request-parts.js';
import { checkAddressee } from './requests/addressee.js';
import { proxyRoutes } from './requests/proxy-port.js';
import type { BrokerRoute, RequestParts } from './requests/serve.js';
import { brokerRoutes, vipRoutes } from './requests/table.js';
import type { RoleAssignment } from './roles/assignment.js';
import type { Stage } from './roles/role.js';
import type { ReplicationStatus } from './stats/replication-status.js';
import { sampleLoop } from './stats/sample-loop.js';
import { PersistLoop } from './tables/persist-loop.js';

export interface BrokerOptions {
  /** Settings under their names in broker.conf. Missing ones have their defaults. */
  readonly config?: Partial<BrokerConfig>;
  readonly clock?: Clock;
  readonly files?: FileSystem;
  readonly logger?: Logger;
  readonly random?: Random;
  readonly network?: Network;
  /** Controller mode: set by the replica that runs this broker. */
  readonly assignment?: RoleAssignment;
  /** Users to create at the start unless they exist. */
  readonly newUsers?: () => Promise<readonly NewUser[]>;
  /** For simulations, which start often: slots of half the timer wheel. A store opens only with the number that it was made with. */
  readonly timerWheelSlots?: number;
  /**
   * Makes the broker behave like a hosted cluster: it creates no topics and groups by itself, and this further port stands in for Apache's proxy.
   * @internal
   */
  readonly proxyPort?: number | undefined;
  /** For a broker that ends together with its consumers, whose queue locks would only delay the next start. @internal */
  readonly forgetsLocks?: boolean;
  /** Sees each request before access control does, for tests. @internal */
  readonly requestHook?: ServerHook | undefined;
  /** Replaces routes at the start, for tests that need a slow broker or lost answers. */
  readonly intercept?: (route: BrokerRoute) => BrokerRoute;
}

/** `replication` is absent for a broker that has never had a replica. */
export type BrokerHealth =
  | { readonly status: 'up'; readonly replication?: ReplicationStatus }
  | { readonly status: 'down'; readonly reason: string };

/** The start waits at most this long for the first registration. */
const REGISTER_WAIT_MS = 3000;

/** How long a promoted slave waits for clients and name servers when it changes its role. */
const CHANGE_DEADLINE_MS = 200;

/** A broker: starts its parts in order, and stops them in reverse order. */
export class Broker {
  /** A promoted slave that has to wait for its name replaces these with those of a slave, and later with those of a master again. */
  private parts: Parts;
  private readonly runtime: Runtime;
  private readonly masterRole: BrokerConfig['brokerRole'];
  private readonly changes = new SerialQueue();
  private readonly failureListeners: ((reason: string) => void)[] = [];
  private boundPort: number | undefined;
  private readonly started: Stage[] = [];
  private state: 'new' | 'starting' | 'running' | 'stopped' = 'new';
  private isRetired = false;
  private stopping: Promise<void> | undefined;
  private host: GatewayHost | undefined;
  private boundProxyAddress: string | undefined;

  /** @throws OperationFailed `refused` for invalid settings */
  constructor(private readonly options: BrokerOptions = {}) {
    const { clock = new SystemClock(), files = new NodeFileSystem(), logger = silentLogger, random = new SystemRandom() } = options;
    const stated = withStatedSettings({ ...options.config });
    const config = brokerConfigOf({ ...(options.proxyPort !== undefined && NO_AUTO_CREATION), ...stated });
    const problem = settingsProblem(config);
    if (problem !== undefined) throw new OperationFailed('refused', problem);
    const { network = createSystemNetwork(), assignment, timerWheelSlots } = options;
    if (config.enableControllerMode && assignment === undefined)
      throw new OperationFailed(
        'refused',
        'enableControllerMode=true is not supported by the Broker class, which has a fixed role: use createBroker or Replica',
      );
    this.runtime = { clock: upkeepClock(clock), files, logger, random, network, timerWheelSlots };
    this.masterRole = config.brokerRole;
    this.boundPort = assignment?.boundPort;
    this.parts = this.newParts(config);
  }

  /** `ip:port` for clients. @throws OperationFailed `unavailable` before the broker has started */
  get address(): string {
    return this.parts.address.identity.address;
  }

  /** `ip:port` of `proxyPort`, once the broker has started. @internal */
  get proxyAddress(): string | undefined {
    return this.boundProxyAddress;
  }

  /** For `rocketmq-grpc`. @throws OperationFailed `unavailable` before the broker has started */
  get gatewayHost(): GatewayHost {
    if (this.host === undefined) throw new OperationFailed('unavailable', 'start the broker before its gateway');
    return this.host;
  }

  health(): BrokerHealth {
    const { status } = this.parts.store;
    if (status.kind === 'failed') return { status: 'down', reason: `the store has failed: ${status.reason}` };
    if (this.state !== 'running') return { status: 'down', reason: `the broker is ${this.state}` };
    const replication = this.parts.replication();
    return { status: 'up', ...(replication && { replication }) };
  }

  /** Controller mode: makes this slave copy another master, or none. */
  follow(masterAddress: string | undefined): void {
    this.parts.role.follow?.(masterAddress);
  }

  /**
   * Controller mode: leaves the routes and refuses every further request, but keeps the connections open until `stop`.
   * @internal
   */
  async retire(deadlineMs: number): Promise<void> {
    const { registration, held, heldPops } = this.parts;
    this.isRetired = true;
    held.wakeAll();
    await Promise.all([registration.stop(deadlineMs), heldPops.close()]);
  }

  /** Controller mode: must finish while the log still accepts appends. @internal */
  handOverTransactions(): Promise<void> {
    return this.parts.transactions.handOver();
  }

  /** Whether the broker is up, its store is not suspect, and it is registered with a name server if it has any. */
  readiness(): BrokerHealth {
    const health = this.health();
    const reason = this.parts.suspicion.problem ?? this.parts.succession?.reason ?? this.parts.registration.refusal;
    if (health.status === 'up' && reason !== undefined) return { status: 'down', reason };
    if (health.status === 'down' || this.parts.nameServers === undefined || this.parts.registration.registered) return health;
    return { status: 'down', reason: 'no name server has accepted the registration' };
  }

  /** Whether a user may read the figures of this broker. Always false without authenticationEnabled. */
  mayRead(login: Login): boolean {
    return this.parts.access.mayRead(login);
  }

  /**
   * For `rocketmq dev`: creates a missing topic as its first message would, and waits for the name servers to learn of it. Ignores invalid names, and
   * those of the topics that the broker creates for itself.
   * @internal
   */
  async ensureTopic(topic: string): Promise<void> {
    const { tables, config, unsaved, isSystem } = this.parts;
    if (topicProblem(topic) !== undefined || isRetryTopic(topic) || isDlqTopic(topic) || isSystem(topic)) return;
    const wanted = { topic, queues: AUTO_CREATE_QUEUES, topicSysFlag: 0 };
    if (tables.topics.find(topic) === undefined) tables.topics.createFrom(AUTO_CREATE_TOPIC, wanted, config.autoCreateTopicEnable);
    await unsaved.pendingOf(topic);
  }

  /** Called when the store has failed and refuses all messages until the broker is started again. */
  onFailure(listener: (reason: string) => void): void {
    this.failureListeners.push(listener);
    this.parts.store.onFailure(listener);
  }

  /** @throws OperationFailed `io` when the disk fails while the lag of the groups is read */
  metrics(): Promise<Metric[]> {
    return this.state === 'running' ? this.changes.drained().then(() => metricsOf(this.parts)) : metricsOf(this.parts);
  }

  /**
   * Resolves when the broker accepts requests and has tried to register.
   * @throws OperationFailed when another process uses the store, or the disk or an address fails; stages that had started are stopped
   * @throws Corruption when a file of the store cannot be read
   */
  start(): Promise<void> {
    if (this.state !== 'new') throw new OperationFailed('refused', 'a broker can be started only once');
    this.state = 'starting';
    return detached(() => this.changes.run(() => this.run()));
  }

  /**
   * Unregisters, finishes running requests, saves and closes. Waits at most `deadlineMs` for name servers and clients together. Closing the store
   * takes as long as the disk needs. Idempotent.
   */
  stop(deadlineMs: number): Promise<void> {
    if (this.stopping === undefined) {
      const leftMs = countdown(this.parts.runtime.clock, deadlineMs);
      this.stopping = this.changes.run(() => this.end(leftMs));
    }
    return this.stopping;
  }

  private async run(): Promise<void> {
    try {
      refuseIncomplete(this.parts.runtime.files, this.parts.root);
      closeStoreToOthers(this.parts.config, this.runtime);
      await this.startParts();
      this.state = 'running';
      if (this.parts.registration.refusal === undefined) this.parts.role.registered?.();
    } catch (error) {
      await this.end(() => 0);
      throw error;
    }
  }

  private async startParts(): Promise<void> {
    const { config, assignment } = this.parts;
    await this.startStages(this.openingStages());
    const refusal = isMaster(config) && assignment === undefined ? await expectedRefusal(this.parts) : undefined;
    if (refusal === undefined) return this.startStages(this.servingStages());
    await this.replaceParts(refusal);
    return this.startParts();
  }

  private async startStages(stages: readonly Stage[]): Promise<void> {
    for (const stage of stages) {
      await stage.start();
      this.started.push(stage);
    }
  }

  /** @param refusal makes these the parts of a promoted slave that waits for its name */
  private newParts(config: BrokerConfig, refusal?: Refusal): Parts {
    const parts = new Parts(config, this.runtime, this.options.assignment, savesLocks(config, this.options));
    parts.onEarlyPromotion = (reason) => this.changeRole(parts, { reason });
    if (refusal !== undefined) parts.succession = new Succession(parts, refusal, () => this.changeRole(parts));
    for (const listener of this.failureListeners) parts.store.onFailure(listener);
    return parts;
  }

  /** @param refusal given for the change to a waiting slave, and omitted for the change back to a master */
  private async replaceParts(refusal?: Refusal): Promise<void> {
    const { config, address } = this.parts;
    await this.unwind(countdown(this.runtime.clock, CHANGE_DEADLINE_MS));
    const role = refusal === undefined ? { brokerRole: this.masterRole } : waitingSettings(this.options.config?.brokerId);
    this.parts = this.newParts(brokerConfigOf({ ...config, ...role }), refusal);
    if (this.host !== undefined) this.parts.address.set(address.identity);
  }

  /** Takes effect in the background, unless `from` has been replaced by then. */
  private changeRole(from: Parts, refusal?: Refusal): void {
    const change = async () => {
      if (this.parts !== from || this.state !== 'running' || this.stopping !== undefined) return;
      await this.replaceParts(refusal);
      await this.run();
    };
    this.changes.run(change).catch((error: unknown) => {
      for (const listener of this.failureListeners) listener(`the promoted slave failed to change its role: ${messageOf(error)}`);
    });
  }

  private end(leftMs: () => number): Promise<void> {
    this.state = 'stopped';
    return this.unwind(leftMs);
  }

  private async unwind(leftMs: () => number): Promise<void> {
    const { logger } = this.parts.runtime;
    for (let stage = this.started.pop(); stage !== undefined; stage = this.started.pop()) {
      try {
        await stage.stop(leftMs());
      } catch (error) {
        logger.log('error', `the shutdown step "${stage.name}" failed`, { error: messageOf(error) });
      }
    }
  }

  /** These write nothing to the commit log. */
  private openingStages(): Stage[] {
    const { parts } = this;
    const { config, store, tables } = parts;
    const { clock, logger } = parts.runtime;
    const saving = new PersistLoop({
      name: 'consumer offsets',
      table: tables.offsets,
      saver: tables.offsetSaver,
      clock,
      logger,
      periodMs: config.flushConsumerOffsetInterval,
    });
    return [
      { name: 'store', start: () => store.open(), stop: () => store.close() },
      { name: 'tables', start: () => tables.start(), stop: () => tables.stop() },
      { name: 'users', start: () => this.openUsers(), stop: () => undefined },
      { name: 'consumer filters', start: () => parts.filtering.start(), stop: () => parts.filtering.stop() },
      { name: 'queue locks', start: () => parts.savedLocks?.start(), stop: () => parts.savedLocks?.stop() },
      { name: 'ordered POPs', start: () => parts.orderedPops.start(), stop: () => parts.orderedPops.stop() },
      { name: 'offset persistence', start: () => saving.start(), stop: () => saving.stop() },
      { name: 'name server requests', start: () => parts.nameServers?.startAnyway(), stop: () => this.closeCalls() },
    ];
  }

  private async openUsers(): Promise<void> {
    const { access, config } = this.parts;
    await access.open({ more: await this.options.newUsers?.(), isSlave: !isMaster(config), isRoleChange: this.boundPort !== undefined });
  }

  private servingStages(): Stage[] {
    const { parts } = this;
    const { config, store, held, stats, rates, producers, consumers, locks } = parts;
    const { clock, logger } = parts.runtime;
    const sampling = sampleLoop({ clock, logger, totals: () => store.figures(), rates, stats });
    const { notifier, filtering, savedParties: members } = parts;
    const silence = idleLoop({ producers, consumers, notifier, locks, filters: filtering.filters, clock, logger, settings: config });
    const holding = holdLoop(held, clock, logger);
    return [
      { name: 'consumer group positions', start: () => this.takeOverPositions(), stop: () => undefined },
      ...parts.role.stages(),
      { name: 'retention', start: () => parts.startRetention(), stop: () => store.stopRetention() },
      { name: 'sampling', start: () => sampling.start(), stop: () => sampling.stop() },
      { name: 'inactive client scan', start: () => silence.start(), stop: () => silence.stop() },
      { name: 'timers', start: () => undefined, stop: () => parts.stopTimers() },
      { name: 'certificates', start: () => parts.tls.start(), stop: () => parts.tls.stop() },
      { name: 'restored group members', start: () => members.start(), stop: () => members.stop() },
      ...this.serverStages(),
      { name: 'group member persistence', start: () => undefined, stop: () => members.stop() },
      {
        name: 'held pulls',
        start: () => holding.start(),
        stop: async () => {
          await holding.stop();
          held.wakeAll();
        },
      },
      { name: 'held POPs', start: () => undefined, stop: () => parts.heldPops.close() },
      {
        name: 'registration',
        start: () => parts.registration.start(REGISTER_WAIT_MS),
        // Half of the time, so that running requests can finish even if a name server does not answer.
        stop: (leftMs) => parts.registration.stop(leftMs / 2),
      },
      { name: 'succession', start: () => parts.succession?.start(), stop: () => parts.succession?.stop() },
    ];
  }

  private async takeOverPositions(): Promise<void> {
    const { config, positions, tables, runtime, displacement, assignment, storeIdentity } = this.parts;
    if (isMaster(config)) displacement.load();
    // The members of a set with failover share one log, and cannot be renamed.
    if (isMaster(config) && assignment === undefined) await storeIdentity.load();
    // The saver logs a failure. A broker with a full disk must still start, so that its messages can be consumed.
    if (isMaster(config) && positions.takeOver(runtime.clock.now())) await tables.offsetSaver.save().catch(() => undefined);
  }

  private async closeCalls(): Promise<void> {
    await this.parts.nameServers?.stop();
    // No request is left, so this does not wait for name servers to close their side.
    await this.parts.client.close(0);
  }

  private serverStages(): Stage[] {
    const { config } = this.parts;
    const requestParts = requestPartsOf(this.parts);
    const routes = brokerRoutes(requestParts);
    const main = this.newServer(routes, this.boundPort ?? config.listenPort, 'listenPort');
    const vipPort = vipPortOf(config.listenPort);
    const server: Stage = {
      name: 'server',
      start: async () => {
        // Resolved first, because every request needs the address.
        const named = { client: await resolvedHost(config.brokerIP1 || config.bindAddress), ha: await resolvedHost(config.brokerIP2) };
        const bound = await main.start();
        this.boundPort = bound.port;
        this.listensAt(bound, named);
        this.host = gatewayHostOf(this.parts, main);
      },
      stop: (leftMs) => main.stop(leftMs),
    };
    const proxy = this.proxyStages(routes, requestParts);
    if (vipPort === undefined) return [server, ...proxy];
    const vip = this.newServer(vipRoutes(routes), vipPort, 'listenPort (this port is listenPort minus 2)');
    const vipServer: Stage = {
      name: 'VIP server',
      start: async () => void (await vip.start()),
      // In parallel, so that both servers have the full time.
      stop: async (leftMs) => void (await Promise.all([vip.stop(leftMs), main.stop(leftMs)])),
    };
    return [server, vipServer, ...proxy];
  }

  private proxyStages(routes: readonly BrokerRoute[], parts: RequestParts): Stage[] {
    const { proxyPort } = this.options;
    if (proxyPort === undefined) return [];
    const addressAt = (port: number) => this.address.replace(/\d+$/, String(port));
    const proxy = this.newServer(
      proxyRoutes(routes, parts, () => this.boundProxyAddress ?? addressAt(proxyPort)),
      proxyPort,
      'hosted',
    );
    const start = async () => {
      this.boundProxyAddress = addressAt((await proxy.start()).port);
    };
    return [{ name: 'proxy server', start, stop: (leftMs) => proxy.stop(leftMs) }];
  }

  private newServer(routes: readonly BrokerRoute[], port: number, portSetting: string): RemotingServer {
    const { config, lanes, runtime, refusals, access, tls } = this.parts;
    const limits = connectionLimits(config);
    const { intercept = (route) => route, requestHook } = this.options;
    const { clock, logger, network } = runtime;
    return new RemotingServer({
      host: config.bindAddress,
      port,
      portSetting,
      routes: routes.map(intercept),
      lanes,
      limits,
      newcomers: access.newcomers,
      hooks: [requestHook, access.check, this.serviceCheck()].filter((hook) => hook !== undefined),
      clock,
      logger,
      onRefusal: (refusal) => {
        if (!this.isRetired) refusals.note(refusal);
      },
      tls,
      network,
    });
  }

  /** Clients with an old route must not use another broker or a replaced master. An elected one without a name still has to serve its replicas. */
  private serviceCheck(): ServerHook {
    const { assignment, config, registration } = this.parts;
    return {
      before: (request) => {
        checkAddressee(request, config.brokerName);
        if (this.isRetired) throw new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, HANDOVER_REMARK);
        if (assignment === undefined && registration.refusal !== undefined)
          throw new RequestRejected(ResponseCode.SERVICE_NOT_AVAILABLE, registration.refusal);
      },
    };
  }

  private listensAt(
    { host: boundHost, port }: { readonly host: string; readonly port: number },
    named: { readonly client: AdvertisedHost | undefined; readonly ha: AdvertisedHost | undefined },
  ): void {
    const { config, role, address: bound } = this.parts;
    const { brokerClusterName: clusterName, brokerName } = config;
    const host = named.client ?? advertisedIp(config.brokerIP1, boundHost);
    const haHost = config.brokerIP2 === '' ? host : (named.ha ?? advertisedIp(config.brokerIP2, boundHost));
    const storeHost = { ip: host.ip, port };
    const haAddress = role.haPort === undefined ? '' : addressOf(haHost, role.haPort);
    bound.set({
      clusterName,
      brokerName,
      address: addressOf(host, port),
      haAddress,
      storeHost,
      messageId: (physicalOffset) => offsetMessageId(storeHost, physicalOffset),
    });
  }
}

function savesLocks(config: BrokerConfig, { assignment, forgetsLocks }: BrokerOptions): boolean {
  return assignment === undefined && isMaster(config) && !config.unlockQueuesOnDisconnect && forgetsLocks !== true;
}
