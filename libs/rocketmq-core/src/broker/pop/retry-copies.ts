import {
  DefaultReason,
  offsetMessageId,
  popRetryTopic,
  PropertyName,
  RETRY_REASON,
  retryTopic,
  topicOfPopRetry,
  type MessageExt,
} from '../../protocol/index.js';
import type { AppendOutcome, MessageStore } from '../../store/index.js';
import type { BrokerConfig } from '../config/broker-config.js';
import { confirmedOrRefused, isAccepted } from '../sending/append-reply.js';
import { draftOf } from '../sending/draft-of.js';
import type { MessageWriter } from '../sending/message-writer.js';
import { deadLetterProperties } from '../sending/redelivered-properties.js';
import type { RedeliveryTopics } from '../sending/redelivery-topics.js';
import type { StatsTable } from '../stats/stats-table.js';
import type { GroupTable } from '../tables/group-table.js';
import type { OffsetTable } from '../offsets/offset-table.js';
import type { CopyKind } from '../offsets/pop-queue-state.js';
import type { QueuePosition } from '../offsets/queue-position.js';
import type { TopicTable } from '../tables/topic-table.js';

export interface RetryCopiesOptions {
  readonly config: Pick<BrokerConfig, 'enableRetryTopicV2'>;
  readonly topics: Pick<TopicTable, 'find' | 'ensure'>;
  readonly groups: Pick<GroupTable, 'find'>;
  readonly offsets: Pick<OffsetTable, 'ofTopic' | 'commit'>;
  readonly redeliveryTopics: Pick<RedeliveryTopics, 'deadLetterQueue'>;
  readonly store: Pick<MessageStore, 'role'>;
  readonly writer: Pick<MessageWriter, 'append'>;
  readonly stats: Pick<StatsTable, 'countSendBack' | 'countDeadLetter'>;
}

/** A message that a group has failed to acknowledge. */
export interface Failure {
  readonly group: string;
  /** Where the copy goes. */
  readonly targetTopic: string;
  readonly kind: CopyKind;
  /** Failed deliveries that the record does not count yet. */
  readonly count: number;
  readonly popTime: number;
}

/** Whether `%RETRY%<group>_<topic>` is the retry topic of a group with the name `<group>_<topic>`. */
export const hasRivalGroup = (groups: Pick<GroupTable, 'find'>, group: string, topic: string): boolean =>
  groups.find(`${group}_${topic}`) !== undefined;

/** The topic that the group has asked for. */
const poppedTopicOf = ({ group, topic }: Omit<QueuePosition, 'queueId'>): string => topicOfPopRetry(group, topic) ?? topic;

/** Writes failed messages to the retry topics and the dead letter topics of groups that pop. */
export class RetryCopies {
  /** Since the start. */
  retryCount = 0;

  constructor(private readonly options: RetryCopiesOptions) {}

  /** Creates the topic for the copies from a queue when it is missing. The caller waits until it is saved. */
  targetOf(position: QueuePosition, kind: CopyKind): string {
    const { config, groups, offsets, redeliveryTopics } = this.options;
    const { group } = position;
    if (kind === 'dead letter') return redeliveryTopics.deadLetterQueue(group).topic.topicName;
    if (kind === 'pulled retry') return this.ensure(retryTopic(group));
    const popped = poppedTopicOf(position);
    // Version 1 by default, because Apache reads no other by default.
    const topic = popRetryTopic(group, popped, config.enableRetryTopicV2 || hasRivalGroup(groups, group, popped) ? 2 : 1);
    this.ensure(topic);
    // The offset makes the copies count in the lag, also while no consumer runs.
    if (offsets.ofTopic(group, topic) === undefined) offsets.commit({ group, topic, queueId: 0 }, 0);
    return topic;
  }

  /** Resolves when the copy is written and, in a set whose sends wait for slaves, confirmed. It may not be flushed yet. Never rejects. */
  async append(message: MessageExt, failure: Failure): Promise<AppendOutcome> {
    const { store, writer, stats } = this.options;
    const { group, targetTopic, kind, count } = failure;
    const isDeadLetter = kind === 'dead letter';
    const popped = poppedTopicOf({ group, topic: message.topic });
    // Apache's slaves take an offset whether or not they have the copy. An elected master waits by itself.
    const waitForStore = store.role === 'sync-master';
    const place = { topic: targetTopic, queueId: 0, reconsumeTimes: message.reconsumeTimes + count, waitForStore };
    // Without the redirects: a message that came through the timer must not wait there again.
    const appendWith = (properties: ReadonlyMap<string, string>) =>
      writer.append(draftOf(message, { ...place, properties })).then(confirmedOrRefused);
    const properties = retriedProperties(message, popped, failure);
    let outcome = await appendWith(
      isDeadLetter ? deadLetterProperties(properties).set(RETRY_REASON, DefaultReason.UNACKNOWLEDGED) : properties,
    );
    // What does not fit with more properties fits as it was stored before.
    if (outcome.kind === 'message-illegal') outcome = await appendWith(withoutOwner(message.properties));
    if (!isAccepted(outcome)) return outcome;
    if (kind === 'pulled retry') return outcome;
    stats.countSendBack(group, popped);
    if (isDeadLetter) stats.countDeadLetter(group, popped);
    else this.retryCount += 1;
    return outcome;
  }

  private ensure(topic: string): string {
    const { topics } = this.options;
    if (topics.find(topic) === undefined) topics.ensure({ topic, queues: 1, topicSysFlag: 0 }, false);
    return topic;
  }
}

function retriedProperties(message: MessageExt, topic: string, { group, popTime }: Failure): Map<string, string> {
  const properties = new Map(message.properties).set(PropertyName.ORIGIN_GROUP, group).set(PropertyName.RETRY_TOPIC, topic);
  if (!properties.has(PropertyName.ORIGIN_MESSAGE_ID))
    properties.set(PropertyName.ORIGIN_MESSAGE_ID, offsetMessageId(message.storeHost, message.physicalOffset));
  if (message.topic === topic || !properties.has(PropertyName.FIRST_POP_TIME)) properties.set(PropertyName.FIRST_POP_TIME, String(popTime));
  return properties;
}

/** A message that was sent again may still name an earlier group or topic, and this group would skip it in the retry topic. */
function withoutOwner(properties: ReadonlyMap<string, string>): Map<string, string> {
  return new Map([...properties].filter(([name]) => name !== PropertyName.ORIGIN_GROUP && name !== PropertyName.RETRY_TOPIC));
}
