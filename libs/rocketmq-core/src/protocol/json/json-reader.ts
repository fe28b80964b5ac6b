import { ProtocolViolation } from '../../base/index.js';
import { JsonObject, type JsonKey, type JsonValue } from './json-value.js';

export interface JsonLimits {
  /** Bytes of a buffer, UTF-16 units of a text. */
  readonly sizeMax: number;
  /** Depth of nested objects and lists. */
  readonly depthMax: number;
  /** Keys of one object. */
  readonly keysMax: number;
  /** The number of values, each counted with its `WEIGHTS`. */
  readonly weightMax: number;
}

/** Three bytes can stand for an object, so the size of a text does not limit its memory. One unit is about 24 bytes of the heap. */
const WEIGHTS = { container: 10, emptyContainer: 4, namedEntry: 3, otherEntry: 1, item: 1, string: 1, escape: 1 } as const;

/** For a text, which comes from a file. 64 MiB hold the largest tables of a broker. */
const jsonLimits: JsonLimits = { sizeMax: 64 * 1024 * 1024, depthMax: 64, keysMax: 1_000_000, weightMax: Infinity };

/** For a buffer, which comes from a peer. A frame of 16 MiB that is full of topics weighs up to 5.1 million. */
const tableLimits: JsonLimits = { ...jsonLimits, weightMax: 5_500_000 };

/** For a body that is no table. A heartbeat with 15,000 subscriptions fits. Decoding such a body can take several times the memory of its JSON. */
export const smallBodyLimits: Partial<JsonLimits> = { sizeMax: 4 * 1024 * 1024, weightMax: 1_000_000 };

/**
 * Reads the JSON of fastjson 1 and 2, with most of their extensions: unquoted keys, single quotes, trailing commas, comments, `5L`.
 * The time is linear in the size of the text.
 * @throws ProtocolViolation for other texts, and beyond the limits
 */
export function readJson(source: string | Buffer, limits: Partial<JsonLimits> = {}): JsonValue {
  const all = { ...(typeof source === 'string' ? jsonLimits : tableLimits), ...limits };
  if (source.length > all.sizeMax)
    throw new ProtocolViolation(`the JSON size of ${source.length} bytes exceeds the limit of ${all.sizeMax} bytes`);
  return new JsonReader(typeof source === 'string' ? source : source.toString('utf8'), all).document();
}

/** Called for each key of an object, before it joins `entries`. `at` is the index of its end in the text. */
type KeyListener = (entries: JsonObject['entries'], key: JsonKey, at: number) => void;

/** As `readJson`, for a caller that reports places in the text and limits its size. */
export const readJsonWithKeys = (text: string, onKey: KeyListener): JsonValue => new JsonReader(text, jsonLimits, onKey).document();

const TAB = 0x09;
const NEWLINE = 0x0a;
const RETURN = 0x0d;
const SPACE = 0x20;
const DOUBLE_QUOTE = 0x22;
const SINGLE_QUOTE = 0x27;
const STAR = 0x2a;
const PLUS = 0x2b;
const COMMA = 0x2c;
const MINUS = 0x2d;
const SLASH = 0x2f;
const ZERO = 0x30;
const NINE = 0x39;
const COLON = 0x3a;
const OPEN_LIST = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_LIST = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;
const BYTE_ORDER_MARK = 0xfeff;

/** More digits than any double or int64 has. Bounds the time of BigInt, which is quadratic. */
const NUMBER_LENGTH_MAX = 400;
const INTEGER_LENGTH_MAX = 40;

const isDigit = (code: number) => code >= ZERO && code <= NINE;

const plainEscapes: Readonly<Record<string, string>> = {
  '"': '"',
  "'": "'",
  '\\': '\\',
  '/': '/',
  b: '\b',
  f: '\f',
  F: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  0: '\0',
  1: '\u0001',
  2: '\u0002',
  3: '\u0003',
  4: '\u0004',
  5: '\u0005',
  6: '\u0006',
  7: '\u0007',
};

class JsonReader {
  private at = 0;
  private depth = 0;
  private weight = 0;
  /** Most topics have empty attributes. */
  private readonly emptyObject = new JsonObject();

