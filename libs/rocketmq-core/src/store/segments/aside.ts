import { MIB } from '../../base/index.js';
import type { FileSystem } from '../../runtime/index.js';
import { makeDurableFolders } from '../durable-folders.js';
import { segmentName } from '../paths.js';
import type { SegmentList } from './segment-list.js';

/** Begins the name of a folder with files that were taken out of the store. */
export const ASIDE_PREFIX = 'aside-';
/** Ends that name when no record in it is known to have been acknowledged. Most crashes under load leave such records. */
export const UNCONFIRMED_SUFFIX = '-unconfirmed';

/** Copies a range of the log durably into one file, which is named after its first offset. @throws OperationFailed `io` */
export async function copyAside(
  files: FileSystem,
  segments: SegmentList,
  { from, to }: { from: number; to: number },
  folder: string,
): Promise<void> {
  makeDurableFolders(files, [folder]);
  const target = files.openSync(`${folder}/${segmentName(from)}`, 'create');
  try {
    const chunk = Buffer.allocUnsafe(Math.min(to - from, MIB));
    for (let at = from; at < to; at += chunk.length)
      await target.write(chunk.subarray(0, await segments.read(chunk, Math.min(chunk.length, to - at), at)), at - from);
    await target.datasync();
  } finally {
    target.closeSync();
  }
  files.syncFolderSync(folder);
}
