import { type InspectedRecord, propertyOf, ROOT_ID } from '../../protocol/index.js';
import { indexHash, isIndexed, KeyHasher } from '../index-file/index-keys.js';
import { secondsAfter } from '../index-file/index-layout.js';
import { Gap, type Report } from './finding.js';
import type { IndexFolder, IndexView, PlacedEntry } from './index-view.js';

/** Compares log and index. Both are in log order, so one parallel walk is enough. */
export class IndexCheck {
  /** Number of entries examined. */
  entries = 0;
  private readonly walk: Iterator<{ readonly entry: PlacedEntry; readonly view: IndexView }, void>;
  private next: { readonly entry: PlacedEntry; readonly view: IndexView } | undefined;
  private readonly hasher = new KeyHasher();
  private last = -1;
  private readonly gap: Gap;
  /** Without a folder the index is disabled. Files of other sizes cannot be compared. */
  private readonly isComparable: boolean;

  constructor(
    private readonly folder: IndexFolder,
    private readonly logBegin: number,
    private readonly report: Report,
  ) {
    const { views } = folder;
    this.gap = new Gap(report);
    this.isComparable = folder.exists && views.every((view) => view.isReadable);
    for (const view of views) view.check(report);
    this.walk = entriesOf(views);
    this.advance();
  }

  private advance(): void {
    const step = this.walk.next();
    this.next = step.done === true ? undefined : step.value;
    if (this.next === undefined) return;
    const { file, position, number, physicalOffset } = this.next.entry;
    this.entries += 1;
    if (physicalOffset < this.last)
      this.report(
        file,
        position,
        `index entry ${number} is out of order: it points to offset ${physicalOffset}, before the message of the previous entry`,
      );
    this.last = physicalOffset;
  }

  /**
   * Checks the index entries of a record. Records must come in log order. An index file stays until all its messages have expired, so every
   * record of the log must have its entries.
   */
  visit(record: InspectedRecord): void {
    const { physicalOffset } = record;
    if (!this.isComparable) return;
    this.reportBefore(physicalOffset);
    const found = new Set<number>();
    const wanted = this.hashesOf(record);
    while (this.next?.entry.physicalOffset === physicalOffset) {
      this.compare(this.next, wanted, record.storeTimestamp);
      found.add(this.next.entry.keyHash);
      this.advance();
    }
    if (isIndexed(record)) this.findMissing(record, wanted, found);
  }

  private hashesOf(record: InspectedRecord): Set<number> {
    return new Set(this.hasher.hashesOf(record));
  }

  private compare({ entry, view }: { entry: PlacedEntry; view: IndexView }, wanted: ReadonlySet<number>, storeTimestamp: number): void {
    const { file, position, number, physicalOffset, keyHash, seconds } = entry;
    if (!wanted.has(keyHash))
      this.report(file, position, `index entry ${number} matches no key of the message at offset ${physicalOffset}`);
    const expected = secondsAfter(view.header.beginTimestamp, storeTimestamp);
    if (seconds !== expected)
      this.report(
        file,
        position + 12,
        `index entry ${number} records a time of ${seconds} s, but the store time of its message requires ${expected} s`,
      );
  }

  // The entries for tags and roots are optional: Apache indexes tags only from 5.4 on, and never roots.
  private findMissing(record: InspectedRecord, wanted: ReadonlySet<number>, found: ReadonlySet<number>): void {
    const { topic, tags, physicalOffset } = record;
    const tagHash = tags === undefined || tags === '' ? undefined : indexHash(topic, tags, 'tag');
    const root = propertyOf(record.propertiesText, ROOT_ID);
    const rootHash = root === undefined ? undefined : indexHash(topic, root, 'root');
    const missing = [...wanted].filter((hash) => !found.has(hash) && hash !== tagHash && hash !== rootHash);
    if (missing.length > 0) {
      const file = this.next?.entry.file ?? this.folder.views.at(-1)?.path ?? this.folder.path;
      this.gap.add(
        file,
        this.next?.entry.position ?? 0,
        `the index is missing ${missing.length} of the keys of the message at offset ${physicalOffset}`,
      );
    } else if (wanted.size > 0) this.gap.close();
  }

  /** Reports the entries before the current record, which have no record of their own. */
  private reportBefore(physicalOffset: number): void {
    while (this.next !== undefined && this.next.entry.physicalOffset < physicalOffset) {
      const { file, position, number, physicalOffset: target } = this.next.entry;
      if (target >= this.logBegin) this.report(file, position, `index entry ${number} points to offset ${target}, where no message starts`);
      this.advance();
    }
  }

  /** Reports what is left at the end of the log. */
  finish(): void {
    this.gap.close();
    this.reportBefore(Infinity);
  }
}

function* entriesOf(views: readonly IndexView[]): Generator<{ readonly entry: PlacedEntry; readonly view: IndexView }, void> {
  for (const view of views) for (const entry of view.entries()) yield { entry, view };
}
