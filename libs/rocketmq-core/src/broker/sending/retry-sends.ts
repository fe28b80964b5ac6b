import { RequestRejected } from '../../base/index.js';
import {
  parseProperties,
  printProperties,
  REDRIVEN_FROM,
  ResponseCode,
  RETRY_PREFIX,
  VersionGate,
  type SubscriptionGroupConfig,
  type TopicConfig,
} from '../../protocol/index.js';
import type { QueueLockTable } from '../clients/queue-lock-table.js';
import type { GroupTable } from '../tables/group-table.js';
import { deadLetterProperties } from './redelivered-properties.js';
import type { RedeliveryQueue, RedeliveryTopics } from './redelivery-topics.js';
import type { SendHeader } from './send-target.js';

export interface RetryLimitRequest {
  /** MQVersion of the client. */
  readonly version: number;
  readonly maxReconsumeTimes: number | undefined;
}

/** Number of failures after which a message becomes a dead letter: set by the consumer, or else by its group. As Java: consumerSendMsgBack. */
export function retryLimit({ retryMaxTimes }: SubscriptionGroupConfig, { version, maxReconsumeTimes }: RetryLimitRequest): number {
  return version >= VersionGate.MAX_RECONSUME_TIMES ? (maxReconsumeTimes ?? retryMaxTimes) : retryMaxTimes;
}

export interface RetrySendsOptions {
  readonly groups: Pick<GroupTable, 'resolve'>;
  readonly locks: Pick<QueueLockTable, 'hasLocks'>;
  readonly redeliveryTopics: Pick<RedeliveryTopics, 'retryTopicOf' | 'deadLetterQueue'>;
  /** Called for every dead letter. */
  readonly onDeadLetter: (group: string, topic: string) => void;
  readonly monotonic: () => number;
}

/** @throws RequestRejected when the group does not exist and cannot be created */
export function resolvedGroup(groups: Pick<GroupTable, 'resolve'>, name: string): SubscriptionGroupConfig {
  const group = groups.resolve(name);
  if (group === undefined) throw new RequestRejected(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, `subscription group not exist, ${name}`);
  return group;
}

/** Sends to a retry topic. A consumer uses them when it could not send the message back, or needs a delay that is not a delay level. */
export class RetrySends {
  constructor(private readonly options: RetrySendsOptions) {}

  /** @throws RequestRejected when there is no such group */
  topicOf(retryTopic: string, unitMode: boolean): TopicConfig {
    return this.options.redeliveryTopics.retryTopicOf(this.groupOf(retryTopic), unitMode);
  }

  /**
   * The dead letter queue for a message that has failed too often; undefined when it may be retried. A group with queue locks consumes in order: its
   * messages have used up their attempts when they arrive here, and another delay would break the order. As Java:
   * SendMessageProcessor.handleRetryAndDLQ.
   *
   * That guess is wrong for an unordered member beside ordered ones. Our consumers ask for a dead letter explicitly, so their retries stay retries.
   * So does a resent dead letter, which has not failed since.
   */
  deadLetterOf(header: SendHeader, version: number, language?: string): (RedeliveryQueue & { readonly propertyText: string }) | undefined {
    const { locks, redeliveryTopics, onDeadLetter, monotonic } = this.options;
    const group = this.groupOf(header.topic ?? '');
    const { reconsumeTimes = 0, maxReconsumeTimes } = header;
    const isExhausted = reconsumeTimes > retryLimit(group, { version, maxReconsumeTimes });
    const isOurRetry = language === 'NODE_JS' && (reconsumeTimes > 0 || parseProperties(header.properties ?? '').has(REDRIVEN_FROM));
    if (!isExhausted && (isOurRetry || !locks.hasLocks(group.groupName, monotonic()))) return undefined;
    onDeadLetter(group.groupName, header.topic ?? '');
    const properties = deadLetterProperties(parseProperties(header.properties ?? ''));
    return { ...redeliveryTopics.deadLetterQueue(group.groupName), propertyText: printProperties(properties) };
  }

  private groupOf(retryTopic: string): SubscriptionGroupConfig {
    return resolvedGroup(this.options.groups, retryTopic.slice(RETRY_PREFIX.length));
  }
}
