import {
  type ConsumeStats,
  decodeConsumeStats,
  decodeConsumeStatsList,
  GetBrokerConsumeStats,
  GetConsumeStats,
  isPredefinedGroup,
  isSystemGroup,
  type SubscriptionGroupConfig,
  type TopicConfig,
  topicKind,
  type TopicKind,
} from '../../protocol/index.js';
import { topicName } from '../input-text.js';
import { compareQueues } from '../message-queues.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import type { ScopedBroker } from './broker-scope.js';
import { type ClusterResult } from './cluster-result.js';
import type { GroupAdmin, GroupProgress } from './groups.js';
import { groupedBy, sumOf } from './rows.js';
import type { StoreReader, TopicQueue } from './store-reader.js';
import type { TopicAdmin } from './topics.js';
import { backlogOf } from './queue-lags.js';

export { topicKind, type TopicKind };

/** A topic with its queues summed over its brokers. */
export interface TopicSummary {
  readonly topic: string;
  readonly kind: TopicKind;
  readonly readQueues: number;
  readonly writeQueues: number;
  readonly brokers: readonly { readonly brokerName: string; readonly config: TopicConfig }[];
}

export interface GroupSummary {
  readonly group: string;
  /** Whether brokers create the group for themselves and their tools. */
  readonly isSystem: boolean;
  readonly brokers: readonly { readonly brokerName: string; readonly config: SubscriptionGroupConfig }[];
}

export interface GroupLag {
  readonly group: string;
  /** Messages behind the committed offsets. */
  readonly lag: number;
  /** Messages delivered per second, over the last minute. */
  readonly perSecond: number;
  /** The topics in which the group has committed, with its retry topics. */
  readonly topics: readonly { readonly topic: string; readonly lag: number }[];
}

/** Topics and groups across all brokers, sorted by name. Every method throws OperationFailed when no name server answers. */
export class CatalogAdmin {
  constructor(
    private readonly call: AdminCall,
    private readonly store: StoreReader,
    private readonly admin: { readonly topics: TopicAdmin; readonly groups: GroupAdmin },
  ) {}

  /** Takes one request for each 2,000 topics of a broker. */
  async topics(limits: AdminCallLimits = {}): Promise<ClusterResult<TopicSummary>> {
    const sets: ScopedBroker[] = [];
    const { items, ...rest } = await this.call.across({}, limits, async (set) => {
      sets.push(set);
      return [...(await this.admin.topics.configs(set.address, limits)).values()].map((config) => ({ brokerName: set.brokerName, config }));
    });
    const topics = groupedBy(items, ({ config }) => config.topicName).map(([topic, brokers]) => ({
      topic,
      kind: topicKind(topic, sets),
      readQueues: sumOf(brokers, ({ config }) => config.readQueueNums),
      writeQueues: sumOf(brokers, ({ config }) => config.writeQueueNums),
      brokers,
    }));
    return { items: topics, ...rest };
  }

  /** Takes one request for each 2,000 groups of a broker. */
  async groups(limits: AdminCallLimits = {}): Promise<ClusterResult<GroupSummary>> {
    const { items, ...rest } = await this.call.across({}, limits, async ({ brokerName, address }) =>
      [...(await this.admin.groups.configs(address, limits)).values()].map((config) => ({ brokerName, config })),
    );
    const groups = groupedBy(items, ({ config }) => config.groupName).map(([group, brokers]) => ({
      group,
      isSystem: isPredefinedGroup(group) || isSystemGroup(group),
      brokers,
    }));
    return { items: groups, ...rest };
  }

  /** The lag of every group in its topics, with one request to each broker. As Java: mqadmin brokerConsumeStats. */
  async lags(limits: AdminCallLimits = {}): Promise<ClusterResult<GroupLag>> {
    const { items, ...rest } = await this.call.across({}, limits, async ({ address }) => {
      const { body } = await this.call.broker(address, GetBrokerConsumeStats, { isOrder: false, sumByTopic: true }, limits);
      return decodeConsumeStatsList(body).consumeStatsList.flatMap((groups) => [...groups]);
    });
    const lags = groupedBy(items, ([group]) => group).map(([group, rows]) => ({ group, ...lagOf(rows.flatMap(([, stats]) => stats)) }));
    return { items: lags, ...rest };
  }

  /** An unknown topic has no queues. @throws InvalidInput */
  async queues(topic: string, limits: AdminCallLimits = {}): Promise<ClusterResult<TopicQueue>> {
    return this.call.across({ topic: topicName('topic', topic) }, limits, ({ address }) => this.store.queues(address, topic, limits));
  }

  /** The progress of a group by queue. Unlike `groups.progress`, asks every broker, and names those that fail instead of throwing. */
  async progress(
    group: string,
    { topic, withLeases, ...limits }: AdminCallLimits & { readonly topic?: string; readonly withLeases?: boolean } = {},
  ): Promise<ClusterResult<GroupProgress> & Pick<GroupLag, 'perSecond'>> {
    const header = { consumerGroup: group, ...(topic !== undefined && { topic }), ...(withLeases === true && { withLeases }) };
    const { items, ...rest } = await this.call.across({ topic }, limits, async ({ address }) => [
      decodeConsumeStats((await this.call.broker(address, GetConsumeStats, header, limits)).body),
    ]);
    const rows = items.flatMap(({ offsetTable }) => offsetTable.map(([queue, offsets]) => ({ queue, offsets })));
    rows.sort((a, b) => compareQueues(a.queue, b.queue));
    return { items: rows, ...rest, perSecond: sumOf(items, ({ consumeTps }) => consumeTps) };
  }
}

function lagOf(stats: readonly ConsumeStats[]): Omit<GroupLag, 'group'> {
  const queues = stats.flatMap(({ offsetTable }) => offsetTable);
  const topics = groupedBy(queues, ([queue]) => queue.topic).map(([topic, rows]) => ({
    topic,
    lag: sumOf(rows, ([, offsets]) => backlogOf(offsets).lag),
  }));
  return { lag: sumOf(topics, ({ lag }) => lag), perSecond: sumOf(stats, ({ consumeTps }) => consumeTps), topics };
}
