// Apache does not have these requests. docs/formats/backup.md
import { boolean, defineCommand, offset, optional, required, string } from '../command.js';
import { RequestCode } from '../request-codes.js';

export const BeginBackup = defineCommand({
  code: RequestCode.BEGIN_BACKUP,
  name: 'BEGIN_BACKUP',
  actions: 'Update',
  request: { allowStale: optional(boolean) },
  response: {},
});

export const ReadBackup = defineCommand({
  code: RequestCode.READ_BACKUP,
  name: 'READ_BACKUP',
  actions: 'Update',
  request: { backupId: required(string), table: optional(string), position: required(offset) },
  response: {},
});

export const EndBackup = defineCommand({
  code: RequestCode.END_BACKUP,
  name: 'END_BACKUP',
  actions: 'Update',
  request: { backupId: required(string) },
  response: {},
});
