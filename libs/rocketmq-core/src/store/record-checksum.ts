import { crc32 } from '../base/index.js';
import { loadNativeCrc32 } from '../runtime/index.js';

/** For fewer bytes, the native call costs as much as it saves. */
const NATIVE_SIZE_MIN = 512;
/** Loading the addon takes a few milliseconds, so a broker with little traffic, such as that of a test, does without it. */
const LOAD_AFTER_SIZE = 16 * 1024 * 1024;

export type Checksum = typeof crc32;

/** @returns a function with the results of `crc32`, which takes about half of its time for 1 KiB, and a seventh for 1 MiB, where the addon is available */
export function createRecordChecksum(load = loadNativeCrc32): Checksum {
  let ofLarge = crc32;
  let sizeUntilLoad = LOAD_AFTER_SIZE;
  return (bytes) => {
    if (bytes.length < NATIVE_SIZE_MIN) return crc32(bytes);
    if (sizeUntilLoad > 0 && (sizeUntilLoad -= bytes.length) <= 0) ofLarge = load() ?? crc32;
    return ofLarge(bytes) & 0x7fffffff;
  };
}
