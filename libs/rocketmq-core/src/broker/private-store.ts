import type { FileSystem, Logger } from '../runtime/index.js';
import { ASIDE_PREFIX, parseSegmentName, storePaths } from '../store/index.js';
import type { BrokerConfig } from './config/broker-config.js';

const FOLDERS = ['consumequeue', 'index', 'timerlog', 'config'];
const OTHERS_READ = 0o004;
const OTHERS_ENTER = 0o001;

/**
 * Closes the folders of a store that an earlier release, Apache's broker or a copy has left open to every account. The root keeps its permissions,
 * because it may be a volume or hold the files of other programs. A folder that cannot be closed does not end the start: some volumes have fixed
 * permissions, and only their operator knows who can reach them.
 */
export function closeStoreToOthers(config: BrokerConfig, { files, logger }: { readonly files: FileSystem; readonly logger: Logger }): void {
  if (files.closeToOthersSync === undefined) return;
  const { root, commitLog } = storePaths(config);
  const entriesOf = (folder: string) => (files.existsSync(folder) ? files.listSync(folder) : []);
  for (const name of entriesOf(root))
    if (FOLDERS.includes(name) || name.startsWith(ASIDE_PREFIX)) files.closeToOthersSync(`${root}/${name}`);
  // The commit log may be a volume of its own, which belongs to root. Its files belong to the broker.
  const entries = entriesOf(commitLog);
  const own = entries.filter((name) => parseSegmentName(name) !== undefined || name.startsWith(ASIDE_PREFIX));
  if (own.length === entries.length && files.closeToOthersSync(commitLog)) return;
  const open = own.map((name) => `${commitLog}/${name}`).filter((path) => files.closeToOthersSync?.(path) === false);
  // Without logins, every account can read the messages through the port anyway.
  if (config.authenticationEnabled && open.some((path) => isReadableByOthers(files, path)))
    logger.log('warn', 'other accounts of this machine can read the messages: run chmod o-rwx on the folder, or change its mount options', {
      folder: commitLog,
    });
}

function isReadableByOthers(files: FileSystem, path: string, needed = OTHERS_READ): boolean {
  if (((files.statSync(path)?.permissions ?? 0) & needed) === 0) return false;
  const parent = files.folderOf(path);
  return parent === path || isReadableByOthers(files, parent, OTHERS_ENTER);
}
