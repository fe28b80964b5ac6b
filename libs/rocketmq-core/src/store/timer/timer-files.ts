import { Corruption } from '../../base/index.js';
import type { FileSystem, Logger, TurnClock } from '../../runtime/index.js';
import { nextDataVersion } from '../../protocol/index.js';
import { HandleCache } from '../segments/handle-cache.js';
import { SegmentList } from '../segments/segment-list.js';
import { countOf, outMsOf, UNIT_SIZE, UnitMagic, type TimerUnit } from './log-layout.js';
import { recoverTimer, type TimerStart } from './recovery.js';
import { TimerCheckpointFile, type TimerCheckpoint } from './timer-checkpoint-file.js';
import { TimerLog } from './timer-log.js';
import { TimerWheel, WHEEL_SLOTS } from './timer-wheel.js';
import { UnitReader } from './unit-reader.js';

export interface TimerFilesOptions {
  readonly files: FileSystem;
  readonly clock: TurnClock;
  readonly logger: Logger;
  /** Folder of the store. */
  readonly root: string;
  /** Size of a timer log file in bytes. */
  readonly logFileSize: number;
  readonly precisionMs: number;
  /** Number of ticks after which a unit is written again if its message is not due yet. */
  readonly rollWindowSlots: number;
  /** Slots of half a revolution of the wheel. Default: a week of seconds. */
  readonly slotsTotal?: number | undefined;
}

/** A message to add to the timer. */
export interface TimerEntry {
  /** Tick in which the message is due, ms. */
  readonly outMs: number;
  /** Current tick, ms. */
  readonly writeTimeMs: number;
  /** Whether the entry cancels another message. */
  readonly isDelete: boolean;
  readonly physicalOffset: number;
  readonly size: number;
  readonly topicHash: number;
}

export interface TimerProgress extends Pick<TimerCheckpoint, 'partialTick'> {
  /** All ticks before this time are delivered. */
  readonly readTimeMs: number;
  /** Messages below this offset of the timer's queue are in the timer, or delivered. */
  readonly queueOffset: number;
}

export interface UnitChain {
  readonly units: readonly { readonly position: number; readonly magic: number; readonly physicalOffset: number }[];
  /** Negative at the end of the chain. */
  readonly next: number;
}

/** Slots that stay free between the oldest and the newest tick. As Java: TimerMessageStore.TIMER_BLANK_SLOTS. */
const BLANK_SLOTS = 60;
const LOG_HANDLES_MAX = 16;
/** Units written with one call. */
const KEEP_UNITS = 4096;
/** Exists until a rebuilt wheel is durable. */
const REBUILD_MARK = 'timerwheel.rebuild';
/** With timerWheelSnapshotFlush, Apache writes `timerwheel.<position>` and no longer updates the wheel itself. As Java: TimerWheel.backup. */
const OUTDATED_WHEEL_MARK = /^timerwheel\.(rebuild|\d+)$/;

/**
 * Wheel, log and checkpoint of the timer: when each message is due. The files are created with the first delayed message. As Java:
 * TimerMessageStore.
 */
export class TimerFiles {
  private readonly log: TimerLog;
  private readonly units: UnitReader;
  private readonly wheel: TimerWheel;
  private readonly checkpoint: TimerCheckpointFile;
  private readonly rollSlots: number;
  /** Slots of messages that were due longer ago than this may be reused for new ones. */
  readonly halfTurnMs: number;
  private isOpen = false;
  private flushed: TimerProgress | undefined;
  /** See `TimerStart`. */
  private waitingBelow = 0;
  /** No unit before this position of the log waits. */
  private waitingFrom = 0;
  /** The units from this position of the log on are in the order of their records. */
  private orderedFrom = 0;
  /** Files taken out of the log that still have to be removed, in log order. */
  private readonly expired: string[] = [];
  /** Names of the files that show that the wheel on the disk is outdated. */
  private marks: readonly string[] = [];

  constructor(private readonly options: TimerFilesOptions) {
    const { files, root, logFileSize, precisionMs, rollWindowSlots, slotsTotal = WHEEL_SLOTS } = options;
    const handles = new HandleCache(files, LOG_HANDLES_MAX);
    const size = { segmentSize: logFileSize, sizeSetting: 'mappedFileSizeTimerLog' };
    this.log = new TimerLog(new SegmentList({ files, handles, folder: `${root}/timerlog`, ...size }));
    this.units = new UnitReader(this.log);
    this.wheel = new TimerWheel({ files, clock: options.clock, path: `${root}/timerwheel`, precisionMs, slotsTotal });
    this.checkpoint = new TimerCheckpointFile(files, `${root}/config/timercheck`);
    this.halfTurnMs = slotsTotal * precisionMs;
    const rollMax = slotsTotal - BLANK_SLOTS;
    this.rollSlots = rollWindowSlots > rollMax || rollWindowSlots < 2 ? rollMax : rollWindowSlots;
  }

