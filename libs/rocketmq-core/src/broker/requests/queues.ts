import {
  decodeLockBatchRequestBody,
  decodeUnlockBatchRequestBody,
  encodeLockBatchResponseBody,
  encodeQueryConsumeQueueResponseBody,
  GetEarliestMsgStoretime,
  GetMaxOffset,
  GetMinOffset,
  LockBatchMq,
  need,
  QueryConsumeQueue,
  ResponseCode,
  SearchOffsetByTimestamp,
  UnlockBatchMq,
  type ConsumeQueueData,
} from '../../protocol/index.js';
import { isMaster } from '../config/broker-config.js';
import { queueCountOf } from '../tables/topic-table.js';
import { decodeRequestBody } from './request-body.js';
import { partly, serve, type RequestParts, type Requests } from './serve.js';
import { anyBroker } from './served-by.js';

/** An answer with more entries would be longer than clients accept. */
const ENTRIES_MAX = 10_000;

/** Offsets, entries and locks of single queues. */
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
  GetEarliestMsgStoretime: serve(GetEarliestMsgStoretime, 'admin', anyBroker, async ({ header }, { store }) => {
    const timestamp = await store.earliestStoreTime(need(header, 'topic'), need(header, 'queueId'));
    return { code: ResponseCode.SUCCESS, header: { timestamp } };
  }),

  /** Entries of a consume queue as they are on disk. As Java: AdminBrokerProcessor.queryConsumeQueue. */
  QueryConsumeQueue: partly(
    `entries have no extension and no filter data; at most ${ENTRIES_MAX} of them`,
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

  /** Answers with the queues that the client may consume in order now. A master copies its locks to its slaves with `onlyThisBroker`. */
  LockBatchMq: serve(LockBatchMq, 'admin', anyBroker, async ({ body }, { locks, clock, config, role }) => {
    const { consumerGroup: group, clientId, mqSet, onlyThisBroker } = decodeRequestBody(decodeLockBatchRequestBody, body);
    const owner = { group, clientId };
    if (onlyThisBroker && config.enableControllerMode && !isMaster(config)) locks.adopt(owner, mqSet, clock.monotonic());
    const granted = locks.lock(owner, mqSet, clock.monotonic());
    const lockOKMQSet = onlyThisBroker || role.lockCopies === undefined ? granted : await role.lockCopies.locked(owner, granted);
    if (lockOKMQSet.length === 0 && granted.length > 0)
      return { code: ResponseCode.SERVICE_NOT_AVAILABLE, remark: 'an in-sync replica has not confirmed the lock' };
    return { code: ResponseCode.SUCCESS, body: encodeLockBatchResponseBody({ lockOKMQSet }) };
  }),

  UnlockBatchMq: serve(UnlockBatchMq, 'admin', anyBroker, ({ body }, { locks, role }) => {
    const { consumerGroup: group, clientId, mqSet, onlyThisBroker } = decodeRequestBody(decodeUnlockBatchRequestBody, body);
    locks.unlock({ group, clientId }, mqSet);
    if (!onlyThisBroker) role.lockCopies?.unlocked({ group, clientId }, mqSet);
    return { code: ResponseCode.SUCCESS };
  }),
} satisfies Requests<'clock' | 'config' | 'consumers' | 'locks' | 'role' | 'store' | 'topics'>;

function subscriptionOf(consumers: RequestParts['consumers'], group: string, topic: string) {
  const subscriptionData = consumers.subscription(group, topic);
  if (subscriptionData === undefined) return { filterData: `${group}@${topic} is not online!` };
  return { subscriptionData, filterData: 'null' };
}
