import { Corruption, isOperationFailed, messageOf } from '../../base/index.js';
import { PropertyReader, type InspectedRecord } from '../../protocol/index.js';
import type { Clock, Logger } from '../../runtime/index.js';
import { countStampOf, isQueueRebuildUnfinished, type Checkpoint, type CheckpointFile } from '../checkpoint/checkpoint-file.js';
import type { ConsumeQueue } from '../consume-queue/consume-queue.js';
import { ENTRY_SIZE } from '../consume-queue/entry-layout.js';
import type { QueueTable } from '../consume-queue/queue-table.js';
import type { TopicDeletions } from '../deletion/topic-deletions.js';
import { dispatchRequestOf, isQueued, type Builder, type DispatchRequest } from '../dispatch/builders.js';
import { KeyHasher } from '../index-file/index-keys.js';
import type { MessageIndex } from '../index-file/message-index.js';
import { RecoveryProgress } from '../recovery-progress.js';
import type { Segment } from '../segments/segment-list.js';
import { QueueOffsetCheck } from './queue-offset-check.js';
import type { CommitLog } from './commit-log.js';
import { LogDamage, type LogDamageOptions } from './log-damage.js';
import { scanLog, type ScanResult } from './log-scan.js';

export interface RecoveryOptions {
  readonly log: CommitLog;
  readonly queues: QueueTable;
  readonly deletions: Pick<TopicDeletions, 'complete' | 'has' | 'ends'>;
  readonly builders: readonly Builder[];
  /** Also one of `builders`; undefined when the index is disabled. */
  readonly index: MessageIndex | undefined;
  readonly checkpoint: Pick<CheckpointFile, 'values' | 'entries' | 'store'>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly delays: readonly number[];
  readonly checkCrc: boolean;
  /** Whether the last process shut down cleanly. All files are then complete and need no search. */
  readonly cleanStop: boolean;
  /** Whether records stay out of the queues unless the files prove that they were confirmed. A later master may withdraw the others. */
  readonly holdsUnconfirmed: boolean;
  /** Whether a fail-over waits for this start. After a clean shutdown, it then skips even a short checkpointed part of the log. */
  readonly isUrgent: boolean;
  /** Whether to fail instead of leaving a damaged record out of its queue, because other replicas have it intact. */
  readonly refusesGaps: boolean;
  readonly keepAside: LogDamageOptions['keepAside'];
}

export interface Recovered {
  /** Physical offset where the log ends. */
  readonly end: number;
  /** The last dispatched record; undefined when none was read. */
  readonly last: { readonly physicalOffset: number; readonly storeTimestamp: number } | undefined;
  /** The records after it, see `holdsUnconfirmed`. */
  readonly unconfirmed: readonly DispatchRequest[];
}

/** In bytes, and at most a quarter of a segment. */
const REREAD_MAX = 128 * 1024 * 1024;
/** The same after a clean shutdown, while senders wait for a change of role. */
const URGENT_REREAD_MAX = 1024 * 1024;
const REWRITE_PORTION = 4 * 1024 * 1024;
/** Release 5.3.3 updates the times in the checkpoint when it dispatches, before the flush. */
const TIME_MARGIN_MS = 3000;
/** Limits the memory for a log that was copied without its checkpoint. No master lets this many records wait. */
const UNCONFIRMED_MAX = 2_000_000;

/**
 * Makes log and queues consistent when a store is opened:
 *
 * 1. find the end of each queue in its files, then the end of the log, reading it from a position that the checkpoint confirms;
 * 2. while reading, dispatch every record that has no queue entry;
 * 3. refuse to start when valid records follow the end: the log is then damaged in its middle, and cutting it would lose them;
 * 4. cut log and queues at the end, fill the rest with zeros, and make this durable before anything is appended.
 */
