import { RequestRejected } from '../../base/index.js';
import {
  DELETED_WITH,
  CloneGroupOffset,
  encodeConsumeStats,
  encodeGroupList,
  encodeQueryConsumeTimeSpanBody,
  encodeQueryCorrectionOffsetBody,
  encodeTopicList,
  FROM_ADMIN,
  GetAllConsumerOffset,
  GetBrokerConsumeStats,
  GetConsumeStats,
  InvokeBrokerToResetOffset,
  need,
  QueryConsumerOffset,
  QueryConsumeTimeSpan,
  QueryCorrectionOffset,
  QueryTopicConsumeByWho,
  QueryTopicsByConsumer,
  RESET_NEEDED_REMARK,
  ResponseCode,
  UpdateConsumerOffset,
  topicOfPopRetry,
  ConsumerOffsetSerializeWrapper,
  ConsumeStatsList,
  type ConsumeStats,
  type MessageQueue,
  type OffsetWrapper,
  type QueueTimeSpan,
  type Received,
  type TopicConfig,
} from '../../protocol/index.js';
import { forEachInSlices, joinInSlices, mapInSlices } from '../../runtime/index.js';
import { frozen, offsetBody, type QueuePosition } from '../offsets/offset-table.js';
import type { PopQueueState } from '../offsets/pop-queue-state.js';
import { countsAsLag, doneCountOf } from '../stats/group-lags.js';
import { queueCountOf } from '../tables/topic-table.js';
import { commitAsReset, commitForAdmin, commitForConsumer, needsReset } from './commits.js';
import { invokeBrokerToResetOffset } from './reset-offset.js';
import { serve, serveWith, type RequestParts, type Requests } from './serve.js';
import { anyBroker, offsetChange } from './served-by.js';
import { popRetryTopicsOf } from './topics.js';

type ConsumingParts = Pick<
  RequestParts,
  | 'clock'
  | 'config'
  | 'consumers'
  | 'firstMessageInMemory'
  | 'groups'
  | 'identity'
  | 'offsets'
  | 'offsetsSaved'
  | 'offsetSnapshot'
  | 'positions'
  | 'resets'
  | 'role'
  | 'stats'
  | 'store'
  | 'topics'
>;

/** "Nothing to correct": Java's Long.MAX_VALUE, which saturates here as every number of a body does. */
const NO_CORRECTION = Number.MAX_SAFE_INTEGER;
const LISTED_LEASES_MAX = 128;
const GROUPS_PER_SLICE = 32;

/** Left out when it is 0, so that most answers are those of Apache. */
const doneField = (doneCount: number) => (doneCount > 0 ? { doneCount } : {});
const cursorField = (row: { readonly cursor: number; readonly floor: number } | undefined) =>
  row !== undefined && row.cursor > row.floor ? { popCursor: row.cursor } : {};

const isQueueOf = (topic: TopicConfig, queueId: number | undefined): queueId is number =>
  queueId !== undefined && queueId >= 0 && queueId < queueCountOf(topic);

const outdatedCommit = { code: ResponseCode.SUCCESS, remark: 'The offset is outdated' };

