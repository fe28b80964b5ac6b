import type { FileSystem } from '../../runtime/index.js';

/** Replaces a file atomically and durably. It keeps no backup, because the absence of these files has a meaning. */
export async function replaceFile(files: FileSystem, path: string, text: string): Promise<void> {
  const folder = files.folderOf(path);
  files.makeFolderSync(folder);
  const draft = files.openSync(`${path}.tmp`, 'create');
  try {
    draft.truncateSync(0);
    draft.writeSync(Buffer.from(text), 0);
    await draft.datasync();
  } finally {
    draft.closeSync();
  }
  files.renameSync(draft.path, path);
  await files.syncFolder(folder);
}
