import { RequestRejected } from '../../base/index.js';
import {
  isRetryTopic,
  isSendableTopic,
  isWriteable,
  need,
  ResponseCode,
  topicProblem,
  TopicSysFlag,
  type Received,
  type SendMessage,
  type TopicConfig,
} from '../../protocol/index.js';
import type { Clock, Random } from '../../runtime/index.js';
import type { MessageDraft } from '../../store/index.js';
import { type TopicTable, queueCountOf } from '../tables/topic-table.js';

export type SendHeader = Received<(typeof SendMessage)['request']>;

export interface SendTarget {
  readonly topic: TopicConfig;
  readonly queueId: number;
}

export interface SendTargetOptions {
  readonly topics: TopicTable;
  /** Finds or creates a retry topic. @throws RequestRejected */
  readonly retryTopicOf: (topic: string, unitMode: boolean) => TopicConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly settings: {
    readonly brokerPermission: number;
    readonly autoCreateTopicEnable: boolean;
    readonly startAcceptSendRequestTimeStamp: number;
  };
}

/** Why sends are refused before `startAcceptSendRequestTimeStamp`. */
export function earlySendProblem(settings: { readonly startAcceptSendRequestTimeStamp: number }, clock: Clock): string | undefined {
  const startMs = settings.startAcceptSendRequestTimeStamp;
  return startMs > 0 && clock.now() < startMs ? `the broker does not accept messages until ${new Date(startMs).toISOString()}` : undefined;
}

/**
 * Finds the topic and the queue of a send. Creates the topic when it is missing and the settings allow that. As Java:
 * AbstractSendMessageProcessor.msgCheck.
 * @throws RequestRejected when the send is not allowed
 */
export function sendTargetFinder({ topics, retryTopicOf, clock, random, settings }: SendTargetOptions): (header: SendHeader) => SendTarget {
  const create = (name: string, header: SendHeader): TopicConfig => {
    const problem = topicProblem(name);
    if (problem !== undefined) throw new RequestRejected(ResponseCode.INVALID_PARAMETER, problem);
    const wanted = {
      topic: name,
      queues: header.defaultTopicQueueNums ?? 0,
      topicSysFlag: header.unitMode === true ? TopicSysFlag.UNIT : 0,
    };
    const created = topics.createFrom(header.defaultTopic ?? '', wanted, settings.autoCreateTopicEnable);
    if (created === undefined) throw new RequestRejected(ResponseCode.TOPIC_NOT_EXIST, `topic[${name}] not exist, apply first please!`);
    return created;
  };

  return (header) => {
    const name = need(header, 'topic');
    const tooEarly = earlySendProblem(settings, clock);
    if (tooEarly !== undefined) throw new RequestRejected(ResponseCode.SYSTEM_ERROR, tooEarly);
    if (!isSendableTopic(name)) throw new RequestRejected(ResponseCode.NO_PERMISSION, `Sending message to topic[${name}] is forbidden.`);
    const topic = isRetryTopic(name) ? retryTopicOf(name, header.unitMode === true) : (topics.find(name) ?? create(name, header));
    if (topic.order && !isWriteable(settings.brokerPermission)) {
      throw new RequestRejected(ResponseCode.NO_PERMISSION, 'the broker is not accepting messages at the moment');
    }
    return { topic, queueId: queueOf(topic, need(header, 'queueId'), random) };
  };
}

function queueOf(topic: TopicConfig, wanted: number, random: Random): number {
  if (wanted >= queueCountOf(topic) || (wanted < 0 && topic.writeQueueNums < 1)) {
    throw new RequestRejected(
      ResponseCode.INVALID_PARAMETER,
      `queueId[${wanted}] is illegal: topic[${topic.topicName}] has ${topic.writeQueueNums} write and ${topic.readQueueNums} read queues`,
    );
  }
  return wanted < 0 ? random.below(topic.writeQueueNums) : wanted;
}

/**
 * Moves a message that has waited, for its time or for the end of its transaction, out of a queue that its topic has lost meanwhile. Java writes it
 * to that queue, where no consumer reads it. A queue that is closed only for writing counts as lost, because a topic that shrinks closes it next.
 */
export function inOpenQueue(draft: MessageDraft, topics: Pick<TopicTable, 'find'>): MessageDraft {
  const { readQueueNums = 0, writeQueueNums = 0 } = topics.find(draft.topic) ?? {};
  const openCount = Math.min(readQueueNums, writeQueueNums) || readQueueNums;
  return openCount > 0 && draft.queueId >= openCount ? { ...draft, queueId: draft.queueId % openCount } : draft;
}
