import { MIB } from '../../base/index.js';
import type { FileHandle, FileSystem } from '../../runtime/index.js';
import type { CheckpointFile } from '../checkpoint/checkpoint-file.js';
import { deletionFile, printDeletions } from '../deletion/deletion-file.js';
import { makeDurableFolders } from '../durable-folders.js';
import { segmentName, type StorePaths } from '../paths.js';
import type { SegmentList } from '../segments/segment-list.js';

/** What a slave does to its log so that the log of its master continues it. */
export type LogChange =
  /** Removes the records from `end` on. With `asideName`, their segments are kept in a folder of this name beside the others. */
  | { readonly kind: 'cut'; readonly end: number; readonly asideName?: string }
  /** Starts an empty log at the start of a segment. The old segments are deleted, or moved to a folder of this name beside them. */
  | { readonly kind: 'restart'; readonly start: number; readonly asideName?: string };

/** `oldEnd` is the end of the log before the change. */
export type PendingChange = LogChange & { readonly oldEnd: number };

export interface LogFiles {
  readonly files: FileSystem;
  readonly paths: StorePaths;
  readonly segments: SegmentList;
  readonly checkpoint: CheckpointFile;
}

/**
 * Changes the files of a locked store before its recovery, which then adjusts queues and index as after a power failure. The checkpoint is
 * lowered first, so a crash at any step leaves a store that opens.
 * @throws OperationFailed `io`
 */
export async function changeLog(change: PendingChange, store: LogFiles): Promise<void> {
  store.segments.load(true);
  const start = store.segments.first?.baseOffset ?? 0;
  if (change.kind === 'restart') await restart(change, store);
  else if (change.end <= start) await restart({ ...change, start }, store);
  else await cut(change, store);
  store.segments.syncSync();
  store.segments.close();
}

async function cut(change: Extract<PendingChange, { kind: 'cut' }>, store: LogFiles): Promise<void> {
  const { end, asideName } = change;
  const { segments, checkpoint } = store;
  const { logicsPhysicalOffset, confirmPhyOffset } = checkpoint.values;
  // The only known start of a record before the cut. In the checkpoint, 1 stands for offset 0.
  const segmentStart = Math.max(1, segments.find(end - 1)?.baseOffset ?? 0);
  await checkpoint.store({
    logicsPhysicalOffset: logicsPhysicalOffset < end ? logicsPhysicalOffset : segmentStart,
    confirmPhyOffset: Math.min(confirmPhyOffset, end),
  });
  if (asideName !== undefined) await keepAside(change, asideFolder(asideName, store), store);
  segments.cutAt(end);
}

/** Inside the folder of the log, which may be a mount point. */
function asideFolder(name: string, { files, paths }: LogFiles): string {
  const folder = `${paths.commitLog}/${name}`;
  makeDurableFolders(files, [folder]);
  return folder;
}

/** Copies the segment that contains `end`, and moves the later ones, the last one first. */
async function keepAside({ end, oldEnd }: { end: number; oldEnd: number }, folder: string, { files, segments }: LogFiles): Promise<void> {
  for (const { path, baseOffset } of segments.segments.toReversed()) {
    const target = `${folder}/${segmentName(baseOffset)}`;
    if (baseOffset >= end) files.renameSync(path, target);
    else if (baseOffset + segments.segmentSize > end) await copyDurably(files, path, target, oldEnd - baseOffset);
  }
  files.syncFolderSync(folder);
}

/** The copy has the full length, and is sparse after `usedSize` as the segment is. */
async function copyDurably(files: FileSystem, from: string, to: string, usedSize: number): Promise<void> {
  const source = files.openSync(from, 'read');
  let target: FileHandle | undefined;
  try {
    target = files.openSync(to, 'create');
    target.truncateSync(source.sizeSync());
    const size = Math.min(usedSize, source.sizeSync());
    const chunk = Buffer.allocUnsafe(Math.min(size, MIB));
    for (let position = 0; position < size; position += chunk.length)
      await target.write(chunk.subarray(0, await source.read(chunk, 0, chunk.length, position)), position);
    await target.datasync();
  } finally {
    source.closeSync();
    target?.closeSync();
  }
}

async function restart({ start, asideName }: { start: number; asideName?: string }, store: LogFiles): Promise<void> {
  const { files, paths, segments, checkpoint } = store;
  // The time of the log without that of the queues marks an unfinished rebuild: a start after a crash reads the whole log.
  await checkpoint.store({
    physicMsgTimestamp: 1,
    logicsMsgTimestamp: 0,
    indexMsgTimestamp: 0,
    confirmPhyOffset: 0,
    logicsPhysicalOffset: 0,
  });
  for (const folder of [paths.consumeQueue, paths.index]) emptyFolder(files, folder);
  const aside = asideName === undefined ? undefined : asideFolder(asideName, store);
  const old = segments.segments;
  segments.close();
  for (const { path, baseOffset } of old) {
    if (aside === undefined) files.removeSync(path);
    else files.renameSync(path, `${aside}/${segmentName(baseOffset)}`);
  }
  if (aside !== undefined) files.syncFolderSync(aside);
  segments.syncFolderSync();
  await deletionFile(files, paths.root).save(printDeletions(new Map()));
  await checkpoint.store({ physicMsgTimestamp: 0 });
  segments.create(start);
}

/** The folder itself stays, because it may be a mount point. */
export function emptyFolder(files: FileSystem, folder: string): void {
  if (!files.existsSync(folder)) return;
  for (const name of files.listSync(folder).reverse()) {
    const path = `${folder}/${name}`;
    if (files.statSync(path)?.isDirectory === true) files.removeFolderSync(path);
    else files.removeSync(path);
  }
  files.syncFolderSync(folder);
}
