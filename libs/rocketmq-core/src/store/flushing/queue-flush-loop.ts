import { messageOf, PAGE_SIZE } from '../../base/index.js';
import { Loop, SerialQueue, forEachInSlices, type Clock, type FileSystem, type Logger } from '../../runtime/index.js';
import type { BackgroundQueue } from '../background-limit.js';
import type { CheckpointFile, EntryCount } from '../checkpoint/checkpoint-file.js';
import type { CommitLog } from '../commit-log/commit-log.js';
import type { StoreConfig } from '../config/store-config.js';
import type { StoreHealth } from '../store-health.js';
import type { ConsumeQueue } from '../consume-queue/consume-queue.js';
import type { MessageIndex } from '../index-file/message-index.js';
import { FILES_PER_SLICE, type QueueTable } from '../consume-queue/queue-table.js';

export interface QueueFlushOptions {
  readonly config: StoreConfig;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly health: StoreHealth;
  /** Runs the syncs while the store is open. */
  readonly background: BackgroundQueue;
  readonly log: CommitLog;
  readonly queues: QueueTable;
  readonly index: MessageIndex | undefined;
  readonly checkpoint: CheckpointFile;
  /** The last record whose entry all queues have. */
  readonly lastDispatched: () => { readonly physicalOffset: number; readonly storeTimestamp: number } | undefined;
  /** The entries up to that record; undefined when they are not counted. */
  readonly countEntries: () => EntryCount | undefined;
  /** Undefined without replication. */
  readonly confirmOffset: () => number | undefined;
}

type Background = Pick<BackgroundQueue, 'run'>;
type SyncFolder = (folder: string) => Promise<void>;

/** Limit of syncs that run or wait: the file system commits simultaneous syncs together. */
const SYNCS_AT_ONCE = 2;
/** For start and shutdown, when there are no appends that need the thread pool. */
const unlimited: Background = { run: (work) => work() };
/** The checkpoint also moves after this many bytes of the log, so the part that recovery reads stays short under load. */
const CHECKPOINT_LAG_MAX = 128 * 1024 * 1024;

/** The queue may have been written or removed since it was selected. */
function drainQueue(queue: ConsumeQueue): void {
  if (queue.hasUnwritten) queue.drain();
}

/** Makes the consume queues durable and then updates the checkpoint. As Java: ConsumeQueueStore.FlushConsumeQueueService. */
export class QueueFlushLoop {
  private readonly loop: Loop;
  private readonly runs = new SerialQueue();
  private thoroughMs: number;
  private isRefused = false;

  constructor(private readonly options: QueueFlushOptions) {
    const { clock, logger, config } = options;
    this.thoroughMs = clock.monotonic();
    this.loop = new Loop({
      name: 'consume queue flush',
      clock,
      logger,
      periodMs: config.flushIntervalConsumeQueue,
      run: () => this.flushDue(),
    });
  }

  /**
   * @param isBehind whether recovery has changed queues that are not durable yet. The first run then flushes everything and moves the
   *   checkpoint
   */
  start(isBehind: boolean): void {
    if (isBehind) this.thoroughMs = -Infinity;
    this.loop.start();
  }

  stop(): Promise<void> {
    return this.loop.stop();
  }

  private async flushDue(): Promise<void> {
    const { config, clock, checkpoint, health, lastDispatched } = this.options;
    if (!health.isRunning) return;
    this.options.log.eraseFailedWrite();
    this.options.index?.drain();
    await this.drainQueues();
    const lag = (lastDispatched()?.physicalOffset ?? 0) - checkpoint.values.logicsPhysicalOffset;
    const isThorough = clock.monotonic() - this.thoroughMs >= config.flushConsumeQueueThoroughInterval || lag >= CHECKPOINT_LAG_MAX;
    const { background } = this.options;
    if (isThorough) await this.flushAll(background);
    else await this.runs.run(() => this.flushQueues(config.flushConsumeQueueLeastPages * PAGE_SIZE, background));
  }

  /**
   * Flushes everything and moves the checkpoint. The order guarantees that the checkpoint never claims too much: note the last dispatched
   * record; sync log, queues and index; write the note to the checkpoint.
   * @param background default: syncs run without a limit
   * @returns whether all entries were written. If not, the checkpoint does not move
   * @throws OperationFailed `io`. The store has then failed, unless the error is retriable
   */
  flushAll(background: Background = unlimited): Promise<boolean> {
    return this.runs.run(async () => {
      const last = this.options.lastDispatched();
      const entries = this.options.countEntries();
      this.thoroughMs = this.options.clock.monotonic();
      await this.options.log.flush();
      const isWritten = await this.drainQueues();
      await this.flushQueues(0, background);
      const isIndexed = await background.run(async () => (await this.options.index?.flush()) === true);
      if (last !== undefined && isWritten) await this.failStoreOnError(background.run(this.writeCheckpoint(last, isIndexed, entries)));
      return isWritten;
    });
  }

