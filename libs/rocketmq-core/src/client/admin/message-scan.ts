import { MIB } from '../../base/index.js';
import type { MessageExt } from '../../protocol/index.js';
import { ranged } from '../config/ranges.js';
import { isCallRefused } from '../errors.js';
import { queueKey } from '../message-queues.js';
import type { ReceivedMessage } from '../message-types.js';
import { storedMessage } from '../received-message.js';
import type { AdminCallLimits } from './admin-call.js';
import { type BrokerFailure, brokerFailure, type ClusterResult, mapConcurrently } from './cluster-result.js';
import { noticesOf } from './notices.js';
import { sumOf } from './rows.js';
import { parseCursor, printCursor } from './scan-cursor.js';
import { type QueueRange, READ_MAX, type StoreReader } from './store-reader.js';

export interface ScanOptions extends AdminCallLimits {
  /** Most items in the page, 1 to 1024; default 32. A page also ends after 32 MiB of bodies. */
  readonly limit?: number | undefined;
  /** Most messages that the call examines, 1 to 1,000,000; default 10,000. It also stops after 256 MiB of bodies. */
  readonly scanMax?: number | undefined;
  /** `cursor` of the previous page, with the same other options. */
  readonly cursor?: string | undefined;
}

/** Messages by store time, newest first. */
export interface MessagePage<T> extends ClusterResult<T> {
  /** Continues with older messages; safe in a URL. Undefined when the brokers that answered have no more. */
  readonly cursor: string | undefined;
  /** Messages that were examined. */
  readonly scanned: number;
  /** With `scan-limit`, the page may be empty although older messages match. */
  readonly ended: 'all' | 'limit' | 'scan-limit';
}

export interface ScanRange<T> extends QueueRange {
  /** Offsets that need not be read. */
  readonly skipped?: Pick<ReadonlySet<number>, 'has'>;
  /** The item for a message; undefined leaves it out. */
  readonly select: (message: ReceivedMessage) => T | undefined | Promise<T | undefined>;
}

const PAGE_BYTES_MAX = 32 * MIB;
const SCAN_BYTES_MAX = 256 * MIB;
const CHUNK_BYTES = MIB;
/** Most bytes that the readers of a scan hold together. Each queue of a wide topic could otherwise hold a message of the largest size. */
const HELD_BYTES_MAX = 32 * MIB;

/** @throws InvalidInput */
export const pageLimit = (limit: number | undefined): number => ranged('limit', limit, READ_MAX, [1, 1024]);
/** @throws InvalidInput */
export const scanLimit = (scanMax: number | undefined): number => ranged('scanMax', scanMax, 10_000, [1, 1_000_000]);

type Stored = Pick<MessageExt, 'storeTimestamp' | 'physicalOffset'>;
export const newestFirst = (a: Stored, b: Stored): number => b.storeTimestamp - a.storeTimestamp || b.physicalOffset - a.physicalOffset;

/** Reads a queue backwards in chunks. They start small, because most queues of a wide topic add little to a page. */
class BackwardReader<T> {
  private chunk: MessageExt[] = [];
  private chunkLength = 1;
  private released: Stored | undefined;
  /** The size of the last read, whose buffer the messages of the chunk share. */
  heldBytes = 0;

  constructor(
    readonly range: ScanRange<T>,
    private unreadEnd: number,
  ) {}

  get head(): MessageExt | undefined {
    return this.chunk.at(-1);
  }

  /** The place of the next message in the order of the scan, also after `release`. */
  get next(): Stored | undefined {
    return this.head ?? this.released;
  }

  get isReleased(): boolean {
    return this.released !== undefined;
  }

  /** Every message from this offset on was examined. */
  get position(): number {
    return this.head === undefined ? this.unreadEnd : this.head.queueOffset + 1;
  }

  advance(): void {
    this.chunk.pop();
  }

  /** Frees the chunk. The next `fill` reads its head again. */
  release(): void {
    const { head } = this;
    if (head === undefined) return;
    this.released = { storeTimestamp: head.storeTimestamp, physicalOffset: head.physicalOffset };
    this.unreadEnd = this.position;
    this.chunk = [];
    this.chunkLength = 1;
    this.heldBytes = 0;
  }

