import type { Words } from '../base/index.js';
import type { FrameHeader } from './frame-header.js';
import type { FrameLimits } from './frame-limits.js';
import { HeaderMemory } from './header-memory.js';
import type { ReadHeader } from './header-stencils.js';
import type { HeaderTexts } from './header-texts.js';
import { NO_STRING, stringEnd } from './json-escapes.js';
import { languageNamed } from './language-codes.js';
import { endOf, nameBit, type Marks } from './marks.js';
import type { ByteRange } from './plain-bytes.js';
import { ScannedExt } from './scanned-ext.js';

const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const ZERO = 0x30;
const COLON = 0x3a;
const BRACE_OPEN = 0x7b;
const BRACE_CLOSE = 0x7d;
const INT_DIGITS_MAX = 10;

/** The numeric fields by their first letter. */
const numbers: ReadonlyMap<number, 'code' | 'flag' | 'opaque' | 'version'> = new Map(
  (['code', 'flag', 'opaque', 'version'] as const).map((name) => [name.charCodeAt(0), name]),
);

interface Fields {
  code: number;
  flag: number;
  opaque: number;
  version: number;
  language: string | undefined;
  remark: string | undefined;
  ext: ScannedExt | undefined;
}

// JSON.parse creates a string and a property for each field, and a map would copy them. Java and nearly all other clients write headers without
// spaces and with string values. The scanner reads such a header once and keeps only positions.
/**
 * Reads a JSON header in the form that fastjson writes.
 * @param memory of the connection
 * @returns undefined for any other form, valid or not; the caller then uses parseJsonHeader
 */
export function scanJsonHeader(
  bytes: Buffer,
  { from, to }: ByteRange,
  limits: FrameLimits,
  memory = new HeaderMemory(),
): FrameHeader | undefined {
  const { texts, stencils, marks } = memory;
  const known = stencils.find(bytes, from, to, texts);
  if (known !== undefined) return known;
  const read = new HeaderScanner({ chunk: stencils.wordsOf(bytes), from, to, fieldsMax: limits.extFieldsMax, texts, marks }).scan();
  if (read !== undefined) stencils.learn(bytes.subarray(from, to), read, texts);
  return read?.header;
}

interface ScanOptions {
  readonly chunk: Words;
  readonly from: number;
  readonly to: number;
  readonly fieldsMax: number;
  readonly texts: HeaderTexts;
  /** Reused for the next header. */
  readonly marks: Marks;
}

class HeaderScanner {
  /** End of the last string, before its closing quote. Stored as ~end when the string contains escapes or bytes beyond ASCII. */
  private stringEnd = 0;
  private number = 0;
  /** The marks of the ext fields, once they were read. */
  private found: Marks | undefined;
  private opaqueFrom = 0;
  private opaqueTo = 0;

  private at: number;
  private readonly from: number;
  private readonly chunk: Words;
  private readonly bytes: Buffer;
  private readonly end: number;
  private readonly fieldsMax: number;
  private readonly texts: HeaderTexts;
  private readonly marks: Marks;

  constructor({ chunk, from, to, fieldsMax, texts, marks }: ScanOptions) {
    this.chunk = chunk;
    this.bytes = chunk.bytes;
    this.at = from;
    this.from = from;
    this.end = to;
    this.fieldsMax = fieldsMax;
    this.texts = texts;
    this.marks = marks;
  }

  scan(): ReadHeader | undefined {
    const fields: Fields = { code: 0, flag: 0, opaque: 0, version: 0, language: undefined, remark: undefined, ext: undefined };
    if (!this.take(BRACE_OPEN)) return undefined;
    do {
      const nameFrom = this.at + 1;
      if (!this.string() || this.stringEnd < 0) return undefined;
      const nameTo = this.at - 1;
      if (!this.take(COLON) || !this.field(fields, nameFrom, nameTo)) return undefined;
    } while (this.take(COMMA));
    if (!this.take(BRACE_CLOSE) || this.at !== this.end) return undefined;
    return { header: fields, marks: this.found, opaqueFrom: this.opaqueFrom, opaqueTo: this.opaqueTo };
  }

