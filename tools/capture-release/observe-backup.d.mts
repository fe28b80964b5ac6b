import type { Core } from './core.mjs';
import type { StoreRecord } from './observe.mjs';

export interface BackupRecord extends StoreRecord {
  /** What the release itself has made of its export. */
  readonly imported: object;
}

export function observeBackup(core: Core, folder: string, image: Buffer, record: BackupRecord): Promise<StoreRecord['found']>;
export function observeImport(core: Core, folder: string, metadata: unknown, record: BackupRecord): Promise<object>;
