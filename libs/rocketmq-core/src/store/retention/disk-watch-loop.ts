import { Loop, type Clock, type FileSystem, type Logger } from '../../runtime/index.js';
import type { CommitLog } from '../commit-log/commit-log.js';
import { diskLimitsMin, type StoreConfig } from '../config/store-config.js';
import type { StoreRole } from '../replica/confirm-gate.js';
import type { StoreHealth } from '../store-health.js';

export interface DiskWatchOptions {
  readonly config: StoreConfig;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly health: StoreHealth;
  readonly log: CommitLog;
  readonly role: StoreRole | undefined;
  readonly folders: { readonly commitLog: string; readonly consumeQueue: string };
}

/** Used share of the file systems of commit log and consume queues, 0 to 1. */
export interface DiskUse {
  readonly commitLog: number;
  readonly consumeQueue: number;
}

/** The bytes that a deletion frees in the two folders. */
export interface FreedSpace {
  readonly commitLog: number;
  readonly consumeQueue: number;
}

/** Reaction to the used share: delete expired files, delete unexpired ones too (if allowed), or refuse appends. */
export type DiskPressure = 'none' | 'expire' | 'force' | 'full';

const PERIOD_MS = 5000;
/** Giving up less than this share of a disk would not help its senders. */
const NEGLIGIBLE_SHARE = 0.01;

/** What becomes of the master's sends when a slave stops copying. */
const SENDS_WITHOUT_SLAVE: Partial<Record<StoreRole, string>> = {
  slave: 'The sends of a SYNC_MASTER then fail unless other slaves confirm them, and those of an ASYNC_MASTER get no copy here',
  'elected-slave':
    "The master's sends then wait until this slave has left the in-sync replicas, and fail if fewer than minInSyncReplicas remain",
};

/**
 * Checks the free disk space. Refuses appends while the disk is fuller than `diskSpaceWarningLevelRatio`. Reads continue, and half
 * of the remaining space is a reserve for the writes that lead to free space: deliveries, copies and the work of operators. As Java:
 * DefaultMessageStore.CleanCommitLogService.isSpaceFull, which checks every 10 s.
 */
export class DiskWatchLoop {
  /** Whether retention can still delete expired files. Sends go on meanwhile, in the reserve. */
  isFreeing = false;
  /** Set if those files are kept for somebody, so that they go only if this much space protects a sender. */
  kept: FreedSpace | undefined;
  /** Set while a slave copies its master's log into the reserve: the cause, what will happen, and the remedy. */
  reserveProblem: string | undefined;
  private isMakingRoom = false;
  private logged: 'room' | 'reserve' | 'refusal' = 'room';
  private readonly loop: Loop;

  constructor(private readonly options: DiskWatchOptions) {
    const { clock, logger } = options;
    const run = () => {
      this.check();
    };
    this.loop = new Loop({ name: 'disk space check', clock, logger, periodMs: PERIOD_MS, initialDelayMs: 0, run });
  }

  start(): void {
    this.loop.start();
  }

  stop(): Promise<void> {
    return this.loop.stop();
  }

  get used(): DiskUse {
    const { commitLog, consumeQueue } = this.options.folders;
    return { commitLog: this.usedShare(commitLog), consumeQueue: this.usedShare(consumeQueue) };
  }

  /** The bytes in use on the file system of the commit log. */
  get usedSize(): number {
    const { total, free } = this.options.files.spaceSync(this.options.folders.commitLog);
    return total - free;
  }

  /** Above `diskSpaceCleanForciblyRatio`, or so full that the next segment of the log would stop the appends. */
  get isNearlyFull(): boolean {
    const { log } = this.options;
    try {
      return this.isAboveLimit(this.worstShare()) || !this.hasRoomFor(log.segments.segmentSize);
    } catch {
      // The periodic check logs that the space cannot be read.
      return false;
    }
  }

  /**
   * Whether freeing this space brings the disk below `diskSpaceCleanForciblyRatio`, or else prevents or ends a refusal that the next segment
   * would meet. A slave refuses its master's log only at the end of the reserve.
   */
  protectsSenders(freed: FreedSpace): boolean {
    const { folders, log } = this.options;
    const share = this.worstShare();
    const shareAfter = this.worstShare(freed);
    if (this.isAboveLimit(share) && !this.isAboveLimit(shareAfter)) return true;
    const nextShare = Math.max(share, this.pressingShare(folders.commitLog, log.segments.segmentSize));
    const refuses = (one: number) => (this.isSlave ? one >= this.reserveEnd : this.pressureOf(one) === 'full');
    return refuses(nextShare) && !refuses(shareAfter);
  }

  /** Admits copies however full the disk is, for work that frees more space than it uses. */
  async makingRoom<T>(work: () => Promise<T>): Promise<T> {
    this.isMakingRoom = true;
    try {
      this.check();
      return await work();
    } finally {
      this.isMakingRoom = false;
      this.check();
    }
  }

  /** Whether appends would go on after the log has grown by this many bytes. */
  hasRoomFor(size: number): boolean {
    return this.pressureOf(this.pressingShare(this.options.folders.commitLog, size)) !== 'full';
  }

  /** Whether even copies would be refused after the log has grown by this many bytes. */
  exceedsReserve(size: number): boolean {
    return this.isNearlyFull && this.pressingShare(this.options.folders.commitLog, size) >= this.reserveEnd;
  }

