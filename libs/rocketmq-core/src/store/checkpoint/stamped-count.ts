// What this broker adds to `checkpoint` and `config/timercheck`: two big-endian int64 at the end of the first sector. There they reach
// the disk together with Apache's fields, and leave room for new ones.
import { readInt64, writeInt64 } from '../../base/index.js';

/** Other brokers rewrite a checkpoint without updating the count, so it holds only while the stamp matches the other fields. */
export interface StampedCount {
  readonly stamp: number;
  readonly count: number;
}

export const SECTOR_SIZE = 512;
const STAMP_AT = 496;
const COUNT_AT = 504;

export const readStampedCount = (sector: Buffer): StampedCount => ({
  stamp: readInt64(sector, STAMP_AT),
  count: readInt64(sector, COUNT_AT),
});

/** @returns the first sector of a checkpoint that begins with `fields` */
export function withStampedCount(fields: Buffer, { stamp, count }: StampedCount): Buffer {
  const sector = Buffer.concat([fields], SECTOR_SIZE);
  writeInt64(sector, stamp, STAMP_AT);
  writeInt64(sector, count, COUNT_AT);
  return sector;
}
