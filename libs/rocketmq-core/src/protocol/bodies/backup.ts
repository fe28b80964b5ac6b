import { boolean, int, long, map, offset, string } from './body-kinds.js';
import { always, defineBody, type BodyOf } from './define-body.js';

/** The answer to BEGIN_BACKUP, and the content of backup.json. docs/formats/backup.md */
export const BackupManifest = defineBody('BackupManifest', {
  format: always(int, 0),
  backupId: always(string, ''),
  takenAtMs: always(long, 0),
  fromSlave: always(boolean, false),
  /** The broker has users, but runs without authentication and so gives out no passwords. */
  usersLeftOut: always(boolean, false),
  /** Physical offsets. */
  logStart: always(offset, 0),
  logEnd: always(offset, 0),
  /** Sizes in bytes, by name. */
  tables: always(map(offset), new Map()),
  /** The settings that a broker needs for this store. */
  settings: always(map(string), new Map()),
});
export type BackupManifest = BodyOf<typeof BackupManifest>;
