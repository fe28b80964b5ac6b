import type { ReviveCheckpoint, ReviveRecord } from '../../protocol/index.js';

/** A checkpoint with messages that are neither acknowledged nor copied. */
export interface OpenCheckpoint {
  readonly checkpoint: ReviveCheckpoint;
  /** Its own offset in the revive queue. */
  readonly reviveOffset: number;
  /** When the timer has passed this time, no acknowledgement can follow. */
  readonly settledMs: number;
  readonly unfinished: Set<number>;
}

/** A checkpoint is due this long before the end of its invisible time, and its acknowledgements at that end. As Java: PopAckConstants. */
const LEAD_MS = 1000;
/** As Java: PopReviveService.mergeAndRevive. */
const ACK_WAIT_MS = 2000;

/** Matches the checkpoints of one revive queue with their acknowledgements. A missed match costs a duplicate, never a message. */
export class OpenCheckpoints {
  /** How far the timer had come when it wrote the records so far. With it, a long queue is settled while it is read. */
  readToMs = 0;
  /** In the order of the queue. */
  private readonly open = new Set<OpenCheckpoint>();
  /** A change of the invisible time in the millisecond of the POP gives two checkpoints one key. */
  private readonly byKey = new Map<string, OpenCheckpoint[]>();

  /** The offset of the first open checkpoint in the revive queue. */
  get firstOffset(): number | undefined {
    const [first] = this.open;
    return first?.reviveOffset;
  }

  add(record: ReviveRecord, place: { readonly queueOffset: number; readonly storeTimestamp: number }): void {
    if (record.kind === 'ack') return this.acknowledge(record);
    // The timer writes no checkpoint early. One that claims a later time must not stay in memory until then.
    const dueMs = Math.min(record.untilMs - LEAD_MS, place.storeTimestamp + LEAD_MS);
    this.readToMs = Math.max(this.readToMs, dueMs);
    if (record.queueOffsets.length === 0) return;
    const unfinished = new Set(record.queueOffsets);
    const one = { checkpoint: record, reviveOffset: place.queueOffset, settledMs: dueMs + LEAD_MS + ACK_WAIT_MS, unfinished };
    this.open.add(one);
    this.byKey.set(record.key, [...(this.byKey.get(record.key) ?? []), one]);
  }

  /** The checkpoints whose remaining messages have to come again. */
  settledAt(timeMs: number): OpenCheckpoint[] {
    return [...this.open].filter(({ settledMs }) => settledMs < timeMs);
  }

  /** The message is acknowledged, copied or gone. */
  finish(one: OpenCheckpoint, queueOffset: number): void {
    one.unfinished.delete(queueOffset);
    if (one.unfinished.size > 0) return;
    this.open.delete(one);
    const { key } = one.checkpoint;
    const others = this.byKey.get(key)?.filter((other) => other !== one) ?? [];
    if (others.length === 0) this.byKey.delete(key);
    else this.byKey.set(key, others);
  }

  private acknowledge({ key, queueOffsets }: ReviveRecord): void {
    for (const queueOffset of queueOffsets) {
      const one = this.byKey.get(key)?.find(({ unfinished }) => unfinished.has(queueOffset));
      if (one !== undefined) this.finish(one, queueOffset);
    }
  }
}
