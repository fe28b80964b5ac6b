// The format and its reasons: docs/formats/json-files.md.
import {
  isBrokerGroup,
  isDlqTopic,
  isPredefinedGroup,
  isRetryTopic,
  isSystemTopic,
  REDRIVE_SUFFIX,
  type SubscriptionData,
  type SubscriptionGroupConfig,
  topicProblem,
  TRANS_CHECK_MAX_TIME_TOPIC,
} from '../../protocol/index.js';
import type { ConsumerTable } from '../clients/consumer-table.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import { keyOf } from '../offsets/queue-position.js';
import type { GroupTable } from '../tables/group-table.js';

type Entry = NonNullable<SubscriptionGroupConfig['subscriptionDataSet']>[number];

/** A topic that a group reads or has read. */
export interface Subscription {
  readonly group: string;
  readonly topic: string;
  /** The broker does not know the progress of such a group, and so keeps nothing for it. */
  readonly isBroadcast: boolean;
  /** The group waits for a message that matches any of them. Empty if only its offsets are known. */
  readonly filters: readonly Pick<Entry, 'expression' | 'expressionType'>[];
}

export interface SubscriptionParts {
  readonly groups: Pick<GroupTable, 'find' | 'all' | 'put'>;
  readonly offsets: Pick<OffsetTable, 'pairs' | 'ofTopic'>;
  readonly consumers: Pick<ConsumerTable, 'hasUnsubscribed' | 'find'>;
}

/** Marks an entry in a field that Apache's brokers and earlier releases preserve. */
const BROADCAST_VERSION = -1;

/** Whether the offsets of the group in this topic are those of consumers, and not the progress of the broker or of a tool. */
export const isConsumption = (group: string, topic: string): boolean =>
  !isBrokerGroup(group) &&
  !isPredefinedGroup(group) &&
  !(isDlqTopic(topic) && group.endsWith(REDRIVE_SUFFIX)) &&
  (!isSystemTopic(topic) || topic === TRANS_CHECK_MAX_TIME_TOPIC);

/** Whether a connected member moves the offsets of its group in a topic. */
export const isRead = (group: string, topic: string, { consumers }: Pick<SubscriptionParts, 'consumers'>): boolean =>
  consumers.find(group)?.messageModel === 'CLUSTERING' && !consumers.hasUnsubscribed(group, topic);

const entryOf = ({ topic, subString, expressionType }: SubscriptionData, version = 0): Entry => ({
  expression: subString,
  expressionType,
  topic,
  version,
});
const textOf = ({ topic, expressionType, expression, version }: Entry) => `${topic} ${version} ${expressionType} ${expression}`;

/** The filters of the connected members, and of those that are expected to return. */
export const liveEntries = (group: string, { consumers }: Pick<SubscriptionParts, 'consumers'>): Entry[] =>
  consumers.find(group)?.parties.all.flatMap(({ data }) => data.map((one) => entryOf(one))) ?? [];

/**
 * Stores the subscriptions of a member that has sent a heartbeat. The filters of a topic are replaced only when a new one appears, so they
 * do not depend on the order in which the members stop. A broadcasting member ends no subscription of other members, even if only their offsets record it.
 */
export function noteSubscriptions(config: SubscriptionGroupConfig, peerId: number, parts: SubscriptionParts): void {
  const { groupName: group, subscriptionDataSet: stored = [] } = config;
  const online = parts.consumers.find(group);
  const isBroadcast = online?.messageModel === 'BROADCASTING';
  const known = new Set(stored.map((entry) => (isBroadcast ? entry.topic : textOf(entry))));
  const added = (online?.parties.all.find(({ members }) => members.has(peerId))?.data ?? [])
    .map((data) => entryOf(data, isBroadcast ? BROADCAST_VERSION : 0))
    .filter((entry) => !known.has(isBroadcast ? entry.topic : textOf(entry)))
    .filter(({ topic }) => !isBroadcast || parts.offsets.ofTopic(group, topic) === undefined)
    .filter(({ topic }) => !isRetryTopic(topic) && isConsumption(group, topic) && topicProblem(topic) === undefined);
  if (added.length === 0) return;
  const topics = new Set(added.map(({ topic }) => topic));
  const current = isBroadcast ? added : liveEntries(group, parts).filter(({ topic }) => topics.has(topic));
  const distinct = new Map(current.map((entry) => [textOf(entry), entry]));
  parts.groups.put({ ...config, subscriptionDataSet: [...stored.filter(({ topic }) => !topics.has(topic)), ...distinct.values()] });
}

/** Offsets count as a subscription too, because earlier releases stored nothing else, and some consumers name no topic in their heartbeats. */
export function allSubscriptions({ groups, offsets }: Omit<SubscriptionParts, 'consumers'>): Subscription[] {
  const found = new Map<string, Subscription>();
  for (const { group, topic } of offsets.pairs())
    if (groups.find(group) !== undefined) found.set(keyOf(topic, group), { group, topic, isBroadcast: false, filters: [] });
  for (const { groupName: group, subscriptionDataSet = [] } of groups.all())
    for (const [topic, filters] of Map.groupBy(subscriptionDataSet, (entry) => entry.topic))
      found.set(keyOf(topic, group), { group, topic, isBroadcast: filters.every(({ version }) => version === BROADCAST_VERSION), filters });
  return [...found.values()].filter(({ group, topic }) => isConsumption(group, topic));
}