  /** Afterwards `head` is undefined only at the start of the range. */
  async fill(store: Pick<StoreReader, 'read'>, limits: AdminCallLimits): Promise<void> {
    const { range } = this;
    this.released = undefined;
    if (this.chunk.length === 0) this.heldBytes = 0;
    while (this.chunk.length === 0 && this.unreadEnd > range.from) {
      if (range.skipped?.has(this.unreadEnd - 1) === true) {
        this.unreadEnd -= 1;
        continue;
      }
      const from = Math.max(range.from, this.unreadEnd - this.chunkLength);
      const chunk: MessageExt[] = [];
      for await (const message of store.read({ ...range, from, to: this.unreadEnd }, limits)) chunk.push(message);
      this.chunk = chunk.filter(({ queueOffset }) => range.skipped?.has(queueOffset) !== true);
      this.unreadEnd = from;
      this.heldBytes = this.chunk.length === 0 ? 0 : sumOf(chunk, ({ storeSize }) => storeSize);
      // Without a message the chunks keep growing: the rest of the range may have expired.
      const fitting = chunk.reduce((count, { storeSize }) => Math.min(count, READ_MAX, Math.ceil(CHUNK_BYTES / storeSize)), Infinity);
      this.chunkLength = Math.min(this.chunkLength * 4, fitting);
    }
  }
}

/** Merges queues into one page. */
export class MessageScan<T> {
  private readonly limit: number;
  private readonly scanMax: number;
  private readonly positions: Map<string, number>;
  private readonly active = new Set<BackwardReader<T>>();
  private readonly failures = new Map<string, BrokerFailure>();
  private readonly items: T[] = [];
  private itemBytes = 0;
  private scanned = 0;
  private scannedBytes = 0;
  private heldBytes = 0;

  /** @throws InvalidInput */
  constructor(
    private readonly store: Pick<StoreReader, 'read'>,
    private readonly options: ScanOptions,
  ) {
    this.limit = pageLimit(options.limit);
    this.scanMax = scanLimit(options.scanMax);
    this.positions = new Map(parseCursor(options.cursor));
  }

  /** @throws OperationFailed `aborted` */
  async run(ranges: ClusterResult<ScanRange<T>>): Promise<MessagePage<T>> {
    const { positions, items } = this;
    const readers = ranges.items.map(
      (range) => new BackwardReader(range, Math.min(range.to, positions.get(queueKey(range.queue)) ?? range.to)),
    );
    for (const reader of readers) this.active.add(reader);
    await mapConcurrently(readers, (reader) => this.step(reader));
    const ended = await this.merge();
    // The queues of a broker that is away keep the positions of the previous cursor.
    for (const { range, position } of readers) positions.set(queueKey(range.queue), position);
    const failures = [...ranges.failures, ...this.failures.values()];
    return {
      items,
      failures,
      scanned: this.scanned,
      ended,
      cursor: ended === 'all' ? undefined : printCursor(positions),
      ...noticesOf(ranges.notices),
    };
  }

  private async merge(): Promise<MessagePage<T>['ended']> {
    for (let reader = this.newest(); reader !== undefined; reader = this.newest()) {
      if (this.items.length >= this.limit || this.itemBytes >= PAGE_BYTES_MAX) return 'limit';
      if (this.scanned >= this.scanMax || this.scannedBytes >= SCAN_BYTES_MAX) return 'scan-limit';
      await this.step(reader);
    }
    return 'all';
  }

  private newest(): BackwardReader<T> | undefined {
    let newest: BackwardReader<T> | undefined;
    for (const reader of this.active) {
      if (reader.next !== undefined && (newest?.next === undefined || newestFirst(reader.next, newest.next) < 0)) newest = reader;
    }
    return newest;
  }

  /** Examines the head of a queue, if it has one, and fetches the next. */
  private async step(reader: BackwardReader<T>): Promise<void> {
    if (!this.active.has(reader)) return;
    const { range, head, isReleased, heldBytes } = reader;
    try {
      if (head !== undefined) await this.examine(storedMessage(head, range.queue), range);
      reader.advance();
      await reader.fill(this.store, this.options);
      // A released reader is filled when its message is the next one, so it keeps that message.
      if (!isReleased && this.heldBytes + reader.heldBytes - heldBytes > HELD_BYTES_MAX) reader.release();
      this.heldBytes += reader.heldBytes - heldBytes;
    } catch (error) {
      this.giveUp(reader, error);
    }
  }

  private giveUp(reader: BackwardReader<T>, error: unknown): void {
    const { address, queue } = reader.range;
    this.failures.set(address, brokerFailure({ brokerName: queue.brokerName, address }, error));
    this.active.delete(reader);
    // A refusal may concern one queue. A silent broker would cost a timeout for each of its queues.
    if (isCallRefused(error)) return;
    for (const other of this.active) if (other.range.address === address) this.active.delete(other);
  }

  private async examine(message: ReceivedMessage, range: ScanRange<T>): Promise<void> {
    const item = await range.select(message);
    this.scanned += 1;
    this.scannedBytes += message.body.length;
    if (item === undefined) return;
    this.items.push(item);
    this.itemBytes += message.body.length;
  }
}
