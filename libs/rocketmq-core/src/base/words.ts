/**
 * A buffer with a view that reads and writes four bytes at a time. Making a view, or a slice of a buffer, costs as much as copying a few
 * hundred bytes. So code that runs for each message keeps one view of a large buffer, and passes positions.
 */
export class Words {
  readonly view: DataView;

  constructor(readonly bytes: Buffer) {
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Big-endian. @param value a safe integer @throws RangeError beyond the buffer */
  setInt64(at: number, value: number): void {
    this.view.setInt32(at, Math.floor(value / 0x1_0000_0000));
    this.view.setInt32(at + 4, value);
  }

  /** Whether a range has the bytes of `expected`, which are at least four. */
  equals(expected: Words, from: number, to: number): boolean {
    const last = expected.bytes.length - 4;
    if (to - from !== last + 4) return false;
    for (let at = 0; at < last; at += 4) if (this.view.getInt32(from + at, true) !== expected.view.getInt32(at, true)) return false;
    return this.view.getInt32(from + last, true) === expected.view.getInt32(last, true);
  }

  /** For short ranges. @returns the end in `target` @throws RangeError beyond one of the buffers */
  copy(target: Words, at: number, from: number, to: number): number {
    const source = this.view;
    const shift = at - from;
    let next = from;
    for (; next + 4 <= to; next += 4) target.view.setInt32(next + shift, source.getInt32(next, true), true);
    for (; next < to; next++) target.view.setUint8(next + shift, source.getUint8(next));
    return to + shift;
  }
}

// These test the four bytes of a little-endian word at once, and return a mask with the top bit of the first byte that passes. Bits of later
// bytes mean nothing. The method is that of "Hacker's Delight", section 6-1.
const ONES = 0x0101_0101;
const TOP_BITS = 0x8080_8080 | 0;

/** Finds a byte that is below `limit` or beyond ASCII. */
export const byteOutside = (word: number, limit: number): number => ((word - Math.imul(limit, ONES)) | word) & TOP_BITS;

/** Finds a character of ASCII. A byte beyond ASCII passes too. */
export const byteEqual = (word: number, byte: number): number => byteOutside(word ^ Math.imul(byte, ONES), 1);

/** The number of bytes before the one that a mask has found. */
export const bytesBefore = (mask: number): number => (31 - Math.clz32(mask & -mask)) >> 3;
