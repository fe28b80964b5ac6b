import type { Metric } from 'rocketmq-core/broker';
import { accessOfBroker } from 'rocketmq-core/internal/broker';
import { countdown, SystemClock, waitAtMost, type Logger } from 'rocketmq-core/internal/runtime';
import type { ControllerStatus, NameServer } from 'rocketmq-core/namesrv';
import { controllerMetrics } from 'rocketmq-core/internal/namesrv';
import { managementAsks, type GrpcSettings } from 'rocketmq-core/internal/service';
import type { Health } from '../../monitoring/index.js';
import type { BrokerAppSettings } from '../broker-settings.js';
import type { Host } from '../host.js';
import { settingsOfBroker } from './child-settings.js';
import { Child } from './child.js';
import { requireFreePorts } from './free-ports.js';
import type { Status } from './messages.js';
import { NewBrokers } from './new-brokers.js';
import { hasStore } from './store-folders.js';

/** Within the time that a program has after its deadline. */
const NAMESRV_STOP_MS = 1000;
/** Of the time for a stop. */
const GATEWAY_SHARE = 0.2;
/** The brokers stop after this share of the time even if the gateway hangs, because they have stores to close. */
const GATEWAY_WAIT_SHARE = 0.4;

/** Runs brokers and the gateway as child processes, and presents them as one server. When one of them fails, the whole program ends. */
export class Supervisor implements Host {
  address = '';
  grpcEndpoint: string | undefined;
  readonly mayRead: Host['mayRead'];
  private readonly further: readonly BrokerAppSettings[];
  private readonly newBrokers: NewBrokers;
  private readonly brokers: Child[] = [];
  private readonly addresses = new Map<Child, string | undefined>();
  private gateway: Child | undefined;
  private state: 'starting' | 'running' | 'stopping' = 'starting';
  private stopping: AbortSignal | undefined;
  private failureListener: ((reason: string) => void) | undefined;
  /** A child that hangs would not notice that its channel has closed. */
  private readonly killChildren = () => {
    for (const child of this.addresses.keys()) child.kill();
  };

  /** @param namesrv runs in this process, where the load of a broker does not delay it */
  constructor(
    private readonly settings: BrokerAppSettings,
    private readonly logger: Logger,
    private readonly namesrv: NameServer | undefined,
  ) {
    this.further = Array.from({ length: settings.brokerProcesses - 1 }, (_, at) => settingsOfBroker(settings, at + 2));
    this.newBrokers = new NewBrokers(settings, this.further, logger);
    const access = accessOfBroker(settings, logger);
    this.mayRead = (login) => access.mayRead(login);
  }

  get processes(): readonly object[] {
    return [...this.addresses].map(([{ name, pid }, address]) => ({ name, pid, address }));
  }

  async start(stopping?: AbortSignal): Promise<void> {
    this.stopping = stopping;
    process.on('exit', this.killChildren);
    await this.unlessInterrupted(this.startBrokers());
  }

  async openGateway(config: Partial<GrpcSettings>): Promise<void> {
    const { settings, address: brokerAddress } = this;
    if (settings.grpcProcess) {
      const gateway = (this.gateway = this.fork('grpc'));
      this.grpcEndpoint = await this.unlessInterrupted(gateway.call({ kind: 'startGateway', settings, brokerAddress }));
      this.addresses.set(gateway, this.grpcEndpoint);
    } else this.grpcEndpoint = await this.brokers[0]?.call({ kind: 'openGateway', config });
    this.state = 'running';
  }

  async stop(deadlineMs: number): Promise<void> {
    this.state = 'stopping';
    const clock = new SystemClock();
    const leftMs = countdown(clock, deadlineMs);
    const clientsStopped = Promise.all([this.newBrokers.stop(), this.gateway?.stop(deadlineMs * GATEWAY_SHARE)]);
    await waitAtMost(clock, deadlineMs * GATEWAY_WAIT_SHARE, clientsStopped);
    await Promise.all(this.brokers.map((broker) => broker.stop(leftMs())));
    await this.namesrv?.stop(NAMESRV_STOP_MS);
    await clientsStopped;
    process.off('exit', this.killChildren);
  }

