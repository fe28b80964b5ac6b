import {
  isPredefinedGroup,
  isReadable,
  isRetryTopic,
  isSystemGroup,
  LitePullMessage,
  need,
  type PullMessage,
  type Received,
  ResponseCode,
  retryTopic,
  type SubscriptionData,
  type SubscriptionGroupConfig,
  type TopicConfig,
} from '../../protocol/index.js';
import type { Reply, Request } from '../../remoting/index.js';
import type { ConsumerTable } from '../clients/consumer-table.js';
import type { SqlCompilation, SqlFilterTable } from '../../filter/index.js';
import { ALL_TAGS, isTagExpression, subscriptionOf } from '../filtering/tag-filter.js';
import type { FilterTable } from '../filtering/filter-table.js';
import {
  eitherFilter,
  type MessageFilter,
  retryFilter,
  sqlFilter,
  tagFilter,
  usesOriginalFilter,
  withoutForeignRetries,
  withoutForwardCopies,
} from '../filtering/message-filter.js';
import type { GroupTable } from '../tables/group-table.js';
import type { TopicTable } from '../tables/topic-table.js';

type PullHeader = Received<(typeof PullMessage)['request']>;

export interface AdmittedPull {
  readonly kind: 'admitted';
  readonly group: SubscriptionGroupConfig;
  readonly topic: TopicConfig;
  readonly queueId: number;
  readonly filter: MessageFilter;
}

export interface RefusedPull {
  readonly kind: 'refused';
  readonly reply: Reply<typeof PullMessage>;
}

export interface PullAdmissionOptions {
  readonly topics: TopicTable;
  readonly groups: GroupTable;
  readonly consumers: ConsumerTable;
  readonly filters: Pick<FilterTable, 'find'>;
  readonly expressions: Pick<SqlFilterTable, 'compile'>;
  readonly store: { readonly minPhysicalOffset: number };
  /** Monotonic milliseconds. */
  readonly monotonic: () => number;
  /** Read at every use: they may change while the broker runs. */
  readonly settings: {
    readonly brokerPermission: number;
    readonly litePullMessageEnable: boolean;
    readonly rejectPullConsumerEnable: boolean;
    readonly enablePropertyFilter: boolean;
    readonly filterSupportRetry: boolean;
  };
}

/** Bits of the sysFlag of a pull. As Java: PullSysFlag. */
export const PullFlag = { COMMIT_OFFSET: 1, SUSPEND: 2, SUBSCRIPTION: 4 } as const;

/** As Java: ForbiddenType. */
const Forbidden = { BROKER: 1, GROUP: 2, TOPIC: 3, BROADCASTING: 4, SUBSCRIPTION: 5 } as const;

const refused = (code: number, remark: string): RefusedPull => ({ kind: 'refused', reply: { code, remark } });

// The command's answer header requires offsets, which a refusal does not have. `forbiddenType` is therefore sent as an extra field.
const forbidden = (type: number, remark: string): RefusedPull => ({
  kind: 'refused',
  reply: { code: ResponseCode.NO_PERMISSION, remark, ext: new Map([['forbiddenType', String(type)]]) },
});

type Found = { readonly kind: 'found'; readonly filter: MessageFilter };

const found = (filter: MessageFilter): Found => ({ kind: 'found', filter });

/**
 * Checks whether a pull is allowed, and which messages it asks for. The order of the checks decides which error a client gets. As Java:
 * PullMessageProcessor.
 * @throws RequestRejected when a field that it needs is missing
 */
export function pullAdmission(
  options: PullAdmissionOptions,
): (request: Request<typeof PullMessage>, isNew: boolean) => AdmittedPull | RefusedPull {
  const { settings } = options;
  return (request, isNew) => {
    const { header } = request;
    if (!isReadable(settings.brokerPermission)) return forbidden(Forbidden.BROKER, 'the broker is not serving pull requests at the moment');
    if (request.frame.code === LitePullMessage.code && !settings.litePullMessageEnable) {
      return forbidden(Forbidden.BROKER, 'the broker does not serve lite pull consumers');
    }
    const queue = requestedQueue(options, header, isNew);
    if (queue.kind === 'refused') return queue;
    const { group, topic, queueId } = queue;
    const inHeader = ((header.sysFlag ?? 0) & PullFlag.SUBSCRIPTION) !== 0;
    const wanted = inHeader ? fromHeader(options, request, topic.topicName) : fromHeartbeat(options, request, group);
    if (wanted.kind === 'refused') return wanted;
    const rejected = settings.rejectPullConsumerEnable ? rejectUnregisteredConsumer(options, request, group.groupName) : undefined;
    const { topicName } = topic;
    const isOwnRetryTopic = isRetryTopic(topicName) && topicName === retryTopic(group.groupName);
    const filter = isOwnRetryTopic
      ? withoutForeignRetries(topicName, wanted.filter)
      : withoutForwardCopies({ group: group.groupName, topic: topicName }, wanted.filter, options.store);
    return rejected ?? { kind: 'admitted', group, topic, queueId, filter };
  };
}

