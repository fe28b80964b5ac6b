import { isPromise, KIB, messageOf, MIB, ProtocolViolation } from '../base/index.js';
import { formatHost } from '../protocol/index.js';
import type { ByteStream } from '../remoting/index.js';
import type { Timer } from '../runtime/index.js';
import type { EpochFile } from './epoch-file.js';
import { HaChannel } from './ha-channel.js';
import type { HaOptions } from './ha-options.js';
import { TransferRate } from './transfer-rate.js';
import {
  autoSwitchWire,
  checkHandshakeState,
  classicWire,
  decodeHandshake,
  encodeHistory,
  FRAME_SIZE_MAX,
  HANDSHAKE_SIZE,
  STATE_SIZE,
  type Wire,
} from './wire-layout.js';

/** What a master knows about a connected slave. */
export interface SlaveState {
  /** -1 on the classic wire, which carries no ids. */
  readonly brokerId: number;
  readonly isLearner: boolean;
  /** `ip:port` from which the slave has connected. */
  readonly address: string;
  /** The highest report on this connection; never above `sentOffset`. */
  readonly ackOffset: number;
  readonly sentOffset: number;
  /** Reports on this connection, including the request. */
  readonly reportCount: number;
  /** Monotonic time at which the master had bytes that the slave still lacks; undefined when it has all. */
  readonly behindSinceMs: number | undefined;
}

export interface SlaveLinkOptions extends HaOptions {
  /** Selects the auto-switch wire. */
  readonly epochs?: EpochFile | undefined;
}

export interface LinkListener {
  reported(link: SlaveLink): void;
  closed(link: SlaveLink, reason: string): void;
}

/** The feed pauses while the socket has this many bytes to send. The log is the only other buffer. */
const PENDING_MAX = MIB;
const READ_SIZE = 256 * KIB;
/** A new confirm offset waits this long for data to travel with. */
const CONFIRM_DELAY_MS = 10;
/** Least time between two small transfers that no sender waits for. Each transfer costs both brokers several system calls. */
const LINGER_MS = 5;

/** The master's end of one connection: sends the log, and takes the reports of the slave. */
export class SlaveLink implements SlaveState {
  brokerId = -1;
  isLearner = false;
  /** Whether records leave at once although no sender waits for this slave. */
  isEager = false;
  readonly address: string;
  ackOffset = 0;
  sentOffset = 0;
  /** The first report is the request. */
  reportCount = 0;
  readonly rate: TransferRate;
  /** Resolves when the link is closed and no longer reads the store. Never rejects. */
  readonly ended: Promise<void>;
  private readonly wire: Wire;
  private readonly channel: HaChannel;
  private lag: { readonly end: number; readonly sinceMs: number } | undefined;
  private sentConfirmOffset = 0;
  /** The end of the log at the last `feed`. */
  private seenEnd = Infinity;
  private reading: Promise<void> | undefined;
  private isScheduled = false;
  private throttle: Timer | undefined;
  private linger: Timer | undefined;
  private confirmDelay: Timer | undefined;

  constructor(
    private readonly stream: ByteStream,
    private readonly options: SlaveLinkOptions,
    private readonly listener: LinkListener,
  ) {
    this.address = formatHost(stream.remote);
    this.rate = new TransferRate(options.clock);
    this.wire = options.epochs === undefined ? classicWire : autoSwitchWire;
    const closed = (reason: string) => {
      this.throttle?.cancel();
      this.linger?.cancel();
      this.confirmDelay?.cancel();
      listener.closed(this, reason);
    };
    this.channel = new HaChannel(stream, options, { idle: () => this.heartbeat(), drained: () => this.continueFeed(), closed });
    this.ended = this.serve()
      .catch((error: unknown) => this.close(messageOf(error)))
      .then(() => this.reading);
  }

  get behindSinceMs(): number | undefined {
    return this.lag?.sinceMs;
  }

