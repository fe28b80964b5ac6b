import { messageOf } from '../../base/index.js';
import type { FileSystem, Logger, Random } from '../../runtime/index.js';
import { replaceFile } from '../replicas/replace-file.js';

interface Runtime {
  readonly files: FileSystem;
  readonly random: Random;
  readonly logger: Logger;
}

/**
 * Reads the random id by which name servers recognize a store, and creates it at the first start.
 * @returns an empty id if the file cannot be written, because a broker with a full disk must still start
 */
export async function loadStoreId(root: string, { files, random, logger }: Runtime): Promise<string> {
  const path = `${root}/storeId`;
  try {
    const saved = files.readFileSync(path)?.toString().trim() ?? '';
    if (/^[0-9a-f]{32}$/.test(saved)) return saved;
    const storeId = random.bytes(16).toString('hex');
    await replaceFile(files, path, storeId);
    return storeId;
  } catch (error) {
    logger.log('warn', 'failed to read or create the id of the store', { path, error: messageOf(error) });
    return '';
  }
}
