import { messageOf } from '../../src/base/index.js';
import { Replica, type BrokerConfig } from '../../src/broker/index.js';
import { Controller } from '../../src/controller/index.js';
import type { Network } from '../../src/remoting/index.js';
import { EpochFile } from '../../src/replication/index.js';
import type { Logger } from '../../src/runtime/index.js';
import { segmentName } from '../../src/store/paths.js';
import { MemoryFileSystem, type CrashPolicy } from '../../testing/memory-file-system.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import { SimulatedProcess } from '../../testing/scheduler.js';
import { disposableStore } from '../../testing/store-fixtures.js';

export const SET_NAME = 'set';
export const CONTROLLER_PORT = 9878;
const BROKER_PORT = 10_911;
export const HA_PORT = BROKER_PORT + 1;
const SEGMENT_SIZE = 8192;
const EMPTY_SEGMENT = Buffer.alloc(SEGMENT_SIZE);
/** Each start reads the whole wheel, and the usual one has 37 MiB. */
const WHEEL_SLOTS = 512;
const RESTART_DELAY_MS = 1000;

export interface MachineOptions {
  readonly host: string;
  /** The machines that also run a controller. */
  readonly controllerHosts: readonly string[];
  readonly network: MemoryNetwork;
  readonly config: Partial<BrokerConfig>;
  readonly logger: Logger;
  /** Called when the broker opens its HA port as the master. */
  readonly onLead: (machine: Machine) => void;
  /** Called when the process fails although its disk works. */
  readonly onFailure: (reason: string) => void;
}

/** A disk and one process with a broker and a controller. A process that fails starts again, as under a service manager. */
export class Machine {
  readonly host: string;
  readonly address: string;
  files = new MemoryFileSystem();
  running: { readonly process: SimulatedProcess; readonly replica: Replica; readonly controller: Controller | undefined } | undefined;
  /** The last epoch in which it was the master. */
  ledEpoch = 0;
  isLeading = false;
  powerCutMs = -Infinity;
  restoredMs = -Infinity;
  diskLatencyMaxMs = 2;
  diskFault: MemoryFileSystem['fault'];
  /** While set, the machine may lack messages, fail, and give up its store. */
  isDamaged = false;
  /** The settings in which this machine differs from the others at its next start. */
  ownConfig: Partial<BrokerConfig> = {};
  private hadDiskFault = false;
  private boots = 0;
  private clockErrorMs = 0;
  private snapshot = new MemoryFileSystem();

  constructor(private readonly options: MachineOptions) {
    this.host = options.host;
    this.address = `${this.host}:${BROKER_PORT}`;
  }

  get hasController(): boolean {
    return this.options.controllerHosts.includes(this.host);
  }

  /** NaN before the broker has joined. */
  get brokerId(): number {
    return Number(this.files.readFileSync('/store/brokerIdentity')?.toString().split('#')[2]);
  }

  start(): void {
    if (this.running !== undefined) return;
    const { logger } = this.options;
    const { scheduler, random } = this.options.network;
    const process = new SimulatedProcess(scheduler);
    process.jump(this.clockErrorMs);
    this.connectDisk(process);
    const runtime = { clock: process, files: this.files, random, logger, network: this.connectNetwork(process) };
    const replica = new Replica({ ...runtime, config: this.brokerConfig(), bootId: String(this.boots), timerWheelSlots: WHEEL_SLOTS });
    const controller = this.hasController ? new Controller({ ...runtime, config: this.controllerConfig() }) : undefined;
    this.running = { process, replica, controller };
    const exit = (error: unknown) => process.nextTurn(() => this.exit(messageOf(error)));
    replica.onFailure(exit);
    Promise.all([controller?.start(), replica.start()]).catch(exit);
  }

  /** As SIGTERM, followed by a start. */
  restart(): void {
    if (this.running === undefined) return;
    const { process, replica, controller } = this.running;
    const stopped = replica.stop(1000).then(() => controller?.stop(1000));
    void stopped.then(() => process.nextTurn(() => this.exit()));
  }

  kill(): void {
    this.end(false);
    this.files = this.files.restart();
  }

  cutPower(policy: CrashPolicy): void {
    const { scheduler, random } = this.options.network;
    this.end(true);
    this.files = this.files.crash(policy, random);
    this.powerCutMs = scheduler.nowMs;
    this.boots += 1;
  }

  loseDisk(): void {
    this.cutPower('nothing');
    this.files = new MemoryFileSystem();
  }

