import { OperationFailed } from '../../base/index.js';
import {
  COPIED_FORWARD,
  firstRecordOf,
  lengthOf,
  type MessageExt,
  parseForwardCopy,
  printForwardCopy,
  type Span,
} from '../../protocol/index.js';
import { nextTurn, type TurnClock } from '../../runtime/index.js';
import type { AppendOutcome, MessageDraft, MessageStore } from '../../store/index.js';
import type { OwedScan } from '../readers/owed-scan.js';
import { confirmedOrRefused, isAccepted } from '../sending/append-reply.js';
import { draftOf } from '../sending/draft-of.js';
import type { TopicTable } from '../tables/topic-table.js';
import type { LetterGate } from './letter-gate.js';
import type { PendingQueue } from './pending-queue.js';

export interface QueueCopyOptions {
  readonly queue: PendingQueue;
  /** The candidates to copy, in order. */
  readonly spans: readonly Span[];
  /** Whether they are all candidates of the queue. Messages that arrive between the copies are then copied too, so that the order stays. */
  readonly isWhole: boolean;
  /** The offsets of the groups that consume the queue. */
  readonly readers: ReadonlyMap<string, number>;
  readonly scan: OwedScan;
  readonly store: Pick<MessageStore, 'appendThen' | 'append' | 'nextQueueOffset' | 'deletedBefore'>;
  readonly topics: Pick<TopicTable, 'find'>;
  readonly gate: Pick<LetterGate, 'close' | 'open'>;
  readonly clock: TurnClock;
}

/** Sends wait for the encoding and the sync of one batch at most. */
const BATCH_MESSAGES = 256;
const BATCH_SIZE = 1024 * 1024;

/** Copies the pending messages of a queue to its end. */
export class QueueCopy {
  /** The offsets that are still to be read, with the next ones last. */
  private readonly unread: Span[];
  private unreadCount: number;
  private readonly replaced: Span[] = [];
  /** The physical offsets of the first records of the copied messages. A crash can have left two pending records of one message. */
  private readonly copied = new Set<number>();
  /** The messages before this offset are stored ones, copies, or arrivals that have joined `unread`. */
  private knownEnd: number;
  private readonly deletedBefore: number | undefined;

  constructor(private readonly options: QueueCopyOptions) {
    const { queue, spans, store } = options;
    this.unread = spans.toReversed();
    this.unreadCount = lengthOf(spans);
    this.knownEnd = queue.stored.to;
    this.deletedBefore = store.deletedBefore(queue.stored.topic);
  }

  /** @returns the number of copies @throws OperationFailed; the originals then remain valid */
  async run(): Promise<number> {
    const { queue, gate, store, clock } = this.options;
    const chasedMax = 2 * this.unreadCount;
    try {
      while (this.unreadCount > 0) {
        // While new messages keep arriving between the copies, the run would never end.
        if (this.unreadCount <= BATCH_MESSAGES || this.copied.size > chasedMax) gate.close(queue.stored.topic);
        await this.append(await this.readBatch());
        await nextTurn(clock);
      }
    } finally {
      gate.open();
    }
    for (const record of queue.ledger?.commit(this.replaced) ?? []) {
      this.assertActive();
      assertConfirmed(await store.append(record));
    }
    return this.copied.size;
  }

  private async readBatch(): Promise<MessageExt[]> {
    const { queue, scan } = this.options;
    const batch: MessageExt[] = [];
    for (let [count, size] = [0, 0]; count < BATCH_MESSAGES && size < BATCH_SIZE;) {
      const { from, to } = this.unread.pop() ?? {};
      if (from === undefined || to === undefined) break;
      const maxMessages = Math.min(to - from, BATCH_MESSAGES - count);
      const { messages, nextOffset } = await scan.read({ ...queue.stored, queueOffset: from, maxMessages, maxBytes: BATCH_SIZE });
      if (nextOffset <= from) throw new OperationFailed('unavailable', `the message at offset ${from} cannot be read yet`);
      const end = Math.min(nextOffset, to);
      if (end < to) this.unread.push({ from: end, to });
      this.replaced.push({ from, to: end });
      this.unreadCount -= end - from;
      count += end - from;
      for (const message of messages) {
        size += message.storeSize;
        if (message.queueOffset < end && (await queue.isPending(message))) batch.push(message);
      }
    }
    return batch;
  }

  /** Appends in one turn, so that no other message comes between the copies, or between them and the record that hides them. */
  private async append(messages: readonly MessageExt[]): Promise<void> {
    const { queue, store, isWhole } = this.options;
    const { topic, queueId } = queue.stored;
    this.assertActive();
    const start = store.nextQueueOffset(topic, queueId);
    if (isWhole && start > this.knownEnd) {
      this.unread.unshift({ from: this.knownEnd, to: start });
      this.unreadCount += start - this.knownEnd;
    }
    const outcomes: Promise<AppendOutcome>[] = [];
    const copies: { originalOffset: number; copyOffset: number }[] = [];
    for (const message of messages) {
      const { physicalOffset } = firstRecordOf(message);
      if (this.copied.has(physicalOffset)) continue;
      this.copied.add(physicalOffset);
      copies.push({ originalOffset: message.queueOffset, copyOffset: start + copies.length });
      outcomes.push(this.appendCopy(message));
      // The store has refused a copy, or has taken back offsets after a failed write.
      if (store.nextQueueOffset(topic, queueId) !== start + copies.length) break;
    }
    this.knownEnd = store.nextQueueOffset(topic, queueId);
    for (const record of queue.ledger?.stage(copies.filter(({ copyOffset }) => copyOffset < this.knownEnd)) ?? [])
      outcomes.push(store.append(record));
    for (const outcome of await Promise.all(outcomes)) assertConfirmed(outcome);
  }

  private appendCopy(message: MessageExt): Promise<AppendOutcome> {
    const { store } = this.options;
    const { topic, queueId, physicalOffset } = message;
    const earlier = parseForwardCopy(message.properties.get(COPIED_FORWARD))?.readers ?? [];
    const served = [...this.options.readers].filter(([group, offset]) => offset > message.queueOffset || earlier.includes(group));
    const readers = served.map(([group]) => group);
    const origin = printForwardCopy({ first: firstRecordOf(message), sourceOffset: physicalOffset, readers });
    const copyWith = (properties: ReadonlyMap<string, string>): MessageDraft =>
      draftOf(message, { topic, queueId, properties, waitForStore: true });
    return new Promise((resolve) =>
      store.appendThen(copyWith(new Map(message.properties).set(COPIED_FORWARD, origin)), (outcome) => {
        // What does not fit with one more property fits as it was stored before. The store says so at once.
        if (outcome.kind === 'message-illegal') store.appendThen(copyWith(message.properties), resolve);
        else resolve(outcome);
      }),
    );
  }

  /** A topic that is created again uses the same offsets, which must not get the states of this run. */
  private assertActive(): void {
    const { queue, store, topics, scan } = this.options;
    const { topic } = queue.stored;
    scan.assertActive();
    if (topics.find(topic) === undefined || store.deletedBefore(topic) !== this.deletedBefore)
      throw new OperationFailed('refused', 'the topic was deleted');
  }
}

function assertConfirmed(written: AppendOutcome): void {
  const outcome = confirmedOrRefused(written);
  if (!isAccepted(outcome)) throw new OperationFailed('unavailable', outcome.reason);
}