  /** Bytes of the log that the slave has not reported. */
  get missingSize(): number {
    return this.feedEnd - this.ackOffset;
  }

  close(reason: string): void {
    this.channel.close(reason);
  }

  /** The log or its confirm offset has moved. Where senders wait, the records leave in this turn, once the store has returned. */
  logMoved(): void {
    if (this.isScheduled && !this.isEager) return;
    if (this.isAwaited || this.isEager) void Promise.resolve().then(() => this.flush());
    else if (this.linger === undefined || this.feedEnd - this.sentOffset >= READ_SIZE) this.wake();
  }

  private flush(): void {
    try {
      if (this.channel.isOpen) this.feed();
    } catch (error) {
      this.close(messageOf(error));
    }
  }

  private wake(): void {
    if (this.isScheduled) return;
    this.isScheduled = true;
    this.options.clock.nextTurn(() => {
      this.isScheduled = false;
      this.flush();
    });
  }

  /** Whether senders may wait for the reports of this slave. */
  private get isAwaited(): boolean {
    return this.options.store.role !== undefined && !this.isLearner;
  }

  // A classic slave cannot cut its log, so with SYNC_FLUSH it gets no bytes that a power failure could take from the master.
  private get feedEnd(): number {
    const { store, epochs } = this.options;
    return epochs === undefined ? store.durableOffset : store.maxPhysicalOffset;
  }

  private async serve(): Promise<void> {
    const { channel, wire } = this;
    const { epochs, config } = this.options;
    const fromLastFile = epochs === undefined ? config.syncFromLastFile : await this.shakeHands(epochs);
    for (;;) {
      const end = wire.decodeReport(await channel.read(wire.reportSize));
      if (!channel.isOpen) return;
      this.reportCount += 1;
      if (this.reportCount === 1) this.startFeed(end, fromLastFile);
      if (end > this.sentOffset)
        throw new ProtocolViolation(`the slave reported offset ${end}, but data was sent only up to offset ${this.sentOffset}`);
      this.ackOffset = Math.max(this.ackOffset, end);
      this.noteLag();
      this.listener.reported(this);
    }
  }

  /** @returns whether an empty slave wants only the last segment */
  private async shakeHands(file: EpochFile): Promise<boolean> {
    const state = await this.channel.read(STATE_SIZE);
    checkHandshakeState(state);
    const rest = await this.channel.read(HANDSHAKE_SIZE - STATE_SIZE);
    const { brokerId, isLearner, syncFromLastFile } = decodeHandshake(Buffer.concat([state, rest]));
    this.brokerId = brokerId;
    this.isLearner = isLearner;
    this.channel.write([encodeHistory({ epochs: file.epochs, end: this.feedEnd })]);
    return syncFromLastFile;
  }

  private startFeed(request: number, fromLastFile: boolean): void {
    const { minPhysicalOffset, segmentSize } = this.options.store;
    const end = this.feedEnd;
    if (request > end)
      throw new ProtocolViolation(`the slave requested offset ${request}, but this master's commit log ends at offset ${end}`);
    this.sentOffset = Math.max(minPhysicalOffset, request === 0 && fromLastFile ? end - (end % segmentSize) : request);
    this.heartbeat();
    this.wake();
  }

  private noteLag(): void {
    if (this.lag !== undefined && this.ackOffset < this.lag.end) return;
    const end = this.feedEnd;
    this.lag = this.ackOffset < end ? { end, sinceMs: this.options.clock.monotonic() } : undefined;
  }

  private continueFeed(): void {
    if (this.reportCount > 0 && this.sentOffset < this.feedEnd) this.wake();
  }

  // A turn sends what the log has grown by and at most one read more: the slave keeps pace, and one that catches up does not delay the clients.
  private feed(): void {
    const { feedEnd } = this;
    const dueOffset = this.sentOffset + Math.max(0, feedEnd - this.seenEnd);
    this.seenEnd = feedEnd;
    this.noteLag();
    if (this.sentOffset === feedEnd) return this.announceConfirmOffset();
    let from: number;
    do {
      from = this.sentOffset;
      this.readNext();
    } while (this.sentOffset > from && this.sentOffset < feedEnd && this.sentOffset <= dueOffset);
  }

