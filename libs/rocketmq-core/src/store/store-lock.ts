import { OperationFailed } from '../base/index.js';
import type { FileHandle, FileSystem } from '../runtime/index.js';

/**
 * Keeps other brokers, including Apache's, from opening the store: an exclusive file lock that ends with the process. As Java:
 * DefaultMessageStore.start.
 * @throws OperationFailed `refused` when another process has the lock
 */
export async function takeStoreLock(files: FileSystem, path: string): Promise<FileHandle> {
  const handle = files.openSync(path, 'create');
  try {
    if (!(await handle.tryLock())) throw new OperationFailed('refused', `the store is open in another process: ${path} is locked`);
    handle.writeSync(Buffer.from('lock'), 0);
    return handle;
  } catch (error) {
    handle.closeSync();
    throw error;
  }
}