  /**
   * Loads existing files.
   * @param queueOffsetOf returns the position of a unit's message in the timer's queue; undefined when it has no message there
   * @param physicalEnd end of the commit log
   * @param completeBeforeMs see `MessageStore.completeBeforeMs`
   * @returns the state from which to continue; undefined when the timer was never used
   * @throws Corruption for files of unexpected length, and for messages that wait in ticks of another length
   */
  open(queueOffsetOf: (unit: TimerUnit) => number | undefined, physicalEnd = Infinity, completeBeforeMs?: number): TimerStart | undefined {
    const { log, wheel, checkpoint } = this;
    const { files, logger } = this.options;
    if (!checkpoint.exists && !wheel.exists && !files.existsSync(log.segments.folder)) return undefined;
    log.segments.load(true);
    const isWheelUsable = this.checkWheel();
    const hadCheckpoint = checkpoint.exists;
    this.make();
    const values = this.checkpointWithin(physicalEnd, completeBeforeMs);
    const start = wheel.whileInMemory(checkpoint.values.readTimeMs, () => {
      this.checkPrecision();
      const hadWheel = isWheelUsable && values === checkpoint.values && this.fitsCheckpoint(completeBeforeMs !== undefined);
      if (!hadWheel) wheel.clearAll();
      return recoverTimer({ log, wheel, checkpoint: values, hadWheel, hadCheckpoint, logger, queueOffsetOf, physicalEnd });
    });
    this.orderedFrom = log.end;
    this.waitingBelow = start.waitingBelow;
    return start;
  }

  /** A checkpoint that was copied later than the commit log counts messages as delivered whose results that log lacks. */
  private checkpointWithin(physicalEnd: number, completeBeforeMs: number | undefined): TimerCheckpoint {
    const { values, fileState } = this.checkpoint;
    if (completeBeforeMs === undefined || fileState.commitLogEnd <= physicalEnd) return values;
    const readTimeMs = Math.min(values.readTimeMs, completeBeforeMs);
    this.options.logger.log(
      'warn',
      "the timer's checkpoint is newer than the commit log, so some delayed messages may be delivered twice",
      { fromMs: readTimeMs },
    );
    return { ...values, readTimeMs, partialTick: undefined };
  }

  /**
   * Detects erased slots, and a wheel that was copied at another moment than the checkpoint. A crash between the writes of the two files looks the
   * same, and repeats the last ticks.
   */
  private fitsCheckpoint(isAfterCrash: boolean): boolean {
    const { wheelChecksum, usedSlots } = this.checkpoint.fileState;
    return wheelChecksum === 0 ? !isAfterCrash && this.wheel.usedSlots >= usedSlots : wheelChecksum === this.wheel.checksum;
  }

  /** With ticks of another length, the timer would never find the waiting messages. No file names the length, but a slot and its unit imply it. */
  private checkPrecision(): void {
    const { root, precisionMs } = this.options;
    for (const { tick, lastPosition } of this.wheel.slots()) {
      const unit = this.log.unitBefore(lastPosition + UNIT_SIZE);
      if (typeof unit !== 'object') continue;
      const outMs = outMsOf(unit);
      if (this.wheel.tickOf(outMs) === tick) return;
      const filedMs = Math.floor(outMs / tick);
      const isDamaged = Math.floor(outMs / filedMs) !== tick || unit.writeTimeMs % filedMs !== 0;
      if (isDamaged || outMs < this.checkpoint.values.readTimeMs) continue;
      // Otherwise the stop would save a checkpoint.
      this.close();
      const advice = `keep that value until those messages have been delivered, and only then change it to ${precisionMs}`;
      throw new Corruption(`${root}/timerwheel`, 0, `some waiting messages were scheduled with timerPrecisionMs=${filedMs}: ${advice}`);
    }
  }

  /** Prepares the rebuild of a wheel that is missing or outdated, so that a crash during it causes another. @returns whether it is usable */
  private checkWheel(): boolean {
    const { files, root } = this.options;
    const { isWhole } = this.wheel;
    this.marks = files.listSync(root).filter((name) => OUTDATED_WHEEL_MARK.test(name));
    if (isWhole && this.marks.length === 0) return true;
    if (isWhole) files.removeSync(`${root}/timerwheel`);
    files.openSync(`${root}/${REBUILD_MARK}`, 'create').closeSync();
    files.syncFolderSync(root);
    this.marks = [...this.marks, REBUILD_MARK];
    return false;
  }

