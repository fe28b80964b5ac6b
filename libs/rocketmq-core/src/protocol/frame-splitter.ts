import { checkPrefix, defaultFrameLimits, PREFIX_SIZE, type FrameLimits } from './frame-limits.js';

// Memory for a frame up to this size is allocated at once. For larger frames it grows with the received bytes, so that a length word alone does not
// cost 16 MiB.
const EAGER_SIZE_MAX = 65_536;
// Each outgrown buffer is garbage, and Node 24 collects its whole heap for every 64 MiB of such garbage. Up to this size, a frame therefore grows by
// a large factor if there is memory to spare. Otherwise it doubles.
const FAST_GROWTH = { factor: 32, sizeMax: 2 * 1024 * 1024 };

type Deliver = (bytes: Buffer, from: number, to: number) => void;

/** Splits a byte stream into whole frames, each with its length word. */
export class FrameSplitter {
  /** @internal Whether a frame may reserve many times the bytes that have arrived. */
  hasMemoryToSpare = false;
  /** The received part of an incomplete frame. */
  private partial: Buffer | undefined;
  private filled = 0;
  /** Size of the whole frame in `partial`; 0 until its prefix has arrived. */
  private wanted = 0;

  /**
   * @param limits may be replaced between two chunks
   * @param eagerSizeMax for a trusted peer. Growing a frame leaves as much garbage as the frame has bytes
   */
  constructor(
    public limits: FrameLimits = defaultFrameLimits,
    private readonly eagerSizeMax = EAGER_SIZE_MAX,
  ) {}

  /** Bytes of the incomplete frame. */
  get bufferedSize(): number {
    return this.filled;
  }

  /** @internal The memory that the incomplete frame takes, including the room for bytes that have not arrived. */
  get reservedSize(): number {
    return this.partial?.length ?? 0;
  }

  /**
   * Calls `deliver` for each frame that `chunk` completes, in order. A frame within one chunk is a view of it; other frames have their own memory.
   * The splitter never writes to a delivered frame.
   * @param deliver its errors pass through this method
   * @throws ProtocolViolation for a bad frame, after delivering those before it. After an error the rest of the stream is unusable
   */
  push(chunk: Buffer, deliver: (frame: Buffer) => void): void {
    this.split(chunk, (bytes, from, to) => deliver(bytes.subarray(from, to)));
  }

  /** As `push`, but delivers the place of each frame, which is cheaper than a view. */
  split(chunk: Buffer, deliver: Deliver): void {
    let at = this.partial === undefined ? 0 : this.resume(this.partial, chunk, deliver);
    while (chunk.length - at >= PREFIX_SIZE) {
      const end = at + checkPrefix(chunk, at, this.limits);
      if (end > chunk.length) break;
      deliver(chunk, at, end);
      at = end;
    }
    if (at < chunk.length) this.keep(chunk, at);
  }

  /** Adds the chunk to the incomplete frame. @returns the start of the rest of the chunk */
  private resume(partial: Buffer, chunk: Buffer, deliver: Deliver): number {
    let at = 0;
    if (this.wanted === 0) {
      at = chunk.copy(partial, this.filled, 0, PREFIX_SIZE - this.filled);
      this.filled += at;
      if (this.filled < PREFIX_SIZE) return at;
      this.wanted = checkPrefix(partial, 0, this.limits);
    }
    const end = Math.min(chunk.length, at + this.wanted - this.filled);
    const frame = this.reserve(partial, this.filled + end - at);
    chunk.copy(frame, this.filled, at, end);
    this.filled += end - at;
    this.partial = frame;
    if (this.filled === this.wanted) {
      this.partial = undefined;
      this.filled = 0;
      this.wanted = 0;
      deliver(frame, 0, frame.length);
    }
    return end;
  }

  private reserve(partial: Buffer, needed: number): Buffer {
    if (needed <= partial.length) return partial;
    const generous = this.hasMemoryToSpare ? Math.min(needed * FAST_GROWTH.factor, FAST_GROWTH.sizeMax) : 0;
    const allowed = Math.max(this.eagerSizeMax, EAGER_SIZE_MAX, needed * 2, generous);
    const grown = Buffer.allocUnsafe(Math.min(this.wanted, allowed));
    partial.copy(grown, 0, 0, this.filled);
    return grown;
  }

  /** Keeps the end of a chunk as an incomplete frame. */
  private keep(chunk: Buffer, at: number): void {
    this.partial = Buffer.allocUnsafe(PREFIX_SIZE);
    // The rest is shorter than a frame, so this never delivers one.
    this.resume(this.partial, chunk.subarray(at), () => undefined);
  }
}
