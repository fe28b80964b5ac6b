import { NodeFileSystem, type FileSystem } from 'rocketmq-core/internal/runtime';
import { smallFileSizes } from 'rocketmq-core/internal/base';

const PROBE_SIZE = 32 * 1024 * 1024;

/**
 * Apache's file sizes take 1.6 GB for the first message on a disk without sparse files, such as exFAT and HFS+. So a new data folder on such a
 * disk gets small files. The choice is recorded there, because a store opens only with the sizes that it was created with.
 * @throws OperationFailed `io`
 */
export function fileSizesFor(dataDir: string, files: FileSystem = new NodeFileSystem()): Partial<typeof smallFileSizes> {
  const marker = `${dataDir}/small-files`;
  const isNew = !files.listSync(dataDir).some((name) => name.startsWith('store'));
  if (isNew && !hasSparseFiles(dataDir, files)) {
    files.openSync(marker, 'create').closeSync();
    files.syncFolderSync(dataDir);
  }
  return files.existsSync(marker) ? smallFileSizes : {};
}

function hasSparseFiles(folder: string, files: FileSystem): boolean {
  files.makeFolderSync(folder);
  const probe = files.openSync(`${folder}/sparse-probe`, 'create');
  try {
    probe.truncateSync(PROBE_SIZE);
    return (files.statSync(probe.path)?.allocated ?? 0) < PROBE_SIZE;
  } finally {
    probe.closeSync();
    files.removeSync(probe.path);
  }
}
