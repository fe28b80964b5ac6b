import { writeUnescaped } from './json-escapes.js';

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

  /** @param bytes printable ASCII from `from` to `to` */
  plain(bytes: Buffer, from: number, to: number): string {
    const size = to - from;
    if (size === 0 || size > KNOWN_SIZE_MAX) return bytes.toString('latin1', from, to);
    const slot = ((bytes[from] ?? 0) * 7 + (bytes[to - 1] ?? 0) + size * 5) % SLOTS;
    const known = this.known[slot] ?? '';
    // Compares characters. Comparing with a kept buffer would be faster, but would cost an ArrayBuffer for each value that always differs.
    if (isSame(known, bytes, from, size)) return known;
    return (this.known[slot] = bytes.toString('latin1', from, to));
  }

  /** @param bytes a valid JSON string without its quotes */
  escaped(bytes: Buffer, from: number, to: number): string {
    // Property texts have an escape at each separator. JSON.parse would need more time for them than the rest of the request takes.
    const scratch = (this.scratch ??= Buffer.allocUnsafeSlow(SCRATCH_SIZE));
    const size = writeUnescaped(scratch, 0, bytes, { from, to });
    if (size >= 0) return scratch.toString('latin1', 0, size);
    return JSON.parse(bytes.toString('utf8', from - 1, to + 1)) as string;
  }
}

function isSame(known: string, bytes: Buffer, from: number, size: number): boolean {
  if (known.length !== size) return false;
  for (let i = 0; i < size; i++) if (known.charCodeAt(i) !== bytes[from + i]) return false;
  return true;
}
