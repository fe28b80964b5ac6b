import { byteEqual, byteOutside, bytesBefore, type Words } from '../base/index.js';
import { NO_ROOM, type ByteRange } from './plain-bytes.js';

const LOWER_U = 0x75;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;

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
export function stringEnd({ bytes, view }: Words, from: number, to: number): number {
  let isPlain = true;
  for (let at = skipOrdinary(view, from, to); at < to; at = skipOrdinary(view, at + 1, to)) {
    const byte = view.getUint8(at);
    if (byte === QUOTE) return isPlain ? at : ~at;
    if (byte < 0x20) return NO_STRING;
    if (byte === BACKSLASH) {
      if (escapedAt(bytes, at + 1) < 0) return NO_STRING;
      at += escapeSize(bytes, at + 1);
    } else if (byte < 0x80) continue;
    isPlain = false;
  }
  return NO_STRING;
}

/** Skips characters of ASCII that stand for themselves, while four bytes are left. */
function skipOrdinary(json: DataView, from: number, to: number): number {
  let at = from;
  for (; at + 4 <= to; at += 4) {
    const word = json.getInt32(at, true);
    const found = byteOutside(word, 0x20) | byteEqual(word, QUOTE) | byteEqual(word, BACKSLASH);
    if (found !== 0) return at + bytesBefore(found);
  }
  return at;
}

/**
 * Writes the characters of a valid JSON string, given without its quotes.
 * @returns their end in `target`; NO_ROOM also for characters beyond ASCII
 */
export function writeUnescaped(target: Buffer, at: number, json: Buffer, { from, to }: ByteRange): number {
  if (at < 0 || at + to - from > target.length) return NO_ROOM;
  let end = at;
  for (let i = from; i < to; i++) {
    let code = json[i] ?? 0;
    if (code === BACKSLASH) {
      code = escapedAt(json, i + 1);
      i += escapeSize(json, i + 1);
    }
    if (code < 0 || code >= 0x80) return NO_ROOM;
    target[end++] = code;
  }
  return end;
}

/** @param at the position after the backslash @returns the UTF-16 unit; below 0 for an invalid escape */
export function escapedAt(json: Buffer, at: number): number {
  return json[at] === LOWER_U ? hexAt(json, at + 1) : (shortEscapes.get(json[at] ?? 0) ?? -1);
}

/** Bytes of an escape without its backslash. */
export const escapeSize = (json: Buffer, at: number): number => (json[at] === LOWER_U ? 5 : 1);

/** The text of a valid JSON string, given without its quotes. */
export const parseEscaped = (json: Buffer, from: number, to: number): string =>
  JSON.parse(json.toString('utf8', from - 1, to + 1)) as string;
