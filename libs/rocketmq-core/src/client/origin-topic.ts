import { isDlqTopic, PropertyName, topicOfPopRetry } from '../protocol/index.js';
import type { ReceivedMessage } from './message-types.js';
import { DEAD_LETTER_ORIGIN } from './reserved-names.js';

/** The topic from which the group received the message. It is a dead-letter topic when the message was a dead letter before. */
export function failedTopicOf(group: string, { properties }: Pick<ReceivedMessage, 'properties'>): string | undefined {
  const topic = properties.get(PropertyName.RETRY_TOPIC) ?? properties.get(PropertyName.DLQ_ORIGIN_TOPIC);
  // Apache names the topic in which the message was stored, which for a popped retry is the POP retry topic.
  return topic === undefined ? undefined : (topicOfPopRetry(group, topic) ?? topic);
}

export function originTopicOf(group: string, message: Pick<ReceivedMessage, 'properties'>): string | undefined {
  const topic = failedTopicOf(group, message);
  // Read only in this case: an application may have copied the properties of a dead letter to a message of its own.
  return topic !== undefined && isDlqTopic(topic) ? (message.properties.get(DEAD_LETTER_ORIGIN) ?? topic) : topic;
}