  private async removeMarks(): Promise<void> {
    const { files, root } = this.options;
    for (const name of this.marks) files.removeSync(`${root}/${name}`);
    await files.syncFolder(root);
    this.marks = [];
  }

  // Makes the names durable before units are written. Otherwise a power failure could remove a folder together with its units.
  private make(): void {
    const { files, root } = this.options;
    files.makeFolderSync(this.log.segments.folder);
    this.wheel.open();
    this.checkpoint.open();
    files.syncFolderSync(root);
    files.syncFolderSync(`${root}/config`);
    this.isOpen = true;
  }

  /** Creates the files unless they exist. */
  create(): void {
    if (!this.isOpen) this.make();
  }

  /** The message is in the timer once `commit` has returned. As Java: TimerMessageStore.doEnqueue. */
  add(entry: TimerEntry): void {
    this.create();
    const { writeTimeMs, physicalOffset, size, topicHash, isDelete } = entry;
    const rolledOutMs = this.rolledOutMs(entry);
    const outMs = rolledOutMs ?? entry.outMs;
    const magic = UnitMagic.DEFAULT | (rolledOutMs === undefined ? 0 : UnitMagic.ROLL) | (isDelete ? UnitMagic.DELETE : 0);
    this.vacate(outMs, writeTimeMs);
    const prevPosition = this.wheel.slotAt(outMs)?.lastPosition ?? -1;
    const unit = { prevPosition, magic, writeTimeMs, delayMs: outMs - writeTimeMs, physicalOffset, size, topicHash };
    this.wheel.chain(outMs, this.log.append(unit), countOf(unit));
  }

  /** Files the messages of a later revolution again if they occupy the slot of `outMs`. They are beyond the window now, so they will roll. */
  private vacate(outMs: number, writeTimeMs: number): void {
    const slot = this.wheel.laterSlotAt(outMs);
    if (slot === undefined) return;
    this.log.commit();
    const entries: TimerEntry[] = [];
    for (let position = slot.lastPosition; position >= slot.firstPosition;) {
      const unit = this.log.read(position);
      if (unit === undefined || unit.prevPosition >= position) break;
      entries.push({ ...unit, outMs: outMsOf(unit), writeTimeMs, isDelete: countOf(unit) < 0 });
      position = unit.prevPosition;
    }
    this.clear(outMs);
    for (const entry of entries.reverse()) this.addAgain(entry);
  }

  /** As `add`, for a message that is older than others in the timer. */
  addAgain(entry: TimerEntry): void {
    this.add(entry);
    this.orderedFrom = this.log.end;
  }

  /**
   * Replaces all units, in one step, so that no flush saves a part. After a crash before the next flush the new chains do not fit their old
   * slots, and the replacement is repeated.
   */
  replaceAll(entries: readonly TimerEntry[]): void {
    this.wheel.clearAll();
    for (const entry of entries) this.addAgain(entry);
  }

  /** The longest time for which the timer needs one record of a message. */
  get rollWindowMs(): number {
    return this.rollSlots * this.options.precisionMs;
  }

  /** @returns when a message beyond the range of the wheel has to be written again; undefined for a message within the range */
  rolledOutMs({ outMs, writeTimeMs }: Pick<TimerEntry, 'outMs' | 'writeTimeMs'>): number | undefined {
    const { precisionMs } = this.options;
    const windowMs = this.rollWindowMs;
    const beyondMs = outMs - writeTimeMs - windowMs;
    if (beyondMs < 0) return undefined;
    // As in Java: a message that is due shortly after the window is written again after half of it, so that the second wait is not too
    // short.
    return (
      writeTimeMs + (beyondMs < Math.floor(this.rollSlots / 3) * precisionMs ? Math.floor(this.rollSlots / 2) * precisionMs : windowMs)
    );
  }

  /** @throws OperationFailed `io`; a later commit writes the units */
  commit(): void {
    this.log.commit();
  }

  /** @returns the first tick in the range that contains messages */
  nextAt(fromMs: number, untilMs: number): number | undefined {
    return this.isOpen ? this.wheel.nextAt(fromMs, untilMs) : undefined;
  }

  /** No tick from `fromMs` until the returned time contains messages. It is Infinity for an empty wheel. */
  firstUsedAt(fromMs: number): number {
    return this.wheel.firstUsedTick(this.wheel.tickOf(fromMs)) * this.options.precisionMs;
  }

