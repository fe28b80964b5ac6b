/** Holds a few hundred messages, for consumers that are woken when a message is stored. */
const SIZE = 1024 * 1024;
const NOTHING = Buffer.alloc(0);

/**
 * The latest appended bytes in memory. Consumers that keep up read only from here, so the writer has the end of the file to itself: a read
 * there can trigger read-ahead into the hole after it, which delays the writer by 20 ms on a device that reads 8 MiB ahead.
 */
export class LogTail {
  private ring = NOTHING;
  /** Range of physical offsets in the ring. */
  private start = 0;
  private end = 0;

  /** Infinity while the ring is empty. */
  get firstOffset(): number {
    return this.start < this.end ? this.start : Infinity;
  }

  /** Adds bytes that the operating system has. Bytes that do not follow the previous ones replace them. */
  append(bytes: Buffer, physicalOffset: number): void {
    if (this.ring.length === 0) this.ring = Buffer.allocUnsafeSlow(SIZE);
    if (physicalOffset !== this.end) this.start = physicalOffset;
    this.end = physicalOffset + bytes.length;
    this.start = Math.max(this.start, this.end - SIZE);
    const kept = bytes.length > SIZE ? bytes.subarray(bytes.length - SIZE) : bytes;
    const at = (this.end - kept.length) % SIZE;
    const before = kept.copy(this.ring, at);
    if (before < kept.length) kept.copy(this.ring, 0, before);
  }

  clear(): void {
    this.ring = NOTHING;
    this.start = this.end = 0;
  }

  /** @param bytes target buffer of exactly the requested size @returns `bytes`; undefined when the range is not completely in memory */
  read(from: number, to: number, bytes: Buffer): Buffer | undefined {
    if (from < this.start || to > this.end || from >= to) return undefined;
    const at = from % SIZE;
    const before = this.ring.copy(bytes, 0, at, Math.min(SIZE, at + bytes.length));
    if (before < bytes.length) this.ring.copy(bytes, before, 0, bytes.length - before);
    return bytes;
  }
}