/** How far groups have consumed, and changes of that. */
export const consumingRequests = {
  /**
   * A group that never committed starts a young queue at its beginning, whatever its consumers are set to. As Java:
   * ConsumerManageProcessor.queryConsumerOffset, but for a queue that is still empty, where Java knows no offset: its clients then ask for the
   * maximum, and a message that is stored between the two requests is skipped for good.
   */
  QueryConsumerOffset: serve(
    QueryConsumerOffset,
    'consumerManage',
    anyBroker,
    async ({ header, peer }, { offsets, positions, resets, store, topics, firstMessageInMemory }) => {
      const topic = need(header, 'topic');
      const queueId = need(header, 'queueId');
      const position = { group: need(header, 'consumerGroup'), topic, queueId };
      const committed = offsets.query(position);
      resets.noteAnnounced(peer, position);
      const storeMark = positions.nextMark(header.storeMark, true);
      if (committed >= 0)
        return {
          code: ResponseCode.SUCCESS,
          header: {
            offset: committed,
            storeMark,
            ...doneField(doneCountOf(position, offsets, store)),
            ...cursorField(offsets.popRows.find(position)),
          },
        };
      const { readQueueNums = 0 } = topics.find(topic) ?? {};
      const isEmpty = () => queueId >= 0 && queueId < readQueueNums && store.maxQueueOffset(topic, queueId) <= 0;
      const isYoung = async () => store.minQueueOffset(topic, queueId) <= 0 && (isEmpty() || (await firstMessageInMemory(topic, queueId)));
      if (header.setZeroIfNotFound !== false && (await isYoung())) return { code: ResponseCode.SUCCESS, header: { offset: 0 } };
      if (queueId >= 0 && queueId < readQueueNums) positions.noteStart(position);
      return { code: ResponseCode.QUERY_NOT_FOUND, remark: 'Not found, maybe this group consumer boot first' };
    },
  ),

  /** As Java: ConsumerManageProcessor.updateConsumerOffset. */
  UpdateConsumerOffset: serve(UpdateConsumerOffset, 'consumerManage', anyBroker, (request, broker) => {
    const { header, peer, ext } = request;
    const { groups, topics, offsets, positions, resets } = broker;
    const group = need(header, 'consumerGroup');
    const topic = need(header, 'topic');
    if (groups.find(group) === undefined) {
      throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `Group ${group} not exist!`);
    }
    const topicConfig = topics.find(topic);
    if (topicConfig === undefined) throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `Topic ${topic} not exist!`);
    const { queueId, commitOffset } = header;
    // Java takes any queue id; each would stay in the table and its file for good.
    if (!isQueueOf(topicConfig, queueId)) {
      throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `topic[${topic}] has no queue ${String(queueId)}`);
    }
    assertOffset(commitOffset);
    const position = { group, topic, queueId };
    if (header.ifAbsent === true && offsets.query(position) >= 0) return { code: ResponseCode.SUCCESS };
    if (positions.isFromOtherLog(position, commitOffset, header.storeMark)) return outdatedCommit;
    if (ext.has(FROM_ADMIN)) {
      if (needsReset(peer, position, commitOffset, broker)) return commitAsReset(request, position, commitOffset, broker);
    } else if (!resets.admitCommit(peer, position, commitOffset)) return { code: ResponseCode.SUCCESS, remark: RESET_NEEDED_REMARK };
    if (!positions.acceptsCommit(peer, position, commitOffset, ext.has(FROM_ADMIN))) return outdatedCommit;
    if (ext.has(FROM_ADMIN)) return commitForAdmin(request, position, commitOffset, broker);
    return commitForConsumer(request, position, commitOffset, broker);
  }),

  InvokeBrokerToResetOffset: serveWith(InvokeBrokerToResetOffset, 'admin', offsetChange, invokeBrokerToResetOffset),

  /**
   * Copies the offsets of one group to another, for one topic or for all that the group ever committed in. As Java:
   * AdminBrokerProcessor.cloneGroupOffset, which without a topic copies nothing, because it passes on the missing name instead of each topic's.
   */
  CloneGroupOffset: serve(CloneGroupOffset, 'admin', offsetChange, async ({ header }, broker) => {
    const { topics, consumers, offsets, resets, offsetsSaved } = broker;
    const source = need(header, 'srcGroup');
    const destination = need(header, 'destGroup');
    const { topic = '', offline = false } = header;
    for (const name of topic.trim() === '' ? offsets.topicsOf(source) : [topic]) {
      if (topics.find(name) === undefined) continue;
      if (!offline && consumers.hasUnsubscribed(source, name)) continue;
      const at = (queueId: number) => ({ group: destination, topic: name, queueId });
      const contested = [...(offsets.ofTopic(source, name) ?? [])].filter(([queueId]) => resets.isNeeded(at(queueId)));
      offsets.clone(name, source, destination);
      for (const [queueId, queueOffset] of contested) resets.reset(at(queueId), queueOffset);
    }
    await offsetsSaved();
    return { code: ResponseCode.SUCCESS };
  }),

  /** The text of consumerOffset.json, for replicas. */
  GetAllConsumerOffset: serve(GetAllConsumerOffset, 'admin', anyBroker, async (_, { offsetSnapshot, clock }) => ({
    code: ResponseCode.SUCCESS,
    body: await joinInSlices(clock, ConsumerOffsetSerializeWrapper.pieces(offsetBody(frozen(offsetSnapshot())))),
  })),

  /**
   * The smallest offset of any group in each queue, unless `compareGroup` is behind it. Groups in `filterGroups` do not count. As Java:
   * AdminBrokerProcessor.queryCorrectionOffset, which deletes the offsets of the groups that it is asked to leave out.
   */
  QueryCorrectionOffset: serve(QueryCorrectionOffset, 'admin', anyBroker, ({ header }, { offsets, store }) => {
    const topic = need(header, 'topic');
    const leftOut = new Set((header.filterGroups ?? '').split(',').filter((group) => group !== ''));
    const correctionOffsets = new Map<number, number>();
    for (const group of offsets.groupsOf(topic)) {
      if (leftOut.has(group)) continue;
      for (const [queueId, offset] of offsets.ofTopic(group, topic) ?? []) {
        if (offset < store.minQueueOffset(topic, queueId)) continue;
        correctionOffsets.set(queueId, Math.min(offset, correctionOffsets.get(queueId) ?? offset));
      }
    }
    for (const [queueId, offset] of offsets.ofTopic(need(header, 'compareGroup'), topic) ?? []) {
      const smallest = correctionOffsets.get(queueId);
      if (smallest === undefined || smallest > offset) correctionOffsets.set(queueId, NO_CORRECTION);
    }
    return { code: ResponseCode.SUCCESS, body: encodeQueryCorrectionOffsetBody({ correctionOffsets }) };
  }),

  /** How far a group is behind, by queue. As Java: AdminBrokerProcessor.getConsumeStats. */
  GetConsumeStats: serve(GetConsumeStats, 'admin', anyBroker, async ({ header }, broker) => {
    const { topics, offsets, stats, config } = broker;
    const group = need(header, 'consumerGroup');
    const offsetTable: [MessageQueue, OffsetWrapper][] = [];
    let consumeTps = 0;
    await forEachInSlices(broker.clock, topicsToCount(header, group, broker), async (topic) => {
      const topicConfig = topics.find(topic);
      if (topicConfig === undefined) return;
      for (let queueId = 0; queueId < topicConfig.readQueueNums; queueId += 1) {
        const position = { group, topic, queueId };
        const pulled = offsets.queryPulled(position);
        const listsAll = header.withAllLeases === true;
        const listsLeases = listsAll || (header.withLeases === true && topicOfPopRetry(group, topic) !== undefined);
        // In the same turn as the offsets, so that both show one moment.
        const leases = listsLeases && leasesOf(offsets.popRows.find(position), listsAll ? Infinity : LISTED_LEASES_MAX);
        const progress = await queueProgress(broker, position);
        const pullOffset = Math.max(progress.consumerOffset, pulled);
        offsetTable.push([
          { topic, brokerName: config.brokerName, queueId },
          { ...progress, pullOffset, ...leases },
        ]);
      }
      consumeTps += stats.getPerSecond(group, topic);
    });
    return { code: ResponseCode.SUCCESS, body: encodeConsumeStats({ offsetTable, consumeTps }) };
  }),

  /** How far every group is in every topic it committed in. As Java: AdminBrokerProcessor.fetchAllConsumeStatsInBroker. */
  GetBrokerConsumeStats: serve(GetBrokerConsumeStats, 'admin', anyBroker, async ({ header }, broker) => {
    const { clock, groups, offsets } = broker;
    const topicsByGroup = new Map<string, string[]>();
    await forEachInSlices(clock, offsets.pairs(), ({ topic, group }) => {
      const known = topicsByGroup.get(group);
      if (known === undefined) topicsByGroup.set(group, [topic]);
      else known.push(topic);
    });
    const totals = { totalDiff: 0, totalInflightDiff: 0 };
    const rowOf = async ({ groupName }: { readonly groupName: string }) => {
      const stats = await statsOfGroup(groupName, topicsByGroup.get(groupName) ?? [], header, broker);
      for (const [, row] of stats.flatMap(({ offsetTable }) => offsetTable)) {
        totals.totalDiff += row.brokerOffset - row.consumerOffset;
        totals.totalInflightDiff += row.pullOffset - row.consumerOffset;
      }
      return new Map([[groupName, stats]]);
    };
    // One after the other: old messages are read from the disk, which consumers that are behind need too.
    const consumeStatsList = await mapInSlices(clock, [...groups.all()], rowOf, GROUPS_PER_SLICE);
    const pieces = ConsumeStatsList.pieces({ brokerAddr: broker.identity().address, consumeStatsList, ...totals });
    return { code: ResponseCode.SUCCESS, body: await joinInSlices(clock, pieces) };
  }),

  /** Store times of the first, the last and the last consumed message of each queue. */
  QueryConsumeTimeSpan: serve(QueryConsumeTimeSpan, 'admin', anyBroker, async ({ header }, broker) => {
    const topic = need(header, 'topic');
    const group = need(header, 'group');
    const topicConfig = broker.topics.find(topic);
    if (topicConfig === undefined) return { code: ResponseCode.TOPIC_NOT_EXIST, remark: `topic[${topic}] not exist` };
    const consumeTimeSpanSet: QueueTimeSpan[] = [];
    for (let queueId = 0; queueId < topicConfig.writeQueueNums; queueId += 1) {
      consumeTimeSpanSet.push(await timeSpanOf({ group, topic, queueId }, broker));
    }
    return { code: ResponseCode.SUCCESS, body: encodeQueryConsumeTimeSpanBody({ consumeTimeSpanSet }) };
  }),

  /** Groups that are online for the topic, and groups that ever committed there. */
  QueryTopicConsumeByWho: serve(QueryTopicConsumeByWho, 'admin', anyBroker, ({ header, ext }, parts) => {
    const { consumers, offsets } = parts;
    const topic = need(header, 'topic');
    const groupList = [...new Set([...consumers.groupsOf(topic), ...offsets.groupsOf(topic)])];
    const extra = ext.has(DELETED_WITH) && { ext: new Map([[DELETED_WITH, popRetryTopicsOf(topic, parts).join()]]) };
    return { code: ResponseCode.SUCCESS, body: encodeGroupList({ groupList }), ...extra };
  }),

  /** Topics in which the group ever committed. */
  QueryTopicsByConsumer: serve(QueryTopicsByConsumer, 'admin', anyBroker, ({ header }, { offsets, identity }) => {
    const topicList = offsets.topicsOf(need(header, 'group'));
    return { code: ResponseCode.SUCCESS, body: encodeTopicList({ brokerAddr: identity().address, topicList }) };
  }),
} satisfies Requests<keyof ConsumingParts>;

