import { createHash } from 'node:crypto';
import { Corruption, crc32 } from '../../base/index.js';
import { SerialQueue } from '../serial-queue.js';
import { withChecksum } from './json-checksum.js';
import { JsonFile, piecesOf, type FileText, type JsonFileOptions } from './json-file.js';

export interface JournaledFileOptions<T> extends Omit<JsonFileOptions<T>, 'isSecret'> {
  /** The changes since the last call as one line. */
  readonly changes: () => string;
  /** Adds such lines, oldest first, to the value that was loaded. */
  readonly apply: (value: T, lines: readonly string[]) => T;
  /** Up to this size the file is always written as a whole, so that other programs find every change in it. Default 64 KiB. */
  readonly wholeSizeMax?: number;
}

const WHOLE_SIZE_MAX = 64 * 1024;

const digestOf = (text: string) => createHash('sha1').update(text).digest('hex');
const checksumOf = (text: string) => crc32(Buffer.from(text)).toString(16).padStart(8, '0');

/**
 * A JSON file for a table that may become large. Then a change costs one line in a journal beside the file, instead of the whole file:
 *
 *     <path>.journal, each line: CRC-32 of the rest | SHA-1 of the text in <path> that it continues | changes
 *
 * Saving the whole file removes the journal. When a crash prevents that, the SHA-1 no longer fits, and the next start ignores the journal.
 */
export class JournaledFile<T> {
  private readonly file: JsonFile<T>;
  private readonly journal: string;
  private readonly saves = new SerialQueue();
  /** Of the text in the file. */
  private digest = '';
  private size = 0;
  /** Where the next line begins. Undefined when the next save must write the whole file. */
  private end: number | undefined = 0;
  private behind = false;

  constructor(private readonly options: JournaledFileOptions<T>) {
    this.journal = `${options.path}.journal`;
    const parse = (text: string): T => {
      const value = options.parse(text);
      this.digest = digestOf(text);
      this.size = text.length;
      return value;
    };
    this.file = new JsonFile({ ...options, parse, addsChecksum: false });
  }

  /** @throws Corruption when neither the file nor its backup can be read, or a line of the journal before the last one */
  load(): T | undefined {
    const value = this.file.load();
    if (value === undefined) return undefined;
    const lines = this.readLines();
    if (lines.length === 0) return value;
    this.end = undefined;
    this.behind = true;
    return this.options.apply(value, lines);
  }

  /**
   * Resolves when all changes are durable, in the file or in its journal.
   * @param text of the whole table, which is taken only if the file is written
   * @throws OperationFailed `io`
   */
  save(text: FileText): Promise<void> {
    const { wholeSizeMax = WHOLE_SIZE_MAX } = this.options;
    return this.saves.run(() => (this.end === undefined || this.size <= wholeSizeMax ? this.replace(text) : this.append(this.end)));
  }

  /** As `JsonFile.checkForDamage`. After damage, the next save writes the whole file. */
  checkForDamage(): boolean {
    const isDamaged = this.file.checkForDamage();
    if (isDamaged) this.end = undefined;
    return isDamaged;
  }

  /** Saves the whole file when there is a journal. @throws OperationFailed `io` */
  fold(text: FileText): Promise<void> {
    return this.saves.run(() => (this.behind ? this.replace(text) : undefined));
  }

  private async replace(text: FileText): Promise<void> {
    this.end = undefined;
    // The text contains them.
    this.options.changes();
    const hash = createHash('sha1');
    let size = 0;
    // The digest covers the checksum too, because the header of a journal names the SHA-1 of the whole file.
    const pieces = this.options.addsChecksum === true ? withChecksum(piecesOf(text)) : piecesOf(text);
    const read = function* () {
      for (const piece of pieces) {
        hash.update(piece);
        size += piece.length;
        yield piece;
      }
    };
    await this.file.save(read());
    await this.options.files.remove(this.journal);
    this.digest = hash.digest('hex');
    this.size = size;
    this.end = 0;
    this.behind = false;
  }

  private async append(end: number): Promise<void> {
    const { files, changes } = this.options;
    const line = `${this.digest} ${changes()}`;
    const bytes = Buffer.from(`${checksumOf(line)} ${line}\n`);
    // After a failed write the content of the journal is unknown.
    this.end = undefined;
    const handle = files.openSync(this.journal, 'create');
    try {
      await handle.write(bytes, end);
      await handle.datasync();
    } finally {
      handle.closeSync();
    }
    if (end === 0) await files.syncFolder(files.folderOf(this.journal));
    this.end = end + bytes.length;
    this.behind = true;
  }

  /** The changes since the text in the file. */
  private readLines(): string[] {
    const text = this.options.files.readFileSync(this.journal)?.toString() ?? '';
    const changes = text.split('\n').map((line) => {
      const [checksum = '', digest = ''] = line.split(' ', 2);
      const isGood = digest === this.digest && checksum === checksumOf(line.slice(checksum.length + 1));
      return isGood ? line.slice(checksum.length + digest.length + 2) : undefined;
    });
    const count = changes.indexOf(undefined);
    const good = changes.filter((one) => one !== undefined);
    // Each line was durable before the next one began, so a crash damages only the last.
    if (count >= 0 && good.length > count)
      throw new Corruption(this.journal, 0, `line ${count + 1} is damaged. If you remove this file, the latest changes will be lost`);
    return good;
  }
}
