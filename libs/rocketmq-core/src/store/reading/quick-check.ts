import { partsOf, RecordMatcher, SCHEDULE_TOPIC, type PropertyReader, type RecordLayout } from '../../protocol/index.js';
import type { ConsumeQueue } from '../consume-queue/consume-queue.js';
import { ENTRY_SIZE, hasTagsCode } from '../consume-queue/entry-layout.js';
import { queueTagsCode } from '../dispatch/builders.js';
import type { EntryExtent } from './entry-selection.js';
import type { Checksum } from '../record-checksum.js';

/** The entries that a read has used. */
export interface ReadRange {
  readonly queue: ConsumeQueue;
  /** Queue offset of the first entry. */
  readonly from: number;
  readonly entries: Buffer;
}

/** Confirms the sound records of one read. It reports nothing: `RecordCheck` examines whatever it leaves in doubt. */
export class QuickCheck {
  private readonly matcher: RecordMatcher;

  constructor(
    private readonly range: ReadRange,
    /** Given when tags are compared too. */
    private readonly properties: PropertyReader | undefined,
    checksum: Checksum,
  ) {
    this.matcher = new RecordMatcher(range.queue.topic, range.queue.queueId, checksum);
  }

  /** Whether the buffers consist of the intact records of exactly these extents. */
  confirmsAll(buffers: readonly Buffer[], extents: readonly EntryExtent[]): boolean {
    let next = 0;
    for (const buffer of buffers) {
      for (let at = 0; at < buffer.length; next += 1) {
        const extent = extents[next];
        if (extent === undefined || !this.confirms(buffer, at, extent)) return false;
        at += extent.size;
      }
    }
    return next === extents.length;
  }

  /** Leaves out the checksum of the body, which says nothing about the properties that a filter has read. */
  confirmsProperties(bytes: Buffer, parts: RecordLayout, extent: EntryExtent): boolean {
    return this.fitsEntry(bytes, parts, extent) && this.matcher.matchesPropertyCrc(bytes, parts) !== false;
  }

  /** A property checksum covers the body too, so one checksum is enough. */
  private confirms(bytes: Buffer, at: number, extent: EntryExtent): boolean {
    const parts = partsOf(bytes, at, extent.size);
    if (parts === undefined || !this.fitsEntry(bytes, parts, extent)) return false;
    return this.matcher.matchesPropertyCrc(bytes, parts) ?? this.matcher.matchesBodyCrc(bytes, parts);
  }

  private fitsEntry(bytes: Buffer, parts: RecordLayout, { physicalOffset, index }: EntryExtent): boolean {
    const { queue, from, entries } = this.range;
    if (!this.matcher.hasPlace(bytes, parts, physicalOffset, from + index)) return false;
    if (this.properties === undefined || queue.topic === SCHEDULE_TOPIC) return true;
    const propertyBytes = this.properties.read(bytes, parts.propertiesAt, parts.end);
    return hasTagsCode(entries, index * ENTRY_SIZE, queueTagsCode({ topic: queue.topic, propertyBytes, storeTimestamp: 0 }, []));
  }
}