function assertOffset(offset: number | undefined): asserts offset is number {
  if (offset === undefined || offset < 0)
    throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `${String(offset)} is not a valid offset`);
}

/** The topics of the request as they are; without them those of the group, an online one only with topics that it subscribes to. */
function topicsToCount(
  header: Received<(typeof GetConsumeStats)['request']>,
  group: string,
  { consumers, offsets }: ConsumingParts,
): Iterable<string> {
  const given = header.topicList?.split(';').filter((topic) => topic.trim() !== '') ?? [];
  if (given.length > 0) return new Set(given);
  const { topic = '' } = header;
  const topics = topic.trim() === '' ? offsets.topicsOf(group) : [topic];
  return topics.filter((name) => !consumers.hasUnsubscribed(group, name));
}

async function statsOfGroup(
  group: string,
  committedTopics: readonly string[],
  { isOrder = false, sumByTopic = false }: Received<(typeof GetBrokerConsumeStats)['request']>,
  broker: ConsumingParts,
): Promise<ConsumeStats[]> {
  const { topics, stats } = broker;
  const list: ConsumeStats[] = [];
  await forEachInSlices(broker.clock, committedTopics, async (topic) => {
    const topicConfig = topics.find(topic);
    if (topicConfig === undefined || (isOrder && !topicConfig.order) || !countsAsLag(group, topic, broker)) return;
    const offsetTable = sumByTopic ? summedProgress(group, topicConfig, broker) : await progressByQueue(group, topicConfig, broker);
    list.push({ offsetTable, consumeTps: stats.getPerSecond(group, topic) });
  });
  return list;
}

