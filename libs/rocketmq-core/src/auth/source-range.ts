import { parseIp } from '../protocol/index.js';

/** The clients that a policy applies to: one address or a CIDR block. */
export interface SourceRange {
  /** As the administrator wrote it. */
  readonly text: string;
  /** 16 bytes. */
  readonly start: Buffer;
  /** How many leading bits of an address must equal those of `start`. */
  readonly bits: number;
}

/** An IPv4 address is its own number in the 16 bytes, not a mapped address. As Java: IPAddressUtils, so that `::/0` has every client. */
function widened(ip: Buffer): Buffer {
  return ip.length === 16 ? ip : Buffer.concat([Buffer.alloc(16 - ip.length), ip]);
}

/** Zones of one machine, and leading zeros, which some programs read as octal. */
const ambiguous = /%|(^|[.:])0\d+\./;

/**
 * Reads `10.0.0.1`, `10.0.0.0/8`, `fd00::1` or `fd00::/8`. Java resolves a host name before a `/`; here it is no address.
 * @returns undefined for any other text
 */
export function parseSourceRange(text: string): SourceRange | undefined {
  const [address = '', length, ...rest] = text.split('/');
  const ip = ambiguous.test(address) ? undefined : parseIp(address);
  if (ip === undefined || rest.length > 0) return undefined;
  const width = ip.length * 8;
  const prefix = length === undefined ? width : /^\d{1,3}$/.test(length) ? Number(length) : Infinity;
  return prefix <= width ? { text, start: widened(ip), bits: 128 - width + prefix } : undefined;
}

/** @param ip 4 or 16 bytes */
export function isInRange(ip: Buffer, { start, bits }: SourceRange): boolean {
  const address = widened(ip);
  const whole = bits >> 3;
  if (address.compare(start, 0, whole, 0, whole) !== 0) return false;
  const rest = bits & 7;
  return rest === 0 || ((address.readUInt8(whole) ^ start.readUInt8(whole)) & (0xff << (8 - rest)) & 0xff) === 0;
}
