// The files of a backup. docs/formats/backup.md
import { createHash } from 'node:crypto';
import { Corruption, MIB, OperationFailed, ProtocolViolation } from '../../base/index.js';
import { BackupManifest } from '../../protocol/index.js';
import { decodeText, type FileSystem } from '../../runtime/index.js';
import { segmentName } from '../../store/index.js';
import { brokerConfigOf, type BrokerConfig } from '../config/broker-config.js';
import { BACKUP_FORMAT, backupTables, storedSettings, type BackupTable } from './snapshot.js';

export const MANIFEST = 'backup.json';
export const SUMS = 'SHA256SUMS';
export const backupEntries = [SUMS, MANIFEST, 'tables', 'log'];
export const tablePath = (table: BackupTable): string => `tables/${table}`;

const READ_SIZE = 4 * MIB;

/** The used part of a segment of the log, between physical offsets. */
export interface LogFile {
  readonly name: string;
  readonly start: number;
  readonly end: number;
}

/** What a manifest says about the files. No path comes from the manifest itself. */
export class BackupLayout {
  readonly config: BrokerConfig;
  readonly tables: readonly BackupTable[];
  readonly logSize: number;

  /** @throws OperationFailed `refused` for another format, ProtocolViolation */
  constructor(readonly manifest: BackupManifest) {
    const { format, settings, tables, logStart, logEnd } = manifest;
    if (format !== BACKUP_FORMAT)
      throw new OperationFailed('refused', `the backup has format ${format}, but this release supports only format ${BACKUP_FORMAT}`);
    this.config = brokerConfigOf(Object.fromEntries(storedSettings.map((key) => [key, settings.get(key)])));
    this.tables = backupTables.filter((table) => tables.has(table));
    this.logSize = logEnd - logStart;
    if (logStart < 0 || logEnd < logStart || logStart % this.config.mappedFileSizeCommitLog !== 0)
      throw new ProtocolViolation(`the log range from ${logStart} to ${logEnd} is invalid`);
  }

  /** An empty log has one file too, whose name says where it starts. */
  *logFiles(): Iterable<LogFile> {
    const { logStart, logEnd } = this.manifest;
    const segmentSize = this.config.mappedFileSizeCommitLog;
    for (let start = logStart; start < logEnd || start === logStart; start += segmentSize)
      yield { name: `log/${segmentName(start)}`, start, end: Math.min(logEnd, start + segmentSize) };
  }
}

/** In the format of `sha256sum`. */
export const sumsText = (sums: ReadonlyMap<string, string>): string => [...sums].map(([name, sum]) => `${sum}  ${name}\n`).join('');

/** Reads a backup. Every method throws Corruption for a file that is missing or has changed. */
export class BackupFolder {
  readonly layout: BackupLayout;
  private readonly sums: ReadonlyMap<string | undefined, string | undefined>;

  constructor(
    private readonly files: FileSystem,
    readonly path: string,
  ) {
    const text = files.statSync(path)?.isDirectory === true ? files.readFileSync(`${path}/${SUMS}`) : undefined;
    if (text === undefined) throw new OperationFailed('refused', `${path} is not the folder of a complete backup: ${SUMS} is missing`);
    this.sums = new Map([...decodeText(text).matchAll(/^([\da-f]{64}) [ *](.+)$/gim)].map(([, sum, name]) => [name, sum?.toLowerCase()]));
    this.layout = new BackupLayout(BackupManifest.decode(this.readWhole(MANIFEST).toString()));
  }

  table(table: BackupTable): Buffer {
    return this.readWhole(tablePath(table));
  }

  checkSize({ name, start, end }: LogFile): void {
    const size = this.files.statSync(`${this.path}/${name}`)?.size;
    if (size === undefined) throw this.damage(name, 'the file is missing');
    if (size !== end - start) throw this.damage(name, `the file is ${size} bytes long instead of ${end - start}`);
  }

  /** The checksum is compared after the last piece. */
  async *pieces({ name, start, end }: LogFile): AsyncIterable<Buffer> {
    const hash = createHash('sha256');
    const file = this.files.openSync(`${this.path}/${name}`, 'read');
    try {
      for (let position = 0; position < end - start; position += READ_SIZE) {
        const bytes = Buffer.allocUnsafe(Math.min(READ_SIZE, end - start - position));
        const piece = bytes.subarray(0, await file.read(bytes, 0, bytes.length, position));
        hash.update(piece);
        yield piece;
      }
    } finally {
      file.closeSync();
    }
    this.compare(name, hash.digest('hex'));
  }

  damage(name: string, reason: string, position = 0): Corruption {
    return new Corruption(`${this.path}/${name}`, position, `the backup is damaged: ${reason}`);
  }

  private readWhole(name: string): Buffer {
    const bytes = this.files.readFileSync(`${this.path}/${name}`);
    if (bytes === undefined) throw this.damage(name, 'the file is missing');
    this.compare(name, createHash('sha256').update(bytes).digest('hex'));
    return bytes;
  }

  private compare(name: string, sum: string): void {
    if (!this.sums.has(name)) throw this.damage(SUMS, `${SUMS} lists no checksum for ${name}`);
    if (this.sums.get(name) !== sum) throw this.damage(name, `the file's checksum does not match the one in ${SUMS}`);
  }
}
