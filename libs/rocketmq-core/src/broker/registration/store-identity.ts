import { messageOf } from '../../base/index.js';
import type { StoreLineage } from '../../protocol/index.js';
import type { FileSystem, Logger, Random } from '../../runtime/index.js';
import { replaceFile } from '../replicas/replace-file.js';

interface Runtime {
  readonly files: FileSystem;
  readonly random: Random;
  readonly logger: Logger;
}

/** A name server that has missed this many starts in a row takes the store for another one, which can repeat messages but skips none. */
const STARTS_MAX = 32;

const bootTimestampOf = (start: string): string => start.slice(0, start.indexOf('@'));

/**
 * What name servers and consumers recognize the store of a master with a fixed role by. A copy has the same id, so the store also lists its starts: once the
 * original and the copy have run separately, each lacks a start of the other. The id never changes.
 * A file that cannot be written is logged, because a broker with a full disk must still start.
 */
export class StoreIdentity {
  /** The boot timestamp of this process, once the store lists it. */
  recordedStart: string | undefined;
  private storeId = '';
  /** Undefined unless this is a master with a fixed role that could read its starts. */
  private earlierStarts: readonly string[] | undefined;
  private starts: readonly string[] | undefined;
  private logEndAtStart = 0;
  private recording: Promise<void> | undefined;

  constructor(
    private readonly root: string,
    private readonly store: { readonly maxPhysicalOffset: number },
    private readonly runtime: Runtime,
  ) {}

  get lineage(): StoreLineage {
    const { storeId, starts, logEndAtStart } = this;
    return { storeId, ...(starts && { starts, logEndAtStart, logEnd: this.store.maxPhysicalOffset }) };
  }

  /**
   * Whether this log contains what a reader has seen. Without a list of starts, it is assumed to.
   * @param start the boot timestamp of the process that served the reader
   */
  continues(start: string, logEnd: number): boolean {
    if (start === this.recordedStart || this.earlierStarts === undefined) return true;
    return logEnd <= this.logEndAtStart && this.earlierStarts.some((earlier) => bootTimestampOf(earlier) === start);
  }

  /** Creates the id at the first start. Call it before anything is appended to the log. */
  async load(): Promise<void> {
    const { files, random, logger } = this.runtime;
    const path = `${this.root}/storeId`;
    this.logEndAtStart = this.store.maxPhysicalOffset;
    this.loadStarts();
    try {
      let storeId = files.readFileSync(path)?.toString().trim() ?? '';
      if (!/^[0-9a-f]{32}$/.test(storeId)) await replaceFile(files, path, (storeId = random.bytes(16).toString('hex')));
      this.storeId = storeId;
    } catch (error) {
      logger.log('warn', 'failed to read or create the id of the store', { path, error: messageOf(error) });
    }
  }

  /**
   * Makes this start durable before any name server learns of it. Only the first call has an effect. Never rejects.
   * @param start identifies this process
   */
  recordStart(start: string): Promise<void> {
    return (this.recording ??= this.record(start));
  }

  private loadStarts(): void {
    const { files, logger } = this.runtime;
    const path = `${this.root}/storeStarts`;
    try {
      const text = files.readFileSync(path)?.toString() ?? '';
      this.earlierStarts = (text.match(/^\d+@\S{1,300}$/gm) ?? []).slice(0, STARTS_MAX - 1);
    } catch (error) {
      logger.log('warn', 'failed to read the starts of the store', { path, error: messageOf(error) });
    }
  }

  private async record(start: string): Promise<void> {
    const { files, logger } = this.runtime;
    const path = `${this.root}/storeStarts`;
    if (this.earlierStarts === undefined) return;
    try {
      this.starts = this.earlierStarts;
      const starts = [start, ...this.earlierStarts];
      await replaceFile(files, path, `${starts.join('\n')}\n`);
      this.starts = starts;
      this.recordedStart = bootTimestampOf(start);
    } catch (error) {
      logger.log('warn', 'failed to record this start in the store', { path, error: messageOf(error) });
    }
  }
}
