import { messageOf } from '../../base/index.js';
import { COPIED_FORWARD, isCopiedForwardTopic, isDlqTopic, lengthOf, type MessageExt, type Span } from '../../protocol/index.js';
import { type Logger, mapInSlices } from '../../runtime/index.js';
import type { ExpiringLog, MessageStore } from '../../store/index.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import { type MessageHolder, OwedScan, stayMaxMs } from '../readers/owed-scan.js';
import type { QueueReader } from '../readers/queue-reader.js';
import { abandonedTransactions } from './abandoned-transactions.js';
import { ConvertedBacklogs } from './converted-backlogs.js';
import type { Loss } from './expired-backlogs.js';
import type { LetterGate } from './letter-gate.js';
import { type LetterParts, PendingLetters } from './pending-letters.js';
import type { PendingQueue, StoredQueue } from './pending-queue.js';
import { type Holder, ownerOf, PendingSizes } from './pending-sizes.js';
import { QueueCopy, type QueueCopyOptions } from './queue-copy.js';
import { isConsumption } from './subscriptions.js';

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
  readonly isMaster: boolean;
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

/** A holder is reported when it has this share of the space that copies may take. */
const LARGE_SHARE = 1 / 4;
/** A failed attempt leaves its copies in the log, so the pause before the next one doubles. */
const PAUSE_MIN_MS = 10_000;
const PAUSE_MAX_MS = 6 * 3_600_000;

const keyOf = ({ topic, queueId }: Pick<Expiring, 'topic' | 'queueId'>): string => `${queueId} ${topic}`;

/**
 * Keeps the pending dead letters and the abandoned transactions. A master copies them forward, and every replica keeps them until it has the copies.
 * A copy cannot give way until its own file expires, so the largest holders are not copied while all of them together exceed the budget. They
 * stay in their files, which go when the disk is nearly full.
 */
export class PendingMessages implements MessageHolder {
  readonly converted: ConvertedBacklogs;
  /** By queue: the size of its last copies. */
  private readonly copiedSizes = new Map<string, number>();
  private readonly failures = new Map<string, { readonly pauseMs: number; readonly untilMs: number }>();

  private readonly sizes: PendingSizes;
  /** The queues that no longer keep the first file. */
  private givenUp = new Set<string>();
  private largeHolders: readonly Holder[] = [];

  constructor(private readonly options: PendingMessagesOptions) {
    this.sizes = new PendingSizes(options);
    this.converted = new ConvertedBacklogs(options.store);
  }

  /** As of the last `review`. */
  get large(): readonly Holder[] {
    return this.largeHolders;
  }

  async review(log: ExpiringLog): Promise<void> {
    const { holders, budget, excess } = await this.survey(log);
    const reported = new Set(this.largeHolders.map(keyOf));
    // The budget changes with every file, which must not end a report and begin it again.
    const limitOf = (holder: Holder) => budget * LARGE_SHARE * (reported.has(keyOf(holder)) ? 0.5 : 1);
    this.largeHolders = holders.filter((holder) => holder.size > limitOf(holder) || excess.has(keyOf(holder)));
    for (const { group, topic, count, size } of this.largeHolders.filter((holder) => !reported.has(keyOf(holder)))) {
      const [what, remedy] = group === '' ? ['abandoned transactions', 'resume their checks'] : ['dead letters', 'resend or dismiss them'];
      const text = `pending ${what} take much of the disk, and the oldest ones will be deleted before a send is refused: ${remedy}`;
      this.options.logger.log('warn', text, { topic, count, size });
    }
    const scan = new OwedScan(this.options.reader, Infinity, log.signal);
    await this.converted.review(holders, scan, (stored) => this.statesOf(stored, scan));
  }

  /** The messages that are still pending in a part of the log that is about to be deleted. */
  async lostWith({ physicalEnd, signal }: ExpiringLog): Promise<Loss[]> {
    const scan = new OwedScan(this.options.reader, physicalEnd, signal);
    const losses: Loss[] = [];
    for (const { topic, queueId, offsets } of await this.expiringQueues(scan)) {
      // An unreadable file must not keep the disk full, so all of its messages count.
      const count = await this.countPending({ topic, queueId, offsets }, scan).catch(() => {
        scan.assertActive();
        return lengthOf([offsets]);
      });
      if (count > 0) losses.push({ kind: 'pending', group: ownerOf(topic), topic, count });
    }
    return losses;
  }

  async *owed(scan: OwedScan): AsyncGenerator<MessageExt> {
    if (!this.options.config.keepUnconsumedMessages) return;
    for (const expiring of await this.expiringQueues(scan)) {
      if (this.givenUp.has(keyOf(expiring))) continue;
      let masterStart: number | undefined;
      for await (const message of this.pendingIn(await this.read(expiring, scan), expiring.offsets, scan)) {
        // No copy will come for a message that the master no longer has, and nobody could dismiss it.
        masterStart ??= await this.options.masterStartOf(expiring, scan.signal);
        if (message.queueOffset >= masterStart) yield message;
      }
    }
  }

