import { messageOf } from '../../base/index.js';
import type { FileSystem, Logger } from '../../runtime/index.js';

/**
 * Remembers that another master has used this broker's name, so that consumers may bring offsets from another log. A refused master serves
 * again only after a restart, so the empty file `displaced` passes this fact to the next process.
 */
export class Displacement {
  hasOccurred = false;
  private readonly path: string;

  constructor(
    private readonly root: string,
    private readonly runtime: { readonly files: FileSystem; readonly logger: Logger },
  ) {
    this.path = `${root}/displaced`;
  }

  load(): void {
    this.hasOccurred = this.runtime.files.existsSync(this.path);
  }

  refused(): void {
    this.update((files) => files.openSync(this.path, 'create').closeSync());
  }

  /** @param isRegained whether the name server has seen another master since this broker last had the name */
  accepted(isRegained: boolean): void {
    if (this.hasOccurred && this.runtime.files.existsSync(this.path)) this.update((files) => files.removeSync(this.path));
    this.hasOccurred ||= isRegained;
  }

  private update(change: (files: FileSystem) => void): void {
    const { files, logger } = this.runtime;
    try {
      change(files);
      files.syncFolderSync(this.root);
    } catch (error) {
      logger.log('warn', "failed to record whether another master has this broker's name", { error: messageOf(error) });
    }
  }
}
