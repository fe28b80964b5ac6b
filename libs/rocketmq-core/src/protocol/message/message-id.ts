import { readInt64, SAFE_MAX } from '../../base/index.js';
import type { HostAddress } from './message.js';

// Offset id: IP 4 | 16, port int32, physical offset int64 -> upper-case hex, 32 or 56 characters. Clients connect to its host.
// Unique id: IP 4 | 16, pid 2, salt 4, ms since the month began 4, counter 2 -> the same lengths.

const hexPattern = /^(?:[0-9a-fA-F]{32}|[0-9a-fA-F]{56})$/;

function bytesOfId(id: string): { bytes: Buffer; ipSize: number } | undefined {
  if (!hexPattern.test(id)) return undefined;
  return { bytes: Buffer.from(id, 'hex'), ipSize: id.length === 32 ? 4 : 16 };
}

const digit = (value: number, shift: number): number => '0123456789ABCDEF'.charCodeAt((value >>> shift) & 15);

// The lowest bits of a number in upper-case hex. `toString(16)` and `toUpperCase` are calls into native code, which take several times as long.
const hex16 = (value: number): string => String.fromCharCode(digit(value, 12), digit(value, 8), digit(value, 4), digit(value, 0));
const hex32 = (value: number): string => hex16(value >>> 16) + hex16(value);

/** The part of an offset id that all messages of a broker share. */
export function offsetIdPrefix({ ip, port }: HostAddress): string {
  let text = '';
  for (let at = 0; at < ip.length; at += 4) text += hex32(ip.readInt32BE(at));
  return text + hex32(port);
}

export const offsetIdSuffix = (physicalOffset: number): string => hex32(Math.floor(physicalOffset / 2 ** 32)) + hex32(physicalOffset);

/** As Java: MessageDecoder.createMessageId. */
export function offsetMessageId(host: HostAddress, physicalOffset: number): string {
  return offsetIdPrefix(host) + offsetIdSuffix(physicalOffset);
}

/** @returns undefined when the text is not an offset id, or its offset is beyond the safe range */
export function parseOffsetMessageId(id: string): { readonly host: HostAddress; readonly physicalOffset: number } | undefined {
  const parsed = bytesOfId(id);
  if (parsed === undefined) return undefined;
  const { bytes, ipSize } = parsed;
  const port = bytes.readInt32BE(ipSize);
  const physicalOffset = readInt64(bytes, ipSize + 4);
  if (port < 0 || port > 65535 || physicalOffset < 0 || physicalOffset > SAFE_MAX) return undefined;
  return { host: { ip: bytes.subarray(0, ipSize), port }, physicalOffset };
}

/** Identifies this process among all others. */
export interface UniqueIdSource {
  /** 4 or 16 bytes. */
  readonly ip: Buffer;
  readonly pid: number;
  /** A random int32 that distinguishes instances within one process. Java uses the hash of its class loader. */
  readonly salt: number;
}

/** First millisecond of the month in local time. Java's ids count from there, and tools compute the time of the send from an id. */
function monthStart(nowMs: number, monthsLater = 0): number {
  const now = new Date(nowMs);
  return new Date(now.getFullYear(), now.getMonth() + monthsLater, 1).getTime();
}

/** Java ignores a clock that steps back by up to this much across the start of a month. */
const STEP_BACK_MAX_MS = 1_000_000;

/** Creates the ids that producers write into UNIQ_KEY. As Java: MessageClientIDSetter. */
export class UniqueIdGenerator {
  private readonly prefix: string;
  private startMs: number;
  private nextStartMs: number;
  private counter = 0;

  constructor(
    source: UniqueIdSource,
    private readonly nowMs: () => number,
  ) {
    const fixed = Buffer.allocUnsafe(source.ip.length + 6);
    fixed.set(source.ip);
    fixed.writeUInt16BE(source.pid & 0xffff, source.ip.length);
    fixed.writeInt32BE(source.salt | 0, source.ip.length + 2);
    this.prefix = fixed.toString('hex').toUpperCase();
    const now = nowMs();
    this.startMs = monthStart(now);
    this.nextStartMs = monthStart(now, 1);
  }

  next(): string {
    const now = this.nowMs();
    if (now >= this.nextStartMs) {
      this.startMs = monthStart(now);
      this.nextStartMs = monthStart(now, 1);
    }
    const sinceStart = now - this.startMs;
    const ms = sinceStart < 0 && sinceStart > -STEP_BACK_MAX_MS ? 0 : sinceStart >>> 0;
    const count = this.counter;
    this.counter = (count + 1) & 0xffff;
    return this.prefix + hex32(ms) + hex16(count);
  }
}

export interface UniqueIdParts extends UniqueIdSource {
  /** Milliseconds from the start of the month to the creation of the id, in the local time of the sender. */
  readonly sinceMonthStartMs: number;
  readonly counter: number;
}

/** @returns undefined when the text is not a unique id */
export function parseUniqueId(id: string): UniqueIdParts | undefined {
  const parsed = bytesOfId(id);
  if (parsed === undefined) return undefined;
  const { bytes, ipSize } = parsed;
  return {
    ip: bytes.subarray(0, ipSize),
    pid: bytes.readUInt16BE(ipSize),
    salt: bytes.readInt32BE(ipSize + 2),
    sinceMonthStartMs: bytes.readUInt32BE(ipSize + 6),
    counter: bytes.readUInt16BE(ipSize + 10),
  };
}

/** The time when the id was created, provided that it is less than a month old. As Java: MessageClientIDSetter.getNearlyTimeFromID. */
export function birthTimeOf(id: UniqueIdParts, nowMs: number): number {
  const inThisMonth = monthStart(nowMs) + id.sinceMonthStartMs;
  return inThisMonth < nowMs ? inThisMonth : monthStart(nowMs, -1) + id.sinceMonthStartMs;
}
