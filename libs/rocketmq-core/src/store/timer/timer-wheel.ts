import { Corruption } from '../../base/index.js';
import { forEachInSlices, type FileHandle, type FileSystem, type TurnClock } from '../../runtime/index.js';
import { isEmptySlot, readSlot, SLOT_SIZE, writeSlot, type Slot } from './wheel-layout.js';

/** Slots of half a revolution: a week of seconds. As Java: TimerMessageStore.TIMER_WHEEL_TTL_DAY. */
export const WHEEL_SLOTS = 7 * 24 * 3600;

export interface TimerWheelOptions {
  readonly files: FileSystem;
  readonly clock: TurnClock;
  readonly path: string;
  readonly precisionMs: number;
  /** Slots of half a revolution. The file has twice as many. */
  readonly slotsTotal: number;
}

const READ_SLOTS = 8192;
const NO_SLOT: Slot = { tick: 0, firstPosition: 0, lastPosition: 0, count: 0 };
/** Stands for a used slot that is empty in the file. No chain fits it, so its tick causes a rebuild. */
const ERASED_SLOT: Slot = { tick: -1, firstPosition: -1, lastPosition: -1, count: 0 };

/** Every change of a slot changes its last unit. The constants are those of MurmurHash3's finalizer. */
function hashOf({ tick, lastPosition }: Slot): number {
  const mixed = Math.imul(tick ^ Math.imul(lastPosition, 0x85ebca6b), 0xc2b2ae35);
  return Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
}

/**
 * Contains, for each tick, the chain of its messages in the timer log. Changes stay in memory until `takeChanges`: if they were written
 * before the log is durable, they could point to missing units after a power failure. As Java: TimerWheel.
 */
export class TimerWheel {
  readonly precisionMs: number;
  private readonly slotCount: number;
  private handle: FileHandle | undefined;
  private changed = new Map<number, Slot>();
  /** Taken by `takeChanges`, and not in the file yet. */
  private writing = new Map<number, Slot>();
  private waiting = 0;
  private hashes = 0;
  /** The slots that are not empty, by index. */
  private readonly used = new Map<number, { readonly count: number; readonly hash: number }>();
  /** The whole file, only while `whileInMemory` runs. */
  private image: Buffer | undefined;

  constructor(private readonly options: TimerWheelOptions) {
    this.precisionMs = options.precisionMs;
    this.slotCount = options.slotsTotal * 2;
  }

  get exists(): boolean {
    return this.options.files.existsSync(this.options.path);
  }

  /** A file that is too short was being created when the process stopped. Its content is invalid. */
  get isWhole(): boolean {
    return this.options.files.statSync(this.options.path)?.size === this.size;
  }

  private get size(): number {
    return this.slotCount * SLOT_SIZE;
  }

  /** Creates the file or completes it. @throws Corruption when it is too long */
  open(): void {
    const { files, path } = this.options;
    this.handle = files.openSync(path, 'create');
    const size = this.handle.sizeSync();
    if (size > this.size) throw new Corruption(path, size, `the timer wheel is ${size} bytes long instead of ${this.size}`);
    if (size === this.size) return;
    this.handle.truncateSync(0);
    this.handle.truncateSync(this.size);
    this.handle.datasyncSync();
  }

  tickOf(timeMs: number): number {
    return Math.floor(timeMs / this.precisionMs);
  }

  /** @returns undefined when the tick is empty */
  slotAt(timeMs: number): Slot | undefined {
    const tick = this.tickOf(timeMs);
    const slot = this.slotOf(tick % this.slotCount);
    return this.isSlotOf(slot, tick) ? slot : undefined;
  }

  /** Returns the slot of a time if it belongs to a later revolution, as it can after the clock was set back by many days. */
  laterSlotAt(timeMs: number): Slot | undefined {
    const tick = this.tickOf(timeMs);
    const slot = this.used.has(tick % this.slotCount) ? this.slotOf(tick % this.slotCount) : NO_SLOT;
    return slot.tick > tick && !this.isSlotOf(slot, tick) ? slot : undefined;
  }

