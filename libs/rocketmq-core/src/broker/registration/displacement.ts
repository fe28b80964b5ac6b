import { messageOf } from '../../base/index.js';
import type { Clock, FileSystem, Logger } from '../../runtime/index.js';

/** The members of a group return one by one, as each refreshes its routes. This is ten times the default period of that refresh. */
const RETURN_MS = 300_000;

/**
 * Remembers that another store has served this broker's name, so that consumers may bring offsets from another log. A refused master usually
 * serves again only after a restart, so the empty file `displaced` passes this fact to the next process.
 */
export class Displacement {
  hasOccurred = false;
  /** The clients and queues whose offset has been checked. A client that reconnects is not checked again. */
  readonly resumed = new Set<string>();
  private endMs = -Infinity;
  private wasRefused = false;
  private readonly path: string;

  constructor(
    private readonly root: string,
    private readonly runtime: { readonly clock: Clock; readonly files: FileSystem; readonly logger: Logger },
  ) {
    this.path = `${root}/displaced`;
  }

  get isRecent(): boolean {
    return this.runtime.clock.monotonic() < this.endMs;
  }

  load(): void {
    this.hasOccurred = this.wasRefused = this.runtime.files.existsSync(this.path);
  }

  refused(): void {
    this.wasRefused = true;
    this.update((files) => files.openSync(this.path, 'create').closeSync());
  }

  /** @param hadOtherStore whether the name server last saw another store under this name */
  accepted(hadOtherStore: boolean): void {
    const { wasRefused, runtime } = this;
    this.wasRefused = false;
    if (wasRefused) this.update((files) => files.removeSync(this.path));
    if (!(wasRefused || hadOtherStore) || this.isRecent) return;
    this.hasOccurred = true;
    this.endMs = runtime.clock.monotonic() + RETURN_MS;
    this.resumed.clear();
    runtime.logger.log('warn', "another store has served this broker's name, so running consumers return to their committed offsets", {});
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
