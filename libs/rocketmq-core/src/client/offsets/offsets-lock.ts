import { dirname, join } from 'node:path';
import { messageOf } from '../../base/index.js';
import { type Clock, type FileHandle, type FileSystem, type Logger, sleep } from '../../runtime/index.js';
import { InvalidInput } from '../errors.js';

/** A reload of pm2 starts the new process, and ends the old one within about five seconds. */
const PATIENCE_MS = 10_000;
const PAUSE_MS = 250;

/** Keeps a second broadcasting consumer from running under the same name. The lock ends with its process. */
export class OffsetsLock {
  private readonly folder: string;
  private handle: FileHandle | undefined;
  private waiting: AbortController | undefined;

  constructor(
    offsetsPath: string,
    private readonly parts: { readonly files: FileSystem; readonly clock: Clock; readonly logger: Logger },
  ) {
    this.folder = dirname(offsetsPath);
  }

  /** @throws InvalidInput while another consumer has the lock; OperationFailed `aborted` after `release` */
  async take(): Promise<void> {
    const { signal } = (this.waiting = new AbortController());
    for (let waitedMs = 0; await this.isHeldElsewhere(); waitedMs += PAUSE_MS) {
      if (waitedMs >= PATIENCE_MS)
        throw new InvalidInput(
          'instanceName',
          `another application is running this idempotent broadcasting group with the offsets in ${this.folder}, so each would skip the messages ` +
            'that the other has handled. Give each application on this host its own client.instanceName',
        );
      await sleep(this.parts.clock, PAUSE_MS, signal);
    }
  }

  release(): void {
    this.waiting?.abort();
    this.handle?.closeSync();
    this.handle = undefined;
  }

  /** A consumer also runs where it cannot lock, as on a read-only disk, or in a bundle without the native module. */
  private async isHeldElsewhere(): Promise<boolean> {
    const { files, logger } = this.parts;
    try {
      files.makeFolderSync(this.folder);
      this.handle ??= files.openSync(join(this.folder, 'lock'), 'create');
      return !(await this.handle.tryLock());
    } catch (error) {
      logger.log('debug', 'failed to lock the folder of the offsets', { path: this.folder, error: messageOf(error) });
      return false;
    }
  }
}
