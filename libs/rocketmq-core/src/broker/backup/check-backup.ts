import { OperationFailed } from '../../base/index.js';
import { AuthMetadata, inspectRecord, SubscriptionGroupWrapper, TopicConfigSerializeWrapper } from '../../protocol/index.js';
import { NodeFileSystem, type FileSystem } from '../../runtime/index.js';
import { brokerConfigOf } from '../config/broker-config.js';
import { parseOffsets } from '../tables/table-files.js';
import { BackupFolder, type LogFile } from './backup-folder.js';
import { refuseIncomplete } from './new-folder.js';
import { storedSettings } from './snapshot.js';

export interface BackupProgress {
  /** `build` makes the queues, the index and the timer of a restored store, and reports only its start. */
  readonly step: 'copy' | 'check' | 'build';
  readonly doneBytes: number;
  readonly totalBytes: number;
}

export interface BackupOptions {
  /** Folder of the backup. */
  readonly folder: string;
  readonly onProgress?: (progress: BackupProgress) => void;
  readonly signal?: AbortSignal;
  readonly files?: FileSystem;
}

/** The content of a backup. The counts include the topics, groups and records that a broker makes for itself. */
export interface BackupSummary {
  readonly brokerName: string;
  readonly takenAt: Date;
  readonly logBytes: number;
  readonly records: number;
  readonly topics: number;
  readonly groups: number;
  readonly offsets: number;
  readonly users: number;
  /** The settings that a broker needs for the restored store: its names, and others where they differ from their defaults. */
  readonly settings: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
}

/**
 * Reads a whole backup, and verifies each file and each record. Changes nothing.
 * @throws Corruption for a damaged backup; OperationFailed `refused` for an incomplete one, `io` or `aborted`
 */
export async function checkBackup(options: BackupOptions): Promise<BackupSummary> {
  const { folder, files = new NodeFileSystem() } = options;
  refuseIncomplete(files, folder);
  return checkFiles(new BackupFolder(files, folder), options);
}

/** Begins a step. @returns a function that counts finished bytes, and throws after an abort */
export function beginStep(step: BackupProgress['step'], totalBytes: number, { onProgress, signal }: BackupOptions): (size: number) => void {
  let doneBytes = 0;
  const advance = (size: number) => {
    doneBytes += size;
    onProgress?.({ step, doneBytes, totalBytes });
    if (signal?.aborted === true) throw new OperationFailed('aborted', `the backup or restore was aborted during the step "${step}"`);
  };
  advance(0);
  return advance;
}

export async function checkFiles(backup: BackupFolder, options: BackupOptions): Promise<BackupSummary> {
  const { layout } = backup;
  const { config, manifest, logSize } = layout;
  // The quick checks come first: the log may take an hour.
  for (const file of layout.logFiles()) backup.checkSize(file);
  const counts = countRows(backup);
  const advance = beginStep('check', logSize, options);
  let records = 0;
  for (const file of layout.logFiles()) records += await countRecords(backup, file, advance);
  const defaults = brokerConfigOf({});
  const needed = storedSettings.filter((key) => key === 'brokerName' || key === 'brokerClusterName' || config[key] !== defaults[key]);
  return {
    brokerName: config.brokerName,
    takenAt: new Date(manifest.takenAtMs),
    logBytes: logSize,
    records,
    ...counts,
    settings: Object.fromEntries(needed.map((key) => [key, String(config[key])])),
    warnings: manifest.usersLeftOut
      ? ['the backup contains no users, because a broker does not export passwords while authentication is disabled']
      : [],
  };
}

function countRows(backup: BackupFolder): Pick<BackupSummary, 'topics' | 'groups' | 'offsets' | 'users'> {
  const tables = new Map(backup.layout.tables.map((table) => [table, backup.table(table).toString()]));
  return {
    topics: TopicConfigSerializeWrapper.decode(tables.get('topics.json')).topicConfigTable.size,
    groups: SubscriptionGroupWrapper.decode(tables.get('subscriptionGroup.json')).subscriptionGroupTable.size,
    offsets: [...parseOffsets(tables.get('consumerOffset.json')).offsets.values()].reduce((sum, { size }) => sum + size, 0),
    users: AuthMetadata.decode(tables.get('auth.json') ?? '{}').users?.length ?? 0,
  };
}

/** The checksum of a file cannot show damage that the disk of the broker had before the backup. Those of the records do. */
async function countRecords(backup: BackupFolder, file: LogFile, advance: (size: number) => void): Promise<number> {
  let count = 0;
  let physicalOffset = file.start;
  let rest: Buffer = Buffer.alloc(0);
  const invalid = (reason: string) => backup.damage(file.name, `there is no valid record (${reason})`, physicalOffset - file.start);
  for await (const piece of backup.pieces(file)) {
    const bytes = Buffer.concat([rest, piece]);
    let at = 0;
    while (physicalOffset < file.end) {
      const found = inspectRecord(bytes, at, { physicalOffset, checkCrc: true });
      if (found.kind === 'damaged') throw invalid(found.reason);
      if (found.kind === 'end') throw invalid('zeros');
      if (physicalOffset + found.size > file.end) throw invalid('unexpected end of file');
      if (found.kind === 'partial') break;
      if (found.kind === 'record') count += 1;
      else if (physicalOffset + found.size < file.end) throw invalid('an end-of-segment marker precedes the end of the file');
      at += found.size;
      physicalOffset += found.size;
    }
    rest = bytes.subarray(at);
    advance(piece.length);
  }
  return count;
}
