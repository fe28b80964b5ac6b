import { writeUnescaped } from './json-escapes.js';
import type { ReadBytes } from './plain-bytes.js';

const SLOTS = 64;
const KNOWN_SIZE_MAX = 64;
const SCRATCH_SIZE = 4096;

/**
 * Creates the strings of the headers of one connection. Successive requests repeat the group, the topic and similar values, so the string of an
 * earlier header is returned for them. Later look-ups in tables are faster too, because the string is the same object.
 */
export class HeaderTexts {
  private readonly known = new Array<string>(SLOTS).fill('');
  private scratch: Buffer | undefined;

  /** @param bytes UTF-8 from `from` to `to` */
  plain(bytes: Buffer, from: number, to: number): string {
    const size = to - from;
    if (size === 0 || size > KNOWN_SIZE_MAX) return bytes.toString('utf8', from, to);
    const slot = ((bytes[from] ?? 0) * 7 + (bytes[to - 1] ?? 0) + size * 5) % SLOTS;
    const known = this.known[slot] ?? '';
    // Compares characters. Comparing with a kept buffer would be faster, but would cost an ArrayBuffer for each value that always differs.
    if (isSame(known, bytes, from, size)) return known;
    const text = bytes.toString('utf8', from, to);
    // The characters of other texts are not their bytes.
    if (text.length === size) this.known[slot] = text;
    return text;
  }

  /** @param bytes a valid JSON string without its quotes */
  escaped(bytes: Buffer, from: number, to: number): string {
    return this.unescape(bytes, from, to, asciiText) ?? (JSON.parse(bytes.toString('utf8', from - 1, to + 1)) as string);
  }

  // Property texts have an escape at each separator. JSON.parse would need more time for them than the rest of the request takes.
  /** Lends the characters of a valid JSON string to `read`. @returns undefined when the string is long or goes beyond ASCII */
  unescape<T>(bytes: Buffer, from: number, to: number, read: ReadBytes<T>): T | undefined {
    const scratch = (this.scratch ??= Buffer.allocUnsafeSlow(SCRATCH_SIZE));
    const size = writeUnescaped(scratch, 0, bytes, { from, to });
    return size < 0 ? undefined : read(scratch, 0, size);
  }
}

const asciiText: ReadBytes<string> = (bytes, from, to) => bytes.toString('latin1', from, to);

function isSame(known: string, bytes: Buffer, from: number, size: number): boolean {
  if (known.length !== size) return false;
  for (let i = 0; i < size; i++) if (known.charCodeAt(i) !== bytes[from + i]) return false;
  return true;
}
