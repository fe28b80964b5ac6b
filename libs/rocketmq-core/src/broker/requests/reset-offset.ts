import { RequestRejected } from '../../base/index.js';
import {
  encodeResetOffsetBody,
  encodeResetOffsetBodyForC,
  need,
  ResetConsumerClientOffset,
  ResponseCode,
  type InvokeBrokerToResetOffset,
  type MessageQueue,
  type TopicConfig,
} from '../../protocol/index.js';
import type { Handler, Reply } from '../../remoting/index.js';
import { mapInSlices, type TurnClock } from '../../runtime/index.js';
import type { MessageStore } from '../../store/index.js';
import type { ConsumerTable } from '../clients/consumer-table.js';
import type { ResetFences } from '../pulling/reset-fences.js';
import type { GroupTable } from '../tables/group-table.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import { type TopicTable, queueCountOf } from '../tables/topic-table.js';

export interface ResetOffsetOptions {
  readonly topics: Pick<TopicTable, 'find'>;
  readonly groups: Pick<GroupTable, 'find'>;
  readonly offsets: OffsetTable;
  readonly consumers: Pick<ConsumerTable, 'find'>;
  readonly store: Pick<MessageStore, 'minQueueOffset' | 'maxQueueOffset' | 'queueOffsetByTime'>;
  readonly resets: Pick<ResetFences, 'reset' | 'rewind'>;
  /** Resolves when the offsets are saved. */
  readonly offsetsSaved: () => Promise<void>;
  /** Read at every use: the setting may change while the broker runs. */
  readonly config: { readonly brokerName: string; readonly useServerSideResetOffset: boolean };
  readonly clock: TurnClock;
}

interface ResetRequest {
  readonly group: string;
  readonly topic: string;
  readonly topicConfig: TopicConfig;
  readonly timestamp: number;
  readonly offset: number | undefined;
  /** Negative: every queue. */
  readonly queueId: number;
  readonly force: boolean;
}

type Offsets = readonly (readonly [MessageQueue, number])[];

/**
 * Sets a group to the offsets of a time. Either the broker keeps them and answers the next pulls with them, whether the group is online or not, or
 * it sends them to the consumers that are online now. As Java: AdminBrokerProcessor.resetOffset, resetOffsetInner, Broker2Client.resetOffset.
 * Without `isForce`, a reset to a time never skips a message. Apache's broker of 5.x ignores that field when it keeps the reset.
 */
export function invokeBrokerToResetOffset(options: ResetOffsetOptions): Handler<typeof InvokeBrokerToResetOffset> {
  return (received) => {
    const { header } = received;
    const topic = need(header, 'topic');
    const group = need(header, 'group');
    const topicConfig = options.topics.find(topic);
    if (topicConfig === undefined) return { code: ResponseCode.TOPIC_NOT_EXIST, remark: `Topic ${topic} does not exist` };
    const { timestamp = -1, offset, queueId = -1, isForce: force = false } = header;
    const request = { group, topic, topicConfig, timestamp, offset, queueId, force };
    received.subject = { queueId, timestamp, force };
    if (isBackward(request) && options.consumers.find(group)?.messageModel === 'BROADCASTING') {
      const remark = `the broker does not know the offsets of the broadcasting group ${group}, so a reset may skip messages and needs force`;
      return { code: ResponseCode.SYSTEM_ERROR, remark };
    }
    if (needsEveryMember(request, options)) return resetBroadcasting(request, options);
    if (options.config.useServerSideResetOffset) return resetHere(request, options);
    return resetInConsumers(request, options);
  };
}

/** mqadmin never sets `isForce` together with an offset. */
const isBackward = ({ force, queueId, offset = -1 }: ResetRequest): boolean => !force && (queueId < 0 || offset === -1);

/** @throws RequestRejected when the topic or the group does not exist, or no longer: its offsets would stay in the table for good */
function checkBoth({ topic, group }: ResetRequest, { topics, groups }: ResetOffsetOptions): void {
  if (topics.find(topic) === undefined) throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `Topic ${topic} does not exist`);
  if (groups.find(group) === undefined) {
    throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `Group ${group} does not exist`);
  }
}

async function targetsOf(request: ResetRequest, options: ResetOffsetOptions): Promise<Offsets> {
  const { topic, topicConfig, queueId } = request;
  const { store, config, clock } = options;
  checkBoth(request, options);
  const ids = queueId >= 0 ? [queueId] : [...Array(topicConfig.readQueueNums).keys()];
  if (ids.length === 0) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'No queues to reset.');
  // Java takes any queue id; each would stay in the table and its file for good.
  if (queueId >= queueCountOf(topicConfig)) {
    throw new RequestRejected(ResponseCode.INVALID_PARAMETER, `topic[${topic}] has no queue ${queueId}`);
  }
  const targetOf = queueId >= 0 ? offsetInOneQueue : offsetAtTime;
  return mapInSlices(
    clock,
    ids,
    async (id) => [{ topic, brokerName: config.brokerName, queueId: id }, await targetOf(store, request, id)] as const,
  );
}