export class Recovery {
  private readonly hasher = new KeyHasher();
  private rebuilding = false;
  private start: Segment | undefined;
  private last: InspectedRecord | undefined;
  private lastRestored: InspectedRecord | undefined;
  /** Records from this physical offset on are not dispatched. */
  private unconfirmedFrom = Infinity;
  private readonly unconfirmed: DispatchRequest[] = [];
  /** Records from this physical offset on may be missing in a damaged queue. */
  private damagedFrom = Infinity;
  private readonly damaged = new Set<ConsumeQueue>();
  /** The entry of each queue that was last compared with its record. Most queues are checked twice at the same one. */
  private readonly verified = new Map<
    ConsumeQueue,
    { readonly queueOffset: number; readonly physicalOffset: number; readonly size: number }
  >();
  /** Records from this physical offset on may be missing in the index. */
  private indexFrom = Infinity;

  /** As read at the start. */
  private readonly checkpoint: Checkpoint;
  /** Whether an earlier start was interrupted while it rebuilt queues. Any queue may then be incomplete. */
  private readonly wasRebuildInterrupted: boolean;
  private readonly areQueuesClean: boolean;
  /** Records up to this physical offset are durable and need no check; -1 when unknown. */
  private readonly checkpointed: number;
  /** The same for the entries of the queues. */
  private readonly queuesCheckpointed: number;
  private readonly properties = new PropertyReader();
  private readonly progress: RecoveryProgress;

  constructor(private readonly options: RecoveryOptions) {
    this.progress = new RecoveryProgress(options.clock, options.logger);
    this.checkpoint = options.checkpoint.values;
    this.wasRebuildInterrupted = isQueueRebuildUnfinished(this.checkpoint);
    this.areQueuesClean = options.cleanStop && !this.wasRebuildInterrupted;
    this.checkpointed = options.cleanStop ? Infinity : this.checkpoint.logicsPhysicalOffset || -1;
    this.queuesCheckpointed = this.wasRebuildInterrupted ? -1 : this.checkpointed;
  }

  /** @throws Corruption with file and offset */
  async run(): Promise<Recovered> {
    const { log, queues, cleanStop } = this.options;
    const { progress } = this;
    log.segments.load(!cleanStop);
    const found: { topic: string; queueId: number }[][] = [];
    await progress.forEach('listing the topics', queues.listTopicFolders(), (folder) => found.push(queues.adoptFolder(folder)));
    await progress.forEach('loading the queues', found.flat(), ({ topic, queueId }) =>
      queues.loadQueue(topic, queueId, !this.areQueuesClean),
    );
    await progress.forEach('finding the ends of the queues', queues.queues(), (queue) =>
      queues.recoverQueue(queue, this.queuesCheckpointed),
    );
    const { areWhole } = queues;
    if (!areWhole) await this.invalidate('logicsMsgTimestamp');
    queues.dropBroken();
    await this.options.deletions.complete();
    await progress.forEach('checking the queues', queues.queues(), (queue) => this.checkQueueEnd(queue));
    this.rebuilding = !areWhole || this.wasRebuildInterrupted || this.hasLostEntries();
    if (this.rebuilding || this.damaged.size > 0) await this.invalidate('logicsMsgTimestamp');
    await this.loadIndex();
    if (this.options.holdsUnconfirmed) this.unconfirmedFrom = this.knownConfirmOffset();
    const end = await this.findEnd();
    await this.settleLog(end);
    this.options.index?.cutAt(end);
    await progress.forEach('fitting the queues to the commit log', queues.queues(), (queue) => this.settleQueue(queue, end));
    const { lastRestored: last, unconfirmed } = this;
    return { end, last: last && { physicalOffset: last.physicalOffset, storeTimestamp: last.storeTimestamp }, unconfirmed };
  }

  // A queue whose end is erased looks intact, and would give the offsets of its lost messages to new ones.
  private hasLostEntries(): boolean {
    const { checkpoint, queues, deletions, logger } = this.options;
    // Without entries the queues were removed in order to be rebuilt.
    if (queues.physicalEnd() < 0) return true;
    const { logicsPhysicalOffset } = this.checkpoint;
    const { stamp, count } = checkpoint.entries;
    if (logicsPhysicalOffset === 0 || stamp !== countStampOf(logicsPhysicalOffset, deletions.ends)) return false;
    const missing = count - queues.entriesBefore(logicsPhysicalOffset + 1);
    if (missing > 0) logger.log('warn', 'consume queue entries are missing and will be rebuilt from the start of the log', { missing });
    return missing > 0;
  }