  /**
   * @returns whether the disk has taken all entries. Repeated failures are logged once. Consumers do not need the files, and recovery can
   *   rebuild them
   */
  private async drainQueues(): Promise<boolean> {
    const { queues, clock, logger } = this.options;
    try {
      // A queue that is created meanwhile only has entries that this run need not write.
      const unwritten = queues.where((queue) => queue.hasUnwritten);
      await forEachInSlices(clock, unwritten, drainQueue, FILES_PER_SLICE);
      this.isRefused = false;
      return true;
    } catch (error) {
      if (!this.isRefused) logger.log('error', 'failed to write the consume queues; will retry', { error: messageOf(error) });
      this.isRefused = true;
      return false;
    }
  }

  private writeCheckpoint(
    { physicalOffset, storeTimestamp }: { physicalOffset: number; storeTimestamp: number },
    isIndexed: boolean,
    entries: EntryCount | undefined,
  ): () => Promise<void> {
    const { checkpoint, confirmOffset, log } = this.options;
    // The index counts as durable when its time is not older than that of the queues. Messages can share a millisecond, and the clock can
    // be put back, so after a failed flush of the index the time must be strictly older.
    const indexMsgTimestamp = isIndexed ? storeTimestamp : Math.min(checkpoint.values.indexMsgTimestamp, storeTimestamp - 1);
    const values = {
      indexMsgTimestamp,
      confirmPhyOffset: Math.min(confirmOffset() ?? checkpoint.values.confirmPhyOffset, log.flushed),
      physicMsgTimestamp: storeTimestamp,
      logicsMsgTimestamp: storeTimestamp,
      // 0 means unknown. No second record starts at offset 1, so 1 stands for the first one.
      logicsPhysicalOffset: Math.max(1, physicalOffset),
    };
    return checkpoint.write(values, entries);
  }

  private async flushQueues(sizeLeast: number, background: Background): Promise<void> {
    // Only queues that exist now: the parent folders of a later queue may already be synced in this run, without its name.
    const due = this.options.queues.where((queue) => queue.isDirty && queue.dirtyBytes >= sizeLeast).values();
    const syncOnce = this.folderSyncs();
    // Parallel workers take the next queue from the shared iterator.
    const flushNext = async (): Promise<void> => {
      for (const queue of due) {
        await this.failStoreOnError(
          background.run(() => this.flushQueue(queue, syncOnce)),
          queue,
        );
      }
    };
    const ends = await Promise.allSettled(Array.from({ length: SYNCS_AT_ONCE }, flushNext));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
  }

  /** @returns a function that syncs each folder once. All callers for a folder get the same result */
  private folderSyncs(): SyncFolder {
    const syncs = new Map<string, Promise<void>>();
    return (folder) => {
      const sync = syncs.get(folder) ?? this.options.files.syncFolder(folder);
      syncs.set(folder, sync);
      return sync;
    };
  }

  private async flushQueue(queue: ConsumeQueue, syncOnce: SyncFolder): Promise<void> {
    const { segments } = queue;
    const dirtyBytes = queue.dirtyBytes;
    const dirty = queue.takeDirty();
    try {
      if (segments.needsFolderSync) await this.syncFolders(queue, syncOnce);
      for (const segment of dirty) {
        // The file may have expired since.
        if (segments.segments.includes(segment)) await segments.handleOf(segment).datasync();
      }
    } catch (error) {
      queue.putBackDirty(dirty, dirtyBytes);
      throw error;
    }
  }

  // The queue's own folder comes last, because its sync clears `needsFolderSync`.
  private async syncFolders({ segments }: ConsumeQueue, syncOnce: SyncFolder): Promise<void> {
    const { folder } = this.options.queues;
    await syncOnce(folder);
    await syncOnce(this.options.files.folderOf(segments.folder));
    await segments.syncFolder();
  }

  // After a failed sync the state of the disk is unknown, so the store fails. The exception is a queue that was removed during its sync.
  private async failStoreOnError(work: Promise<void>, queue?: ConsumeQueue): Promise<void> {
    try {
      await work;
    } catch (error) {
      if (queue?.isDropped === true) return;
      this.options.health.syncFailed(error);
      throw error;
    }
  }
}
