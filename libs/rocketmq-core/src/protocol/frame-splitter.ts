import { checkPrefix, defaultFrameLimits, PREFIX_SIZE, type FrameLimits } from './frame-limits.js';

// A frame that has not been allocated whole is collected in pieces, so that it reserves at most this much beyond the bytes that have arrived.
// Smaller pieces would cost more as objects than as bytes.
const PIECE_SIZE_MIN = 4096;
// The pieces become garbage, and Node 24 collects its whole heap for every 64 MiB of such garbage. If there is memory to spare, a frame is therefore
// allocated whole once a small part of it has arrived. The factor ensures that a length word alone does not cost megabytes.
const EARLY_ALLOCATION = { factor: 32, sizeMin: 65_536, sizeMax: 2 * 1024 * 1024 };

type Deliver = (bytes: Buffer, from: number, to: number) => void;

/** Splits a byte stream into whole frames, each with its length word. */
export class FrameSplitter {
  /** @internal Whether a frame may reserve many times the bytes that have arrived. */
  hasMemoryToSpare = false;
  /** The last piece of an incomplete frame, or the memory for all of it. */
  private partial: Buffer | undefined;
  /** The full pieces before `partial`. */
  private readonly pieces: Buffer[] = [];
  private piecesSize = 0;
  private filled = 0;
  /** Size of the whole frame; 0 until its prefix has arrived. */
  private wanted = 0;

  /**
   * @param limits may be replaced between two chunks
   * @param eagerSizeMax frames up to this size are allocated whole at once. Raise it for a trusted peer, because collecting a frame in pieces
   * leaves as much garbage as the frame has bytes
   */
  constructor(
    public limits: FrameLimits = defaultFrameLimits,
    private readonly eagerSizeMax = PIECE_SIZE_MIN,
  ) {}

  /** Bytes of the incomplete frame. */
  get bufferedSize(): number {
    return this.filled;
  }

  /** @internal The memory that the incomplete frame takes, including the room for bytes that have not arrived. */
  get reservedSize(): number {
    return this.piecesSize + (this.partial?.length ?? 0);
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
    at += this.fill(partial, chunk, at, end);
    const frame = at < end ? this.reserve(partial, end - at) : partial;
    if (at < end) this.fill(frame, chunk, at, end);
    this.partial = frame;
    if (this.filled === this.wanted) {
      this.partial = undefined;
      this.filled = 0;
      this.wanted = 0;
      deliver(frame, 0, frame.length);
    }
    return end;
  }

  /** @returns the number of bytes for which `partial` had room */
  private fill(partial: Buffer, chunk: Buffer, from: number, to: number): number {
    const copied = chunk.copy(partial, this.filled - this.piecesSize, from, to);
    this.filled += copied;
    return copied;
  }

  /** @returns the buffer that follows a full one: another piece, or the whole frame with the received bytes. The last buffer is always whole. */
  private reserve(full: Buffer, missingSize: number): Buffer {
    this.pieces.push(full);
    this.piecesSize = this.filled;
    const pieceSize = Math.max(missingSize, PIECE_SIZE_MIN);
    // A slice of Node's pool would keep its whole slab alive, which `reservedSize` does not count.
    if (this.wanted > Math.max(this.filled + pieceSize, this.wholeSizeMax(this.filled + missingSize)))
      return Buffer.allocUnsafeSlow(pieceSize);
    const frame = Buffer.allocUnsafe(this.wanted);
    let at = 0;
    for (const piece of this.pieces) at += piece.copy(frame, at);
    this.pieces.length = 0;
    this.piecesSize = 0;
    return frame;
  }

  /** The largest frame that may be allocated whole when this much of it has arrived. */
  private wholeSizeMax(arrivedSize: number): number {
    if (!this.hasMemoryToSpare) return this.eagerSizeMax;
    const { factor, sizeMin, sizeMax } = EARLY_ALLOCATION;
    return Math.max(this.eagerSizeMax, sizeMin, Math.min(arrivedSize * factor, sizeMax));
  }

  /** Keeps the end of a chunk as an incomplete frame. */
  private keep(chunk: Buffer, at: number): void {
    this.partial = Buffer.allocUnsafe(PREFIX_SIZE);
    // The rest is shorter than a frame, so this never delivers one.
    this.resume(this.partial, chunk.subarray(at), () => undefined);
  }
}