async function resetHere(request: ResetRequest, options: ResetOffsetOptions): Promise<Reply> {
  const { group, topic } = request;
  const { resets, offsetsSaved } = options;
  const targets = await targetsOf(request, options);
  checkBoth(request, options);
  const offsetTable = targets.flatMap(([queue, target]): Offsets => {
    const position = { group, topic, queueId: queue.queueId };
    if (!isBackward(request)) resets.reset(position, target);
    const next = isBackward(request) ? resets.rewind(position, target) : target;
    return next < 0 ? [] : [[queue, next]];
  });
  // Such a group may start at the end, and would then miss the messages that the caller wants it to receive.
  if (offsetTable.length === 0 && targets.some(([{ queueId }, target]) => target < options.store.maxQueueOffset(topic, queueId))) {
    const remark = `group ${group} has no offsets in ${topic} yet, so it cannot be moved backward: use force to let it start at that position`;
    return { code: ResponseCode.SYSTEM_ERROR, remark };
  }
  await offsetsSaved();
  return { code: ResponseCode.SUCCESS, body: encodeResetOffsetBody({ offsetTable }) };
}

/**
 * A reset that the broker keeps ends when one consumer has resumed, and so may reach only one member of a broadcasting group. A reset in the consumers starts from
 * committed offsets, which such a group does not have.
 */
function needsEveryMember({ group, force }: ResetRequest, { consumers, config }: ResetOffsetOptions): boolean {
  const online = consumers.find(group);
  return online?.messageModel === 'BROADCASTING' && (config.useServerSideResetOffset ? online.members.size > 1 : force);
}

async function resetBroadcasting(request: ResetRequest, options: ResetOffsetOptions): Promise<Reply> {
  const online = options.consumers.find(request.group);
  // As Java: MQClientInstance.resetOffset ignores pull consumers.
  if (online?.consumeType === 'CONSUME_ACTIVELY' && [...online.members.values()].some(({ language }) => language === 'JAVA')) {
    const remark = `the Java pull consumers in the broadcasting group ${request.group} do not support offset resets: call seek in each of them`;
    return { code: ResponseCode.SYSTEM_ERROR, remark };
  }
  return sendToMembers(request, await targetsOf(request, options), options);
}

async function resetInConsumers(request: ResetRequest, options: ResetOffsetOptions): Promise<Reply> {
  return sendToMembers(request, await offsetsForConsumers(request, options), options);
}

function sendToMembers(request: ResetRequest, offsetTable: Offsets, options: ResetOffsetOptions): Reply {
  const { group, topic, timestamp, force } = request;
  const members = [...(options.consumers.find(group)?.members.values() ?? [])];
  if (members.length === 0) {
    const remark = `Consumer not online, so can not reset offset, Group: ${group} Topic: ${topic} Timestamp: ${timestamp}`;
    return { code: ResponseCode.CONSUMER_NOT_ONLINE, remark };
  }
  const body = encodeResetOffsetBody({ offsetTable });
  // The C++ client reads only standard JSON, in which a queue cannot be a key.
  const bodyForCpp = encodeResetOffsetBodyForC({ offsetTable: offsetTable.map(([queue, offset]) => ({ ...queue, offset })) });
  for (const { peer, language } of members)
    peer.oneway(ResetConsumerClientOffset, { topic, group, timestamp, isForce: force }, { body: language === 'CPP' ? bodyForCpp : body });
  return { code: ResponseCode.SUCCESS, body };
}

/** Without `isForce`, a reset never moves a consumer forward. */
async function offsetsForConsumers(request: ResetRequest, { offsets, store, config, clock }: ResetOffsetOptions): Promise<Offsets> {
  const { group, topic, topicConfig, force } = request;
  const consumedIn = (queueId: number) => {
    const consumed = offsets.query({ group, topic, queueId });
    if (consumed < 0) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `THe consumer group <${group}> not exist`);
    return consumed;
  };
  const targets = await mapInSlices(clock, Array(topicConfig.writeQueueNums).keys(), (queueId) => {
    consumedIn(queueId);
    return offsetAtTime(store, request, queueId);
  });
  // Read again: the group may have committed during the search.
  return targets.map((target, queueId) => {
    const consumed = consumedIn(queueId);
    return [{ topic, brokerName: config.brokerName, queueId }, force || target < consumed ? target : consumed];
  });
}

interface ResetPosition {
  readonly topic: string;
  /** Milliseconds since the epoch; negative: the end of the queue as it is now. */
  readonly timestamp: number;
  /** Counts instead of the time, for one queue only. */
  readonly offset?: number | undefined;
}

type ResetStore = Pick<MessageStore, 'minQueueOffset' | 'maxQueueOffset' | 'queueOffsetByTime'>;

/** Where a group goes on in a queue that is reset by time. */
async function offsetAtTime(store: ResetStore, { topic, timestamp }: ResetPosition, queueId: number): Promise<number> {
  const queueOffset =
    timestamp < 0 ? store.maxQueueOffset(topic, queueId) : await store.queueOffsetByTime(topic, queueId, timestamp, 'LOWER');
  return Math.max(0, queueOffset);
}

/** @throws RequestRejected when the queue does not reach to the offset that was asked for */
async function offsetInOneQueue(store: ResetStore, position: ResetPosition, queueId: number): Promise<number> {
  const { topic, offset } = position;
  if (offset === undefined || offset === -1) return offsetAtTime(store, position, queueId);
  const min = store.minQueueOffset(topic, queueId);
  const max = store.maxQueueOffset(topic, queueId);
  // Java accepts one beyond the end, from where the next pull would lead to the start of the queue.
  if (offset >= min && offset <= max + 1) return Math.min(offset, max);
  throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `Target offset ${offset} not in consume queue range [${min}-${max}]`);
}
