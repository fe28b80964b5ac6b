import {
  type Body,
  CheckClientConfig,
  CheckClientRequestBody,
  type Command,
  ConsumerConnection,
  ConsumerRunningInfo,
  ConsumeStats,
  DeleteKvConfig,
  GetConsumerConnectionList,
  GetConsumerListByGroup,
  GetConsumerRunningInfo,
  GetConsumerStatusBody,
  GetConsumerStatusFromClient,
  GetConsumeStats,
  GetKvConfig,
  GetSubscriptiongroupConfig,
  GetTopicConfig,
  GetTopicStatsInfo,
  GroupForbidden,
  GroupList,
  GroupMemberList,
  HeartBeat,
  HeartbeatData,
  InvokeBrokerToGetConsumerStatus,
  InvokeBrokerToResetOffset,
  LockBatchMq,
  LockBatchRequestBody,
  LockBatchResponseBody,
  PutKvConfig,
  QueryConsumeTimeSpan,
  QueryConsumeTimeSpanBody,
  QueryTopicConsumeByWho,
  ResetConsumerClientOffset,
  ResetOffsetBody,
  SubscriptionGroupConfig,
  TopicConfigAndQueueMapping,
  TopicStatsTable,
  UnlockBatchMq,
  UnlockBatchRequestBody,
  UpdateAndCreateSubscriptiongroup,
  UpdateAndGetGroupForbidden,
} from '../../protocol/index.js';
import { DOUBLING_NAMESPACE, ORDER_NAMESPACE } from '../reserved-names.js';
import { type Rename, renamedProperties } from './record-names.js';

/** Fields of bodies that have the name of a topic or group, or a list of names, and those of headers that access control does not check. */
const nameFields: ReadonlySet<string> = new Set([
  'topic',
  'defaultTopic',
  'originTopic',
  'topicName',
  'group',
  'groupName',
  'consumerGroup',
  'producerGroup',
  'srcGroup',
  'groupList',
]);
/** Fields of bodies that have a map by topic. */
const mapsByName: ReadonlySet<string> = new Set(['subscriptionTable', 'statusTable']);
/** Settings at the name servers whose keys are topics. */
const kvByTopic: ReadonlySet<unknown> = new Set([ORDER_NAMESPACE, DOUBLING_NAMESPACE]);
const kvCommands: ReadonlySet<Command> = new Set<Command>([GetKvConfig, PutKvConfig, DeleteKvConfig]);

// The value type of a body is not needed: every value is renamed in the same way.
/* eslint-disable @typescript-eslint/no-explicit-any */
const requestBodies: ReadonlyMap<Command, Body<any>> = new Map<Command, Body<any>>([
  [HeartBeat, HeartbeatData],
  [CheckClientConfig, CheckClientRequestBody],
  [LockBatchMq, LockBatchRequestBody],
  [UnlockBatchMq, UnlockBatchRequestBody],
  [UpdateAndCreateSubscriptiongroup, SubscriptionGroupConfig],
  [ResetConsumerClientOffset, ResetOffsetBody],
]);
/** Without the lists of a whole broker or cluster, which have topics and groups of all namespaces. */
const answerBodies: ReadonlyMap<Command, Body<any>> = new Map<Command, Body<any>>([
  [LockBatchMq, LockBatchResponseBody],
  [GetTopicConfig, TopicConfigAndQueueMapping],
  [GetTopicStatsInfo, TopicStatsTable],
  [QueryTopicConsumeByWho, GroupList],
  [GetSubscriptiongroupConfig, SubscriptionGroupConfig],
  [UpdateAndGetGroupForbidden, GroupForbidden],
  [GetConsumeStats, ConsumeStats],
  [QueryConsumeTimeSpan, QueryConsumeTimeSpanBody],
  [GetConsumerListByGroup, GroupMemberList],
  [GetConsumerConnectionList, ConsumerConnection],
  [GetConsumerRunningInfo, ConsumerRunningInfo],
  [GetConsumerStatusFromClient, GetConsumerStatusBody],
  [InvokeBrokerToGetConsumerStatus, GetConsumerStatusBody],
  [InvokeBrokerToResetOffset, ResetOffsetBody],
]);
/* eslint-enable @typescript-eslint/no-explicit-any */

/** Changes the names in a header. */
export function renamedHeader<H extends object>(command: Command, header: H, rename: Rename): H {
  const renamed = { ...header } as Record<string, unknown>;
  for (const [field, { kind }] of Object.entries(command.request)) {
    const value = renamed[field];
    if (typeof value !== 'string') continue;
    const { type, separator } = kind.resource ?? {};
    if (field === 'properties') renamed[field] = renamedProperties(value, rename);
    else if (separator !== undefined) renamed[field] = value.split(separator).map(rename).join(separator);
    else if (type === 'Topic' || type === 'Group' || nameFields.has(field)) renamed[field] = rename(value);
  }
  if (kvCommands.has(command) && kvByTopic.has(renamed.namespace)) renamed.key = rename(String(renamed.key));
  return renamed as H;
}

export const renamedRequestBody = (command: Command, body: Buffer, rename: Rename): Buffer =>
  renamedBody(requestBodies.get(command), body, rename);

export const renamedAnswerBody = (command: Command, body: Buffer, rename: Rename): Buffer =>
  renamedBody(answerBodies.get(command), body, rename);

function renamedBody(form: Body<unknown> | undefined, body: Buffer, rename: Rename): Buffer {
  return form === undefined || body.length === 0 ? body : form.encode(renamedValue(form.decode(body), '', rename));
}

function renamedValue(value: unknown, field: string, rename: Rename): unknown {
  if (typeof value === 'string') return nameFields.has(field) ? rename(value) : value;
  if (Array.isArray(value)) return value.map((item) => renamedValue(item, field, rename));
  if (value instanceof Map) {
    const entries = [...(value as ReadonlyMap<unknown, unknown>)];
    const keyOf = (key: unknown) => (mapsByName.has(field) ? rename(String(key)) : key);
    return new Map(entries.map(([key, item]) => [keyOf(key), renamedValue(item, '', rename)]));
  }
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, renamedValue(item, name, rename)]));
}
