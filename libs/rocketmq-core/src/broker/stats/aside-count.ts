import type { FileSystem } from '../../runtime/index.js';
import { ASIDE_PREFIX, UNCONFIRMED_SUFFIX } from '../../store/index.js';

/** How many parts of the commit log have been set aside, not counting unconfirmed ones. */
export function asideCount(files: FileSystem, commitLogPath: string): number {
  return files.listSync(commitLogPath).filter((name) => name.startsWith(ASIDE_PREFIX) && !name.endsWith(UNCONFIRMED_SUFFIX)).length;
}
