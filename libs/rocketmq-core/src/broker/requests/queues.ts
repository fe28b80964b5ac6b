import {
  DEFAULT_RESERVED_HOURS,
  encodeQueryConsumeQueueResponseBody,
  GetEarliestMsgStoretime,
  GetMaxOffset,
  GetMinOffset,
  need,
  QueryConsumeQueue,
  ResponseCode,
  SearchOffsetByTimestamp,
  type ConsumeQueueData,
} from '../../protocol/index.js';
import { queueCountOf } from '../tables/topic-table.js';
import { partly, serve, type RequestParts, type Requests } from './serve.js';
import { anyBroker } from './served-by.js';

/** An answer with more entries would be longer than clients accept. */
const ENTRIES_MAX = 10_000;

/** Offsets and entries of single queues. */
export const queueRequests = {
  GetMaxOffset: serve(GetMaxOffset, 'admin', anyBroker, ({ header }, { store }) => {
    const offset = Math.max(0, store.maxQueueOffset(need(header, 'topic'), need(header, 'queueId')));
    return { code: ResponseCode.SUCCESS, header: { offset } };
  }),

  GetMinOffset: serve(GetMinOffset, 'admin', anyBroker, ({ header }, { store }) => {
    const offset = Math.max(0, store.minQueueOffset(need(header, 'topic'), need(header, 'queueId')));
    return { code: ResponseCode.SUCCESS, header: { offset } };
  }),

  /** LOWER: the first offset stored at or after the time. UPPER: the last one stored at or before it. */
  SearchOffsetByTimestamp: serve(SearchOffsetByTimestamp, 'admin', anyBroker, async ({ header }, { store }) => {
    const boundary = header.boundaryType?.toUpperCase() === 'UPPER' ? 'UPPER' : 'LOWER';
    const offset = await store.queueOffsetByTime(need(header, 'topic'), need(header, 'queueId'), need(header, 'timestamp'), boundary);
    return { code: ResponseCode.SUCCESS, header: { offset } };
  }),

  /** -1 when the queue is empty. */
  GetEarliestMsgStoretime: serve(
    GetEarliestMsgStoretime,
    'admin',
    anyBroker,
    async ({ header }, { store, config: { fileReservedTime } }) => {
      const timestamp = await store.earliestStoreTime(need(header, 'topic'), need(header, 'queueId'));
      return {
        code: ResponseCode.SUCCESS,
        header: { timestamp, ...(fileReservedTime !== DEFAULT_RESERVED_HOURS && { fileReservedTime }) },
      };
    },
  ),

  /** Entries of a consume queue as they are on disk. As Java: AdminBrokerProcessor.queryConsumeQueue. */
  QueryConsumeQueue: partly(
    `Returns at most ${ENTRIES_MAX} consume queue entries, without extension or filter data`,
    serve(QueryConsumeQueue, 'admin', anyBroker, async ({ header }, { topics, consumers, store }) => {
      const topic = need(header, 'topic');
      const { queueId = 0, index = 0, count = 0, consumerGroup } = header;
      if (queueId < 0 || (queueId >= queueCountOf(topics.find(topic)) && store.maxQueueOffset(topic, queueId) === 0)) {
        return { code: ResponseCode.SYSTEM_ERROR, remark: `${queueId}@${topic} is not exist!` };
      }
      const minQueueIndex = store.minQueueOffset(topic, queueId);
      const maxQueueIndex = store.maxQueueOffset(topic, queueId);
      if (index < minQueueIndex || index >= maxQueueIndex) {
        return { code: ResponseCode.SUCCESS, remark: `Index ${index} of ${queueId}@${topic} is not exist!` };
      }
      const entries = await store.entriesOf(topic, queueId, { from: index, countMax: Math.max(0, Math.min(count, ENTRIES_MAX)) });
      const queueData = entries.map(({ physicalOffset, size, tagsCode }): ConsumeQueueData => ({
        physicOffset: physicalOffset,
        physicSize: size,
        tagsCode,
        eval: false,
      }));
      const subscription = consumerGroup === undefined ? {} : subscriptionOf(consumers, consumerGroup, topic);
      const body = encodeQueryConsumeQueueResponseBody({ minQueueIndex, maxQueueIndex, queueData, ...subscription });
      return { code: ResponseCode.SUCCESS, body };
    }),
  ),
} satisfies Requests<'config' | 'consumers' | 'store' | 'topics'>;

function subscriptionOf(consumers: RequestParts['consumers'], group: string, topic: string) {
  const subscriptionData = consumers.subscription(group, topic);
  if (subscriptionData === undefined) return { filterData: `${group}@${topic} is not online!` };
  return { subscriptionData, filterData: 'null' };
}
