import { needsEscape } from '../json-quote.js';
import type { JsonKey, JsonValue } from './json-value.js';
import { JsonObject } from './json-value.js';

export interface JsonStyle {
  /** The form of Java's configuration files: one entry per line, tabs, no space after the colon. */
  readonly pretty?: boolean;
  /** Writes integer keys with quotes, as standard JSON requires. */
  readonly quotedKeys?: boolean;
}

/** Quotes a text. A lone surrogate becomes a question mark, as when Java encodes UTF-8. */
export function quoted(text: string): string {
  return needsEscape.test(text) ? JSON.stringify(text.replace(/\p{Surrogate}/gu, '?')) : `"${text}"`;
}

/** Writes the same text as fastjson. */
export class JsonWriter {
  private text = '';
  private depth = 0;
  private fresh = true;
  /** Entries at this depth or deeper stay on one line. */
  private inlineFrom = Infinity;

  constructor(private readonly style: JsonStyle = {}) {}

  open(bracket: '{' | '['): void {
    this.text += bracket;
    this.depth += 1;
    this.fresh = true;
  }

  close(bracket: '}' | ']'): void {
    if (!this.fresh) this.line(this.depth - 1);
    this.depth -= 1;
    this.text += bracket;
    this.fresh = false;
  }

  /** Writes an array of Java primitives on one line; the items of a list have one line each. */
  inline(write: () => void): void {
    const before = this.inlineFrom;
    this.inlineFrom = Math.min(before, this.depth);
    write();
    this.inlineFrom = before;
  }

  /** Call this before each key of an object and each item of a list. */
  next(): void {
    if (!this.fresh) this.text += ',';
    this.fresh = false;
    this.line(this.depth);
  }

  /** @param text `"name":`, quoted and with its colon */
  name(text: string): void {
    this.next();
    this.text += text;
  }

  numberKey(key: number | bigint): void {
    this.next();
    this.text += this.style.quotedKeys === true ? `"${key}":` : `${key}:`;
  }

  /** Call this after a key that was written as a value. */
  colon(): void {
    this.text += ':';
  }

  string(value: string): void {
    this.text += quoted(value);
  }

  integer(value: number | bigint): void {
    this.text += String(value);
  }

  double(value: number): void {
    this.text += javaDouble(value);
  }

  word(value: boolean | null): void {
    this.text += String(value);
  }

  /** Characters that were written and not taken. */
  get length(): number {
    return this.text.length;
  }

  /** Returns the bytes written so far. The writer continues after them. */
  take(): Buffer {
    const bytes = Buffer.from(this.text);
    this.text = '';
    return bytes;
  }

  finish(): string {
    return this.text;
  }

  private line(tabs: number): void {
    if (this.style.pretty === true && this.depth <= this.inlineFrom) this.text += `\n${'\t'.repeat(tabs)}`;
  }
}

/** Prints a double as Java's `Double.toString`. NaN and infinities become null, as in fastjson. */
export function javaDouble(value: number): string {
  if (!Number.isFinite(value)) return 'null';
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  const size = Math.abs(value);
  if (size >= 1e-3 && size < 1e7) return Number.isInteger(value) ? `${value}.0` : String(value);
  const shortest = value.toExponential();
  // Java prints at least two digits, and takes the second one from the exact value.
  const [digits = '', exponent = ''] = (shortest.includes('.') ? shortest : value.toExponential(1)).split('e');
  return `${digits}E${Number(exponent)}`;
}

/** Writes any value. Fractions have Java's form of doubles. Keys keep their order. */
export function writeJson(value: JsonValue, style: JsonStyle = {}): string {
  const writer = new JsonWriter(style);
  writeValue(value, writer);
  return writer.finish();
}

function writeValue(value: JsonValue, out: JsonWriter): void {
  if (value instanceof JsonObject) writeObject(value, out);
  else if (typeof value === 'string') out.string(value);
  else if (typeof value === 'number') writeNumber(value, out);
  else if (typeof value === 'bigint') out.integer(value);
  else if (value === null || typeof value === 'boolean') out.word(value);
  else writeList(value, out);
}

function writeNumber(value: number, out: JsonWriter): void {
  if (Number.isInteger(value)) out.integer(value);
  else out.double(value);
}

function writeList(items: readonly JsonValue[], out: JsonWriter): void {
  out.open('[');
  for (const item of items) {
    out.next();
    writeValue(item, out);
  }
  out.close(']');
}

function writeObject(object: JsonObject, out: JsonWriter): void {
  out.open('{');
  for (const [key, value] of object.entries) {
    writeKey(key, out);
    writeValue(value, out);
  }
  out.close('}');
}

function writeKey(key: JsonKey, out: JsonWriter): void {
  if (typeof key === 'string') out.name(`${quoted(key)}:`);
  else if (typeof key !== 'object') out.numberKey(key);
  else {
    out.next();
    writeObject(key, out);
    out.colon();
  }
}
