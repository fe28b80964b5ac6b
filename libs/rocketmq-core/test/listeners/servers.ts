import { Broker, type BrokerConfig } from '../../src/broker/index.js';
import { ClientInstance, type ClientOptions } from '../../src/client/index.js';
import { NameServer } from '../../src/namesrv/index.js';
import type { Logger, Timer } from '../../src/runtime/index.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import { SimulatedProcess } from '../../testing/scheduler.js';
import { disposableStore } from '../../testing/store-fixtures.js';
import { Machine, SET_NAME } from '../simulation/machine.js';
import { DELAY_LEVELS } from './plan.js';

const NAME_SERVER_HOST = '10.0.2.1';
const NAMESRV = `${NAME_SERVER_HOST}:9876`;
const STOP_DEADLINE_MS = 5000;
export const SEGMENT_SIZE = 64 * 1024;
const brokerConfig = {
  namesrvAddr: NAMESRV,
  allowAnonymous: true,
  storePathRootDir: '/store',
  ...disposableStore,
  mappedFileSizeCommitLog: SEGMENT_SIZE,
  mappedFileSizeConsumeQueue: 20 * 256,
  maxHashSlotNum: 16,
  maxIndexNum: 4096,
  timerWheelEnable: false,
  messageDelayLevel: DELAY_LEVELS,
  scrubBytesPerSecond: 0,
};

/** What all processes of a run share. */
export interface World {
  readonly network: MemoryNetwork;
  readonly loggerOf: (name: string) => Logger;
  readonly note: (line: string) => void;
  /** Ends the run with a violation. */
  readonly fail: (reason: string) => void;
}

/** What the clocks of the processes show at a time of the run. */
export const timestampOf = ({ network: { scheduler } }: World, atMs: number): number =>
  new SimulatedProcess(scheduler).now() - Math.floor(scheduler.nowMs) + Math.floor(atMs);

export function runtimeOf({ network, loggerOf }: World, host: string, files = new MemoryFileSystem()) {
  const clock = new SimulatedProcess(network.scheduler);
  files.latency = () => new Promise((resolve) => clock.after(0, resolve));
  return { clock, files, random: network.random, logger: loggerOf(host), network: network.attach(host, clock) };
}

export function clientOf(runtime: ReturnType<typeof runtimeOf>, clientIP: string, options: ClientOptions = {}): ClientInstance {
  return new ClientInstance({ ...runtime, namesrvAddr: NAMESRV, clientIP, ...options });
}

/** A single broker, or a set of three replicas. */
export interface BrokerSite {
  readonly name: string;
  readonly hosts: readonly string[];
  readonly isReady: boolean;
  /** Ends the process of the master, and starts it again after a time. */
  interrupt(how: 'stop' | 'kill', downMs: number): void;
}

/** A new `host` or `config`, or new `files`, apply from the next start. With `firstStartAgoMs`, the first process runs in the past. */
export class SingleBroker implements BrokerSite {
  isReady = false;
  files = new MemoryFileSystem();
  config: Partial<BrokerConfig> = {};
  private running: { readonly broker: Broker; readonly clock: SimulatedProcess } | undefined;

  constructor(
    readonly name: string,
    public host: string,
    private readonly world: World,
    firstStartAgoMs: number | 'stopped' = 0,
  ) {
    if (firstStartAgoMs !== 'stopped') this.start(firstStartAgoMs);
  }

  get hosts(): string[] {
    return [this.host];
  }

  get store() {
    return this.running?.broker['parts'].store;
  }

  get isRunning(): boolean {
    return this.running !== undefined;
  }

  /** Without `downMs`, the broker stays away until `start` is called. */
  interrupt(how: 'stop' | 'kill', downMs?: number): void {
    const { running, world, host } = this;
    if (running === undefined || !this.isReady) return;
    this.isReady = false;
    const exit = () => {
      world.network.kill(host, running.clock);
      this.files = this.files.restart();
      this.running = undefined;
      if (downMs !== undefined) world.network.scheduler.after(downMs, () => this.start());
    };
    if (how === 'kill') exit();
    else void running.broker.stop(STOP_DEADLINE_MS).then((): Timer => running.clock.after(0, exit));
  }

  start(agoMs = 0): void {
    const runtime = runtimeOf(this.world, this.host, this.files);
    runtime.clock.jump(-agoMs);
    const broker = new Broker({ ...runtime, config: { ...brokerConfig, ...this.config, brokerName: this.name, bindAddress: this.host } });
    this.running = { broker, clock: runtime.clock };
    broker.start().then(
      () => (this.isReady = true),
      (error: unknown) => this.world.fail(`${this.name} failed to start: ${String(error)}`),
    );
  }
}

export class ReplicaSet implements BrokerSite {
  readonly name = SET_NAME;
  readonly hosts = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
  private readonly machines: readonly Machine[];

  constructor(private readonly world: World) {
    const { network, loggerOf, fail } = world;
    const { hosts } = this;
    const common = { controllerHosts: hosts, network, config: { ...brokerConfig, minInSyncReplicas: 2 }, onFailure: fail };
    this.machines = hosts.map(
      (host) => new Machine({ ...common, host, logger: loggerOf(host), onLead: () => world.note(`${host} leads`) }),
    );
    for (const machine of this.machines) machine.start();
  }

  get isReady(): boolean {
    const { machines } = this;
    return machines.some(({ isLeading }) => isLeading) && machines.every(({ running }) => running?.replica.readiness().status === 'up');
  }

  interrupt(how: 'stop' | 'kill', downMs: number): void {
    const master = this.machines.find(({ isLeading }) => isLeading);
    if (master === undefined || !this.isReady) return;
    if (how === 'stop') return master.restart();
    master.kill();
    this.world.network.scheduler.after(downMs, () => master.start());
  }
}

export function startNameServer(world: World): Promise<void> {
  const config = { bindAddress: NAME_SERVER_HOST, listenPort: 9876, allowAnonymous: true };
  return new NameServer({ ...runtimeOf(world, NAME_SERVER_HOST), config }).start();
}
