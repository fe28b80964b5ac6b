import { OperationFailed } from '../../base/index.js';
import {
  COPIED_FORWARD,
  firstRecordOf,
  formatHost,
  opOffsets,
  parseOffsetMessageId,
  PropertyName,
  ResumeCheckHalfMessage,
  TRANS_CHECK_MAX_TIME_TOPIC,
  TRANS_HALF_TOPIC,
  TRANS_OP_HALF_TOPIC,
  TRANSACTION_GROUP,
} from '../../protocol/index.js';
import { InvalidInput } from '../errors.js';
import type { ReceivedMessage } from '../message-types.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import type { BrokerAddress } from './cluster-result.js';
import type { ClusterAdmin } from './cluster.js';
import { type MessagePage, MessageScan, type ScanRange } from './message-scan.js';
import type { QueueRange, StoreReader } from './store-reader.js';
import { destinationOf, scanWaiting, type WaitingOptions } from './waiting-scan.js';

/** A transaction without a commit or rollback. */
export interface OpenTransaction {
  /** The half message, as it is stored in the system topic. */
  readonly message: ReceivedMessage;
  /** The topic that the message was sent to, by its name in the cluster. */
  readonly topic: string;
  readonly producerGroup: string;
  readonly transactionId: string;
  /** How often the broker has checked the transaction. */
  readonly checks: number;
}

/** Most ended transactions of one broker that a call holds in memory. */
const ENDED_MAX = 1_000_000;
/** The largest page of a scan. */
const COUNTED_MAX = 1024;

/** Manages open transactions. */
export class TransactionAdmin {
  constructor(
    private readonly call: AdminCall,
    private readonly store: StoreReader,
    private readonly cluster: ClusterAdmin,
  ) {}

  /**
   * The open transactions, last sent or checked first. An ended one stays listed until its broker records the end, after `transactionOpBatchInterval`.
   * A broker is among the failures with reason `refused` when it keeps transactions in RocksDB, and with `overload` when its check is more than a
   * million transactions behind.
   * @throws InvalidInput, OperationFailed
   */
  open(options: WaitingOptions = {}): Promise<MessagePage<OpenTransaction>> {
    return scanWaiting(this.call, this.store, options, (broker) => this.openRanges(broker, options));
  }

  /**
   * The transactions that brokers have stopped checking, newest first.
   * @param options `pendingOnly` leaves out those whose checks have been resumed, which otherwise stay listed
   * @throws InvalidInput, OperationFailed
   */
  givenUp(options: WaitingOptions & { readonly pendingOnly?: boolean } = {}): Promise<MessagePage<OpenTransaction>> {
    return scanWaiting(this.call, this.store, options, ({ address }) => this.givenUpRanges(address, options));
  }

  /**
   * Lets a broker check a transaction again that it has given up. As Java: DefaultMQAdminExt.resumeCheckHalfMessage.
   * @param topic the topic that the message was sent to
   * @param offsetMessageId id of the message in TRANS_CHECK_MAX_TIME_TOPIC
   * @param limits `address`: the broker; default: the address in the id. Set it when the broker cannot be reached under its own address
   * @throws InvalidInput when the text is not an id
   * @throws CallRefused when the message does not belong to a transaction that was given up
   * @throws OperationFailed
   */
  async resumeCheck(
    topic: string,
    offsetMessageId: string,
    { address, ...limits }: AdminCallLimits & { readonly address?: string } = {},
  ): Promise<void> {
    const id = parseOffsetMessageId(offsetMessageId);
    if (id === undefined) throw new InvalidInput('offsetMessageId', `${JSON.stringify(offsetMessageId)} is not the id of a stored message`);
    await this.call.broker(address ?? formatHost(id.host), ResumeCheckHalfMessage, { topic, msgId: offsetMessageId }, limits);
  }

  /** Counts the open and the abandoned transactions of one topic on one broker. @internal */
  async countFor(topic: string, address: string, limits: AdminCallLimits): Promise<number> {
    const [halves] = await this.store.ranges(address, TRANS_HALF_TOPIC, limits);
    const ofTopic = (range: ScanRange<OpenTransaction>): ScanRange<OpenTransaction> => ({
      ...range,
      select: (half) => (destinationOf(half) === topic ? range.select(half) : undefined),
    });
    const open = halves && halves.from < halves.to ? await this.openRanges({ address, brokerName: halves.queue.brokerName }, limits) : [];
    const ranges = [...open, ...(await this.givenUpRanges(address, { ...limits, pendingOnly: true }))];
    const scan = new MessageScan<OpenTransaction>(this.store, { ...limits, limit: COUNTED_MAX, scanMax: ENDED_MAX });
    const { items, failures } = await scan.run({ items: ranges.map(ofTopic), failures: [] });
    if (failures[0] !== undefined) throw failures[0].error;
    return items.length;
  }