async function progressByQueue(
  group: string,
  { topicName: topic, writeQueueNums }: TopicConfig,
  broker: ConsumingParts,
): Promise<ConsumeStats['offsetTable']> {
  const offsetTable: [MessageQueue, OffsetWrapper][] = [];
  for (let queueId = 0; queueId < writeQueueNums; queueId += 1) {
    const queue = { topic, brokerName: broker.config.brokerName, queueId };
    offsetTable.push([queue, await queueProgress(broker, { group, topic, queueId })]);
  }
  return offsetTable;
}

/** One row for all queues, whose offsets differ by the lag. */
function summedProgress(
  group: string,
  { topicName: topic, readQueueNums }: TopicConfig,
  { offsets, store, config }: ConsumingParts,
): ConsumeStats['offsetTable'] {
  const committed = offsets.ofTopic(group, topic);
  const sums = { brokerOffset: 0, consumerOffset: 0, pullOffset: 0, lastTimestamp: 0 };
  for (let queueId = 0; queueId < readQueueNums; queueId += 1) {
    const end = Math.max(0, store.maxQueueOffset(topic, queueId));
    sums.brokerOffset += end;
    const doneCount = doneCountOf({ group, topic, queueId }, offsets, store);
    // An offset beyond the end of one queue must not hide the lag of another.
    sums.consumerOffset += Math.min(end, Math.max(0, committed?.get(queueId) ?? 0) + doneCount);
  }
  return [[{ topic, brokerName: config.brokerName, queueId: -1 }, sums]];
}

