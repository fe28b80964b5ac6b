// config/timercheck: how far the timer has come. docs/formats/timer.md
//
//     0              8                16                24                 32             40          48        56    4096
//     | readTime     | logFlushed     | queueOffset     | masterQueueOffset| stateVersion | timestamp | counter | zeros |
//
// Big-endian. As Java: TimerCheckpoint. 4.x and the first 5.0 write four fields. This broker adds `FileState`, stamped with the counter,
// and `partialTick`.
import { crc32, readInt64, SAFE_MAX, writeInt64 } from '../../base/index.js';
import { initialDataVersion, type DataVersion } from '../../protocol/index.js';
import type { FileHandle, FileSystem } from '../../runtime/index.js';
import { readStampedCount, SECTOR_SIZE, withStampedCount } from '../checkpoint/stamped-count.js';

/**
 * The progress within a tick: the messages whose TIMER_OUT_MS is `timeMs`, and whose records begin before `physicalEnd`, are delivered. It refers
 * only to the commit log, so it holds for every replica, however that has built its wheel.
 */
export interface PartialTick {
  readonly timeMs: number;
  readonly physicalEnd: number;
}

export interface TimerCheckpoint {
  /** All ticks before this time are delivered, ms; 0 when unknown. */
  readonly readTimeMs: number;
  /** Position up to which the timer log is durable. */
  readonly logFlushedPosition: number;
  /** Messages below this offset of the timer's queue are in the timer log, or were overdue and are delivered. */
  readonly queueOffset: number;
  readonly masterQueueOffset: number;
  readonly dataVersion: DataVersion;
  readonly partialTick?: PartialTick | undefined;
}

/** The state of the other files when a checkpoint was saved. In a copy of a running store, each file is from another moment. */
export interface FileState {
  readonly usedSlots: number;
  /** A checkpoint that does not record them has 0 here and in `commitLogEnd`. */
  readonly wheelChecksum: number;
  readonly commitLogEnd: number;
}

const FILE_SIZE = 4096;
const FIELDS_SIZE = 56;
const WHEEL_CHECKSUM_AT = 456;
const COMMIT_LOG_END_AT = 464;
const PARTIAL_TICK_AT = 472;
/** The checksum covers all bytes before it, so it also fails after another broker has rewritten the fields. */
const CHECKSUM_AT = 488;
const EXTENDED_SIZE = 496;

/** Encodes the bytes that slaves request too. */
export function encodeTimerCheckpoint(checkpoint: TimerCheckpoint): Buffer {
  return encodeInto(Buffer.alloc(FIELDS_SIZE), checkpoint);
}

function encodeInto(bytes: Buffer, checkpoint: TimerCheckpoint): Buffer {
  const { readTimeMs, logFlushedPosition, queueOffset, masterQueueOffset, dataVersion } = checkpoint;
  const { stateVersion, timestamp, counter } = dataVersion;
  [readTimeMs, logFlushedPosition, queueOffset, masterQueueOffset, stateVersion, timestamp, counter].forEach((value, i) =>
    writeInt64(bytes, value, i * 8),
  );
  return checkpoint.partialTick === undefined ? bytes : withPartialTick(bytes, checkpoint.partialTick);
}

function withPartialTick(fields: Buffer, { timeMs, physicalEnd }: PartialTick): Buffer {
  const bytes = Buffer.concat([fields], EXTENDED_SIZE);
  writeInt64(bytes, timeMs, PARTIAL_TICK_AT);
  writeInt64(bytes, physicalEnd, PARTIAL_TICK_AT + 8);
  writeInt64(bytes, crc32(bytes.subarray(0, CHECKSUM_AT)), CHECKSUM_AT);
  return bytes;
}

function partialTickOf(bytes: Buffer): Pick<TimerCheckpoint, 'partialTick'> {
  if (bytes.length < EXTENDED_SIZE || readInt64(bytes, CHECKSUM_AT) !== crc32(bytes.subarray(0, CHECKSUM_AT))) return {};
  return { partialTick: { timeMs: readInt64(bytes, PARTIAL_TICK_AT), physicalEnd: readInt64(bytes, PARTIAL_TICK_AT + 8) } };
}

/** Impossible values count as 0. */
export function decodeTimerCheckpoint(bytes: Buffer): TimerCheckpoint {
  const at = (index: number) => {
    const value = bytes.length < index * 8 + 8 ? 0 : readInt64(bytes, index * 8);
    return value >= 0 && value <= SAFE_MAX ? value : 0;
  };
  return {
    readTimeMs: at(0),
    logFlushedPosition: at(1),
    queueOffset: at(2),
    masterQueueOffset: at(3),
    dataVersion: { stateVersion: at(4), timestamp: at(5), counter: at(6) },
    ...partialTickOf(bytes),
  };
}

export class TimerCheckpointFile {
  /** As `open` found it. All values are 0 if the file does not have them. */
  fileState: FileState = { usedSlots: 0, wheelChecksum: 0, commitLogEnd: 0 };
  private current: TimerCheckpoint = {
    readTimeMs: 0,
    logFlushedPosition: 0,
    queueOffset: 0,
    masterQueueOffset: 0,
    dataVersion: initialDataVersion,
  };
  private handle: FileHandle | undefined;

  constructor(
    private readonly files: FileSystem,
    private readonly path: string,
  ) {}

  get values(): TimerCheckpoint {
    return this.current;
  }

  get exists(): boolean {
    return this.files.existsSync(this.path);
  }

  open(): void {
    this.files.makeFolderSync(this.files.folderOf(this.path));
    this.handle = this.files.openSync(this.path, 'create');
    const bytes = Buffer.alloc(SECTOR_SIZE);
    const read = this.handle.readSync(bytes, 0, SECTOR_SIZE, 0);
    this.current = decodeTimerCheckpoint(bytes.subarray(0, read));
    const { stamp, count } = readStampedCount(bytes);
    if (stamp > 0 && stamp === this.current.dataVersion.counter)
      this.fileState = {
        usedSlots: count,
        wheelChecksum: readInt64(bytes, WHEEL_CHECKSUM_AT),
        commitLogEnd: readInt64(bytes, COMMIT_LOG_END_AT),
      };
    if (this.handle.sizeSync() < FILE_SIZE) this.handle.truncateSync(FILE_SIZE);
  }

  /** @throws OperationFailed `io` */
  async store(next: TimerCheckpoint, { usedSlots, wheelChecksum, commitLogEnd }: FileState): Promise<void> {
    const bytes = Buffer.alloc(PARTIAL_TICK_AT);
    writeInt64(bytes, wheelChecksum, WHEEL_CHECKSUM_AT);
    writeInt64(bytes, commitLogEnd, COMMIT_LOG_END_AT);
    this.handle?.writeSync(withStampedCount(encodeInto(bytes, next), { stamp: next.dataVersion.counter, count: usedSlots }), 0);
    await this.handle?.datasync();
    this.current = next;
  }

  close(): void {
    this.handle?.closeSync();
    this.handle = undefined;
  }
}
