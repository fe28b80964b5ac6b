import { parseEscaped } from './json-escapes.js';

const SLOTS = 64;
const KNOWN_SIZE_MAX = 64;

/**
 * Creates the strings of the headers of one connection. Successive requests repeat the group, the topic and similar values, so the string of an
 * earlier header is returned for them. Later look-ups in tables are faster too, because the string is the same object.
 */
export class HeaderTexts {
  private readonly known = new Array<string>(SLOTS).fill('');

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
    return parseEscaped(bytes, from, to);
  }
}

function isSame(known: string, bytes: Buffer, from: number, size: number): boolean {
  if (known.length !== size) return false;
  for (let i = 0; i < size; i++) if (known.charCodeAt(i) !== bytes[from + i]) return false;
  return true;
}