  /** Number of waiting messages, less those that are cancelled. */
  get waitingCount(): number {
    return this.wheel.messageCount;
  }

  get usedSlots(): number {
    return this.wheel.usedSlots;
  }

  countAt(timeMs: number): number {
    return this.isOpen ? (this.wheel.slotAt(timeMs)?.count ?? 0) : 0;
  }

  countBetween(fromMs: number, untilMs: number): number {
    return this.wheel.countBetween(fromMs, untilMs);
  }

  /** Position of the newest unit of a tick; -1 when the tick is empty. */
  lastPositionAt(timeMs: number): number {
    return this.wheel.slotAt(timeMs)?.lastPosition ?? -1;
  }

  private firstPositionAt(timeMs: number): number {
    return this.wheel.slotAt(timeMs)?.firstPosition ?? -1;
  }

  /**
   * @param from position to start from, towards older units
   * @returns at most `countMax` units of a tick, newest first, and the position of the next one.
   * @throws OperationFailed `io`
   */
  async chain(timeMs: number, from: number, countMax: number): Promise<UnitChain> {
    const units: UnitChain['units'][number][] = [];
    let position = from;
    while (position >= 0 && units.length < countMax) {
      const found = this.units.read(position);
      const unit = found instanceof Promise ? await found : found;
      // Positions of a chain must decrease, otherwise it is damaged. The mark at the end of a file belongs to no chain.
      if (unit === undefined || this.wheel.tickOf(outMsOf(unit)) !== this.wheel.tickOf(timeMs)) return { units, next: -1 };
      units.push({ position, magic: unit.magic, physicalOffset: unit.physicalOffset });
      position = unit.prevPosition < position ? unit.prevPosition : -1;
    }
    return { units, next: position };
  }

  /**
   * Whether a chain has all that its slot promises. After a crash it may go on to units that are older than the slot.
   * @param units oldest first
   */
  isComplete(timeMs: number, units: UnitChain['units']): boolean {
    const slot = this.wheel.slotAt(timeMs);
    const first = units.findIndex(({ position }) => position === slot?.firstPosition);
    return first >= 0 && units.slice(first).reduce((sum, unit) => sum + countOf(unit), 0) === slot?.count;
  }

  /**
   * @returns the unit; without a promise when it is in memory. Otherwise it is read in the background, together with its neighbours.
   * @throws OperationFailed `io`
   */
  unit(position: number): TimerUnit | undefined | Promise<TimerUnit | undefined> {
    return this.units.read(position);
  }

  /**
   * The units that wait and whose records begin before `physicalEnd`, in portions that may be empty.
   * @param readTimeMs all ticks before this time are delivered
   * @param physicalMin first offset of the commit log
   * @throws OperationFailed `io`
   */
  async *waitingUnits(readTimeMs: number, physicalMin: number, physicalEnd: number): AsyncGenerator<readonly TimerUnit[]> {
    if (!this.isOpen) return;
    let hasFound = false;
    for await (const portion of this.portionsFrom(this.waitingFrom)) {
      const waiting = portion.filter(({ position, unit }) => {
        const outMs = outMsOf(unit);
        return outMs >= readTimeMs && unit.physicalOffset >= physicalMin && this.lastPositionAt(outMs) >= position;
      });
      if (!hasFound) this.waitingFrom = (waiting[0] ?? portion.at(-1))?.position ?? this.waitingFrom;
      hasFound ||= waiting.length > 0;
      yield waiting.map(({ unit }) => unit).filter(({ physicalOffset }) => physicalOffset < physicalEnd);
      if (waiting.some(({ position, unit }) => position >= this.orderedFrom && unit.physicalOffset >= physicalEnd)) return;
    }
  }

  /** Returns a function that reads the committed units that are waiting now, even if they are delivered meanwhile. */
  snapshot(readTimeMs: number): () => AsyncGenerator<readonly TimerUnit[]> {
    const { log, wheel } = this;
    const slots = wheel.slotsSince(readTimeMs);
    const end = log.written;
    const start = [...slots.values()].reduce((first, { firstPosition }) => Math.min(first, firstPosition), end);
    return async function* () {
      // A damaged slot may point into the middle of a unit.
      for await (const portion of log.portions(start - ((start - log.fileOf(start)) % UNIT_SIZE), end))
        yield portion.flatMap(({ position, unit }) =>
          position >= (slots.get(wheel.tickOf(outMsOf(unit)))?.firstPosition ?? end) ? [unit] : [],
        );
    };
  }