  private async givenUpRanges(
    address: string,
    options: AdminCallLimits & { readonly pendingOnly?: boolean },
  ): Promise<readonly ScanRange<OpenTransaction>[]> {
    const select = async (message: ReceivedMessage) => {
      const record = { address, messageId: message.messageId, physicalOffset: message.physicalOffset };
      const isListed =
        options.pendingOnly === true
          ? await isPendingAbandoned(this.store, record, options)
          : !(await wasCopied(this.store, record, options));
      return isListed ? transactionOf({ ...message, storeTimestamp: firstRecordOf(message).storeTimestamp }) : undefined;
    };
    return (await this.store.ranges(address, TRANS_CHECK_MAX_TIME_TOPIC, options)).map((range) => ({ ...range, select }));
  }

  /** A half message is open when the broker's check has not passed it and no op message names it. See docs/formats/transactions.md. */
  private async openRanges(broker: BrokerAddress, limits: AdminCallLimits): Promise<readonly ScanRange<OpenTransaction>[]> {
    const { address } = broker;
    if ((await this.cluster.settings(address, limits)).get('transRocksDBEnable') === 'true') {
      throw new OperationFailed('refused', `${address} stores its open transactions in RocksDB, so clients cannot list them`);
    }
    // Op messages first: the check passes an op message only after its half messages.
    const ops = await this.unchecked(broker, TRANS_OP_HALF_TOPIC, limits);
    const halves = await this.unchecked(broker, TRANS_HALF_TOPIC, limits);
    if (halves === undefined || halves.from >= halves.to) return [];
    const ended = ops === undefined ? new Set<number>() : await this.endedOffsets(ops, limits);
    const select = async (half: ReceivedMessage) => {
      // Apache moves a half message with an immunity time, while its producer ends it by the first offset.
      if (ended.has(Number(half.properties.get(PropertyName.TRAN_PREPARED_QUEUE_OFFSET)))) return undefined;
      // Each check appends a copy, and only the newest one counts.
      const copies = await this.store.withId(address, TRANS_HALF_TOPIC, half.messageId, limits);
      return copies.some(({ queueOffset }) => queueOffset > half.queueOffset && queueOffset < halves.to) ? undefined : transactionOf(half);
    };
    return [{ ...halves, skipped: ended, select }];
  }

  /** The part of a transaction topic's only queue that the check has not passed. */
  private async unchecked({ address, brokerName }: BrokerAddress, topic: string, limits: AdminCallLimits): Promise<QueueRange | undefined> {
    const passed = await this.store.committed(address, { topic, brokerName, queueId: 0 }, TRANSACTION_GROUP, limits);
    // The end is read after the offset, so that the range has the copies of a check that ran meanwhile.
    const [range] = await this.store.ranges(address, topic, limits);
    return range && { ...range, from: Math.max(range.from, passed) };
  }

  private async endedOffsets(ops: QueueRange, limits: AdminCallLimits): Promise<ReadonlySet<number>> {
    const ended = new Set<number>();
    for await (const op of this.store.read(ops, limits)) {
      for (const offset of opOffsets(op)) ended.add(offset);
      if (ended.size > ENDED_MAX)
        throw new OperationFailed(
          'overload',
          `failed to list open transactions: the transaction checker on ${ops.address} is more than ${ENDED_MAX} transactions behind`,
        );
    }
    return ended;
  }
}

interface AbandonedRecord {
  readonly address: string;
  readonly messageId: string;
  readonly physicalOffset: number;
}

async function wasCopied(store: StoreReader, record: AbandonedRecord, limits: AdminCallLimits): Promise<boolean> {
  const records = await store.withId(record.address, TRANS_CHECK_MAX_TIME_TOPIC, record.messageId, limits);
  return records.some(({ physicalOffset, properties }) => physicalOffset > record.physicalOffset && properties.has(COPIED_FORWARD));
}

/** False if a copy has replaced the record, or if the transaction was resumed, which appends another half message with its id. */
export async function isPendingAbandoned(store: StoreReader, record: AbandonedRecord, limits: AdminCallLimits): Promise<boolean> {
  for (const topic of [TRANS_HALF_TOPIC, TRANS_CHECK_MAX_TIME_TOPIC]) {
    const records = await store.withId(record.address, topic, record.messageId, limits);
    if (records.some(({ physicalOffset }) => physicalOffset > record.physicalOffset)) return false;
  }
  return true;
}

const transactionOf = (message: ReceivedMessage): OpenTransaction => ({
  message,
  topic: destinationOf(message),
  producerGroup: message.properties.get(PropertyName.PGROUP) ?? '',
  transactionId: message.messageId,
  checks: Number(message.properties.get(PropertyName.TRANSACTION_CHECK_TIMES)) || 0,
});
