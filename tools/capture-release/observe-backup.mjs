// Restores a backup and imports an export, with the modules of a release or today's.
import { join } from 'node:path';
import { FIRST_USER } from './cluster.mjs';
import { unpackFolder } from './folder-image.mjs';
import { accessOf, observeStore, openStore, tablesOf } from './observe.mjs';

/** @returns what a broker finds in the store that is restored below the empty `folder` */
export async function observeBackup(core, folder, image, record) {
  const places = { folder: join(folder, 'backup'), storePathRootDir: join(folder, 'restored') };
  unpackFolder(image, places.folder);
  await core.broker.restoreBackup(places);
  return observeStore(core, places.storePathRootDir, record);
}

/** @returns the tables and users of a new broker below `folder` after the import */
export async function observeImport(core, folder, metadata, { credentials }) {
  const opened = await openStore(core, join(folder, 'imported'), { credentials, config: FIRST_USER });
  try {
    const rows = await opened.instance.admin().metadata.import(metadata);
    const failed = rows.filter(({ outcome }) => outcome === 'failed');
    return { failed, tables: await tablesOf(opened.instance, opened.address), access: await accessOf(core, opened) };
  } finally {
    await opened.close();
  }
}
