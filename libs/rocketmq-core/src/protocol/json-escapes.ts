import { NO_ROOM } from './plain-bytes.js';

const LOWER_U = 0x75;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/** 1 for each byte that a JSON string contains unescaped; 0 for all others, and for bytes beyond ASCII. */
export const isOrdinary = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte >= 0x20 && byte < 0x80 && byte !== QUOTE && byte !== BACKSLASH ? 1 : 0,
);

/** The characters of JSON's escapes by the letter after the backslash, without `u`. */
export const shortEscapes: ReadonlyMap<number, number> = new Map(
  Object.entries({ '"': '"', '\\': '\\', '/': '/', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }).map(([letter, meant]) => [
    letter.charCodeAt(0),
    meant.charCodeAt(0),
  ]),
);

/** The value of four hexadecimal digits; -1 for other characters. */
export function hexAt(bytes: Buffer, at: number): number {
  let value = 0;
  for (let i = at; i < at + 4; i++) {
    const byte = bytes[i] ?? 0;
    const digit = byte <= 0x39 ? byte - 0x30 : (byte | 0x20) - 0x57;
    if (digit < 0 || digit > 15 || (byte > 0x39 && digit < 10)) return -1;
    value = value * 16 + digit;
  }
  return value;
}

/**
 * Writes the characters of a valid JSON string, given without its quotes.
 * @returns their end in `target`; NO_ROOM also for characters beyond ASCII
 */
export function writeUnescaped(target: Buffer, at: number, json: Buffer, { from, to }: { from: number; to: number }): number {
  if (at < 0 || at + to - from > target.length) return NO_ROOM;
  let end = at;
  for (let i = from; i < to; i++) {
    let code = json[i] ?? 0;
    if (code === BACKSLASH) {
      code = escapedAt(json, ++i);
      if (json[i] === LOWER_U) i += 4;
    }
    if (code < 0 || code >= 0x80) return NO_ROOM;
    target[end++] = code;
  }
  return end;
}

/** @param at the position after the backslash */
function escapedAt(json: Buffer, at: number): number {
  return json[at] === LOWER_U ? hexAt(json, at + 1) : (shortEscapes.get(json[at] ?? 0) ?? -1);
}
