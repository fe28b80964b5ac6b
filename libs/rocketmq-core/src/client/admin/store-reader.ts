import { MIB } from '../../base/index.js';
import {
  COMPLETE_SINCE,
  decodeRecords,
  decodeTopicStatsTable,
  GetTopicStatsInfo,
  type HeaderOf,
  type MessageExt,
  type MessageQueue,
  PropertyName,
  QueryConsumerOffset,
  QueryMessage,
  ResponseCode,
  ROOT_ID,
  ROOT_INDEX_TYPE,
  SearchOffsetByTimestamp,
  type TopicOffset,
  TRUNCATED,
  UNINDEXED,
  VersionGate,
} from '../../protocol/index.js';
import { isCallRefused } from '../errors.js';
import { topicName } from '../input-text.js';
import { present, queueHeader } from '../instance/calls.js';
import { withoutNamespace } from '../namespace/record-names.js';
import { periodOf, type StorePeriod } from '../reading/message-criteria.js';
import { keysOf } from '../received-message.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { type BrokerAddress, unlessRefusedWith } from './cluster-result.js';
import { type ResultNotice, truncatedNotice, unindexedNotice } from './notices.js';
import { sumOf } from './rows.js';

/** A queue with its first offset, its end and the time of its last write. */
export interface TopicQueue extends TopicOffset {
  readonly queue: MessageQueue;
}

/** The offsets of a queue from `from` up to, but without, `to`. */
export interface QueueRange {
  readonly address: string;
  readonly queue: MessageQueue;
  readonly from: number;
  readonly to: number;
}

interface FoundOffset {
  readonly offset: number;
  readonly timestamp: number;
  /** False if the broker answers with the nearest message, which may be an earlier one. */
  readonly isExact: boolean;
}

type IndexQuery = HeaderOf<(typeof QueryMessage)['request']>;

export interface Indexed {
  readonly records: readonly MessageExt[];
  /** Has an entry if further records may match. */
  readonly notices: readonly ResultNotice[];
  readonly completeSince: number;
}

/** As Java: MessageStoreConfig.maxTransferCountOnMessageInMemory and defaultQueryMaxNum. */
export const READ_MAX = 32;
/** As Java: MessageStoreConfig.maxMsgsNumBatch. */
const INDEX_COUNT_MAX = 64;
/** The size at which our brokers end the response to a query. */
const INDEX_BYTES_MAX = 12 * MIB;

/** Part of the remark with which our brokers refuse a read when the responses that wait for one connection are too large. */
const CONGESTED = 'has not read earlier responses';
const ATTEMPTS_MAX = 16;

/** Parallel reads of large messages fill the connection. The refusal arrives after the responses that caused it, so a new attempt needs no pause. */
async function despiteCongestion<T>(read: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await read();
    } catch (error) {
      if (attempt === ATTEMPTS_MAX || !isCallRefused(error) || error.remark?.includes(CONGESTED) !== true) throw error;
    }
  }
}

/** Reads the queues and the index of a broker at a known address. Every method throws CallRefused and OperationFailed. */
export class StoreReader {
  constructor(private readonly call: AdminCall) {}

  /** @throws InvalidInput */
  async brokersOf(topic: string, limits: AdminCallLimits): Promise<readonly BrokerAddress[]> {
    const brokers = await this.call.brokers(limits, topicName('topic', topic));
    if (brokers.length === 0) await this.call.assertBrokers(limits);
    return brokers;
  }

  /** Sorted by id. Empty when the broker does not have the topic. */
  async queues(address: string, topic: string, limits: AdminCallLimits): Promise<readonly TopicQueue[]> {
    const answer = await unlessRefusedWith(ResponseCode.TOPIC_NOT_EXIST, this.call.broker(address, GetTopicStatsInfo, { topic }, limits));
    const rows = answer === undefined ? [] : decodeTopicStatsTable(answer.body).offsetTable;
    return rows.map(([queue, offsets]) => ({ queue, ...offsets })).sort((a, b) => a.queue.queueId - b.queue.queueId);
  }

  /** All stored offsets of each queue. */
  async ranges(address: string, topic: string, limits: AdminCallLimits): Promise<readonly QueueRange[]> {
    const queues = await this.queues(address, topic, limits);
    return queues.map(({ queue, minOffset, maxOffset }) => ({ address, queue, from: minOffset, to: maxOffset }));
  }

  /** The offset of the first message that was stored at the time or later. A 4.x broker may answer with an earlier one. */
  async offsetAt(address: string, queue: MessageQueue, timestamp: number, limits: AdminCallLimits): Promise<number> {
    return (await this.startAt(address, queue, timestamp, limits)).offset;
  }

  /**
   * As `offsetAt`, with the time for which the broker finds that offset. The search of a 4.x broker ends at any of the messages with the
   * given time, so it is asked for the millisecond before. As Java 4.9: ConsumeQueue.getOffsetInQueueByTime.
   */
  async startAt(address: string, queue: MessageQueue, timestamp: number, limits: AdminCallLimits): Promise<FoundOffset> {
    const found = await this.search(address, queue, timestamp, limits);
    return found.isExact || timestamp === 0 ? found : this.search(address, queue, timestamp - 1, limits);
  }

  private async search(address: string, queue: MessageQueue, timestamp: number, limits: AdminCallLimits): Promise<FoundOffset> {
    const { header, version } = await this.call.broker(address, SearchOffsetByTimestamp, { ...queueHeader(queue), timestamp }, limits);
    return { offset: present(SearchOffsetByTimestamp, address, header.offset), timestamp, isExact: version >= VersionGate.SEARCH_BOUNDARY };
  }

