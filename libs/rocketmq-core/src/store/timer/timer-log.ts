import { LogTail } from '../commit-log/log-tail.js';
import type { Segment, SegmentList } from '../segments/segment-list.js';
import { blankUnit, isBlankUnit, readUnit, UNIT_BLANK_SIZE_MIN, UNIT_SIZE, writeUnit, type TimerUnit } from './log-layout.js';

const READ_UNITS = 1024;
const REWRITE_PORTION = 1024 * 1024;

/** Waiting messages in the order of their arrival. The slots of the wheel point to its units. As Java: TimerLog. */
export class TimerLog {
  /** Position of the next unit. */
  end = 0;
  /** Units below this position existed when the log was opened. They may not be in the page cache. */
  openEnd = 0;
  private gathered: Buffer[] = [];
  private gatheredStart = 0;
  /** Covers messages that wait only a few seconds. */
  private readonly tail = new LogTail();
  private syncedEnd = 0;
  /** Whether a sync may have failed since `syncedEnd` was set. */
  private isSyncUnsure = false;
  /** Highest physical offset in the file that was scanned last. */
  private newest: { readonly segment: Segment; readonly physicalOffset: number } | undefined;

  constructor(readonly segments: SegmentList) {}

  /** Appends a unit; `commit` writes it. @returns its position */
  append(unit: TimerUnit): number {
    const { segmentSize } = this.segments;
    const left = segmentSize - (this.end % segmentSize);
    if (UNIT_SIZE + UNIT_BLANK_SIZE_MIN > left) this.closeFile(left);
    const bytes = Buffer.allocUnsafe(UNIT_SIZE);
    writeUnit(bytes, 0, unit);
    const position = this.end;
    this.gather(bytes);
    return position;
  }

  private closeFile(left: number): void {
    this.gather(Buffer.concat([blankUnit(left)], left));
  }

  private gather(bytes: Buffer): void {
    if (this.gathered.length === 0) this.gatheredStart = this.end;
    this.gathered.push(bytes);
    this.end += bytes.length;
  }

  /** Writes all appended units with one call. @throws OperationFailed; a later commit writes them */
  commit(): void {
    if (this.gathered.length === 0) return;
    const bytes = Buffer.concat(this.gathered);
    if (this.segments.last === undefined) this.segments.create(this.gatheredStart);
    while (this.segments.capacityEnd < this.gatheredStart + bytes.length) this.segments.create();
    this.segments.writeSync(bytes, this.gatheredStart);
    this.tail.append(bytes, this.gatheredStart);
    this.gathered = [];
  }

  /** Position after the last committed byte. */
  get written(): number {
    return this.gathered.length === 0 ? this.end : this.gatheredStart;
  }

  /** Whether a committed unit can exist at the position. Its file may have expired. */
  hasRoomFor(position: number): boolean {
    return position >= (this.segments.first?.baseOffset ?? Infinity) && position + UNIT_SIZE <= this.written;
  }

  /** @returns the unit if it is one of the newest, which are in memory */
  recentUnit(position: number): TimerUnit | undefined {
    const bytes = this.tail.read(position, position + UNIT_SIZE, Buffer.allocUnsafe(UNIT_SIZE));
    return bytes && readUnit(bytes, 0);
  }

  /** @returns a committed unit; undefined when there is none at the position */
  read(position: number): TimerUnit | undefined {
    const bytes = Buffer.alloc(UNIT_SIZE);
    if (position < 0 || position >= this.end || this.segments.readSync(bytes, UNIT_SIZE, position) < UNIT_SIZE) return undefined;
    return readUnit(bytes, 0);
  }

  /** As `read`, in the background. */
  async readLater(position: number): Promise<TimerUnit | undefined> {
    const bytes = Buffer.alloc(UNIT_SIZE);
    return (await this.segments.read(bytes, UNIT_SIZE, position)) < UNIT_SIZE ? undefined : readUnit(bytes, 0);
  }

  /** Makes a unit the oldest one of its chain, durably. */
  async endChainAt(position: number): Promise<void> {
    const unit = this.read(position);
    const segment = this.segments.find(position);
    if (unit === undefined || segment === undefined) return;
    const bytes = Buffer.allocUnsafe(UNIT_SIZE);
    writeUnit(bytes, 0, { ...unit, prevPosition: -1 });
    this.segments.writeSync(bytes, position);
    this.tail.clear();
    await this.segments.handleOf(segment).datasync();
  }

  /** Resolves when everything committed before the call is durable. */
  async sync(): Promise<void> {
    const { end } = this;
    if (this.isSyncUnsure) this.rewrite(this.syncedEnd, this.written);
    this.isSyncUnsure = true;
    for (const segment of this.segments.segments) {
      const segmentEnd = segment.baseOffset + this.segments.segmentSize;
      if (segmentEnd > this.syncedEnd && segment.baseOffset < end) await this.segments.handleOf(segment).datasync();
    }
    if (this.segments.needsFolderSync) await this.segments.syncFolder();
    this.syncedEnd = end;
    this.isSyncUnsure = false;
  }

  // After a failed sync the kernel marks the pages as clean, so no later sync writes them. Writing the bytes again makes them dirty.
  private rewrite(from: number, to: number): void {
    for (let at = Math.max(from, this.segments.first?.baseOffset ?? 0); at < to;) {
      const bytes = Buffer.allocUnsafe(Math.min(REWRITE_PORTION, to - at));
      const read = this.segments.readSync(bytes, bytes.length, at);
      if (read === 0) return;
      this.segments.writeSync(bytes.subarray(0, read), at);
      at += read;
    }
  }