  constructor(
    private readonly text: string,
    private readonly limits: JsonLimits,
    private readonly onKey?: KeyListener,
  ) {
    if (text.charCodeAt(0) === BYTE_ORDER_MARK) this.at = 1;
  }

  document(): JsonValue {
    const value = this.value();
    if (!Number.isNaN(this.peek())) throw this.unexpected();
    return value;
  }

  private value(): JsonValue {
    const code = this.peek();
    if (code === DOUBLE_QUOTE || code === SINGLE_QUOTE) {
      this.count(WEIGHTS.string);
      return this.quoted(code);
    }
    if (code === OPEN_OBJECT) return this.object();
    if (code === OPEN_LIST) return this.list();
    if (isDigit(code) || code === MINUS || code === PLUS) return this.number();
    return this.word();
  }

  /** Skips spaces and comments. @returns the next character; NaN at the end */
  private peek(): number {
    for (;;) {
      const code = this.text.charCodeAt(this.at);
      if (code === SLASH) this.comment();
      else if (code !== SPACE && code !== NEWLINE && code !== RETURN && code !== TAB) return code;
      else this.at += 1;
    }
  }

  private comment(): void {
    const kind = this.text.charCodeAt(this.at + 1);
    if (kind !== SLASH && kind !== STAR) throw this.unexpected();
    const end = this.text.indexOf(kind === STAR ? '*/' : '\n', this.at + 2);
    if (end < 0 && kind === STAR) throw this.unexpected();
    this.at = end < 0 ? this.text.length : end + (kind === STAR ? 2 : 1);
  }

  private object(): JsonObject {
    if (this.enter(CLOSE_OBJECT)) {
      this.leave();
      return this.emptyObject;
    }
    const entries = new Map<JsonKey, JsonValue>();
    while (this.peek() !== CLOSE_OBJECT) {
      const key = this.key();
      this.count(typeof key === 'string' ? WEIGHTS.namedEntry : WEIGHTS.otherEntry);
      this.onKey?.(entries, key, this.at);
      if (this.peek() !== COLON) throw this.unexpected();
      this.at += 1;
      entries.set(key, this.value());
      if (entries.size > this.limits.keysMax) throw this.violation(`an object has more than ${this.limits.keysMax} keys`);
      this.separator(CLOSE_OBJECT);
    }
    this.leave();
    return new JsonObject(entries);
  }

  private list(): JsonValue[] {
    const items: JsonValue[] = [];
    this.enter(CLOSE_LIST);
    while (this.peek() !== CLOSE_LIST) {
      this.count(WEIGHTS.item);
      items.push(this.value());
      this.separator(CLOSE_LIST);
    }
    this.leave();
    return items;
  }

  /** @returns whether the object or the list is empty */
  private enter(end: number): boolean {
    this.at += 1;
    this.depth += 1;
    if (this.depth > this.limits.depthMax)
      throw this.violation(`objects and arrays are nested more than ${this.limits.depthMax} levels deep`);
    const isEmpty = this.peek() === end;
    this.count(isEmpty ? WEIGHTS.emptyContainer : WEIGHTS.container);
    return isEmpty;
  }

  private count(weight: number): void {
    this.weight += weight;
    if (this.weight > this.limits.weightMax) throw this.violation('the text contains too many values');
  }

  private leave(): void {
    this.at += 1;
    this.depth -= 1;
  }

  private separator(end: number): void {
    const code = this.peek();
    if (code === COMMA) this.at += 1;
    else if (code !== end) throw this.unexpected();
  }

  private key(): JsonKey {
    const code = this.peek();
    if (code === DOUBLE_QUOTE || code === SINGLE_QUOTE) return this.quoted(code);
    if (code === OPEN_OBJECT) return this.objectKey();
    if (isDigit(code) || code === MINUS) return this.number();
    return this.bareWord();
  }

  /** A map tells objects apart by their identity, so keys do not share the empty object. */
  private objectKey(): JsonObject {
    const key = this.object();
    if (key !== this.emptyObject) return key;
    this.count(WEIGHTS.container);
    return new JsonObject();
  }