  async rangeInPeriod(address: string, stored: TopicQueue, options: StorePeriod & AdminCallLimits): Promise<QueueRange> {
    const { queue, minOffset, maxOffset, lastUpdateTimestamp } = stored;
    const { begin, end } = periodOf(options);
    if (maxOffset <= minOffset || (begin > 0 && lastUpdateTimestamp < begin)) return { address, queue, from: maxOffset, to: maxOffset };
    const from = begin === 0 ? minOffset : await this.offsetAt(address, queue, begin, options);
    // One more, because a 4.x broker answers with the message nearest to the time, which may be the last one of the period.
    const to = lastUpdateTimestamp <= end ? maxOffset : (await this.search(address, queue, end + 1, options)).offset + 1;
    return { address, queue, from: Math.max(from, minOffset), to: Math.min(to, maxOffset) };
  }

  /** @returns 0 when the group has not committed */
  async committed(address: string, queue: MessageQueue, group: string, limits: AdminCallLimits): Promise<number> {
    return (await this.progress(address, queue, group, limits)).offset ?? 0;
  }

  /** The committed offset of a group. Our brokers add the end of the popped messages while some of them are unfinished. */
  async progress(
    address: string,
    queue: MessageQueue,
    group: string,
    limits: AdminCallLimits,
  ): Promise<{ readonly offset?: number | undefined; readonly popCursor?: number | undefined }> {
    const answer = this.call.broker(address, QueryConsumerOffset, { consumerGroup: group, ...queueHeader(queue) }, limits);
    return (await unlessRefusedWith(ResponseCode.QUERY_NOT_FOUND, answer))?.header ?? {};
  }

  /** The messages of a range that are still stored, oldest first. */
  async *read(range: QueueRange, limits: AdminCallLimits): AsyncIterable<MessageExt> {
    for await (const page of this.pages(range, limits)) yield* page;
  }

  /** As `read`, with the messages of each response together. */
  async *pages({ address, queue, from, to }: QueueRange, limits: AdminCallLimits): AsyncIterable<readonly MessageExt[]> {
    for (let queueOffset = from; queueOffset < to;) {
      const place = { queue, queueOffset, countMax: Math.min(READ_MAX, to - queueOffset) };
      const { messages, nextOffset } = await despiteCongestion(() => this.call.read(address, place, limits));
      yield messages.filter((message) => message.queueOffset < to);
      if (nextOffset <= queueOffset) return;
      queueOffset = nextOffset;
    }
  }

  withKey(address: string, query: IndexQuery, limits: AdminCallLimits): Promise<Indexed> {
    return this.indexed(address, query, limits, ({ properties }) => keysOf(properties).includes(query.key));
  }

  /** The newest records of a topic with a UNIQ_KEY. */
  async withId(address: string, topic: string, id: string, limits: AdminCallLimits): Promise<readonly MessageExt[]> {
    return (await this.copies(address, topic, id, limits)).records;
  }

  /** As `withId`, for a result that has to say whether it is complete. */
  copies(address: string, topic: string, id: string, limits: AdminCallLimits): Promise<Indexed> {
    const query = { topic, key: id, maxNum: READ_MAX, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER, indexType: 'U' };
    return this.indexed(address, query, limits, ({ properties }) => properties.get(PropertyName.UNIQ_KEY) === id);
  }

  withRoot(address: string, topic: string, id: string, limits: AdminCallLimits): Promise<Indexed> {
    const query = { topic, key: id, maxNum: 64, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER, indexType: ROOT_INDEX_TYPE };
    return this.indexed(address, query, limits, ({ properties }) => properties.get(ROOT_ID) === id);
  }

  /** @param matches is needed because Apache's index compares only hashes */
  private async indexed(
    address: string,
    query: IndexQuery,
    limits: AdminCallLimits,
    matches: (record: MessageExt) => boolean,
  ): Promise<Indexed> {
    const options = { ...limits, ext: new Map([[TRUNCATED, 'true']]) };
    const asked = despiteCongestion(() => this.call.broker(address, QueryMessage, query, options));
    const answer = await unlessRefusedWith(ResponseCode.QUERY_NOT_FOUND, asked);
    const records = answer?.body === undefined ? [] : decodeRecords(answer.body);
    const topic = this.call.nameInCluster(query.topic);
    const reported = answer?.ext.get(TRUNCATED);
    const isTruncated = reported === undefined ? looksFull(records, query) : reported === 'true';
    return {
      records: records
        .filter((record) => record.topic === topic && matches(record))
        .map((record) => withoutNamespace(record, this.call.namespace)),
      notices: reported === UNINDEXED ? [unindexedNotice(address)] : isTruncated ? [truncatedNotice] : [],
      completeSince: Number(answer?.ext.get(COMPLETE_SINCE) ?? Infinity),
    };
  }
}

/** For Apache's brokers, which do not say when they leave out matches. */
function looksFull(records: readonly MessageExt[], { maxNum = 0 }: IndexQuery): boolean {
  const sizes = records.map(({ storeSize }) => storeSize);
  return records.length >= Math.min(maxNum, INDEX_COUNT_MAX) || sumOf(sizes, (size) => size) + Math.max(0, ...sizes) > INDEX_BYTES_MAX;
}