async function timeSpanOf(position: QueuePosition, { config, offsets, store, clock }: ConsumingParts): Promise<QueueTimeSpan> {
  const { topic, queueId } = position;
  const maxOffset = store.maxQueueOffset(topic, queueId);
  const consumed = offsets.query(position);
  const minTimeStamp = await store.earliestStoreTime(topic, queueId);
  return {
    messageQueue: { topic, brokerName: config.brokerName, queueId },
    minTimeStamp,
    maxTimeStamp: await store.storeTimeAt(topic, queueId, maxOffset - 1),
    consumeTimeStamp: consumed > 0 ? await store.storeTimeAt(topic, queueId, consumed - 1) : minTimeStamp,
    delayTime: consumed < maxOffset ? clock.now() - (await store.storeTimeAt(topic, queueId, Math.max(0, consumed))) : 0,
  };
}

/** The progress of a group in one queue, without `pullOffset`. */
async function queueProgress(
  { offsets, store }: Pick<ConsumingParts, 'offsets' | 'store'>,
  position: QueuePosition,
): Promise<OffsetWrapper> {
  const { topic, queueId } = position;
  const consumerOffset = Math.max(0, offsets.query(position));
  const brokerOffset = Math.max(0, store.maxQueueOffset(topic, queueId));
  const done = doneField(doneCountOf(position, offsets, store));
  const lastTimestamp = consumerOffset > 0 ? await store.storeTimeAt(topic, queueId, consumerOffset - 1) : 0;
  return { brokerOffset, consumerOffset, ...done, pullOffset: 0, lastTimestamp: Math.max(0, lastTimestamp) };
}

function leasesOf(row: PopQueueState | undefined, countMax: number): Pick<OffsetWrapper, 'leaseCount' | 'leases'> {
  const leases = [];
  for (const { queueOffset, untilMs } of row?.leases() ?? []) {
    if (leases.length === countMax) break;
    leases.push({ queueOffset, untilMs });
  }
  return { leaseCount: row?.size ?? 0, leases };
}
