import { INT32_MAX } from '../base/index.js';

// JavaScript loops, because the pieces of a header have a few dozen bytes and a call into native code costs more than writing one.

/** Returned instead of the end when a value does not fit or needs another way of writing. */
export const NO_ROOM = -1;

export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Makes a value from a range of bytes, which it must not keep.
 * @param isEscaped whether the range is the inside of a valid JSON string that may contain escapes
 */
export type ReadBytes<T> = (bytes: Buffer, from: number, to: number, isEscaped?: boolean) => T;

/** Returns the result of `read` for a text in UTF-8. */
export function readUtf8<T>(text: string, read: ReadBytes<T>): T {
  const bytes = Buffer.from(text);
  return read(bytes, 0, bytes.length);
}

export function isAscii(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if ((bytes[at] ?? 0) >= 0x80) return false;
  return true;
}

/** @returns NO_ROOM also for bytes beyond ASCII */
export function writeAscii(target: Buffer, at: number, source: Buffer, { from, to }: ByteRange): number {
  if (at < 0 || at + to - from > target.length || !isAscii(source, from, to)) return NO_ROOM;
  for (let i = from; i < to; i++) target[at + i - from] = source[i] ?? 0;
  return at + to - from;
}

export function writeBytes(target: Buffer, at: number, bytes: Uint8Array): number {
  const end = at + bytes.length;
  if (at < 0 || end > target.length) return NO_ROOM;
  for (let i = 0; i < bytes.length; i++) target[at + i] = bytes[i] ?? 0;
  return end;
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;

const isPlain = (code: number) => code >= 0x20 && code <= 0x7e && code !== QUOTE && code !== BACKSLASH;

/** Writes a text that needs no escapes in JSON: printable ASCII without quotes and backslashes, as nearly all values are. */
export function writePlainText(target: Buffer, at: number, text: string): number {
  const end = at + text.length;
  if (at < 0 || end > target.length) return NO_ROOM;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (!isPlain(code)) return NO_ROOM;
    target[at + i] = code;
  }
  return end;
}

/** As `writePlainText`, for a text in bytes. */
export function writePlainBytes(target: Buffer, at: number, source: Buffer, { from, to }: ByteRange): number {
  if (at < 0 || at + to - from > target.length) return NO_ROOM;
  for (let i = from; i < to; i++) {
    const byte = source[i] ?? 0;
    if (!isPlain(byte)) return NO_ROOM;
    target[at + i - from] = byte;
  }
  return at + to - from;
}

const UTF8_PER_UNIT_MAX = 3;

export function writeUtf8(target: Buffer, at: number, text: string): number {
  if (at < 0 || at + text.length * UTF8_PER_UNIT_MAX > target.length) return NO_ROOM;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 0x80) return at + target.write(text, at);
    target[at + i] = code;
  }
  return at + text.length;
}

/** Writes the decimal digits of a number. */
export function writeNumber(target: Buffer, at: number, value: number): number {
  if (value < 0 || value > INT32_MAX) return writePlainText(target, at, String(value));
  let digits = 1;
  for (let rest = value; rest >= 10; rest = (rest / 10) | 0) digits += 1;
  const end = at + digits;
  if (at < 0 || end > target.length) return NO_ROOM;
  let rest = value;
  for (let i = end - 1; i >= at; i--) {
    const quotient = (rest / 10) | 0;
    target[i] = 0x30 + rest - quotient * 10;
    rest = quotient;
  }
  return end;
}
