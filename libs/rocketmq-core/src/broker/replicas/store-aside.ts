import type { FileSystem } from '../../runtime/index.js';
import { ASIDE_PREFIX, emptyFolder, makeDurableFolders, parseSegmentName, takeStoreLock, type StorePaths } from '../../store/index.js';
import { replaceFile } from './replace-file.js';

// Named one by one, because these folders may also hold settings, certificates and the state of a controller. The id and the users stay.
const IN_ROOT = /^(checkpoint|abort|logstart|timerwheel|epochFileCheckpoint|deletedTopics\.json)(\.|$)/;
const IN_CONFIG =
  /^((topics|subscriptionGroup|consumerOffset|consumerFilter|delayOffset|messageRequestMode|replicaRole)\.json|timercheck|timermetrics|transactionMetrics)(\.|$)/;

/** Empties a closed store. Its log and tables move to folders `aside-<time>`; what can be built from the log is deleted. */
export class StoreAside {
  /** Exists while the store is partly emptied, and holds the name of the folders. */
  private readonly intent: string;

  constructor(
    private readonly files: FileSystem,
    private readonly paths: StorePaths,
  ) {
    this.intent = `${paths.root}/movingAside`;
  }

  get isInterrupted(): boolean {
    return this.files.existsSync(this.intent);
  }

  /** @returns the name of the folders @throws OperationFailed */
  async move(nowMs: number): Promise<string> {
    const name = `${ASIDE_PREFIX}${nowMs}`;
    await replaceFile(this.files, this.intent, name);
    await this.resume();
    return name;
  }

  /** Completes a move that a crash has interrupted. @throws OperationFailed */
  async resume(): Promise<void> {
    const { files } = this;
    const { root, commitLog, consumeQueue, index } = this.paths;
    const name = files.readFileSync(this.intent)?.toString();
    if (name === undefined) return;
    const lock = await takeStoreLock(files, this.paths.lock);
    try {
      this.moveFiles(commitLog, `${commitLog}/${name}`, (file) => parseSegmentName(file) !== undefined);
      this.moveFiles(root, `${root}/${name}`, (file) => IN_ROOT.test(file));
      this.moveFiles(`${root}/config`, `${root}/${name}/config`, (file) => IN_CONFIG.test(file));
      for (const folder of [consumeQueue, index, `${root}/timerlog`]) emptyFolder(files, folder);
      files.removeSync(this.intent);
      files.syncFolderSync(root);
    } finally {
      lock.closeSync();
    }
  }

  private moveFiles(from: string, to: string, isWanted: (name: string) => boolean): void {
    const { files } = this;
    makeDurableFolders(files, [from, to]);
    for (const name of files.listSync(from).filter(isWanted)) files.renameSync(`${from}/${name}`, `${to}/${name}`);
    files.syncFolderSync(to);
    files.syncFolderSync(from);
  }
}