  /** A slot that names a tick of another index is damaged. It counts for each of its ticks, so that its chain gets checked. */
  private isSlotOf(slot: Slot, tick: number): boolean {
    return slot.tick === tick || (slot.tick !== 0 && slot.tick % this.slotCount !== tick % this.slotCount);
  }

  /** Makes the unit at `position` the last one of its tick. @param step change of the number of messages */
  chain(timeMs: number, position: number, step: 1 | -1): void {
    const tick = this.tickOf(timeMs);
    const before = this.slotOf(tick % this.slotCount);
    const slot = this.isSlotOf(before, tick) ? before : undefined;
    const count = (slot?.count ?? 0) + step;
    this.put({ tick, firstPosition: slot?.firstPosition ?? position, lastPosition: position, count });
  }

  /** Empties a tick. */
  clear(timeMs: number): void {
    const index = this.tickOf(timeMs) % this.slotCount;
    this.subtract(index);
    this.changed.set(index, NO_SLOT);
    this.used.delete(index);
  }

  clearAll(): void {
    for (const { index } of [...this.filledSlots()]) this.changed.set(index, NO_SLOT);
    this.used.clear();
    this.waiting = this.hashes = 0;
  }

  private put(slot: Slot): void {
    this.changed.set(slot.tick % this.slotCount, slot);
    this.use(slot.tick % this.slotCount, slot, slot.count);
  }

  private use(index: number, slot: Slot, count: number): void {
    const hash = hashOf(slot);
    this.subtract(index);
    this.used.set(index, { count, hash });
    this.waiting += count;
    this.hashes ^= hash;
  }

  private subtract(index: number): void {
    const before = this.used.get(index);
    this.waiting -= before?.count ?? 0;
    this.hashes ^= before?.hash ?? 0;
  }

  /** Identifies the content of the wheel, and is never 0. */
  get checksum(): number {
    return (this.hashes >>> 0) + 1;
  }

  /** Counts the messages in a range of ticks without reading the file. The range must lie within half a revolution from now. */
  countBetween(fromMs: number, untilMs: number): number {
    const first = this.tickOf(fromMs) % this.slotCount;
    const end = first + this.tickOf(untilMs) - this.tickOf(fromMs);
    let count = 0;
    for (let index = first; index < end && this.used.size > 0; index += 1) count += this.used.get(index % this.slotCount)?.count ?? 0;
    return count;
  }

  get usedSlots(): number {
    return this.used.size;
  }

  /** Waiting messages in all ticks, less those that are cancelled. As Java: TimerWheel.getAllNum. */
  get messageCount(): number {
    return this.waiting;
  }

  /**
   * Reads the file once, counts its messages, and keeps it in memory while `work` runs. Recovery looks up the slots of many units, and a read
   * for each of them would take seconds.
   * @param readTimeMs earlier ticks do not count, because Apache leaves the slots that it has delivered in the file
   */
  whileInMemory<T>(readTimeMs: number, work: () => T): T {
    const image = Buffer.allocUnsafeSlow(this.size);
    this.image = image.subarray(0, this.handle?.readSync(image, 0, image.length, 0));
    try {
      for (const slot of this.filledSlots()) this.use(slot.index, slot, slot.tick < this.tickOf(readTimeMs) ? 0 : slot.count);
      return work();
    } finally {
      this.image = undefined;
    }
  }

  /** @returns time of the first tick with messages between `fromMs` and `untilMs` */
  nextAt(fromMs: number, untilMs: number): number | undefined {
    if (this.used.size === 0) return undefined;
    const from = this.tickOf(fromMs);
    const until = this.tickOf(untilMs);
    const turnEnd = Math.min(until, from + this.slotCount);
    // Only a gap of more than a revolution needs a search of the whole file.
    const tick = this.firstTick(from, turnEnd) ?? (turnEnd < until ? this.oldestTick(turnEnd, until) : undefined);
    return tick === undefined ? undefined : tick * this.precisionMs;
  }

  /** Finds the first tick since `from` whose slot is in use, without reading the file. @returns Infinity for an empty wheel */
  firstUsedTick(from: number): number {
    const { slotCount } = this;
    let distance = Infinity;
    for (const index of this.used.keys()) distance = Math.min(distance, (index - (from % slotCount) + slotCount) % slotCount);
    return from + distance;
  }

