import { readInt32 } from '../../base/index.js';
import { NO_ROOM, type HostAddress } from '../../protocol/index.js';

const DIGITS = Buffer.from('0123456789ABCDEF');
const COMMA = 0x2c;

/** Bytes of `count` ids with commas between them. An id has two digits for each byte of address, port and offset. */
export const offsetIdsSize = (host: HostAddress, count: number): number => count * (2 * (host.ip.length + 12) + 1) - 1;

/** Writes the `offsetMessageId` of each offset, with commas between them. @returns the end, or NO_ROOM */
export function writeOffsetIds(target: Buffer, at: number, host: HostAddress, physicalOffsets: readonly number[]): number {
  if (at < 0 || at + offsetIdsSize(host, physicalOffsets.length) > target.length) return NO_ROOM;
  let end = at;
  for (const physicalOffset of physicalOffsets) {
    if (end > at) target[end++] = COMMA;
    for (let i = 0; i < host.ip.length; i += 4) end = writeHex(target, end, readInt32(host.ip, i));
    end = writeHex(target, end, host.port);
    end = writeHex(target, end, (physicalOffset / 0x1_0000_0000) | 0);
    end = writeHex(target, end, physicalOffset | 0);
  }
  return end;
}

function writeHex(target: Buffer, at: number, int32: number): number {
  for (let i = 0; i < 8; i++) target[at + i] = DIGITS[(int32 >> (28 - 4 * i)) & 0xf] ?? 0;
  return at + 8;
}
