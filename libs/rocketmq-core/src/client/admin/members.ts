import { isOperationFailed } from '../../base/index.js';
import {
  type ConsumerConnection,
  decodeConsumerRunningInfo,
  GetConsumerRunningInfo,
  isRetryTopic,
  type MessageQueue,
  ResponseCode,
  type SubscriptionData,
  versionName,
} from '../../protocol/index.js';
import { type ApplicationProblem, problemsIn } from '../application-problems.js';
import { retryLimitIn } from '../consumer/members/member-report.js';
import { isCallRefused } from '../errors.js';
import { type LastFailure, lastFailureIn } from '../last-failure.js';
import { compareQueues, compareText } from '../message-queues.js';
import { INNER_PRODUCER_GROUP } from '../reserved-names.js';
import { parseSwitch } from '../config/ranges.js';
import type { AdminCall, AdminCallLimits } from './admin-call.js';
import { acrossBrokers, type BrokerAddress, type ClusterResult, mapConcurrently } from './cluster-result.js';
import type { ClientAdmin, ConsumerChoice } from './consumers.js';
import type { GroupAdmin } from './groups.js';
import type { MessageAdmin } from './messages.js';
import { noticesOf } from './notices.js';
import { distinctBy, groupedBy } from './rows.js';

export interface ConnectedClient {
  readonly clientId: string;
  /** `ip:port` of the client, as one of its brokers sees it. */
  readonly address: string;
  readonly language: string | undefined;
  /** For example `V5_5_0`. */
  readonly version: string;
}

export interface MemberSubscription {
  readonly topic: string;
  /** `TAG` or `SQL92`. */
  readonly type: string;
  /** Tags are sorted, so that equal subscriptions have equal texts. */
  readonly expression: string;
}

/** What a consumer says about itself. */
export interface MemberReport {
  /** Without the retry topic. */
  readonly subscriptions: readonly MemberSubscription[];
  /** The queues that the member owns. */
  readonly queues: readonly MessageQueue[];
  /** The topics of which the member shares single messages with the others, and so owns no queue. */
  readonly poppedTopics?: readonly string[];
  /** The topics in which a listener has failed within the last minute. Simple, pull and gRPC consumers do not count failures. */
  readonly failedTopics?: readonly string[];
  /** Only our push consumers report it. */
  readonly lastFailure?: LastFailure;
  /** The problems of this group and of the whole application, if there are any. Only our push consumers report them. */
  readonly problems?: readonly ApplicationProblem[];
  /** How often the member retries a failed message, or `group` if the group's `retryMaxTimes` applies. Only push consumers report it. */
  readonly retryLimit?: number | 'group';
  /** Set if `retryLimit` comes from the member's `maxReconsumeTimes`, and is not a default of its client. @internal */
  readonly hasOwnRetryLimit?: true;
  readonly isOrderly: boolean;
}

export interface GroupMember extends ConnectedClient {
  /** Undefined when the consumer was not asked or did not answer. */
  readonly report: MemberReport | undefined;
  /** Set if the consumer is connected, and is of a kind that reports, but has not responded in time. */
  readonly isUnresponsive?: true;
}

/** Members of a group subscribe differently to a topic, so Apache's consumers in it can miss messages. */
export interface SubscriptionConflict {
  readonly topic: string;
  /** `expression` is undefined for the members that do not subscribe to the topic. */
  readonly variants: readonly { readonly expression: string | undefined; readonly clientIds: readonly string[] }[];
}

export interface GroupMembers
  extends ClusterResult<GroupMember>, Pick<ConsumerConnection, 'consumeType' | 'messageModel' | 'consumeFromWhere'> {
  /** The subscriptions by which the brokers filter, without the retry topic. */
  readonly subscriptions: readonly MemberSubscription[];
  /** Among the members with a report. */
  readonly conflicts: readonly SubscriptionConflict[];
}

export interface ConnectedProducer extends ConnectedClient {
  readonly group: string;
  /**
   * When the client last sent to the topic, if its present connection sent one of the newest 256 messages. The producer groups of a client share
   * the connection.
   */
  readonly lastSentAt: number | undefined;
}

const SAMPLED_MESSAGES = 256;

/** The clients of a group or topic across all brokers. Every method throws OperationFailed when no name server answers. */
export class MemberAdmin {
  constructor(
    private readonly call: AdminCall,

    private readonly admin: { readonly groups: GroupAdmin; readonly clients: ClientAdmin; readonly messages: MessageAdmin },
  ) {}

  /** The connected consumers, sorted by client id. @param options `reports: false` saves one request to each consumer */
  async ofGroup(
    group: string,
    { reports = true, ...limits }: AdminCallLimits & { readonly reports?: boolean } = {},
  ): Promise<GroupMembers> {
    const { items: views, ...rest } = await this.call.across({}, limits, async (broker) => {
      const online = await this.admin.groups.connections(group, broker.address, limits);
      return online === undefined ? [] : [{ broker, ...online }];
    });
    const connections = views.flatMap(({ broker, connectionSet }) => connectionSet.map((connection) => ({ broker, ...connection })));
    const clients = distinctBy(connections, ({ clientId }) => clientId);
    const items = await mapConcurrently(clients, async ({ broker, clientId, clientAddr, language, version }) => ({
      clientId,
      address: clientAddr,
      language,
      version: versionName(version),
      ...(parseSwitch(reports) ? answerOf(await this.reportOf({ group, clientId }, broker, limits), language) : { report: undefined }),
    }));
    const { consumeType, messageModel, consumeFromWhere } = views[0] ?? {};
    const subscriptions = subscriptionsOf(views.flatMap(({ subscriptionTable }) => [...subscriptionTable.values()]));
    return { items, ...rest, consumeType, messageModel, consumeFromWhere, subscriptions, conflicts: conflictsAmong(items) };
  }

