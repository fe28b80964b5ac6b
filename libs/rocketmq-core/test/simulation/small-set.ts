import { Broker, type BrokerConfig, restoreBackup, takeBackup, type TakeBackupOptions } from '../../src/broker/public.js';
import type { ClientInstance } from '../../src/client/index.js';
import type { Logger } from '../../src/runtime/index.js';
import { MemoryFileSystem } from '../../testing/memory-file-system.js';
import type { MemoryNetwork } from '../../testing/memory-network.js';
import { SimulatedProcess } from '../../testing/scheduler.js';
import { disposableStore } from '../../testing/store-fixtures.js';

export const NAMESRV_HOST = '10.0.2.1';
const SEGMENT_SIZE = 32 * 1024;
export const DISK_SEGMENTS = 48;
/** What is on the disk beside the log. */
const OTHER_SEGMENTS = 4;
const DAY_MS = 86_400_000;
/** The connections of clients outlast the nights. */
const PATIENT = { channelExpiredTimeout: 2_000_000_000, serverChannelMaxIdleTimeSeconds: 2_000_000 };

const common = {
  ...disposableStore,
  ...PATIENT,
  namesrvAddr: `${NAMESRV_HOST}:9876`,
  allowAnonymous: true,
  haAllowedAddresses: '10.0.0.0/24',
  storePathRootDir: '/store',
  mappedFileSizeCommitLog: SEGMENT_SIZE,
  mappedFileSizeConsumeQueue: 20 * 256,
  maxHashSlotNum: 16,
  maxIndexNum: 512,
  timerWheelEnable: false,
  traceTopicEnable: true,
  storeReplyMessageEnable: true,
  messageDelayLevel: '1s',
  scrubBytesPerSecond: 0,
  // Every night ends at midnight UTC, whatever hour that is here.
  deleteWhen: Array.from({ length: 24 }, (_, hour) => hour).join(';'),
  cleanResourceInterval: 500,
  deleteCommitLogFilesInterval: 0,
  deleteConsumeQueueFilesInterval: 0,
  flushConsumeQueueThoroughInterval: 500,
  haHousekeepingInterval: 2_000_000_000,
} as const;

interface Replica {
  readonly host: string;
  files: MemoryFileSystem;
  running?: { readonly broker: Broker; readonly process: SimulatedProcess } | undefined;
}

/** A synchronous master and its slave on small disks, with the default retention time. Their clocks can skip a night. */
export class SmallSet {
  /** The most files that the log of a replica has had. */
  peakSegments = 0;
  private master: Replica = { host: '10.0.0.1', files: new MemoryFileSystem() };
  private slave: Replica = { host: '10.0.0.2', files: new MemoryFileSystem() };
  private skippedMs = 0;
  /** The size of somebody else's file on the master's disk, in segments. */
  private foreignSegments = 0;

  constructor(
    private readonly network: MemoryNetwork,
    private readonly config: Partial<BrokerConfig>,
    private readonly loggerOf: (host: string) => Logger,
  ) {}

  get address(): string {
    return `${this.master.host}:10911`;
  }

  /** The highest disk usage of a replica, from 0 to 1. */
  get peakShare(): number {
    return (this.peakSegments + OTHER_SEGMENTS) / DISK_SEGMENTS;
  }

  /** The present disk usage of the master, from 0 to 1. */
  get masterShare(): number {
    const { total, free } = this.master.files.spaceSync();
    return 1 - free / total;
  }

  /** Lets somebody else's file fill the master's disk up to this share. 0 removes that file. */
  fillTo(share: number): void {
    this.foreignSegments = 0;
    this.foreignSegments = Math.max(0, (share - this.masterShare) * DISK_SEGMENTS);
  }

  get isReady(): boolean {
    const health = this.master.running?.broker.health();
    return health?.status === 'up' && health.replication?.slaves?.some(({ isInSync, lagBytes }) => isInSync && lagBytes === 0) === true;
  }

  skipNight(): void {
    this.skippedMs += DAY_MS;
  }

  async start(): Promise<void> {
    await this.run(this.master, { brokerRole: 'SYNC_MASTER', brokerId: 0 });
    await this.run(this.slave, { brokerRole: 'SLAVE', brokerId: 1 });
  }

  async restart(): Promise<void> {
    for (const replica of [this.slave, this.master]) this.kill(replica);
    await this.start();
  }

  async failOver(): Promise<void> {
    for (const replica of [this.master, this.slave]) {
      await replica.running?.broker.stop(1000);
      this.kill(replica);
    }
    [this.master, this.slave] = [this.slave, this.master];
    await this.start();
  }

  /** Replaces the set by a backup of its master. The tools use the real clock, so simulated time passes only during their requests. */
  async restore(client: ClientInstance): Promise<void> {
    const files = new MemoryFileSystem();
    files.latency = () => Promise.resolve();
    const { scheduler } = this.network;
    const remote = client.admin().backups.source(this.address);
    const source: TakeBackupOptions['source'] = {
      begin: (options) => scheduler.until(remote.begin(options)),
      read: (place, limits) => scheduler.until(remote.read(place, limits)),
      end: (backupId) => scheduler.until(remote.end(backupId)),
    };
    await takeBackup({ source, files, folder: '/backup' });
    for (const replica of [this.slave, this.master]) this.kill(replica);
    await restoreBackup({ files, folder: '/backup', storePathRootDir: '/store' });
    [this.master.files, this.slave.files] = [files, new MemoryFileSystem()];
    await scheduler.until(this.start());
  }

  private kill(replica: Replica): void {
    if (replica.running !== undefined) this.network.kill(replica.host, replica.running.process);
    replica.running = undefined;
    replica.files = replica.files.restart();
  }

  private async run(replica: Replica, role: Partial<BrokerConfig>): Promise<void> {
    const { network } = this;
    const { files, host } = replica;
    const process = new SimulatedProcess(network.scheduler);
    const clock = {
      now: () => process.now() + this.skippedMs,
      monotonic: () => process.monotonic() + this.skippedMs,
      after: process.after.bind(process),
      nextTurn: process.nextTurn.bind(process),
    };
    files.latency = () => new Promise((resolve) => process.after(0, resolve));
    let measured = { operationCount: -1, segments: 0 };
    files.spaceSync = () => {
      const { operationCount } = files;
      if (measured.operationCount !== operationCount) measured = { operationCount, segments: files.listSync('/store/commitlog').length };
      this.peakSegments = Math.max(this.peakSegments, measured.segments);
      const used = OTHER_SEGMENTS + measured.segments + (replica === this.master ? this.foreignSegments : 0);
      return { total: DISK_SEGMENTS * SEGMENT_SIZE, free: Math.max(0, DISK_SEGMENTS - used) * SEGMENT_SIZE };
    };
    const config = { ...common, ...this.config, ...role, bindAddress: host };
    const broker = new Broker({
      config,
      clock,
      files,
      random: network.random,
      logger: this.loggerOf(host),
      network: network.attach(host, process),
    });
    replica.running = { broker, process };
    await broker.start();
    // Retention otherwise begins a minute after the start.
    broker['parts'].store.expireNow();
  }
}
