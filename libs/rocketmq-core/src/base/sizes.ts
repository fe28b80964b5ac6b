export const KIB = 1024;
export const MIB = 1024 * KIB;
/** Size of a page of memory, and of a block of a file. */
export const PAGE_SIZE = 4 * KIB;

export function sizeOf(buffers: readonly Buffer[]): number {
  let size = 0;
  for (const buffer of buffers) size += buffer.length;
  return size;
}

/** Store settings for development and tests. Apache's files have up to 1 GiB each. Existing folders depend on these sizes. */
export const smallFileSizes = {
  mappedFileSizeCommitLog: 64 * MIB,
  mappedFileSizeConsumeQueue: 20 * 10_000,
  mappedFileSizeTimerLog: 4 * MIB,
  maxHashSlotNum: 100_000,
  maxIndexNum: 400_000,
};
