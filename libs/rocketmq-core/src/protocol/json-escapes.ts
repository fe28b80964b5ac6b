import { NO_ROOM } from './plain-bytes.js';

const LOWER_U = 0x75;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;

/** 1 for each byte that a JSON string contains unescaped; 0 for all others, and for bytes beyond ASCII. */
const isOrdinary = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte >= 0x20 && byte < 0x80 && byte !== QUOTE && byte !== BACKSLASH ? 1 : 0,
);

/** The characters of JSON's escapes by the letter after the backslash, without `u`. */
const shortEscapes: ReadonlyMap<number, number> = new Map(
  Object.entries({ '"': '"', '\\': '\\', '/': '/', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }).map(([letter, meant]) => [
    letter.charCodeAt(0),
    meant.charCodeAt(0),
  ]),
);

/** -1 for a byte that is not a hexadecimal digit. */
const hexValues = Int8Array.from({ length: 256 }, (_, byte) => '0123456789abcdef'.indexOf(String.fromCharCode(byte).toLowerCase()));
const hexOf = (byte = 0) => hexValues[byte] ?? -1;

/** The value of four hexadecimal digits; below 0 for other characters. */
function hexAt(bytes: Buffer, at: number): number {
  return (hexOf(bytes[at]) << 12) | (hexOf(bytes[at + 1]) << 8) | (hexOf(bytes[at + 2]) << 4) | hexOf(bytes[at + 3]);
}

/** No string ends at 0, because its opening quote comes first. */
export const NO_STRING = 0;

/**
 * Finds the closing quote of a JSON string whose characters begin at `from`.
 * @returns its position; ~position when the string contains escapes or bytes beyond ASCII; NO_STRING when the string is invalid
 */
export function stringEnd(json: Buffer, from: number, to: number): number {
  let isPlain = true;
  for (let at = from; at < to; at++) {
    const byte = json[at] ?? 0;
    if (isOrdinary[byte] === 1) continue;
    if (byte === QUOTE) return isPlain ? at : ~at;
    if (byte < 0x20) return NO_STRING;
    isPlain = false;
    if (byte !== BACKSLASH) continue;
    if (escapedAt(json, ++at) < 0) return NO_STRING;
    if (json[at] === LOWER_U) at += 4;
  }
  return NO_STRING;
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
