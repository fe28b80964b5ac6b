import type { RequestCheck } from '../../auth/index.js';
import { isProtocolViolation, RequestRejected } from '../../base/index.js';
import { decodeRecord, ResponseCode, TRANS_CHECK_MAX_TIME_TOPIC, type MessageExt } from '../../protocol/index.js';
import type { Clock, FileSystem, Logger, Loop } from '../../runtime/index.js';
import type { AppendOutcome, MessageDraft, MessageStore } from '../../store/index.js';
import type { ProducerTable } from '../clients/producer-table.js';
import type { BrokerConfig } from '../config/broker-config.js';
import type { BrokerIdentity } from '../config/listen-address.js';
import { isAccepted } from '../sending/append-reply.js';
import type { MessageWriter } from '../sending/message-writer.js';
import type { OwedScan, SystemReader } from '../readers/owed-scan.js';
import type { QueueReader } from '../readers/queue-reader.js';
import { CountLoop, transactionCounts } from '../tables/count-loop.js';
import type { OffsetTable, QueuePosition } from '../offsets/offset-table.js';
import { positionInQueue } from '../offsets/position-in-queue.js';
import type { TableSaver } from '../tables/table-saver.js';
import type { TopicTable } from '../tables/topic-table.js';
import { CheckBack } from './check-back.js';
import { checkLoop } from './check-loop.js';
import { HalfCheck, HALVES, OPS } from './half-check.js';
import { halfOf, halfProblem, halfTargetOf } from './half-message.js';
import { HalfTable } from './half-table.js';
import { OpBatchLoop } from './op-batch-loop.js';
import { type Ops, readOps } from './op-message.js';
import { TransactionCountTable } from './transaction-count-table.js';
import type { UndecidedTransactions } from './undecided-tally.js';

export interface TransactionsOptions {
  readonly config: BrokerConfig;
  /** Folder of the store. */
  readonly root: string;
  readonly store: Pick<MessageStore, 'figures' | 'findRecord' | 'minQueueOffset' | 'nextQueueOffset'>;
  readonly writer: MessageWriter;
  readonly reader: QueueReader;
  readonly offsets: OffsetTable;
  readonly offsetSaver: Pick<TableSaver, 'saveIf'>;
  readonly topics: TopicTable;
  readonly producers: ProducerTable;
  /** Undefined without access control. */
  readonly access?: RequestCheck | undefined;
  readonly identity: () => BrokerIdentity;
  readonly files: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  /** How many half messages may follow one that has to stay in its place; default 100000. */
  readonly stayDistanceMax?: number;
}

const STAY_DISTANCE_MAX = 100_000;

/** Connects the parts that handle the transactions of a broker. */
export class Transactions implements SystemReader {
  readonly halves = new HalfTable();
  readonly counts: TransactionCountTable;
  readonly ops: OpBatchLoop;
  private readonly checkBack: CheckBack;
  private readonly check: HalfCheck;
  private readonly checking: Loop;
  private readonly counting: CountLoop;
  /** The end of the queue of half messages at the start. */
  private startOffset = 0;
  private earlierOps: Promise<Ops> | undefined;

  constructor(private readonly options: TransactionsOptions) {
    const { config, root, store, writer, reader, offsets, producers, identity, files, clock, logger } = options;
    this.counts = new TransactionCountTable(() => clock.now());
    this.ops = new OpBatchLoop({
      writer,
      clock,
      logger,
      storeHost: () => identity().storeHost,
      settings: config,
    });
    const log = { written: () => store.figures().maxPhysicalOffset, flushed: () => store.figures().flushedPhysicalOffset };
    this.checkBack = new CheckBack(producers, identity, options.access, (physicalOffset) => this.messageAt(physicalOffset));
    this.check = new HalfCheck({
      reader,
      writer,
      halves: this.halves,
      ops: this.ops,
      offsets,
      log,
      halfEnd: () => store.nextQueueOffset(HALVES.topic, HALVES.queueId),
      clock,
      logger,
      settings: config,
      stayDistanceMax: options.stayDistanceMax ?? STAY_DISTANCE_MAX,
      checkBack: this.checkBack,
      prepareDiscard: () => this.prepareDiscard(),
      onDiscard: (half) => this.counts.end(halfTargetOf(half)?.topic ?? half.topic, 'abandoned'),
    });
    this.checking = checkLoop(this.check, config.transactionCheckInterval, clock, logger);
    this.counting = new CountLoop({
      counts: this.counts,
      form: transactionCounts,
      files,
      root,
      clock,
      logger,
      periodMs: config.transactionMetricFlushInterval,
    });
  }