  private quoted(quote: number): string {
    const start = this.at + 1;
    for (let at = start; at < this.text.length; at++) {
      const code = this.text.charCodeAt(at);
      if (code === quote) {
        this.at = at + 1;
        return this.text.slice(start, at);
      }
      if (code === BACKSLASH) return this.escaped(quote, start, at);
    }
    throw this.violation('unterminated string');
  }

  /** Reads the rest of a string from its first backslash on. */
  private escaped(quote: number, start: number, firstEscape: number): string {
    const parts = [this.text.slice(start, firstEscape)];
    this.at = firstEscape;
    let plain = firstEscape;
    for (;;) {
      const code = this.text.charCodeAt(this.at);
      if (Number.isNaN(code)) throw this.violation('unterminated string');
      if (code !== quote && code !== BACKSLASH) {
        this.at += 1;
        continue;
      }
      parts.push(this.text.slice(plain, this.at));
      this.at += 1;
      if (code === quote) return parts.join('');
      this.count(WEIGHTS.escape);
      parts.push(this.escape());
      plain = this.at;
    }
  }

  private escape(): string {
    const kind = this.text.charAt(this.at);
    this.at += 1;
    if (kind === 'u') return this.codePoint(4);
    if (kind === 'x') return this.codePoint(2);
    const plain = Object.hasOwn(plainEscapes, kind) ? plainEscapes[kind] : undefined;
    if (plain === undefined) throw this.unexpected();
    return plain;
  }

  private codePoint(size: number): string {
    const digits = this.text.slice(this.at, this.at + size);
    if (digits.length !== size || !/^[0-9a-fA-F]+$/.test(digits)) throw this.unexpected();
    this.at += size;
    return String.fromCharCode(parseInt(digits, 16));
  }

  private number(): number | bigint {
    const start = this.at;
    let isInteger = true;
    for (this.at += 1; ; this.at++) {
      const code = this.text.charCodeAt(this.at);
      if (isDigit(code)) continue;
      if (!this.continuesNumber(code)) break;
      isInteger = false;
    }
    const literal = this.text.slice(start, this.at);
    const value = this.parseNumber(literal, isInteger);
    // The suffixes of fastjson's typed numbers.
    if (/^[LSBFD]$/.test(this.text.charAt(this.at))) this.at += 1;
    return value;
  }

  /** Whether a number continues with a point, an exponent or the sign of an exponent. */
  private continuesNumber(code: number): boolean {
    const before = this.text.charAt(this.at - 1);
    return code === 0x2e || code === 0x65 || code === 0x45 || ((code === PLUS || code === MINUS) && (before === 'e' || before === 'E'));
  }

  private parseNumber(literal: string, isInteger: boolean): number | bigint {
    const sizeMax = isInteger ? INTEGER_LENGTH_MAX : NUMBER_LENGTH_MAX;
    const value = literal.length > sizeMax || literal === '-' || literal === '+' ? NaN : Number(literal);
    if (!Number.isFinite(value)) throw this.violation('invalid number');
    return isInteger && !Number.isSafeInteger(value) ? BigInt(literal.replace('+', '')) : value;
  }

  private word(): JsonValue {
    const word = this.bareWord();
    switch (word) {
      case 'true':
        return true;
      case 'false':
        return false;
      case 'null':
        return null;
      default:
        throw this.violation(`unexpected ${word.slice(0, 20)}`);
    }
  }

  private bareWord(): string {
    const pattern = /[\p{L}_$][\p{L}\p{N}_$.-]*/uy;
    pattern.lastIndex = this.at;
    const word = pattern.exec(this.text)?.[0];
    if (word === undefined) throw this.unexpected();
    this.at += word.length;
    return word;
  }

  private unexpected(): ProtocolViolation {
    const found = this.at < this.text.length ? JSON.stringify(this.text.charAt(this.at)) : 'the end';
    return this.violation(`unexpected ${found}`);
  }

  private violation(what: string): ProtocolViolation {
    // checked-text.ts and user-file.ts match this prefix, to report the position without quoting a file that contains secrets.
    return new ProtocolViolation(`JSON at character ${this.at}: ${what}`);
  }
}
