// checkpoint: what is known to be on the disk. docs/formats/checkpoint.md
//
//     0                8                 16               24                   32                40                     48    4096
//     | physicMsgTime  | logicsMsgTime   | indexMsgTime   | masterFlushed      | confirmPhyOffset| logicsPhysicalOffset | zeros |
//
// Big-endian. 4.x writes the first three, 5.3.3 the first five. This broker adds an `EntryCount`.
import { readInt64, SAFE_MAX, writeInt64 } from '../../base/index.js';
import type { FileHandle, FileSystem } from '../../runtime/index.js';
import { readStampedCount, SECTOR_SIZE, withStampedCount, type StampedCount } from './stamped-count.js';

export interface Checkpoint {
  /** Store time of the last durable record, ms. In all fields, 0 means unknown. */
  readonly physicMsgTimestamp: number;
  /** Store time of the last record with a durable queue entry; 0 while queues are rebuilt. */
  readonly logicsMsgTimestamp: number;
  readonly indexMsgTimestamp: number;
  readonly masterFlushedOffset: number;
  readonly confirmPhyOffset: number;
  /** Physical offset of the last record with a durable queue entry. All earlier records have one too. */
  readonly logicsPhysicalOffset: number;
}

/**
 * The sum of the ends of all queues at `logicsPhysicalOffset`, stamped by `countStampOf`. Tells a queue that has lost its end, or all its
 * files, from one that never had those messages.
 */
export type EntryCount = StampedCount;

/** Changes when a count becomes outdated: a topic is deleted, or the checkpoint is moved by a cut or by a broker that does not count. */
export const countStampOf = (logicsPhysicalOffset: number, deletionEnds: ReadonlyMap<string, number>): number =>
  [...deletionEnds.values()].reduce((sum, end) => (sum + end) % 2 ** 52, logicsPhysicalOffset);

export const CHECKPOINT_SIZE = 4096;
const NAMES = [
  'physicMsgTimestamp',
  'logicsMsgTimestamp',
  'indexMsgTimestamp',
  'masterFlushedOffset',
  'confirmPhyOffset',
  'logicsPhysicalOffset',
] as const satisfies readonly (keyof Checkpoint)[];

const UNKNOWN: Checkpoint = {
  physicMsgTimestamp: 0,
  logicsMsgTimestamp: 0,
  indexMsgTimestamp: 0,
  masterFlushedOffset: 0,
  confirmPhyOffset: 0,
  logicsPhysicalOffset: 0,
};

/** Whether an earlier start began to rebuild the queues and did not finish. */
export const isQueueRebuildUnfinished = ({ physicMsgTimestamp, logicsMsgTimestamp }: Checkpoint): boolean =>
  physicMsgTimestamp > 0 && logicsMsgTimestamp === 0;

/**
 * Whether only the times tell up to where the log is durable. This is so after Java's broker, and after a crash that lost records before
 * the noted offset.
 */
export const isOffsetUnknown = ({ physicMsgTimestamp, logicsPhysicalOffset }: Checkpoint): boolean =>
  physicMsgTimestamp > 0 && logicsPhysicalOffset === 0;

/** Missing and impossible values count as unknown. */
export function decodeCheckpoint(bytes: Buffer): Checkpoint {
  const values = NAMES.map((name, i) => {
    const value = bytes.length < i * 8 + 8 ? 0 : readInt64(bytes, i * 8);
    return [name, value > 0 && value <= SAFE_MAX ? value : 0] as const;
  });
  return Object.fromEntries(values) as unknown as Checkpoint;
}

/**
 * Tells recovery where to start. Invariant: the file never claims more than the disk has. It may claim less. As Java: StoreCheckpoint,
 * which maps the whole page.
 */
export class CheckpointFile {
  /** As `load` found it. */
  entries: EntryCount = { stamp: 0, count: 0 };
  private current = UNKNOWN;
  private handle: FileHandle | undefined;

  constructor(
    private readonly files: FileSystem,
    private readonly path: string,
  ) {}

  get values(): Checkpoint {
    return this.current;
  }

  /** Creates the file if it is missing. The caller has to sync the folder afterwards. */
  load(): void {
    const handle = this.files.openSync(this.path, 'create');
    this.handle = handle;
    const bytes = Buffer.alloc(SECTOR_SIZE);
    handle.readSync(bytes, 0, bytes.length, 0);
    this.current = decodeCheckpoint(bytes);
    this.entries = readStampedCount(bytes);
    if (handle.sizeSync() < CHECKPOINT_SIZE) handle.truncateSync(CHECKPOINT_SIZE);
  }

  /** @throws OperationFailed `io` */
  async store(changes: Partial<Checkpoint>): Promise<void> {
    await this.write(changes)();
  }

  /**
   * Writes values that are already true for the disk. If the write fails, for example because the disk is full, the old values stay valid.
   * @returns a function that makes the file durable. If it fails, the content on the disk is unknown
   * @throws OperationFailed `io`; the returned function too
   */
  write(changes: Partial<Checkpoint>, entries?: EntryCount): () => Promise<void> {
    const next = { ...this.current, ...changes };
    const bytes = Buffer.alloc(NAMES.length * 8);
    NAMES.forEach((name, i) => writeInt64(bytes, next[name], i * 8));
    this.handle?.writeSync(entries === undefined ? bytes : withStampedCount(bytes, entries), 0);
    return async () => {
      await this.handle?.datasync();
      this.current = next;
    };
  }

  close(): void {
    this.handle?.closeSync();
    this.handle = undefined;
  }
}