  /**
   * Takes the first file out of the log when all its messages have expired. The caller has to remove the file.
   * @param physicalMin first offset of the commit log
   */
  async takeExpired(physicalMin: number): Promise<string | undefined> {
    const { first, segmentSize } = this.segments;
    if (first === undefined || this.syncedEnd < first.baseOffset + segmentSize) return undefined;
    const unitsPerFile = Math.floor((segmentSize - UNIT_BLANK_SIZE_MIN) / UNIT_SIZE);
    const last = this.read(first.baseOffset + (unitsPerFile - 1) * UNIT_SIZE);
    if (last === undefined || last.physicalOffset >= physicalMin) return undefined;
    return (await this.newestIn(first)) < physicalMin ? this.segments.takeFirst()?.path : undefined;
  }

  // A clean shutdown writes units again, after those of newer messages. So the last unit does not always belong to the newest message.
  private async newestIn(segment: Segment): Promise<number> {
    if (this.newest?.segment === segment) return this.newest.physicalOffset;
    let physicalOffset = -1;
    for await (const portion of this.portions(segment.baseOffset, segment.baseOffset + this.segments.segmentSize))
      for (const { unit } of portion) physicalOffset = Math.max(physicalOffset, unit.physicalOffset);
    this.newest = { segment, physicalOffset };
    return physicalOffset;
  }

  /** Reads the units between two positions in the background, without those of expired files. @throws OperationFailed `io` */
  async *portions(from: number, to: number): AsyncGenerator<{ readonly position: number; readonly unit: TimerUnit }[]> {
    const { segments } = this;
    const bytes = Buffer.alloc(UNIT_SIZE * READ_UNITS);
    for (let at = Math.max(from, segments.first?.baseOffset ?? to); at < to;) {
      const size = Math.min(bytes.length, to - at, segments.segmentSize - (at % segments.segmentSize));
      const read = await segments.read(bytes, size, at);
      const portion = [];
      for (let i = 0; i + UNIT_SIZE <= read; i += UNIT_SIZE) {
        const unit = readUnit(bytes, i);
        if (unit !== undefined) portion.push({ position: at + i, unit });
      }
      yield portion;
      at = Math.max(at + size, segments.first?.baseOffset ?? to);
    }
  }

  /**
   * @param position up to which units are durable
   * @returns the last unit before it; `none` at the start of a file, which follows a mark instead of a unit; undefined when the unit is damaged
   */
  unitBefore(position: number): TimerUnit | 'none' | undefined {
    const { first, capacityEnd, segmentSize } = this.segments;
    if (position < (first?.baseOffset ?? 0) || position > capacityEnd) return undefined;
    if (position % segmentSize === 0) return 'none';
    const bytes = Buffer.alloc(UNIT_SIZE);
    this.segments.readSync(bytes, UNIT_SIZE, position - UNIT_SIZE);
    return readUnit(bytes, 0);
  }

  /** @param position up to which units are durable @returns start of the file from which on units have to be verified */
  fileBefore(position: number): number {
    return this.fileOf(Math.min(position, this.segments.capacityEnd) - this.segments.segmentSize);
  }

  /** @returns start of the file with the position, or of the first file when the other has expired */
  fileOf(position: number): number {
    return Math.max(this.segments.first?.baseOffset ?? 0, position - (position % this.segments.segmentSize));
  }

  /**
   * Visits the units from a position on.
   * @param visit returns false when the log has to end before the unit
   * @returns position after the last valid unit
   */
  scan(from: number, visit: (unit: TimerUnit, position: number) => boolean): number {
    const { segmentSize } = this.segments;
    let at = from;
    while (at < this.segments.capacityEnd) {
      const fileEnd = at - (at % segmentSize) + segmentSize;
      const stop = this.scanFile(at, fileEnd, visit);
      if (stop < fileEnd) return stop;
      at = fileEnd;
    }
    return at;
  }

  /** @returns the end of the file when the file is full */
  private scanFile(from: number, fileEnd: number, visit: (unit: TimerUnit, position: number) => boolean): number {
    const bytes = Buffer.alloc(UNIT_SIZE * READ_UNITS);
    for (let at = from; at < fileEnd;) {
      const read = this.segments.readSync(bytes, Math.min(bytes.length, fileEnd - at), at);
      let used = 0;
      for (; read - used >= UNIT_SIZE; used += UNIT_SIZE) {
        const unit = readUnit(bytes, used);
        if (unit === undefined) return isBlankUnit(bytes, used) ? fileEnd : at + used;
        if (!visit(unit, at + used)) return at + used;
      }
      // The rest of the file is too short for a unit, or its end is unreadable.
      if (used === 0) return isBlankUnit(bytes.subarray(0, read), 0) ? fileEnd : at;
      at += used;
    }
    return fileEnd;
  }

  /**
   * Sets the end of the log and durably erases what follows. Otherwise new units would reach the remains of a crash, which would then be
   * valid again.
   * @param syncedEnd position up to which units are durable
   */
  startAt(end: number, syncedEnd = 0): void {
    if (this.segments.eraseBehind(end)) this.segments.syncSync();
    this.end = end;
    this.openEnd = end;
    this.syncedEnd = Math.min(syncedEnd, end);
    // The previous process may have been killed after a failed sync.
    this.isSyncUnsure = true;
  }

  close(): void {
    this.segments.close();
  }
}