  private field(fields: Fields, from: number, to: number): boolean {
    const number = numbers.get(this.bytes[from] ?? 0);
    if (number !== undefined) {
      const start = this.at;
      if (!this.isNamed(number, from, to) || !this.int()) return false;
      fields[number] = this.number;
      if (number === 'opaque') {
        this.opaqueFrom = start - this.from;
        this.opaqueTo = this.at - this.from;
      }
      return true;
    }
    if (this.isNamed('extFields', from, to)) return this.ext(fields);
    if (this.isNamed('language', from, to)) return this.language(fields);
    if (this.isNamed('remark', from, to)) return this.remark(fields);
    return this.isNamed('serializeTypeCurrentRPC', from, to) && this.string();
  }

  private language(fields: Fields): boolean {
    const from = this.at + 1;
    if (!this.string() || this.stringEnd < 0) return false;
    const to = this.at - 1;
    fields.language = this.isNamed('JAVA', from, to) ? 'JAVA' : languageNamed(this.texts.plain(this.bytes, from, to));
    return true;
  }

  private remark(fields: Fields): boolean {
    const from = this.at;
    if (!this.string()) return false;
    fields.remark = JSON.parse(this.bytes.toString('utf8', from, this.at)) as string;
    return true;
  }

  private ext(fields: Fields): boolean {
    if (!this.take(BRACE_OPEN)) return false;
    this.marks.clear();
    if (!this.take(BRACE_CLOSE) && !this.members(this.marks)) return false;
    const marks = this.marks.copy();
    this.found = marks;
    fields.ext = new ScannedExt({ bytes: this.bytes, base: this.from, marks, texts: this.texts });
    return true;
  }

  private members(marks: Marks): boolean {
    const { from } = this;
    let seen = 0;
    do {
      const nameFrom = this.at + 1 - from;
      if (!this.string() || this.stringEnd < 0 || marks.count >= this.fieldsMax) return false;
      const nameTo = this.at - 1 - from;
      const bit = nameBit(this.bytes, from + nameFrom, from + nameTo);
      if ((seen & bit) !== 0 && marks.has(this.bytes, from, nameFrom, nameTo)) return false;
      seen |= bit;
      const valueFrom = this.at + 2 - from;
      if (!this.take(COLON) || !this.string()) return false;
      const end = this.stringEnd;
      marks.add(nameFrom, nameTo, valueFrom, end < 0 ? end + from : end - from);
    } while (this.take(COMMA));
    return this.take(BRACE_CLOSE);
  }

  private take(byte: number): boolean {
    if (this.at >= this.end || this.bytes[this.at] !== byte) return false;
    this.at += 1;
    return true;
  }

  private isNamed(text: string, from: number, to: number): boolean {
    if (to - from !== text.length) return false;
    for (let i = 0; i < text.length; i++) if (this.bytes[from + i] !== text.charCodeAt(i)) return false;
    return true;
  }

  /** Skips a string. */
  private string(): boolean {
    if (!this.take(QUOTE)) return false;
    this.stringEnd = stringEnd(this.chunk, this.at, this.end);
    this.at = endOf(this.stringEnd) + 1;
    return this.stringEnd !== NO_STRING;
  }

  /** Reads an int32 into `number`. */
  private int(): boolean {
    const { bytes, end } = this;
    const negative = this.take(MINUS);
    const from = this.at;
    let value = 0;
    let at = from;
    for (; at < end; at++) {
      const digit = (bytes[at] ?? 0) - ZERO;
      if (digit < 0 || digit > 9) break;
      value = value * 10 + digit;
    }
    const digits = at - from;
    // JSON does not allow 01, and -0 is not an int.
    if (digits === 0 || digits > INT_DIGITS_MAX || (bytes[from] === ZERO && (digits > 1 || negative))) return false;
    this.at = at;
    this.number = negative ? -value : value;
    return (this.number | 0) === this.number;
  }
}