  /** A failure concerns only its own queue. A slave only gives up what it has no room for. @returns false if a queue has to be tried again */
  async copyForward(log: ExpiringLog): Promise<boolean> {
    const { isMaster } = this.options;
    this.givenUp = new Set();
    if (!isMaster && !log.isUrgent) return true;
    const { holders, excess } = await this.survey(log);
    if (log.isUrgent) this.givenUp = excess;
    return !isMaster || this.copyAll(log, new Map(holders.map((holder) => [keyOf(holder), holder.size])), excess);
  }

  private async copyAll(
    { physicalEnd, isUrgent, signal }: ExpiringLog,
    sizes: ReadonlyMap<string, number>,
    excess: ReadonlySet<string>,
  ): Promise<boolean> {
    const { reader, logger, clock } = this.options;
    const scan = new OwedScan(reader, physicalEnd, signal);
    let isDone = true;
    for (const expiring of await this.expiringQueues(scan)) {
      const key = keyOf(expiring);
      const { pauseMs = 0, untilMs = -Infinity } = this.failures.get(key) ?? {};
      const plan = { size: sizes.get(key) ?? 0, isUrgent };
      try {
        if (!excess.has(key) && clock.monotonic() >= untilMs && (await this.copyQueue(expiring, scan, plan))) this.failures.delete(key);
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

  /** `excess` has the keys of the holders that the budget does not cover after all smaller ones. */
  private async survey({ copyBudget, signal }: ExpiringLog): Promise<{ holders: Holder[]; budget: number; excess: Set<string> }> {
    const { store, reader } = this.options;
    const scan = new OwedScan(reader, Infinity, signal);
    const queues = this.keptQueues()
      .map(({ topic, queueId }) => ({
        topic,
        queueId,
        from: store.minQueueOffset(topic, queueId),
        to: store.maxQueueOffset(topic, queueId),
      }))
      .filter(({ from, to }) => from < to);
    const holders = await this.sizes.measure(queues, (stored) => this.statesOf(stored, scan));
    const budget = holders.length === 0 ? 0 : copyBudget();
    let room = budget;
    const excess = new Set<string>();
    for (const holder of holders) {
      room -= holder.size;
      if (room < 0) excess.add(keyOf(holder));
    }
    return { holders, budget, excess };
  }

  private keptQueues(): Pick<Expiring, 'topic' | 'queueId'>[] {
    const { store, topics, config } = this.options;
    // Only the index tells whether a transaction has been resumed.
    const isKept = (topic: string) => isCopiedForwardTopic(topic) && (isDlqTopic(topic) || config.messageIndexEnable);
    const names = [...store.topics()].filter((topic) => isKept(topic) && topics.find(topic) !== undefined);
    return names.flatMap((topic) => store.queueIdsOf(topic).map((queueId) => ({ topic, queueId })));
  }

  private async expiringQueues({ physicalEnd }: OwedScan): Promise<Expiring[]> {
    const { store, clock } = this.options;
    const found = await mapInSlices(clock, this.keptQueues(), async (queue) => ({
      ...queue,
      offsets: await store.offsetsBefore(physicalEnd, { ...queue, queueOffset: 0 }),
    }));
    return found.filter(({ offsets }) => offsets.to > offsets.from);
  }

  private read({ topic, queueId, offsets }: Expiring, scan: OwedScan): Promise<PendingQueue> {
    return this.statesOf({ topic, queueId, from: offsets.from, to: this.options.store.maxQueueOffset(topic, queueId) }, scan);
  }

  private async statesOf(stored: StoredQueue, scan: OwedScan): Promise<PendingQueue> {
    return isDlqTopic(stored.topic) ? PendingLetters.read(stored, scan, this.options) : abandonedTransactions(stored, this.options.store);
  }

  private async countPending(expiring: Expiring, scan: OwedScan): Promise<number> {
    const queue = await this.read(expiring, scan);
    let count = 0;
    for (const pending = this.pendingIn(queue, expiring.offsets, scan); (await pending.next()).done !== true;) count += 1;
    return count;
  }

  private async *pendingIn(queue: PendingQueue, offsets: Span, scan: OwedScan): AsyncGenerator<MessageExt, undefined> {
    for (const span of queue.candidatesIn(offsets))
      for await (const message of scan.messagesIn(queue.stored, span)) if (await queue.isPending(message)) yield message;
  }

  /** @returns whether the queue has no pending message in the expiring offsets any more */
  private async copyQueue(expiring: Expiring, scan: OwedScan, { size, isUrgent }: { size: number; isUrgent: boolean }): Promise<boolean> {
    const { store } = this.options;
    const queue = await this.read(expiring, scan);
    const { value: oldest } = await this.pendingIn(queue, expiring.offsets, scan).next();
    if (oldest === undefined) return true;
    const all = queue.candidatesIn({ from: oldest.queueOffset, to: queue.stored.to });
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
}
