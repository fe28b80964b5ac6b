import { Loop, type Clock, type FileSystem, type Logger } from '../../runtime/index.js';
import type { CommitLog } from '../commit-log/commit-log.js';
import { diskLimitsMin, type StoreConfig } from '../config/store-config.js';
import type { StoreHealth } from '../store-health.js';

export interface DiskWatchOptions {
  readonly config: StoreConfig;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly health: StoreHealth;
  readonly log: CommitLog;
  readonly folders: { readonly commitLog: string; readonly consumeQueue: string };
}

/** Used share of the file systems of commit log and consume queues, 0 to 1. */
export interface DiskUse {
  readonly commitLog: number;
  readonly consumeQueue: number;
}

/** Reaction to the used share: delete expired files, delete unexpired ones too (if allowed), or refuse appends. */
export type DiskPressure = 'none' | 'expire' | 'force' | 'full';

const PERIOD_MS = 5000;
/** Giving up less than this share of a disk would not help its senders. */
const NEGLIGIBLE_SHARE = 0.01;

/**
 * Checks the free disk space. Refuses appends while the disk is fuller than `diskSpaceWarningLevelRatio`. Reads continue, and half
 * of the remaining space is a reserve for the writes that lead to free space: deliveries, copies and the work of operators. As Java:
 * DefaultMessageStore.CleanCommitLogService.isSpaceFull, which checks every 10 s.
 */
export class DiskWatchLoop {
  /** Whether retention can still delete expired files. Sends go on meanwhile, in the reserve. */
  isFreeing = false;
  private isMakingRoom = false;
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

  /** Above `diskSpaceCleanForciblyRatio`, or so full that the next segment of the log would stop the appends. */
  get isNearlyFull(): boolean {
    const { folders, log } = this.options;
    try {
      const isForced = (folder: string) => ['force', 'full'].includes(this.pressureOf(this.pressingShare(folder)));
      return isForced(folders.commitLog) || isForced(folders.consumeQueue) || !this.hasRoomFor(log.segments.segmentSize);
    } catch {
      // The periodic check logs that the space cannot be read.
      return false;
    }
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

  check(): DiskPressure {
    const { health, log, folders } = this.options;
    const commitLog = this.pressingShare(folders.commitLog);
    const consumeQueue = this.pressingShare(folders.consumeQueue);
    const share = Math.max(commitLog, consumeQueue);
    const pressure = this.pressureOf(share);
    const isInReserve = share < this.reserveEnd;
    if (pressure === 'full' && !(this.isFreeing && isInReserve)) {
      const folder = commitLog >= consumeQueue ? folders.commitLog : folders.consumeQueue;
      const remedy = 'Free some space, raise diskSpaceWarningLevelRatio, or set diskSpaceAmpleSize';
      health.diskFull(
        `the disk that contains ${folder} is full: ${(share * 100).toFixed(1)} % used. ${remedy}`,
        this.isMakingRoom || isInReserve,
      );
    } else {
      health.diskHasRoom();
      // The filler stops at the first write that fails for lack of space.
      log.filler.resume();
    }
    return pressure;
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
