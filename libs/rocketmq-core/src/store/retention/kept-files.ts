import { MIB } from '../../base/index.js';
import type { Logger } from '../../runtime/index.js';
import type { CommitLog } from '../commit-log/commit-log.js';
import type { StoreConfig } from '../config/store-config.js';
import type { QueueTable } from '../consume-queue/queue-table.js';
import type { DiskWatchLoop, FreedSpace } from './disk-watch-loop.js';
import type { OwedGuard } from './owed-guard.js';

interface KeptFilesOptions {
  readonly config: Pick<StoreConfig, 'keepUnconsumedMessages' | 'cleanFileForciblyEnable'>;
  readonly logger: Logger;
  readonly log: Pick<CommitLog, 'minOffset' | 'segments'>;
  readonly queues: Pick<QueueTable, 'queues'>;
  readonly disk: DiskWatchLoop;
}

/**
 * What a disk means for the files that are kept beyond the retention time.
 * - `roomy`: it is not nearly full.
 * - `gives-way`: deleting them protects a sender.
 * - `futile`: deleting all of them would free too little.
 * - `blocked`: a file that would have to go too holds a message that awaits its delivery.
 */
export type Verdict = 'roomy' | 'gives-way' | 'futile' | 'blocked';

const sizeText = (size: number) => `${Math.ceil(size / MIB)} MiB`;

/** Decides whether the expired files that somebody waits for give way, and reports a disk on which that would protect no sender. */
export class KeptFiles {
  /** Set while files are kept on a nearly full disk: the cause, followed by the remedy. */
  problem: string | undefined;

  constructor(
    private readonly options: KeptFilesOptions,
    private readonly guard: OwedGuard | undefined,
  ) {}

  /** @param expiredEnd the end of the expired files, of which there is at least one @throws OperationFailed */
  async judge(expiredEnd: () => number): Promise<Verdict> {
    const { config, disk, log } = this.options;
    if (!disk.isNearlyFull) return 'roomy';
    if (!config.keepUnconsumedMessages || config.cleanFileForciblyEnable) return 'gives-way';
    const freedBy = this.measure();
    const lastEnd = expiredEnd();
    if (!disk.protectsSenders(freedBy(lastEnd))) return 'futile';
    let neededEnd = log.minOffset + log.segments.segmentSize;
    while (neededEnd < lastEnd && !disk.protectsSenders(freedBy(neededEnd))) neededEnd += log.segments.segmentSize;
    return (await this.guard?.awaitsDelivery(neededEnd)) === true ? 'blocked' : 'gives-way';
  }

  /** @returns the space that deleting the log up to a physical offset frees. That of the queues is an estimate */
  measure(): (physicalEnd: number) => FreedSpace {
    const { log, queues } = this.options;
    let queuesSize = 0;
    // The last file of a queue is never deleted.
    for (const { segments } of queues.queues()) queuesSize += Math.max(0, segments.segments.length - 1) * segments.segmentSize;
    return (physicalEnd) => {
      const commitLog = physicalEnd - log.minOffset;
      return { commitLog, consumeQueue: (queuesSize * commitLog) / this.logSize };
    };
  }

  /** Warns once, until `endReport` is called. */
  report(expiredEnd: number): void {
    const { disk, log, logger } = this.options;
    const { commitLog, consumeQueue } = disk.used;
    const usage = `the disk is ${(Math.max(commitLog, consumeQueue) * 100).toFixed(1)} % full`;
    const cause = `files other than the commit log take ${sizeText(Math.max(0, disk.usedSize - this.logSize))}`;
    const kept = `${sizeText(expiredEnd - log.minOffset)} of expired files are kept, because deleting them would protect no sender`;
    const problem = `${usage}, and ${cause}. ${kept}: remove other files, or enlarge the disk`;
    if (this.problem === undefined) logger.log('warn', problem, {});
    this.problem = problem;
  }

  endReport(): void {
    this.problem = undefined;
  }

  private get logSize(): number {
    const { segments, segmentSize } = this.options.log.segments;
    return segments.length * segmentSize;
  }
}
