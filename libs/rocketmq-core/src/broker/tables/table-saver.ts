import { UNSAVED_REMARK } from '../../auth/index.js';
import { messageOf, isOperationFailed, RequestRejected } from '../../base/index.js';
import { ResponseCode } from '../../protocol/index.js';
import type { FileText, Logger } from '../../runtime/index.js';

export interface TableSaverOptions {
  /** For logs. */
  readonly name: string;
  /** The newest state in the format of the file. Pieces may show changes that are made until they are taken. */
  readonly text: () => FileText;
  /** Resolves when the data that the text refers to is durable: a saved offset must never be ahead of the messages on disk. */
  readonly beforeSave?: () => Promise<void>;
  readonly file: { save(text: FileText, beforeReplace?: () => Promise<void>): Promise<void>; checkForDamage?(): boolean };
  readonly logger: Logger;
}

/** Saves the newest state of a table. Calls during a save share the next one. */
export class TableSaver {
  private latest: Promise<void> = Promise.resolve();
  private next: Promise<void> | undefined;
  private failed = false;

  constructor(private readonly options: TableSaverOptions) {}

  get name(): string {
    return this.options.name;
  }

  /** Whether the last save failed. */
  get failing(): boolean {
    return this.failed;
  }

  /**
   * Resolves when the state at the time of the call, or a newer one, is durable.
   * @throws OperationFailed `io`
   */
  save(): Promise<void> {
    if (this.next !== undefined) return this.next;
    const next = this.latest
      .catch(() => undefined)
      .then(() => {
        this.next = undefined;
        return this.saveNow();
      });
    this.next = next;
    this.latest = next;
    return next;
  }

  /** Resolves when every save requested so far has ended. @throws OperationFailed `io` of the last save */
  settled(): Promise<void> {
    return this.latest;
  }

  /**
   * Resolves when every change so far is durable. Saves again after a failure, so that a caller who repeats a change does not get the error of an
   * earlier save.
   * @throws OperationFailed `io`
   */
  saved(): Promise<void> {
    return this.failed ? this.save() : this.latest;
  }

  /** Saves after a change, and also when the last save failed. @throws OperationFailed `io` */
  saveIf(hasChanged: boolean): Promise<void> {
    return hasChanged || this.failed ? this.save() : Promise.resolve();
  }

  /** Replaces a damaged file while the table is still in memory. A change of role loads the file again. @throws OperationFailed `io` */
  async repair(): Promise<void> {
    const { file, logger, name } = this.options;
    if (file.checkForDamage?.() !== true) return;
    logger.log('error', `${name} was changed on disk and will be rewritten`, {});
    await this.save();
  }

  /** Saves without waiting. A failure is logged, and the next save includes the change. */
  saveSoon(): void {
    this.save().catch(() => undefined);
  }

  private async saveNow(): Promise<void> {
    const { text, beforeSave, file } = this.options;
    try {
      // After the text was taken: changes made during the flush may refer to messages that are not durable yet.
      await file.save(text(), beforeSave);
      this.failed = false;
    } catch (error) {
      this.failed = true;
      this.options.logger.log('error', `failed to save ${this.options.name}`, { error: messageOf(error) });
      throw error;
    }
  }
}

/**
 * Waits until a change by an administrator is durable, so that a successful answer still holds after a restart. Java logs a failed save and answers
 * success.
 * @throws RequestRejected when the table could not be saved; the change then lasts until the broker stops
 */
export async function savedOrRefused(saver: Pick<TableSaver, 'saved' | 'name'>): Promise<void> {
  try {
    await saver.saved();
  } catch (error) {
    if (!isOperationFailed(error)) throw error;
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `failed to save ${saver.name}: ${UNSAVED_REMARK}`);
  }
}