  /** Steps the wall clock, whether or not the process runs. */
  stepClock(byMs: number): void {
    this.clockErrorMs += byMs;
    this.running?.process.jump(byMs);
  }

  takeSnapshot(): void {
    this.snapshot = this.files.picture('everything', this.options.network.random);
  }

  /** Without a new boot, so that nothing but its length tells the old log from a complete one. */
  restoreSnapshot(snapshot = this.snapshot): void {
    this.kill();
    this.files = snapshot;
    this.restoredMs = this.options.network.scheduler.nowMs;
  }

  /** Reads the log from the disk, without asking the broker. */
  segmentAt(physicalOffset: number): { readonly bytes: Buffer; readonly path: string; readonly position: number } {
    const position = physicalOffset % SEGMENT_SIZE;
    const path = `/store/commitlog/${segmentName(physicalOffset - position)}`;
    return { bytes: this.files.readFileSync(path) ?? Buffer.alloc(0), path, position };
  }

  get logStart(): number {
    return Number(this.files.listSync('/store/commitlog').find((name) => /^\d+$/.test(name)) ?? 0);
  }

  /** The segments with a record, from that at `start` on. */
  log(start: number): Buffer {
    const segments: Buffer[] = [];
    for (;;) {
      const { bytes } = this.segmentAt(start + segments.length * SEGMENT_SIZE);
      if (bytes.equals(EMPTY_SEGMENT.subarray(0, bytes.length))) return Buffer.concat(segments);
      segments.push(bytes);
    }
  }

  private end(isPowerCut: boolean): void {
    if (this.running !== undefined) this.options.network.kill(this.host, this.running.process, isPowerCut);
    this.running = undefined;
    this.isLeading = false;
  }

  private exit(failure?: string): void {
    const { logger, network, onFailure } = this.options;
    logger.log('info', 'the process exits', { failure });
    if (failure !== undefined && !this.hadDiskFault && !this.isDamaged) onFailure(`${this.host} fails: ${failure}`);
    this.kill();
    const { files } = this;
    network.scheduler.after(RESTART_DELAY_MS, () => this.files === files && this.start());
  }

  private connectDisk(process: SimulatedProcess): void {
    const { random } = this.options.network;
    this.hadDiskFault = false;
    this.files.latency = () => new Promise((resolve) => process.after(random.below(this.diskLatencyMaxMs), resolve));
    this.files.fault = (operation) => {
      const code = this.diskFault?.(operation);
      this.hadDiskFault ||= code !== undefined;
      return code;
    };
  }

  private connectNetwork(process: SimulatedProcess): Network {
    const network = this.options.network.attach(this.host, process);
    const listen: Network['listen'] = async (endpoint, options) => {
      const listener = await network.listen(endpoint, options);
      if (endpoint.port !== HA_PORT) return listener;
      this.lead();
      return { ...listener, close: () => listener.close().finally(() => (this.isLeading = false)) };
    };
    return { ...network, listen };
  }

  private lead(): void {
    const epochs = new EpochFile(this.files, '/store/epochFileCheckpoint');
    epochs.load();
    this.ledEpoch = epochs.lastEpoch;
    this.isLeading = true;
    this.options.onLead(this);
  }

  private brokerConfig(): Partial<BrokerConfig> {
    return {
      brokerName: SET_NAME,
      bindAddress: this.host,
      listenPort: BROKER_PORT,
      allowAnonymous: true,
      haAllowedAddresses: '10.0.0.0/24',
      controllerAddr: this.options.controllerHosts.map((host) => `${host}:${CONTROLLER_PORT}`).join(';'),
      storePathRootDir: '/store',
      ...disposableStore,
      mappedFileSizeCommitLog: SEGMENT_SIZE,
      mappedFileSizeConsumeQueue: 20 * 64,
      maxHashSlotNum: 16,
      maxIndexNum: 128,
      messageDelayLevel: '1s',
      timerWheelEnable: false,
      storeSuspectHoldTime: 2000,
      scrubInterval: 10_000,
      ...this.options.config,
      ...this.ownConfig,
    };
  }

  private controllerConfig() {
    const { controllerHosts } = this.options;
    return {
      bindAddress: this.host,
      controllerDLegerPeers: controllerHosts.map((host, i) => `n${i}-${host}:${CONTROLLER_PORT}`).join(';'),
      controllerDLegerSelfId: `n${controllerHosts.indexOf(this.host)}`,
      controllerStorePath: '/controller',
    };
  }
}
