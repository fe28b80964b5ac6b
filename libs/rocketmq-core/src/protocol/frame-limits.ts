import { ProtocolViolation, readInt32 } from '../base/index.js';

/** Limits for the frames of a peer. Sizes in bytes. */
export interface FrameLimits {
  /** Largest value of the length word, which counts the bytes after it. */
  readonly frameSizeMax: number;
  readonly headerSizeMax: number;
  readonly extFieldsMax: number;
}

/**
 * `frameSizeMax` is Java's limit. `headerSizeMax` has room for 32 767 bytes of properties, whose separators take six bytes each in a JSON header. The
 * answer to a batch contains an id of 33 bytes for each message, so the limit also bounds the messages of a batch that this process sends.
 */
export const defaultFrameLimits: FrameLimits = { frameSizeMax: 16_777_216, headerSizeMax: 262_144, extFieldsMax: 256 };

export const LENGTH_SIZE = 4;
/** The length word and the header word. */
export const PREFIX_SIZE = 8;

export const headerSizeOf = (headerWord: number): number => headerWord & 0xff_ffff;
export const headerTypeOf = (headerWord: number): number => headerWord >>> 24;

/**
 * Checks the first eight bytes of a frame.
 * @returns the size of the whole frame, its length word included
 * @throws ProtocolViolation
 */
export function checkPrefix(bytes: Buffer, at: number, limits: FrameLimits): number {
  const length = readInt32(bytes, at);
  if (length < PREFIX_SIZE - LENGTH_SIZE) throw new ProtocolViolation(`invalid frame length ${length}`);
  if (length > limits.frameSizeMax) throw new ProtocolViolation(`frame length ${length} exceeds the limit of ${limits.frameSizeMax} bytes`);
  const headerWord = readInt32(bytes, at + LENGTH_SIZE);
  if (headerTypeOf(headerWord) > 1) throw new ProtocolViolation(`unknown serialization type ${headerTypeOf(headerWord)}`);
  const headerSize = headerSizeOf(headerWord);
  if (headerSize > length - LENGTH_SIZE)
    throw new ProtocolViolation(`header length ${headerSize} does not fit in a frame of length ${length}`);
  if (headerSize > limits.headerSizeMax)
    throw new ProtocolViolation(`header length ${headerSize} exceeds the limit of ${limits.headerSizeMax}`);
  return LENGTH_SIZE + length;
}