  /** Within one revolution each tick has its own slot. Only the slots that are in use are read. */
  private firstTick(from: number, until: number): number | undefined {
    for (let tick = from; tick < until; tick += 1) {
      const index = tick % this.slotCount;
      if (this.used.has(index) && this.isSlotOf(this.slotOf(index), tick)) return tick;
    }
    return undefined;
  }

  private oldestTick(from: number, until: number): number | undefined {
    let oldest = until;
    for (const { tick } of this.slots()) if (tick >= from && tick < oldest) oldest = tick;
    return oldest < until ? oldest : undefined;
  }

  /** The used slots from a time on, by tick. */
  slotsSince(timeMs: number): ReadonlyMap<number, Slot> {
    // A few slots are quicker to read one by one than with the whole file.
    const slots = this.used.size < READ_SLOTS ? [...this.used.keys()].map((index) => this.slotOf(index)) : [...this.slots()];
    return new Map(slots.filter(({ tick }) => tick >= this.tickOf(timeMs)).map((slot) => [slot.tick, slot]));
  }

  /** All slots with messages. */
  *slots(): Generator<Slot & { readonly index: number }> {
    for (const slot of this.filledSlots()) if (slot.tick > 0) yield slot;
  }

  /** Includes the slots whose tick is negative. They are damaged, and have to count as used so that their chains get checked. */
  private *filledSlots(): Generator<Slot & { readonly index: number }> {
    const zeros = Buffer.alloc(Math.min(READ_SLOTS, this.slotCount) * SLOT_SIZE);
    for (let start = 0; start < this.slotCount; start += READ_SLOTS) {
      const count = Math.min(READ_SLOTS, this.slotCount - start);
      const bytes = this.bytesOf(start, count);
      if (!this.hasChanges && bytes.equals(zeros.subarray(0, bytes.length))) continue;
      for (let i = 0; i < count; i++) {
        const known = this.hasChanges ? this.known(start + i) : undefined;
        // Of more than a million slots nearly all are empty. For these, only the tick is read.
        if (known === undefined && isEmptySlot(bytes, i * SLOT_SIZE)) continue;
        const slot = known ?? readSlot(bytes, i * SLOT_SIZE);
        if (slot.tick !== 0) yield { ...slot, index: start + i };
      }
    }
  }

  private bytesOf(index: number, count: number): Buffer {
    const { image } = this;
    if (image !== undefined) return image.subarray(index * SLOT_SIZE, (index + count) * SLOT_SIZE);
    const bytes = Buffer.alloc(count * SLOT_SIZE);
    this.handle?.readSync(bytes, 0, bytes.length, index * SLOT_SIZE);
    return bytes;
  }

  private slotOf(index: number): Slot {
    const known = this.known(index);
    if (known !== undefined) return known;
    const slot = readSlot(this.bytesOf(index, 1), 0);
    return slot.tick === 0 && this.used.has(index) ? ERASED_SLOT : slot;
  }

  private known(index: number): Slot | undefined {
    return this.changed.get(index) ?? this.writing.get(index);
  }

  get hasChanges(): boolean {
    return this.changed.size > 0 || this.writing.size > 0;
  }

  /** Selects the current changes for the next `write`. */
  takeChanges(): void {
    for (const [index, slot] of this.changed) this.writing.set(index, slot);
    this.changed = new Map();
  }

  /** Makes the selected changes durable. @throws OperationFailed; a later call writes them */
  async write(): Promise<void> {
    const { handle } = this;
    if (handle === undefined || this.writing.size === 0) return;
    const bytes = Buffer.alloc(SLOT_SIZE);
    await forEachInSlices(this.options.clock, this.writing, ([index, slot]) => {
      writeSlot(bytes, 0, slot);
      handle.writeSync(bytes, index * SLOT_SIZE);
    });
    await handle.datasync();
    this.writing = new Map();
  }

  close(): void {
    this.handle?.closeSync();
    this.handle = undefined;
  }
}
