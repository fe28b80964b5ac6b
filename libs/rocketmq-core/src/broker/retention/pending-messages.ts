import { messageOf } from '../../base/index.js';
import { COPIED_FORWARD, isCopiedForwardTopic, isDlqTopic, type MessageExt, type Span } from '../../protocol/index.js';
import { forEachInSlices, type Logger, mapInSlices, nextTurn } from '../../runtime/index.js';
import type { ExpiringLog, MessageStore } from '../../store/index.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import { type MessageHolder, OwedScan, stayMaxMs } from '../readers/owed-scan.js';
import type { QueueReader } from '../readers/queue-reader.js';
import { abandonedTransactions } from './abandoned-transactions.js';
import { isConsumption } from './backlog-scan.js';
import type { LetterGate } from './letter-gate.js';
import { type LetterParts, PendingLetters } from './pending-letters.js';
import type { PendingQueue } from './pending-queue.js';
import { QueueCopy, type QueueCopyOptions } from './queue-copy.js';

export interface PendingMessagesOptions extends LetterParts {
  readonly config: LetterParts['config'] & {
    readonly keepUnconsumedMessages: boolean;
    readonly fileReservedTime: number;
    readonly messageIndexEnable: boolean;
  };
  readonly store: MessageStore;
  readonly offsets: LetterParts['offsets'] & Pick<OffsetTable, 'groupsOf'>;
  readonly reader: QueueReader;
  readonly gate: LetterGate;
  /** For a slave: the first offset of a queue at its master. 0 for a master, and while the master does not answer. */
  readonly masterStartOf: (queue: Pick<Expiring, 'topic' | 'queueId'>, signal: AbortSignal) => Promise<number>;
  readonly logger: Logger;
}

/** A queue with stored messages in the part of the log that a scan covers. */
interface Expiring {
  readonly topic: string;
  readonly queueId: number;
  readonly offsets: Span;
}

const ENTRIES_MAX = 4096;
/** A failed attempt leaves its copies in the log, so the pause before the next one doubles. */
const PAUSE_MIN_MS = 10_000;
const PAUSE_MAX_MS = 6 * 3_600_000;

const keyOf = ({ topic, queueId }: Expiring): string => `${queueId} ${topic}`;

/** Keeps the pending dead letters and the abandoned transactions. A master copies them forward, and every replica keeps them until it has the copies. */
export class PendingMessages implements MessageHolder {
  /** By queue: the size of its last copies. */
  private readonly copiedSizes = new Map<string, number>();
  private readonly failures = new Map<string, { readonly pauseMs: number; readonly untilMs: number }>();

  constructor(private readonly options: PendingMessagesOptions) {}

  async *owed(scan: OwedScan): AsyncGenerator<MessageExt> {
    if (!this.options.config.keepUnconsumedMessages) return;
    for (const expiring of await this.expiringQueues(scan)) {
      let masterStart: number | undefined;
      for await (const message of this.pendingIn(await this.read(expiring, scan), expiring.offsets, scan)) {
        // No copy will come for a message that the master no longer has, and nobody could dismiss it.
        masterStart ??= await this.options.masterStartOf(expiring, scan.signal);
        if (message.queueOffset >= masterStart) yield message;
      }
    }
  }

  /** Only for a master. A failure concerns only its own queue. @returns false if a queue has to be tried again */
  async copyForward({ physicalEnd, isUrgent, signal }: ExpiringLog): Promise<boolean> {
    const { reader, logger, clock } = this.options;
    const scan = new OwedScan(reader, physicalEnd, signal);
    let isDone = true;
    for (const expiring of await this.expiringQueues(scan)) {
      const key = keyOf(expiring);
      const { pauseMs = 0, untilMs = -Infinity } = this.failures.get(key) ?? {};
      try {
        if (clock.monotonic() >= untilMs && (await this.copyQueue(expiring, scan, isUrgent))) this.failures.delete(key);
        else isDone = false;
      } catch (error) {
        scan.assertActive();
        const nextMs = Math.min(Math.max(2 * pauseMs, PAUSE_MIN_MS), PAUSE_MAX_MS);
        this.failures.set(key, { pauseMs: nextMs, untilMs: clock.monotonic() + nextMs });
        logger.log('warn', 'failed to copy pending messages to the end of the commit log, so their file is kept', {
          topic: expiring.topic,
          error: messageOf(error),
        });
        isDone = false;
      }
    }
    return isDone;
  }

