import type { Clock, FileSystem } from '../../runtime/index.js';
import type { CommitLog } from '../commit-log/commit-log.js';
import type { StoreConfig } from '../config/store-config.js';

interface LogStartOptions {
  readonly config: Pick<StoreConfig, 'fileReservedTime'>;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly log: Pick<CommitLog, 'minOffset' | 'storeTimeAt'>;
  /** Folder of the store. */
  readonly root: string;
}

const PREFIX = 'logstart.';
const HOUR_MS = 3_600_000;

/**
 * The empty file `logstart.<offset>`, which tells a lost first segment from an expired one. Invariant: it is removed before the broker
 * gives up a segment. Only its name counts, so a crash cannot tear it and a full disk can still remove it.
 */
export class LogStartMark {
  constructor(private readonly options: LogStartOptions) {}

  /** Whether the log begins after the mark, and not because a broker that ignores it, such as Apache's, has deleted old messages. */
  get isPassed(): boolean {
    const { log, clock, config } = this.options;
    if (!this.names().some((name) => Number(name.slice(PREFIX.length)) < log.minOffset)) return false;
    return clock.now() - log.storeTimeAt(log.minOffset) < config.fileReservedTime * HOUR_MS;
  }

  /** Marks the present start. Never throws: without a mark, a loss only goes unnoticed. */
  set(): void {
    const { files, root, log } = this.options;
    const name = `${PREFIX}${log.minOffset}`;
    try {
      if (this.names().join() === name) return;
      this.remove();
      files.openSync(`${root}/${name}`, 'create').closeSync();
    } catch {
      // A store on a full disk must open and expire.
    }
  }

  /** @throws OperationFailed `io` */
  remove(): void {
    const { files, root } = this.options;
    const names = this.names();
    for (const name of names) files.removeSync(`${root}/${name}`);
    if (names.length > 0) files.syncFolderSync(root);
  }

  private names(): string[] {
    return this.options.files.listSync(this.options.root).filter((name) => name.startsWith(PREFIX));
  }
}