  /** Half of the space below `diskMaxUsedSpaceRatio` that would be free without the expired files. The other half is for more traffic. */
  copyBudget(expiredSize: number): number {
    const { config, files, folders, log } = this.options;
    const { total, free } = files.spaceSync(folders.commitLog);
    const neededSize = Math.min(total * (1 - this.limit('diskMaxUsedSpaceRatio')), config.diskSpaceAmpleSize || Infinity);
    return Math.max((free + expiredSize - neededSize) / 2, log.segments.segmentSize / 2, total * NEGLIGIBLE_SHARE);
  }

  // As Java: UtilAll.getDiskPartitionSpaceUsedPercent.
  private usedShare(folder: string, addedSize = 0): number {
    const { total, free } = this.options.files.spaceSync(folder);
    return total === 0 ? 0 : (total - free + addedSize) / total;
  }

  /** The used share as far as it calls for action: 0 while the disk has ample space. */
  private pressingShare(folder: string, addedSize = 0): number {
    const { config, files } = this.options;
    const isAmple = config.diskSpaceAmpleSize > 0 && files.spaceSync(folder).free - addedSize >= config.diskSpaceAmpleSize;
    return isAmple ? 0 : this.usedShare(folder, addedSize);
  }

  /** The pressing share of the fuller file system. */
  private worstShare(freed?: FreedSpace): number {
    const { commitLog, consumeQueue } = this.options.folders;
    if (freed === undefined) return Math.max(this.pressingShare(commitLog), this.pressingShare(consumeQueue));
    if (this.isOneDisk()) return this.pressingShare(commitLog, -freed.commitLog - freed.consumeQueue);
    return Math.max(this.pressingShare(commitLog, -freed.commitLog), this.pressingShare(consumeQueue, -freed.consumeQueue));
  }

  /** Other writers can change the free space between the two readings. */
  private isOneDisk(): boolean {
    const { files, folders, log } = this.options;
    const one = files.spaceSync(folders.commitLog);
    const other = files.spaceSync(folders.consumeQueue);
    return one.total === other.total && Math.abs(one.free - other.free) < log.segments.segmentSize;
  }

  check(): DiskPressure {
    const { health, log, folders } = this.options;
    const commitLog = this.pressingShare(folders.commitLog);
    const consumeQueue = this.pressingShare(folders.consumeQueue);
    const share = Math.max(commitLog, consumeQueue);
    const pressure = this.pressureOf(share);
    const isInReserve = share < this.reserveEnd;
    const isFreeing = () => this.isFreeing && (this.kept === undefined || this.protectsSenders(this.kept));
    if (pressure === 'full' && !(isInReserve && isFreeing())) {
      const folder = commitLog >= consumeQueue ? folders.commitLog : folders.consumeQueue;
      const remedy = 'Free some space, raise diskSpaceWarningLevelRatio, or set diskSpaceAmpleSize';
      const reason = `the disk that contains ${folder} is full: ${(share * 100).toFixed(1)} % used. ${remedy}`;
      health.diskFull(reason, this.isMakingRoom || isInReserve);
      this.report(reason, isInReserve);
    } else {
      health.diskHasRoom();
      this.report(undefined, isInReserve);
      // The filler stops at the first write that fails for lack of space.
      log.filler.resume();
    }
    return pressure;
  }

  private report(reason: string | undefined, isInReserve: boolean): void {
    const { logger, role } = this.options;
    const sends = role === undefined || !isInReserve ? undefined : SENDS_WITHOUT_SLAVE[role];
    const last = this.logged;
    this.reserveProblem = undefined;
    if (reason === undefined) {
      this.logged = 'room';
      if (last !== 'room') logger.log('info', `the disk has free space again${last === 'refusal' ? ', so writes are accepted' : ''}`, {});
    } else if (sends === undefined) {
      this.logged = 'refusal';
      if (last !== 'refusal') logger.log('error', 'writes are refused until there is free space on the disk', { reason });
    } else {
      this.logged = 'reserve';
      const outlook = `this slave still copies its master's log, but will stop if its disk gets ${(this.reserveEnd * 100).toFixed(1)} % full. ${sends}`;
      this.reserveProblem = `${outlook}. As a master, it would refuse sends already, because ${reason}`;
      if (last !== 'reserve') logger.log('warn', outlook, { reason });
    }
  }

  private get isSlave(): boolean {
    return this.options.role === 'slave' || this.options.role === 'elected-slave';
  }

  private isAboveLimit(share: number): boolean {
    return ['force', 'full'].includes(this.pressureOf(share));
  }

  private get reserveEnd(): number {
    return (1 + this.limit('diskSpaceWarningLevelRatio')) / 2;
  }

  private limit(key: keyof typeof diskLimitsMin): number {
    return Math.max(this.options.config[key], diskLimitsMin[key]) / 100;
  }

  private pressureOf(share: number): DiskPressure {
    if (share > this.limit('diskSpaceWarningLevelRatio')) return 'full';
    if (share > this.limit('diskSpaceCleanForciblyRatio')) return 'force';
    return share > this.limit('diskMaxUsedSpaceRatio') ? 'expire' : 'none';
  }
}
