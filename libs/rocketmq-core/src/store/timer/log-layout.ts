// One unit of the timer log: a message that waits, and the one before it in the same slot of the wheel. docs/formats/timer.md
//
//     0        4             12       16           24        28               36       40          44         52
//     | size   | prevPosition| magic  | writeTime  | delay   | physicalOffset | size   | topicHash | reserved |
//
// Big-endian. As Java: TimerLog, TimerMessageStore.doEnqueue.
import { readInt64, writeInt64 } from '../../base/index.js';

export const UNIT_SIZE = 52;
/** Size, previous position and magic number: the minimum for a blank end of a file. */
export const UNIT_BLANK_SIZE_MIN = 16;
/** 0xBBCCDDEE ^ (1880681586 + 8). */
const MAGIC_UNIT_BLANK = -875286124;
const MAGIC_BITS = 0xf;

export const UnitMagic = {
  DEFAULT: 1,
  /** The delay exceeds the range of the wheel. When the slot is due, the unit is written again. */
  ROLL: 2,
  /** The unit cancels another message. */
  DELETE: 4,
} as const;

export interface TimerUnit {
  /** Position of the previous unit in the same slot; -1 for the first. */
  readonly prevPosition: number;
  readonly magic: number;
  /** Tick in which the unit was written, ms since the epoch. */
  readonly writeTimeMs: number;
  /** Delay after `writeTimeMs` in ms, int32. */
  readonly delayMs: number;
  /** Physical offset of the record in the commit log. */
  readonly physicalOffset: number;
  readonly size: number;
  /** Java hash of the target topic. */
  readonly topicHash: number;
}

export function writeUnit(target: Buffer, at: number, unit: TimerUnit): void {
  target.writeInt32BE(UNIT_SIZE, at);
  writeInt64(target, unit.prevPosition, at + 4);
  target.writeInt32BE(unit.magic, at + 12);
  writeInt64(target, unit.writeTimeMs, at + 16);
  target.writeInt32BE(unit.delayMs, at + 24);
  writeInt64(target, unit.physicalOffset, at + 28);
  target.writeInt32BE(unit.size, at + 36);
  target.writeInt32BE(unit.topicHash, at + 40);
  writeInt64(target, 0, at + 44);
}

/** @returns undefined when there is no unit */
export function readUnit(bytes: Buffer, at: number): TimerUnit | undefined {
  if (bytes.length - at < UNIT_SIZE || bytes.readInt32BE(at) !== UNIT_SIZE) return undefined;
  const magic = bytes.readInt32BE(at + 12);
  // As Java: TimerMessageStore.isMagicOK, but zero is invalid.
  if (magic === 0 || (magic & ~MAGIC_BITS) !== 0) return undefined;
  return {
    prevPosition: readInt64(bytes, at + 4),
    magic,
    writeTimeMs: readInt64(bytes, at + 16),
    delayMs: bytes.readInt32BE(at + 24),
    physicalOffset: readInt64(bytes, at + 28),
    size: bytes.readInt32BE(at + 36),
    topicHash: bytes.readInt32BE(at + 40),
  };
}

/** Marks the unused end of a file. @param size of the whole unused part */
export function blankUnit(size: number): Buffer {
  const bytes = Buffer.alloc(UNIT_BLANK_SIZE_MIN);
  bytes.writeInt32BE(size, 0);
  bytes.writeInt32BE(MAGIC_UNIT_BLANK, 12);
  return bytes;
}

export const isBlankUnit = (bytes: Buffer, at: number): boolean =>
  bytes.length - at >= UNIT_BLANK_SIZE_MIN && bytes.readInt32BE(at + 12) === MAGIC_UNIT_BLANK;

export const isRoll = ({ magic }: Pick<TimerUnit, 'magic'>): boolean => (magic & UnitMagic.ROLL) !== 0;
/** As in Java, a rolled delete is only written again. */
export const isDelete = ({ magic }: Pick<TimerUnit, 'magic'>): boolean =>
  (magic & UnitMagic.DELETE) !== 0 && (magic & UnitMagic.ROLL) === 0;
/** What a unit adds to the count of its slot. */
export const countOf = ({ magic }: Pick<TimerUnit, 'magic'>): 1 | -1 => ((magic & UnitMagic.DELETE) === 0 ? 1 : -1);
/** Time when the message is due, not rounded to the precision of the timer. */
export const outMsOf = ({ writeTimeMs, delayMs }: TimerUnit): number => writeTimeMs + delayMs;