  onFailure(listener: (reason: string) => void): void {
    this.failureListener = listener;
  }

  health(): Health {
    return this.combined('health');
  }

  readiness(): Health {
    return this.state === 'running' ? this.combined('readiness') : this.down(`the broker is ${this.state}`);
  }

  controllerStatus(): ControllerStatus | undefined {
    return this.namesrv?.controllerStatus();
  }

  /** The label `node_id` tells the samples of the brokers apart. */
  async metrics(): Promise<Metric[] | undefined> {
    if (this.state !== 'running') return undefined;
    const merged = new Map<string, Metric>();
    const add = (metric: Metric) =>
      void merged.set(metric.name, { ...metric, samples: (merged.get(metric.name)?.samples ?? []).concat(metric.samples) });
    // A broker that does not respond would hide the metrics of the others, and collect a pending call for each scrape.
    const alive = this.brokers.filter(({ status }) => status.health.status === 'up');
    await Promise.all(alive.map((broker) => broker.call({ kind: 'metrics' }, add)));
    const controller = this.controllerStatus();
    return [...merged.values(), this.childMetric(), ...(controller === undefined ? [] : controllerMetrics(controller))];
  }

  private childMetric(): Metric {
    const samples = [...this.addresses.keys()].map(({ name, status }) => ({
      labels: new Map([['process', name]]),
      value: Number(status.health.status === 'up'),
    }));
    return { name: 'rocketmq_child_process_up', help: 'Whether a child process is responding and healthy.', type: 'gauge', samples };
  }

  /** Ctrl-C also reaches the children, and kills one that is too young to ignore it. That is no failure. */
  private isInterrupted(): boolean {
    return this.state === 'starting' && this.stopping?.aborted === true;
  }

  private unlessInterrupted<T>(step: Promise<T>): Promise<T | undefined> {
    return step.catch((error: unknown) => {
      if (!this.isInterrupted()) throw error;
      return undefined;
    });
  }

  /**
   * The first broker starts alone. Its lock keeps a second command out of all stores, and its topics are routed before a send could create them on
   * another broker.
   */
  private async startBrokers(): Promise<void> {
    const isExisting = hasStore(this.settings);
    await this.namesrv?.start();
    if (this.isInterrupted()) return;
    this.address = await this.startBroker(this.settings);
    for (const broker of this.further) await requireFreePorts(broker);
    if (this.isInterrupted()) return;
    if (isExisting) await this.newBrokers.mark();
    // A failure waits for the other starts, because a stop in the middle of a long recovery would time out and hide it.
    const starts = this.further.map((broker) => this.startBroker(broker));
    await Promise.allSettled(starts);
    await Promise.all(starts);
    await this.newBrokers.start();
  }

  private async startBroker(settings: BrokerAppSettings): Promise<string> {
    const child = this.fork(settings.brokerName);
    this.brokers.push(child);
    const address = (await child.call({ kind: 'startBroker', settings })) ?? '';
    this.addresses.set(child, address);
    return address;
  }

  private fork(name: string): Child {
    const child = new Child(name, this.logger, (reason) => {
      if (this.isInterrupted()) return;
      this.logger.log('error', 'a child process has failed; stopping all other processes', { process: name, reason });
      this.failureListener?.(reason);
    });
    this.addresses.set(child, undefined);
    return child;
  }

  /** The status of the first child that is not up. Otherwise that of the first broker, which describes its replication. */
  private combined(kind: keyof Status): Health {
    const children = [...this.addresses.keys()];
    const failing = children.find(({ status }) => status[kind].status !== 'up');
    if (failing === undefined) return children[0]?.status[kind] ?? { status: 'up' };
    return this.down(`${failing.name}: ${failing.status[kind].reason ?? 'the child process is not ready'}`);
  }

  /** Anonymous callers read no reasons where the management address asks for a user. */
  private down(reason: string): Status['health'] {
    return managementAsks(this.settings) ? { status: 'down' } : { status: 'down', reason };
  }
}