  private async expiringQueues({ physicalEnd }: OwedScan): Promise<Expiring[]> {
    const { store, topics, config, clock } = this.options;
    // Only the index tells whether a transaction has been resumed.
    const isKept = (topic: string) => isCopiedForwardTopic(topic) && (isDlqTopic(topic) || config.messageIndexEnable);
    const names = [...store.topics()].filter((topic) => isKept(topic) && topics.find(topic) !== undefined);
    const queues = names.flatMap((topic) => store.queueIdsOf(topic).map((queueId) => ({ topic, queueId })));
    const found = await mapInSlices(clock, queues, async (queue) => ({
      ...queue,
      offsets: await store.offsetsBefore(physicalEnd, { ...queue, queueOffset: 0 }),
    }));
    return found.filter(({ offsets }) => offsets.to > offsets.from);
  }

  private async read({ topic, queueId, offsets }: Expiring, scan: OwedScan): Promise<PendingQueue> {
    const { store } = this.options;
    const stored = { topic, queueId, from: offsets.from, to: store.maxQueueOffset(topic, queueId) };
    return isDlqTopic(topic) ? PendingLetters.read(stored, scan, this.options) : abandonedTransactions(stored, store);
  }

  private async *pendingIn(queue: PendingQueue, offsets: Span, scan: OwedScan): AsyncGenerator<MessageExt, undefined> {
    for (const span of queue.candidatesIn(offsets))
      for await (const message of scan.messagesIn(queue.stored, span)) if (await queue.isPending(message)) yield message;
  }

  /** @returns whether the queue has no pending message in the expiring offsets any more */
  private async copyQueue(expiring: Expiring, scan: OwedScan, isUrgent: boolean): Promise<boolean> {
    const { store } = this.options;
    const queue = await this.read(expiring, scan);
    const { value: oldest } = await this.pendingIn(queue, expiring.offsets, scan).next();
    if (oldest === undefined) return true;
    const all = queue.candidatesIn({ from: oldest.queueOffset, to: queue.stored.to });
    const size = await this.sizeOf(queue, all);
    if (this.isFutile(oldest, size) || store.replicaProblem !== undefined) return false;
    // Without room for all of them, copying one file's worth at a time costs their order, but neither a message nor a send.
    const isWhole = store.hasRoomFor(size) || (isUrgent && size <= store.segmentSize);
    if (!isWhole && !isUrgent) return false;
    if (!(await this.copy(queue, { spans: isWhole ? all : queue.candidatesIn(expiring.offsets), isWhole, scan }))) return false;
    this.copiedSizes.set(keyOf(expiring), size);
    return true;
  }

  /** @returns false while another writer holds the lock on the states */
  private async copy(
    queue: PendingQueue,
    { spans, isWhole, scan }: Pick<QueueCopyOptions, 'spans' | 'isWhole' | 'scan'>,
  ): Promise<boolean> {
    const { offsets, logger } = this.options;
    const { topic, queueId } = queue.stored;
    if ((await queue.ledger?.begin()) === false) return false;
    try {
      const groups = offsets.groupsOf(topic).filter((group) => isConsumption(group, topic));
      const readers = new Map(groups.map((group) => [group, offsets.query({ group, topic, queueId })]));
      const count = await new QueueCopy({ ...this.options, queue, spans, isWhole, readers, scan }).run();
      if (isWhole) logger.log('info', 'copied pending messages to the end of the commit log', { topic, count });
      else
        logger.log('warn', 'the disk has no room for a copy of all pending messages, so the oldest ones now follow the others', {
          topic,
          count,
        });
      return true;
    } finally {
      queue.ledger?.end();
    }
  }

  /** With a short retention time, copies would expire at once and cause the next ones. So fresh copies wait until copying them frees as much as it writes. */
  private isFutile({ properties, storeTimestamp, physicalOffset }: MessageExt, size: number): boolean {
    const { config, store, clock } = this.options;
    if (!properties.has(COPIED_FORWARD) || clock.now() - storeTimestamp > stayMaxMs(config) / 2) return false;
    const allSizes = [...this.copiedSizes.values()].reduce((sum, one) => sum + one, 0);
    return store.maxPhysicalOffset - physicalOffset < 2 * Math.max(size, allSizes);
  }

  private async sizeOf({ stored: { topic, queueId } }: PendingQueue, spans: readonly Span[]): Promise<number> {
    const { store, clock } = this.options;
    let size = 0;
    await forEachInSlices(clock, spans, async ({ from, to }) => {
      for (let at = from; at < to;) {
        const entries = await store.entriesOf(topic, queueId, { from: at, countMax: Math.min(ENTRIES_MAX, to - at) });
        for (const entry of entries) size += entry.size;
        at += Math.max(1, entries.length);
        if (at < to) await nextTurn(clock);
      }
    });
    return size;
  }
}
