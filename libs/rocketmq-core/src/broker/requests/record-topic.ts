import { decodeRecord, isRelayTopic, PropertyName } from '../../protocol/index.js';

/** The topic that a producer sent the message to, also while it waits for its time or its transaction. */
export function topicOfRecord(record: Buffer): string {
  const { topic, properties } = decodeRecord(record);
  return (isRelayTopic(topic) && properties.get(PropertyName.REAL_TOPIC)) || topic;
}