  /** Includes the units that `addAgain` writes meanwhile, because their earlier units no longer wait. */
  private async *portionsFrom(position: number): ReturnType<TimerLog['portions']> {
    this.log.commit();
    const { written } = this.log;
    yield* this.log.portions(position, written);
    if (this.orderedFrom > written) yield* this.portionsFrom(written);
  }

  /** Removes all messages of a tick. */
  clear(timeMs: number): void {
    this.wheel.clear(timeMs);
  }

  /**
   * Removes all units of a tick except the given ones, and keeps their order. The remaining units are written again, because a chain cannot
   * drop its oldest units. The results of the removed units must already be durable: after a crash the log may be ahead of the wheel. The
   * units are read synchronously: they were read when the delivery of the tick began, and no other unit may be written between them.
   * @throws OperationFailed `io`
   */
  async keepOnly(timeMs: number, positions: readonly number[]): Promise<void> {
    const before = this.lastPositionAt(timeMs);
    this.clear(timeMs);
    for (let from = 0; from < positions.length; from += KEEP_UNITS) {
      for (const position of positions.slice(from, from + KEEP_UNITS)) this.rechain(timeMs, position, before);
      this.log.commit();
    }
    const first = this.firstPositionAt(timeMs);
    if (first < 0) return;
    // Until the chain is cut here, the new units link to the old ones. A crash in between leaves too many units, never too few.
    await this.log.sync();
    await this.log.endChainAt(first);
  }

  private rechain(timeMs: number, position: number, before: number): void {
    const unit = this.log.read(position);
    if (unit === undefined) return;
    const last = this.lastPositionAt(timeMs);
    this.wheel.chain(timeMs, this.log.append({ ...unit, prevPosition: last < 0 ? before : last }), countOf(unit));
  }

  /**
   * Makes delivered messages durable, then log, wheel and checkpoint. After a crash each of them may lag behind the previous one.
   * @param flushMessages resolves when delivered messages are durable
   * @param commitLogEnd the results of all deliveries in `progress` lie before this physical offset
   * @throws OperationFailed `io`
   */
  async flush(progress: TimerProgress, flushMessages: () => Promise<void>, nowMs: number, commitLogEnd = 0): Promise<void> {
    if (!this.isOpen || (!this.wheel.hasChanges && this.flushed?.queueOffset === progress.queueOffset && this.isRecent(progress))) return;
    this.log.commit();
    const next = this.checkpointOf(progress, nowMs);
    const { usedSlots, checksum: wheelChecksum } = this.wheel;
    this.wheel.takeChanges();
    await flushMessages();
    await this.log.sync();
    await this.wheel.write();
    await this.checkpoint.store(next, { usedSlots, wheelChecksum, commitLogEnd });
    if (this.marks.length > 0) await this.removeMarks();
    this.flushed = progress;
  }

  /**
   * Removes files of the timer log whose messages have expired and can no longer be delivered.
   * @param physicalMin first offset of the commit log
   * @throws OperationFailed `io`; a later call removes the rest
   */
  async removeExpired(physicalMin: number): Promise<void> {
    if (!this.isOpen) return;
    const { log, expired } = this;
    for (let path = await log.takeExpired(physicalMin); path !== undefined; path = await log.takeExpired(physicalMin)) expired.push(path);
    for (const path of [...expired]) {
      await this.options.files.remove(path);
      expired.shift();
    }
  }

  // Without messages only the time changes. Checking a few empty slots after a restart costs less than a sync every second.
  private isRecent({ readTimeMs, partialTick }: TimerProgress): boolean {
    if (partialTick?.physicalEnd !== this.flushed?.partialTick?.physicalEnd) return false;
    const passedMs = readTimeMs - (this.flushed?.readTimeMs ?? 0);
    return passedMs >= 0 && passedMs < this.options.precisionMs * BLANK_SLOTS;
  }

  checkpointOf({ readTimeMs, queueOffset, partialTick }: TimerProgress, nowMs: number): TimerCheckpoint {
    const { dataVersion, logFlushedPosition } = this.checkpoint.values;
    // A start recognises the messages from `queueOffset` on that have a unit by the units after this position. So the position stays until
    // the offset has passed those of the last crash; otherwise another restart would file them twice.
    const isBehindUnits = queueOffset < this.waitingBelow;
    return {
      readTimeMs,
      queueOffset,
      partialTick,
      masterQueueOffset: queueOffset,
      logFlushedPosition: isBehindUnits ? logFlushedPosition : this.log.end,
      dataVersion: nextDataVersion(dataVersion, nowMs),
    };
  }

  close(): void {
    if (!this.isOpen) return;
    this.isOpen = false;
    this.log.close();
    this.wheel.close();
    this.checkpoint.close();
  }
}