type RequestedQueue = { readonly kind: 'queue' } & Pick<AdmittedPull, 'group' | 'topic' | 'queueId'>;

function requestedQueue({ topics, groups }: PullAdmissionOptions, header: PullHeader, isNew: boolean): RequestedQueue | RefusedPull {
  const groupName = need(header, 'consumerGroup');
  // A held pull can outlive its consumer, and must not bring back a group that was deleted meanwhile.
  const group = isNew ? groups.resolve(groupName) : groups.find(groupName);
  if (group === undefined) return refused(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `subscription group [${groupName}] does not exist`);
  if (!group.consumeEnable) return forbidden(Forbidden.GROUP, `subscription group no permission, ${groupName}`);
  const topicName = need(header, 'topic');
  const topic = topics.find(topicName);
  if (topic === undefined) return refused(ResponseCode.TOPIC_NOT_EXIST, `topic[${topicName}] not exist, apply first please!`);
  if (!isReadable(topic.perm)) return forbidden(Forbidden.TOPIC, `the topic[${topicName}] pulling message is forbidden`);
  const queueId = need(header, 'queueId');
  if (queueId < 0 || queueId >= topic.readQueueNums) {
    return refused(
      ResponseCode.INVALID_PARAMETER,
      `queueId[${queueId}] is illegal: topic[${topicName}] has ${topic.readQueueNums} read queues`,
    );
  }
  return { kind: 'queue', group, topic, queueId };
}

function unsupportedExpression(type: string): RefusedPull {
  return refused(ResponseCode.SYSTEM_ERROR, `The broker does not support consumer to filter message by ${type}`);
}

const unreadable = refused(ResponseCode.SUBSCRIPTION_PARSE_FAILED, "parse the consumer's subscription failed");

/**
 * The pulls of rocketmq-client-go call every expression TAG, and SQL that is read as a tag skips all messages. Its heartbeats have the right type.
 * The saved filter covers the time between a restart and the next heartbeat.
 */
function expressionTypeOf(
  { consumers, filters }: PullAdmissionOptions,
  { header, peer, frame }: Request<typeof PullMessage>,
  topic: string,
): string | undefined {
  if (frame.language !== 'GO' || !isTagExpression(header.expressionType)) return header.expressionType;
  const group = need(header, 'consumerGroup');
  const own = consumers.find(group)?.parties.subscriptionOf(peer.id, topic);
  const { subscription = '' } = header;
  if (own?.subString === subscription) return own.expressionType;
  return filters.find(topic, group)?.expression === subscription ? 'SQL92' : header.expressionType;
}

function fromHeader(options: PullAdmissionOptions, request: Request<typeof PullMessage>, topic: string): Found | RefusedPull {
  const { header } = request;
  const { consumers, monotonic, settings, filters, expressions } = options;
  const data = subscriptionOf(topic, header.subscription ?? '', expressionTypeOf(options, request, topic));
  if (data === undefined) return unreadable;
  const isTag = isTagExpression(data.expressionType);
  // Apache delivers every message to a pull whose expression it cannot compile, because it checks the result only in an assertion.
  const compilation = isTag || !settings.enablePropertyFilter ? undefined : compiled(expressions, data);
  if (compilation?.kind === 'refused') return unreadable;
  consumers.notePulled(need(header, 'consumerGroup'), data, monotonic());
  if (isTag) return found(tagFilter(data));
  if (compilation === undefined) return unsupportedExpression(data.expressionType);
  return found(usesOriginalFilter(topic, settings.filterSupportRetry) ? retryFilter(topic, filters) : sqlFilter(compilation.filter));
}

function compiled(expressions: Pick<SqlFilterTable, 'compile'>, { expressionType, subString }: SubscriptionData): SqlCompilation {
  if (expressionType !== 'SQL92') return { kind: 'refused', reason: `unknown expression type ${expressionType}` };
  return expressions.compile(subString);
}