  // Only confirmed records reach the queues, so every trace of a dispatch counts.
  private knownConfirmOffset(): number {
    const { queues, deletions } = this.options;
    const { confirmPhyOffset, logicsPhysicalOffset } = this.checkpoint;
    let known = Math.max(confirmPhyOffset, logicsPhysicalOffset, queues.physicalEnd());
    for (const end of deletions.ends.values()) known = Math.max(known, end);
    return known;
  }

  // Clears a time in the checkpoint until everything rebuilt is durable, when the next checkpoint sets it again. With the old value, the
  // next start would take half-rebuilt files for complete if this one is interrupted.
  private async invalidate(name: 'logicsMsgTimestamp' | 'indexMsgTimestamp'): Promise<void> {
    const { checkpoint } = this.options;
    if (checkpoint.values[name] > 0) await checkpoint.store({ [name]: 0 });
  }

  // After a crash anything can follow the checkpointed entries. Up to there, entries are followed by zeros, and the last one points to its
  // message. Otherwise the disk has changed them, and the queue is completed from the log.
  private checkQueueEnd(queue: ConsumeQueue): void {
    const { logger } = this.options;
    let valid = queue.maxOffset;
    while (valid > queue.minOffset && this.isEntryInvalid(queue, valid - 1)) valid -= 1;
    if (valid === queue.maxOffset && !queue.isTorn) return;
    const { folder } = queue.segments;
    logger.log('warn', 'a consume queue is damaged and will be repaired from the log', { file: folder, offset: valid * ENTRY_SIZE });
    const last = queue.at(valid - 1);
    this.damagedFrom = Math.min(this.damagedFrom, last === undefined ? 0 : last.physicalOffset + last.size);
    this.damaged.add(queue);
    // The files stay unchanged for now: if the log turns out to be damaged too, the next start must find the same state.
    queue.nextOffset = valid;
  }

  private isEntryInvalid(queue: ConsumeQueue, queueOffset: number): boolean {
    return this.isCheckpointed(queue, queueOffset) && !this.pointsToItsRecord(queue, queueOffset, this.options.log.segments.capacityEnd);
  }

  private isCheckpointed(queue: ConsumeQueue, queueOffset: number): boolean {
    return (queue.at(queueOffset)?.physicalOffset ?? Infinity) <= this.queuesCheckpointed;
  }

  // If the index was flushed together with the queues, its time in the checkpoint equals theirs. With Java's broker it is older.
  private async loadIndex(): Promise<void> {
    const { index, log, cleanStop } = this.options;
    if (index === undefined) return;
    const { indexMsgTimestamp, logicsMsgTimestamp, logicsPhysicalOffset } = this.checkpoint;
    const isIndexCheckpointed = logicsMsgTimestamp > 0 && indexMsgTimestamp >= logicsMsgTimestamp;
    // Java stores the time of a complete index file. In a checkpoint with an offset, a later flush within the same millisecond may have
    // failed.
    const indexedUpToMs = logicsPhysicalOffset > 0 ? indexMsgTimestamp - 1 : indexMsgTimestamp;
    const durable = {
      timestamp: cleanStop && isIndexCheckpointed ? Infinity : indexedUpToMs,
      physicalOffset: isIndexCheckpointed ? logicsPhysicalOffset : -1,
      isKeyOf: (physicalOffset: number, keyHash: number) => this.isKeyOf(physicalOffset, keyHash),
    };
    const { resumeAt, hasDropped } = index.load(log.segments.capacityEnd, durable);
    if (hasDropped) await this.invalidate('indexMsgTimestamp');
    index.removeDropped();
    this.indexFrom = isIndexCheckpointed && !hasDropped ? Math.max(resumeAt, logicsPhysicalOffset) : resumeAt;
  }

