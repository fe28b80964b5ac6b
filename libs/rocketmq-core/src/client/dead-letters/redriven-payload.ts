import { dlqTopic, type MessageExt, type MessageQueue, printProperties, PropertyName, shardingKeyOf } from '../../protocol/index.js';
import { RECONSUME_TIMES } from '../consumer/retry-limit.js';
import { COMPRESSION_FLAGS, deliveryProperties } from '../consumer/push/delivery/redelivery.js';
import type { Payload } from '../producer/outgoing.js';
import { queueByKey } from '../producer/queue-choice.js';
import type { Target } from '../producer/sender.js';
import { DEAD_LETTER_ORIGIN, DEAD_LETTER_ORIGIN_QUEUE, DEAD_LETTER_REASON, originQueueText, REDRIVEN_FROM } from '../reserved-names.js';
import { failedTopicOf, originTopicOf } from '../origin-topic.js';
import type { RetryPlace, RetryRoute } from './retry-route.js';

/**
 * `group`: sends to the retry topic, so that only the group that failed receives the message. `topic`: sends to the original topic, so that every
 * group receives it.
 */
export type RedriveTarget = 'group' | 'topic';

/**
 * Properties from the earlier life of the message. A resent message must not have them: its failures no longer count, and a requester no longer waits
 * for the reply.
 */
const historyProperties: readonly string[] = [
  PropertyName.DLQ_ORIGIN_TOPIC,
  PropertyName.DLQ_ORIGIN_MESSAGE_ID,
  PropertyName.RECONSUME_TIME,
  PropertyName.MAX_RECONSUME_TIMES,
  PropertyName.CONSUME_START_TIME,
  PropertyName.CORRELATION_ID,
  PropertyName.REPLY_TO_CLIENT,
  PropertyName.TTL,
  PropertyName.ORIGIN_GROUP,
  PropertyName.FIRST_POP_TIME,
  PropertyName.POP_CK,
  DEAD_LETTER_REASON,
];

export interface RedrivenMessage {
  readonly payload: Payload;
  readonly target: Target;
  /** Messages with the same value must be sent in their order. */
  readonly orderKey: string | undefined;
}

/**
 * Converts a dead letter to a message that has not failed yet. It keeps its message id.
 * @param route to the group that failed; undefined for the original topic
 * @returns undefined when the message does not say which topic it was sent to
 */
export async function redrivenMessage(
  message: MessageExt,
  group: string,
  queue: MessageQueue,
  route: RetryRoute | undefined,
): Promise<RedrivenMessage | undefined> {
  const topic = route === undefined ? originTopicOf(group, message) : failedTopicOf(group, message);
  if (topic === undefined) return undefined;
  const retry = await route?.(message, topic);
  const properties = resentProperties(message, topic, retry);
  properties.set(REDRIVEN_FROM, `${dlqTopic(group)}@${queue.brokerName}:${queue.queueId}:${message.queueOffset}`);
  return {
    payload: {
      topic: retry?.topic ?? topic,
      flag: message.flag,
      sysFlag: message.sysFlag & COMPRESSION_FLAGS,
      properties: printProperties(properties),
      body: message.body,
      batch: false,
      reconsumeTimes: 0,
      // Brokers before 4.9.3 fail on a send to a retry topic without a limit. Any limit above 0 lets the message pass.
      maxReconsumeTimes: retry === undefined ? undefined : RECONSUME_TIMES,
    },
    target: retry?.target ?? orderedTarget(message),
    orderKey: retry?.orderKey ?? shardingKeyOf(message.properties) ?? message.properties.get(DEAD_LETTER_ORIGIN_QUEUE),
  };
}

/** The queue of the message's key, or else the one in which it was consumed in order. If that queue is gone, its messages still share one. */
function orderedTarget({ properties }: MessageExt): Target {
  const key = shardingKeyOf(properties);
  if (key !== undefined) return (queues) => queueByKey(queues, key);
  const origin = properties.get(DEAD_LETTER_ORIGIN_QUEUE);
  if (origin === undefined) return 'any';
  return (queues) => queues.find((queue) => originQueueText(queue) === origin) ?? queueByKey(queues, origin);
}

function resentProperties(message: MessageExt, topic: string, retry: RetryPlace | undefined): Map<string, string> {
  const properties = new Map(message.properties);
  for (const name of [...deliveryProperties, ...historyProperties]) properties.delete(name);
  if (retry === undefined) {
    for (const name of [PropertyName.RETRY_TOPIC, PropertyName.ORIGIN_MESSAGE_ID, DEAD_LETTER_ORIGIN, DEAD_LETTER_ORIGIN_QUEUE])
      properties.delete(name);
    return properties;
  }
  if (retry.owner !== undefined) properties.set(PropertyName.ORIGIN_GROUP, retry.owner);
  return properties.set(PropertyName.RETRY_TOPIC, topic);
}
