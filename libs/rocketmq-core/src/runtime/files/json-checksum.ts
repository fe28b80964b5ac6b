// The last member of a JSON object is the CRC-32 of all bytes before it. Apache skips it. docs/formats/json-files.md
import { crc32 } from 'node:zlib';

/** The comma is on the same line, so that deleting this line leaves valid JSON. */
const ENDING = /\n,"checksum":"([^"\n]*)"\s*\}\s*$/;
const ENDING_SIZE_MAX = 64;

const hex = (checksum: number) => checksum.toString(16).padStart(8, '0');

/** @param pieces of a JSON object with at least one member; the last piece ends with its closing brace */
export function* withChecksum(pieces: Iterable<Buffer>): Generator<Buffer> {
  let checksum = 0;
  let last: Buffer | undefined;
  for (const piece of pieces) {
    if (piece.length === 0) continue;
    if (last !== undefined) {
      checksum = crc32(last, checksum);
      yield last;
    }
    last = piece;
  }
  const rest = last?.subarray(0, last.at(-2) === 0x0a ? -2 : -1) ?? Buffer.alloc(0);
  if (rest.length > 0) checksum = crc32(rest, checksum);
  yield Buffer.concat([rest, Buffer.from(`\n,"checksum":"${hex(checksum)}"\n}`)]);
}

export function checksumState(bytes: Buffer): 'right' | 'wrong' | 'absent' {
  const [ending, checksum] = ENDING.exec(bytes.subarray(-ENDING_SIZE_MAX).toString('latin1')) ?? [];
  if (ending === undefined) return 'absent';
  return checksum === hex(crc32(bytes.subarray(0, -ending.length))) ? 'right' : 'wrong';
}