  private isKeyOf(physicalOffset: number, keyHash: number): boolean {
    const { log } = this.options;
    if (physicalOffset < log.minOffset) return true;
    const record = log.recordAt(physicalOffset, log.segments.capacityEnd);
    return record !== undefined && this.hasher.hashesOf(record).includes(keyHash);
  }

  private async findEnd(): Promise<number> {
    const { log, queues, logger, cleanStop, keepAside } = this.options;
    const first = log.segments.first;
    if (first === undefined) return this.endOfEmptyLog();
    let result = await this.scan(this.rebuilding ? first : this.startFor(first));
    if (result.stopped) {
      logger.log('warn', 'consume queue entries are missing and will be rebuilt from the start of the log', { at: result.end });
      this.rebuilding = true;
      await this.invalidate('logicsMsgTimestamp');
      result = await this.scan(first);
    }
    logger.log('info', 'commit log recovered', { from: this.start?.baseOffset, end: result.end, reason: result.reason });
    await new LogDamage({ log, queues, checkpoint: this.checkpoint, logger, cleanStop, keepAside }).check(result, this.last);
    return result.end;
  }

  private endOfEmptyLog(): number {
    const { log, queues } = this.options;
    const physicalEnd = queues.physicalEnd();
    if (physicalEnd < 0) return 0;
    throw new Corruption(
      log.segments.folder,
      0,
      `the folder contains no commit log segments, but the consume queues refer to messages up to offset ${physicalEnd}. Restore the segments, or empty the entire store`,
    );
  }

  private startFor(first: Segment): Segment {
    const { segments } = this.options.log;
    const start = this.startSegment(first);
    const from = Math.min(this.indexFrom, this.damagedFrom);
    const earlier = from < segments.capacityEnd ? (segments.find(from) ?? first) : start;
    return earlier.baseOffset < start.baseOffset ? earlier : start;
  }

  /** @returns the segment from which on records may be incomplete or have no queue entry */
  private startSegment(first: Segment): Segment {
    const { log, queues } = this.options;
    if (this.areQueuesClean) return log.segments.find(queues.physicalEnd() - 1) ?? first;
    const { logicsPhysicalOffset, physicMsgTimestamp, logicsMsgTimestamp } = this.checkpoint;
    if (logicsPhysicalOffset > 0) return log.segments.find(logicsPhysicalOffset) ?? first;
    const time = Math.min(physicMsgTimestamp, logicsMsgTimestamp) - TIME_MARGIN_MS;
    return log.segments.segments.findLast((segment) => this.startsBefore(segment, time)) ?? first;
  }

  private startsBefore(segment: Segment, time: number): boolean {
    const { log } = this.options;
    const record = log.recordAt(segment.baseOffset, log.segments.capacityEnd);
    return record !== undefined && record.storeTimestamp > 0 && record.storeTimestamp <= time;
  }

  /**
   * @returns the position in the segment where the scan starts. A long checkpointed part is skipped: its records are verified when they are
   *   read
   */
  private positionIn(start: Segment): number {
    const { log, cleanStop, isUrgent } = this.options;
    const { segments } = log;
    const checkpointed = this.checkpoint.logicsPhysicalOffset;
    const position = checkpointed - start.baseOffset;
    if (this.rebuilding || Math.min(this.indexFrom, this.damagedFrom) < checkpointed) return 0;
    const rereadMax = cleanStop && isUrgent ? URGENT_REREAD_MAX : REREAD_MAX;
    const isLong = position > Math.min(rereadMax, segments.segmentSize / 4) && segments.find(checkpointed) === start;
    return isLong && log.recordAt(checkpointed, segments.capacityEnd) !== undefined ? position : 0;
  }

