export const KIB = 1024;
export const MIB = 1024 * KIB;
/** Size of a page of memory, and of a block of a file. */
export const PAGE_SIZE = 4 * KIB;

export function sizeOf(buffers: readonly Buffer[]): number {
  let size = 0;
  for (const buffer of buffers) size += buffer.length;
  return size;
}