  get undecided(): readonly UndecidedTransactions[] {
    return this.check.undecided;
  }

  start(): void {
    // After a restart, a producer that ends an older copy gets an error, and the broker asks about the newest copy.
    this.halves.setDoneBelow(Math.max(0, this.options.offsets.query(HALVES)));
    this.startOffset = this.options.store.nextQueueOffset(HALVES.topic, HALVES.queueId);
    this.earlierOps = undefined;
    this.counting.start();
    this.ops.start();
    this.checking.start();
  }

  /** Writes the ended transactions, so that the broker does not ask their producers again after the start. */
  async stop(): Promise<void> {
    this.check.stop();
    await this.checking.stop();
    await this.ops.stop();
    await this.counting.stop();
  }

  /** Lets no further transaction end, and records those that have ended. The next master would otherwise check them, and deliver them again. */
  async handOver(): Promise<void> {
    await this.halves.close();
    // `stop` tries again, and reports a failure.
    await this.ops.flush().catch(() => undefined);
  }

  /** Stores a half message. Its properties must name the producer group. @throws RequestRejected while transactions are switched off */
  async prepare(draft: MessageDraft): Promise<AppendOutcome> {
    const { config, writer } = this.options;
    if (config.rejectTransactionMessage) {
      throw new RequestRejected(ResponseCode.NO_PERMISSION, `the broker[${config.brokerName}] sending transaction message is forbidden`);
    }
    const half = halfOf(draft);
    const reason = halfProblem(half);
    if (reason !== undefined) return { kind: 'message-illegal', reason };
    const outcome = await writer.append(half);
    if (isAccepted(outcome)) this.counts.add(draft.topic, 1);
    return outcome;
  }

  /** A producer has reported a state of its transaction, which may be `unknown`. */
  noteAnswer(group: string, queueOffset: number): void {
    const newest = this.halves.newestOf(queueOffset);
    if (this.halves.unanswered.delete(newest)) void this.checkBack.answered(group, newest);
  }

  /** Whether an op message has closed a half message from before the start, which `halves` cannot know. */
  async wasClosedEarlier(queueOffset: number): Promise<boolean> {
    if (queueOffset >= this.startOffset || queueOffset < this.halves.doneBelow) return false;
    const { reader, offsets } = this.options;
    this.earlierOps ??= readOps(reader, Math.max(0, offsets.query(OPS))).catch((error: unknown) => {
      this.earlierOps = undefined;
      throw error;
    });
    return (await this.earlierOps).done.has(queueOffset);
  }

  owed(scan: OwedScan): AsyncIterable<MessageExt> {
    return this.check.owed(scan);
  }

  async messageAt(physicalOffset: number): Promise<MessageExt | undefined> {
    const record = physicalOffset < 0 ? undefined : await this.options.store.findRecord(physicalOffset);
    try {
      return record && decodeRecord(record);
    } catch (error) {
      if (isProtocolViolation(error)) return undefined;
      throw error;
    }
  }

  reconcile(): Promise<void> {
    const { offsets, offsetSaver, store, logger } = this.options;
    const isBeyond = (queue: QueuePosition) => offsets.query(queue) > positionInQueue(offsets.query(queue), store, queue);
    // Half messages that are read again need their op messages, or ended transactions would be checked again.
    const queues = isBeyond(HALVES) ? [HALVES, OPS] : [OPS].filter(isBeyond);
    for (const queue of queues) {
      const start = store.minQueueOffset(queue.topic, queue.queueId);
      logger.log('warn', 'transaction checks are restarting from the first half message', {
        topic: queue.topic,
        from: offsets.query(queue),
        to: start,
      });
      offsets.commit(queue, start);
    }
    return offsetSaver.saveIf(queues.length > 0);
  }

  // As Java: TopicConfigManager.createTopicOfTranCheckMaxTime.
  private prepareDiscard(): void {
    this.options.topics.ensure({ topic: TRANS_CHECK_MAX_TIME_TOPIC, queues: 1, topicSysFlag: 0 }, false);
  }
}