  private async scan(start: Segment): Promise<ScanResult> {
    const { log, queues, logger, checkCrc, refusesGaps } = this.options;
    this.start = start;
    this.unconfirmed.length = 0;
    const offsetCheck = new QueueOffsetCheck({
      log,
      queues,
      logger,
      refusesGaps,
      isWholeLog: this.rebuilding,
      unconfirmedFrom: this.unconfirmedFrom,
    });
    const result = await scanLog(start, {
      position: this.positionIn(start),
      segments: log.segments,
      checkCrc,
      isTorn: (record) => this.isTorn(record),
      onRecord: (record) => this.restore(record, offsetCheck),
      onPortion: () => {
        this.commit();
        this.progress.note('reading the commit log', this.last?.physicalOffset ?? start.baseOffset, log.segments.capacityEnd);
      },
    });
    if (!result.stopped) offsetCheck.finish();
    return result;
  }

  // Commits after each portion, so memory contains only the entries that a crash has left unwritten and never whole queues.
  private commit(): void {
    try {
      for (const builder of this.options.builders) builder.commit?.();
    } catch (error) {
      if (this.rebuilding) throw error;
      this.options.logger.log('warn', 'failed to write the consume queues; will retry', { error: messageOf(error) });
    }
  }

  // The checksum only covers the body. Parts of a record that a power failure has torn are zero, and appended texts contain no zero
  // character.
  private isTorn(record: InspectedRecord): boolean {
    if (record.physicalOffset <= this.checkpointed) return false;
    return record.topic.includes('\0') || record.propertiesText.includes('\0');
  }

  /** @returns false when earlier entries are missing that only an earlier part of the log contains */
  private restore(record: InspectedRecord, offsetCheck: QueueOffsetCheck): boolean {
    this.last = record;
    const { queueOffset, physicalOffset } = record;
    const isUnconfirmed = physicalOffset >= this.unconfirmedFrom;
    if (!isUnconfirmed) this.lastRestored = record;
    const isOfQueue = this.claimsPlace(record);
    const queue = isOfQueue ? this.options.queues.find(record.topic, record.queueId) : undefined;
    const isInPlace = !isOfQueue || (!isUnconfirmed && queue?.holds(queueOffset, physicalOffset) === true);
    if (!isInPlace) {
      if (offsetCheck.isDeleted(record, queue)) return true;
      if (!this.rebuilding && offsetCheck.leavesGap(record, queue)) return false;
      if (!offsetCheck.accept(record, queue)) return true;
    }
    if (isUnconfirmed) this.hold(record);
    else this.dispatch(record, isInPlace);
    return true;
  }

  private claimsPlace(record: InspectedRecord): boolean {
    return (isQueued(record.sysFlag) || record.queueOffset > 0) && !this.options.deletions.has(record);
  }

  private hold(record: InspectedRecord): void {
    const { builders, delays } = this.options;
    if (this.unconfirmed.push(dispatchRequestOf(record, this.properties, delays)) < UNCONFIRMED_MAX) return;
    for (const request of this.unconfirmed.splice(0, UNCONFIRMED_MAX / 2)) for (const builder of builders) builder.add(request);
  }

  private dispatch(record: InspectedRecord, isInPlace: boolean): void {
    const { index, builders, delays } = this.options;
    const request = dispatchRequestOf(record, this.properties, delays);
    if (isInPlace) index?.add(request);
    else for (const builder of builders) builder.add(request);
  }

  private async settleLog(end: number): Promise<void> {
    const { segments } = this.options.log;
    // An empty log keeps its file, whose name tells where it starts. The queues may have entries before that.
    if (end > 0 && end === segments.first?.baseOffset) segments.eraseBehind(end);
    else segments.cutAt(end);
    if (!this.options.cleanStop) await this.rewriteTail(end);
    if (segments.last !== undefined) segments.syncSync();
  }