  private readNext(): void {
    if (this.reading !== undefined || this.stream.pendingSize >= PENDING_MAX) return;
    const from = this.sentOffset;
    const size = Math.min(this.boundaryAfter(from) - from, Math.max(READ_SIZE, this.bodySizeMax), this.allowance());
    if (size <= 0) return;
    const bytes = this.options.store.readLog(from, from + size);
    if (!isPromise(bytes)) return this.send(bytes, size);
    this.reading = bytes
      .finally(() => (this.reading = undefined))
      .then((old) => this.send(old, size))
      .catch((error: unknown) => this.close(messageOf(error)));
  }

  private get bodySizeMax(): number {
    return Math.min(this.options.config.haTransferBatchSize, FRAME_SIZE_MAX - this.wire.headerSize);
  }

  /** A body never crosses a segment or an epoch. */
  private boundaryAfter(offset: number): number {
    const { store, epochs } = this.options;
    const epochEnd = epochs?.epochs.find(({ startOffset }) => startOffset > offset)?.startOffset ?? Infinity;
    return Math.min(this.feedEnd, epochEnd, offset - (offset % store.segmentSize) + store.segmentSize);
  }

  /** @returns the bytes that flow control allows now. When there are none, the feed continues in the next second */
  private allowance(): number {
    const { config, clock } = this.options;
    const left = config.haFlowControlEnable ? config.maxHaTransferByteInSecond - this.rate.inThisSecond : Infinity;
    if (left > 0) return left;
    this.throttle ??= clock.after(this.rate.untilNextSecondMs, () => {
      this.throttle = undefined;
      this.wake();
    });
    return 0;
  }

  private send(bytes: Buffer, expectedSize: number): void {
    if (bytes.length < expectedSize) return this.close(`the commit log data at offset ${this.sentOffset} expired before it could be sent`);
    const frames: Buffer[] = [];
    for (let at = 0; at < bytes.length; at += this.bodySizeMax) {
      const body = bytes.subarray(at, at + this.bodySizeMax);
      frames.push(this.nextHeader(body.length), body);
    }
    this.rate.add(bytes.length);
    this.channel.write(frames);
    if (!this.isAwaited && !this.isEager) this.startLinger();
    this.continueFeed();
  }

  private startLinger(): void {
    if (!this.channel.isOpen) return;
    this.linger ??= this.options.clock.after(LINGER_MS, () => {
      this.linger = undefined;
      this.flush();
    });
  }

  private nextHeader(size: number): Buffer {
    const { store, epochs: file } = this.options;
    const offset = this.sentOffset;
    const { epoch = 0, startOffset = 0 } = file?.epochs.findLast((one, index) => one.startOffset <= offset || index === 0) ?? {};
    this.sentOffset += size;
    this.sentConfirmOffset = store.confirmOffset;
    return this.wire.encodeHeader({ offset, size, epoch, startOffset, confirmOffset: this.sentConfirmOffset });
  }

  // Only at the end of the log: a slave takes heartbeats in place of requested bytes for a sign that the master lacks them.
  heartbeat(): void {
    if (this.reportCount > 0 && this.sentOffset === this.feedEnd) this.channel.write([this.nextHeader(0)]);
  }

  private announceConfirmOffset(): void {
    const { store, epochs, clock } = this.options;
    if (epochs === undefined || store.confirmOffset === this.sentConfirmOffset) return;
    const { sentOffset } = this;
    this.confirmDelay ??= clock.after(CONFIRM_DELAY_MS, () => {
      this.confirmDelay = undefined;
      if (this.sentOffset > sentOffset) this.announceConfirmOffset();
      else if (store.confirmOffset > this.sentConfirmOffset) this.heartbeat();
    });
  }
}
