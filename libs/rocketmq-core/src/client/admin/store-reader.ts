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
} from '../../protocol/index.js';
import { topicName } from '../input-text.js';
import { present, queueHeader } from '../instance/calls.js';
import { withoutNamespace } from '../namespace/record-names.js';
import { periodOf, type StorePeriod } from '../reading/message-criteria.js';
import { keysOf } from '../received-message.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { type BrokerAddress, unlessRefusedWith } from './cluster-result.js';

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

type IndexQuery = HeaderOf<(typeof QueryMessage)['request']>;

interface Indexed {
  readonly records: readonly MessageExt[];
  readonly completeSince: number;
}

/** As Java: MessageStoreConfig.maxTransferCountOnMessageInMemory and defaultQueryMaxNum. */
export const READ_MAX = 32;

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

  /** The offset of the first message that was stored at the time or later. */
  async offsetAt(address: string, queue: MessageQueue, timestamp: number, limits: AdminCallLimits): Promise<number> {
    const { header } = await this.call.broker(address, SearchOffsetByTimestamp, { ...queueHeader(queue), timestamp }, limits);
    return present(SearchOffsetByTimestamp, address, header.offset);
  }

  async rangeInPeriod(address: string, stored: TopicQueue, options: StorePeriod & AdminCallLimits): Promise<QueueRange> {
    const { queue, minOffset, maxOffset, lastUpdateTimestamp } = stored;
    const { begin, end } = periodOf(options);
    if (maxOffset <= minOffset || (begin > 0 && lastUpdateTimestamp < begin)) return { address, queue, from: maxOffset, to: maxOffset };
    const from = begin === 0 ? minOffset : await this.offsetAt(address, queue, begin, options);
    // One more, because a 4.x broker answers with the message nearest to the time, which may be the last one of the period.
    const to = lastUpdateTimestamp <= end ? maxOffset : (await this.offsetAt(address, queue, end + 1, options)) + 1;
    return { address, queue, from: Math.max(from, minOffset), to: Math.min(to, maxOffset) };
  }

  /** @returns 0 when the group has not committed */
  async committed(address: string, queue: MessageQueue, group: string, limits: AdminCallLimits): Promise<number> {
    return (await this.position(address, queue, group, limits)) ?? 0;
  }

  /** For a group that has not committed, a broker returns 0 while the first message of the queue is in its memory, and later nothing. */
  async position(address: string, queue: MessageQueue, group: string, limits: AdminCallLimits): Promise<number | undefined> {
    const answer = this.call.broker(address, QueryConsumerOffset, { consumerGroup: group, ...queueHeader(queue) }, limits);
    return (await unlessRefusedWith(ResponseCode.QUERY_NOT_FOUND, answer))?.header.offset;
  }

  /** The messages of a range that are still stored, oldest first. */
  async *read(range: QueueRange, limits: AdminCallLimits): AsyncIterable<MessageExt> {
    for await (const page of this.pages(range, limits)) yield* page;
  }

  /** As `read`, with the messages of each response together. */
  async *pages({ address, queue, from, to }: QueueRange, limits: AdminCallLimits): AsyncIterable<readonly MessageExt[]> {
    for (let queueOffset = from; queueOffset < to;) {
      const countMax = Math.min(READ_MAX, to - queueOffset);
      const { messages, nextOffset } = await this.call.read(address, { queue, queueOffset, countMax }, limits);
      yield messages.filter((message) => message.queueOffset < to);
      if (nextOffset <= queueOffset) return;
      queueOffset = nextOffset;
    }
  }

  async withKey(address: string, query: IndexQuery, limits: AdminCallLimits): Promise<readonly MessageExt[]> {
    return (await this.indexed(address, query, limits)).records.filter(({ properties }) => keysOf(properties).includes(query.key));
  }

  /** The newest records of a topic with a UNIQ_KEY. */
  async withId(address: string, topic: string, id: string, limits: AdminCallLimits): Promise<readonly MessageExt[]> {
    const query = { topic, key: id, maxNum: READ_MAX, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER, indexType: 'U' };
    return (await this.indexed(address, query, limits)).records.filter(({ properties }) => properties.get(PropertyName.UNIQ_KEY) === id);
  }

  async withRoot(address: string, topic: string, id: string, limits: AdminCallLimits): Promise<Indexed> {
    const query = { topic, key: id, maxNum: 64, beginTimestamp: 0, endTimestamp: Number.MAX_SAFE_INTEGER, indexType: ROOT_INDEX_TYPE };
    const { records, completeSince } = await this.indexed(address, query, limits);
    return { records: records.filter(({ properties }) => properties.get(ROOT_ID) === id), completeSince };
  }

  /** The index compares only hashes, so the records may have other keys. */
  private async indexed(address: string, query: IndexQuery, limits: AdminCallLimits): Promise<Indexed> {
    const answer = await unlessRefusedWith(ResponseCode.QUERY_NOT_FOUND, this.call.broker(address, QueryMessage, query, limits));
    const records = answer?.body === undefined ? [] : decodeRecords(answer.body);
    const topic = this.call.nameInCluster(query.topic);
    return {
      records: records.filter((record) => record.topic === topic).map((record) => withoutNamespace(record, this.call.namespace)),
      completeSince: Number(answer?.ext.get(COMPLETE_SINCE) ?? Infinity),
    };
  }
}