  // The bytes of a killed process may only be in the page cache. After a failed sync the kernel even marks such pages as clean, so no later
  // sync writes them. Writing the bytes and the file lengths again makes them dirty.
  private async rewriteTail(end: number): Promise<void> {
    const { log } = this.options;
    const { logicsPhysicalOffset, physicMsgTimestamp } = this.checkpoint;
    const scanned = this.start?.baseOffset ?? 0;
    // Written by a release whose checkpoint does not contain the durable offset.
    const from = logicsPhysicalOffset === 0 && physicMsgTimestamp > 0 ? end : Math.max(scanned, logicsPhysicalOffset);
    for (let at = from; at < end; at += REWRITE_PORTION) {
      this.progress.note('rewriting the end of the commit log', at, end);
      const bytes = await log.read(at, Math.min(at + REWRITE_PORTION, end));
      for (const { from: start, to } of usedRuns(bytes, at)) log.segments.writeSync(bytes.subarray(start, to), at + start);
    }
    for (const segment of log.segments.segments.filter(({ baseOffset }) => baseOffset >= scanned)) {
      const handle = log.segments.handleOf(segment);
      handle.truncateSync(log.segments.segmentSize);
      await handle.datasync();
    }
  }

  /** Removes entries without a record: those beyond the end of the log, and remains from before an earlier cut. */
  private settleQueue(queue: ConsumeQueue, end: number): void {
    queue.makeVisible();
    if (queue.physicalEnd > end) queue.cutAt(queue.firstFrom(end));
    let valid = queue.maxOffset;
    while (valid > queue.minOffset && !this.pointsToItsRecord(queue, valid - 1, end)) valid -= 1;
    if (valid < queue.maxOffset) {
      if (this.isCheckpointed(queue, valid)) this.logMissing(queue, valid);
      queue.cutAt(valid);
    }
    if (!this.areQueuesClean || this.damaged.has(queue)) queue.eraseBehind();
    queue.correctMin(this.options.log.minOffset);
    queue.opened();
  }

  private logMissing(queue: ConsumeQueue, queueOffset: number): void {
    const { log, logger } = this.options;
    const place = log.segments.placeOf(queue.at(queueOffset)?.physicalOffset ?? -1);
    if (this.options.refusesGaps)
      throw new Corruption(place.file, place.offset, `message ${queueOffset} of ${queue.segments.folder} is missing`);
    logger.log('error', 'messages of a queue are missing from the commit log', { ...place, queue: queue.segments.folder, queueOffset });
  }

  private isVerified(queue: ConsumeQueue, queueOffset: number, entry: { physicalOffset: number; size: number }): boolean {
    const known = this.verified.get(queue);
    return known?.queueOffset === queueOffset && known.physicalOffset === entry.physicalOffset && known.size === entry.size;
  }

  private pointsToItsRecord(queue: ConsumeQueue, queueOffset: number, end: number): boolean {
    const entry = queue.at(queueOffset);
    if (entry === undefined || entry.physicalOffset < this.options.log.minOffset) return true;
    if (this.isVerified(queue, queueOffset, entry)) return entry.physicalOffset + entry.size <= end;
    try {
      const record = this.options.log.recordAt(entry.physicalOffset, end);
      if (record?.size !== entry.size) return false;
      const isItsRecord = record.queueOffset === queueOffset && record.queueId === queue.queueId && record.topic === queue.topic;
      if (isItsRecord) this.verified.set(queue, { queueOffset, physicalOffset: entry.physicalOffset, size: entry.size });
      return isItsRecord;
    } catch (error) {
      // An unreadable record does not prove that its entry is wrong.
      if (isOperationFailed(error) && !error.retriable) return true;
      throw error;
    }
  }
}

/** Smallest block size of a file system. */
const BLOCK = 512;
const EMPTY_BLOCK = Buffer.alloc(BLOCK);

// Empty blocks are left out. The end of a segment where a record did not fit was never written: writing zeros there would allocate space,
// and a full disk has none.
/** @param offset position of the bytes in the log @returns the ranges of blocks that are not empty */
function usedRuns(bytes: Buffer, offset: number): { from: number; to: number }[] {
  const runs: { from: number; to: number }[] = [];
  let from = 0;
  while (from < bytes.length) {
    const to = Math.min(from + BLOCK - ((offset + from) % BLOCK), bytes.length);
    const last = runs.at(-1);
    const isEmpty = bytes.compare(EMPTY_BLOCK, 0, to - from, from, to) === 0;
    if (!isEmpty && last?.to === from) last.to = to;
    else if (!isEmpty) runs.push({ from, to });
    from = to;
  }
  return runs;
}