  /**
   * The producers that are connected to the brokers of a topic. Brokers do not record the topics of a producer: `lastSentAt` marks the recent senders.
   * @throws InvalidInput
   */
  async producersOf(topic: string, limits: AdminCallLimits = {}): Promise<ClusterResult<ConnectedProducer>> {
    const recent = await this.admin.messages.browse(topic, { ...limits, limit: SAMPLED_MESSAGES });
    const { items, ...rest } = await this.call.across({ topic }, limits, async (broker) => {
      const groups = [...(await this.admin.clients.producers(broker.address, limits))].filter(([group]) => group !== INNER_PRODUCER_GROUP);
      return groups.flatMap(([group, producers]) =>
        producers.map(({ clientId, remoteIP, language, version }) => {
          // Java prints a socket address as `name/ip:port`.
          const address = remoteIP.slice(remoteIP.indexOf('/') + 1);
          const last = recent.items.find(({ bornHost, queue }) => bornHost === address && queue.brokerName === broker.brokerName);
          return { group, clientId, address, language, version: versionName(version), lastSentAt: last?.storeTimestamp };
        }),
      );
    });
    const latestFirst = [...items].sort((a, b) => (b.lastSentAt ?? 0) - (a.lastSentAt ?? 0));
    const unsampled = {
      kind: 'assumed',
      source: topic,
      message: `lastSentAt may be missing, because the messages of ${topic} could not be read`,
    } as const;
    const notices = noticesOf(rest.notices, recent.failures.length > 0 && unsampled);
    return { items: distinctBy(latestFirst, ({ group, clientId }) => `${group}\n${clientId}`), ...rest, ...notices };
  }

  private reportOf(
    { group, clientId }: ConsumerChoice,
    broker: BrokerAddress,
    limits: AdminCallLimits,
  ): Promise<ClusterResult<MemberReport>> {
    const header = { consumerGroup: group, clientId, jstackEnable: false };
    return acrossBrokers([broker], async ({ address }) => {
      const { body } = await this.call.broker(address, GetConsumerRunningInfo, header, limits);
      const { subscriptionSet, mqTable, mqPopTable, statusTable, properties } = decodeConsumerRunningInfo(body);
      const queues = mqTable.flatMap(([queue, { droped }]) => (droped ? [] : [queue])).sort(compareQueues);
      const subscriptions = subscriptionsOf(subscriptionSet);
      // Java's push consumer keeps its type when the broker tells it to pop.
      const popsAll = properties.get('PROP_CONSUME_TYPE') === 'CONSUME_POP';
      const pops = (topic: string) => popsAll || mqPopTable.some(([queue, { droped }]) => queue.topic === topic && !droped);
      const poppedTopics = subscriptions.map(({ topic }) => topic).filter(pops);
      const failedTopics = [...statusTable].flatMap(([topic, { consumeFailedTPS }]) => (consumeFailedTPS > 0 ? [topic] : []));
      const lastFailure = lastFailureIn(properties);
      const problems = problemsIn(properties);
      const retryLimit = retryLimitIn(properties);
      return [
        {
          subscriptions,
          queues,
          ...(poppedTopics.length > 0 && { poppedTopics }),
          ...(failedTopics.length > 0 && { failedTopics }),
          ...(lastFailure && { lastFailure }),
          ...(problems.length > 0 && { problems }),
          ...(retryLimit !== undefined && { retryLimit }),
          ...(String(retryLimit) === properties.get('maxReconsumeTimes') && { hasOwnRetryLimit: true as const }),
          isOrderly: properties.get('PROP_CONSUMEORDERLY') === 'true',
        },
      ];
    });
  }
}

/** These clients respond to every request for a report. Others may ignore a request that they do not implement, which also ends in a timeout. */
const RESPONDING_LANGUAGES: readonly string[] = ['NODE_JS', 'JAVA'];

const isTimeout = (error: Error): boolean =>
  isCallRefused(error) ? error.responseCode === ResponseCode.CONSUME_MSG_TIMEOUT : isOperationFailed(error) && error.reason === 'timeout';

function answerOf({ items, failures }: ClusterResult<MemberReport>, language = ''): Pick<GroupMember, 'report' | 'isUnresponsive'> {
  const isUnresponsive = RESPONDING_LANGUAGES.includes(language) && failures.some(({ error }) => isTimeout(error));
  return { report: items[0], ...(isUnresponsive && { isUnresponsive }) };
}

function subscriptionsOf(all: readonly SubscriptionData[]): readonly MemberSubscription[] {
  return distinctBy(all, ({ topic }) => topic)
    .filter(({ topic }) => !isRetryTopic(topic))
    .map(({ topic, expressionType, subString, tagsSet }) => ({
      topic,
      type: expressionType,
      expression: [...tagsSet].sort(compareText).join(' || ') || subString.trim() || '*',
    }));
}

function conflictsAmong(members: readonly GroupMember[]): readonly SubscriptionConflict[] {
  const reports = members.flatMap(({ clientId, report }) => (report === undefined ? [] : [{ clientId, ...report }]));
  const topics = new Set(reports.flatMap(({ subscriptions }) => subscriptions.map(({ topic }) => topic)));
  return [...topics].sort(compareText).flatMap((topic) => {
    const choices = reports.map(({ clientId, subscriptions }) => ({ clientId, ...subscriptions.find((one) => one.topic === topic) }));
    const variants = groupedBy(choices, ({ type = '', expression = '' }) => `${type}\n${expression}`).map(([, same]) => ({
      expression: same[0].expression,
      clientIds: same.map(({ clientId }) => clientId),
    }));
    return variants.length > 1 ? [{ topic, variants }] : [];
  });
}