function fromHeartbeat(
  options: PullAdmissionOptions,
  { header, peer }: Request<typeof PullMessage>,
  group: SubscriptionGroupConfig,
): Found | RefusedPull {
  const { consumers, groups } = options;
  const topic = need(header, 'topic');
  const online = consumers.find(group.groupName);
  if (online === undefined) return refused(ResponseCode.SUBSCRIPTION_NOT_EXIST, "the consumer's group info not exist");
  if (!group.consumeBroadcastEnable && online.messageModel === 'BROADCASTING') {
    return forbidden(Forbidden.BROADCASTING, `the consumer group[${group.groupName}] can not consume by broadcast way`);
  }
  if (groups.isReadForbidden(group.groupName, topic)) {
    return forbidden(Forbidden.SUBSCRIPTION, `the consumer group[${group.groupName}] is forbidden for topic[${topic}]`);
  }
  const subscription = online.subscriptions.get(topic);
  if (subscription === undefined) return refused(ResponseCode.SUBSCRIPTION_NOT_EXIST, "the consumer's subscription not exist");
  const { data, filter: matches } = subscription;
  if (isOutdated(data, header)) return refused(ResponseCode.SUBSCRIPTION_NOT_LATEST, "the consumer's subscription not latest");
  const ofGroup = isTagExpression(data.expressionType)
    ? found({ matches, matchesProperties: undefined })
    : fromRegistry(options, header, data);
  return withOwnFilter(options, ofGroup, data, online.parties.subscriptionOf(peer.id, topic));
}

/**
 * An outdated filter could skip messages, but a subscription to a whole retry topic has no filter. Java's consumer gives its subscription to a POP
 * retry topic a new version at every rebalance, without a heartbeat (RebalanceImpl.updateMessageQueueAssignment), so most of its pulls are newer.
 */
function isOutdated({ topic, subString, subVersion }: SubscriptionData, header: PullHeader): boolean {
  return subVersion < (header.subVersion ?? 0) && !(isRetryTopic(topic) && subString === ALL_TAGS);
}

/**
 * The clients for Java and Go raise the version of their subscription at each rebalance. During a deployment the group's filter may therefore be that
 * of an old member, which must not hide messages from a new one.
 */
function withOwnFilter(
  { expressions, settings }: PullAdmissionOptions,
  ofGroup: Found | RefusedPull,
  newest: SubscriptionData,
  own = newest,
): Found | RefusedPull {
  if (ofGroup.kind === 'refused' || own.subString === newest.subString) return ofGroup;
  const isTag = isTagExpression(own.expressionType);
  if (!isTag && !settings.enablePropertyFilter) return unsupportedExpression(own.expressionType);
  const compilation = isTag ? undefined : compiled(expressions, own);
  if (compilation?.kind === 'refused') return unreadable;
  const filter = compilation === undefined ? tagFilter(own) : sqlFilter(compilation.filter);
  return found(isTag === isTagExpression(newest.expressionType) ? eitherFilter(filter, ofGroup.filter) : filter);
}

function fromRegistry(
  { filters, settings }: PullAdmissionOptions,
  header: PullHeader,
  { topic, expressionType }: SubscriptionData,
): Found | RefusedPull {
  const registered = filters.find(topic, need(header, 'consumerGroup'));
  if (registered === undefined) {
    return refused(ResponseCode.FILTER_DATA_NOT_EXIST, "The broker's consumer filter data is not exist!Your expression may be wrong!");
  }
  if (registered.clientVersion < (header.subVersion ?? 0)) {
    return refused(ResponseCode.FILTER_DATA_NOT_LATEST, "the consumer's consumer filter data not latest");
  }
  if (!settings.enablePropertyFilter) return unsupportedExpression(expressionType);
  return found(usesOriginalFilter(topic, settings.filterSupportRetry) ? retryFilter(topic, filters) : sqlFilter(registered.filter));
}

function rejectUnregisteredConsumer(
  { consumers }: PullAdmissionOptions,
  request: Request<typeof PullMessage>,
  groupName: string,
): RefusedPull | undefined {
  const online = consumers.find(groupName);
  if (online !== undefined && (online.consumeType !== 'CONSUME_ACTIVELY' || online.members.has(request.peer.id))) return undefined;
  // As Java: MixAll.isSysConsumerGroupPullMessage.
  if (isPredefinedGroup(groupName) || isSystemGroup(groupName)) return undefined;
  return refused(ResponseCode.SUBSCRIPTION_NOT_EXIST, "the consumer's group info not exist, or the pull consumer is rejected by server.");
}
