import { isUtf8 } from 'node:buffer';
import { NAME_END, propertyOf, VALUE_END } from './properties.js';
import { PropertyName } from './property-name.js';
import { javaHashOn } from './tags-code.js';

const NAME_END_BYTE = NAME_END.charCodeAt(0);
const VALUE_END_BYTE = VALUE_END.charCodeAt(0);

/** A property that the scan looks for. */
export interface KnownProperty {
  readonly name: string;
  readonly index: number;
}

/** Nearly every message has these, so the scan keeps the places of their values. */
const located = ['UNIQ_KEY', 'KEYS', 'TAGS', 'WAIT'] as const;
/** Of these it only notes the presence. */
const noted = [
  'PRIORITY',
  'SHARDING_KEY',
  'TRAN_MSG',
  'DELAY',
  'TIMER_DELAY_SEC',
  'TIMER_DELAY_MS',
  'TIMER_DELIVER_MS',
  'TIMER_DEL_UNIQKEY',
  'POP_CK',
  'MSG_REGION',
  'TRACE_ON',
  'CLUSTER',
] as const;
const known = [...located, ...noted].map((key, index) => [key, { name: PropertyName[key], index }] as const);

export const KnownProperty = Object.fromEntries<KnownProperty>(known) as Readonly<Record<(typeof known)[number][0], KnownProperty>>;

/** The argument of `PropertyBytes.hasAny`. */
export const propertySet = (...properties: KnownProperty[]): number => properties.reduce((set, { index }) => set | (1 << index), 0);

const knownByInitial = Array.from({ length: 256 }, (_, byte) =>
  Object.values(KnownProperty).filter(({ name }) => name.charCodeAt(0) === byte),
);

/**
 * The property text of a message in UTF-8. One pass copies it and finds all that the checks of a send, the consume queue and the index need,
 * so a plain send makes no string of it. Items count as in `parseProperties`.
 */
export class PropertyBytes {
  /** A copy, because it outlives the frame or the chunk of the log that it comes from. */
  readonly bytes: Buffer;
  /** Whether some item lacks its name or its value. */
  hasInvalidItem = false;
  hasZero = false;
  private isAscii = true;
  /** A bit for each known property. */
  private present = 0;
  /** Start and end of the value of each located property. */
  private readonly places = [0, 0, 0, 0, 0, 0, 0, 0];
  private decoded: string | undefined;

  private constructor(size: number) {
    this.bytes = Buffer.allocUnsafe(size);
  }

  /**
   * Invalid UTF-8 becomes U+FFFD, as in a string.
   * @param suffix whole items to append, which only `bytes` and `text` show
   */
  static read(source: Buffer, from: number, to: number, suffix?: PropertyBytes): PropertyBytes {
    const isOpen = suffix !== undefined && to > from && source[to - 1] !== VALUE_END_BYTE;
    const suffixAt = to - from + (isOpen ? 1 : 0);
    const properties = new PropertyBytes(suffixAt + (suffix?.bytes.length ?? 0));
    properties.scan(source, from, to - from);
    if (isOpen) properties.bytes[suffixAt - 1] = VALUE_END_BYTE;
    if (suffix !== undefined) properties.append(suffix, suffixAt);
    return properties.isAscii || isUtf8(properties.bytes) ? properties : PropertyBytes.of(source.toString('utf8', from, to), suffix);
  }

  static of(text: string, suffix?: PropertyBytes): PropertyBytes {
    const bytes = Buffer.from(text);
    return PropertyBytes.read(bytes, 0, bytes.length, suffix);
  }

  get text(): string {
    return (this.decoded ??= this.bytes.toString());
  }

  has({ index }: KnownProperty): boolean {
    return this.hasAny(1 << index);
  }

  hasAny(set: number): boolean {
    return (this.present & set) !== 0;
  }

  get(property: KnownProperty): string | undefined {
    if (!this.has(property)) return undefined;
    if (property.index >= located.length) return propertyOf(this.text, property.name);
    return this.bytes.toString('utf8', this.startOf(property), this.endOf(property));
  }

  /** As Java: Boolean.parseBoolean. */
  isTrue(property: KnownProperty): boolean {
    if (!this.has(property)) return false;
    return this.equals('true', this.startOf(property), this.endOf(property)) || this.get(property)?.toLowerCase() === 'true';
  }

  /** Where the value of a located property starts in `bytes`. A missing one starts and ends at 0. */
  startOf({ index }: KnownProperty): number {
    return this.places[2 * index] ?? 0;
  }

  endOf({ index }: KnownProperty): number {
    return this.places[2 * index + 1] ?? 0;
  }

  /** Continues a Java string hash with the characters in a range of `bytes`. */
  hashOn(hash: number, from: number, to: number): number {
    const { bytes } = this;
    for (let at = from; at < to; at++) {
      const byte = bytes[at] ?? 0;
      if (byte >= 0x80) {
        const rest = bytes.toString('utf8', at, to);
        return javaHashOn(hash, rest, 0, rest.length);
      }
      hash = (Math.imul(hash, 31) + byte) | 0;
    }
    return hash;
  }

  private scan(source: Buffer, from: number, size: number): void {
    const { bytes } = this;
    let allBits = 0;
    let start = 0;
    let nameEnd = -1;
    for (let at = 0; at < size; at++) {
      const byte = source[from + at] ?? 0;
      bytes[at] = byte;
      allBits |= byte;
      if (byte > VALUE_END_BYTE) continue;
      if (byte === VALUE_END_BYTE) {
        this.noteItem(start, nameEnd, at);
        start = at + 1;
      } else if (byte !== NAME_END_BYTE) this.hasZero = true;
      else if (nameEnd < start) nameEnd = at;
    }
    if (start < size) this.noteItem(start, nameEnd, size);
    this.isAscii = allBits < 0x80;
  }

  private noteItem(start: number, nameEnd: number, end: number): void {
    if (nameEnd <= start || nameEnd === end - 1) {
      this.hasInvalidItem = true;
      return;
    }
    const index = knownByInitial[this.bytes[start] ?? 0]?.find(({ name }) => this.equals(name, start, nameEnd))?.index;
    if (index === undefined) return;
    this.present |= 1 << index;
    if (index >= located.length) return;
    this.places[2 * index] = nameEnd + 1;
    this.places[2 * index + 1] = end;
  }

  private append(suffix: PropertyBytes, at: number): void {
    this.bytes.set(suffix.bytes, at);
    this.hasZero ||= suffix.hasZero;
  }

  private equals(ascii: string, from: number, to: number): boolean {
    if (to - from !== ascii.length) return false;
    for (let i = 0; i < ascii.length; i++) if (this.bytes[from + i] !== ascii.charCodeAt(i)) return false;
    return true;
  }
}

/** The property text of a message in either form. */
export type Properties = string | PropertyBytes;

export const propertyBytesOf = (properties: Properties): PropertyBytes =>
  typeof properties === 'string' ? PropertyBytes.of(properties) : properties;
