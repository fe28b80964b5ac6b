import type { TopicDetail } from '../../api/contract.js';
import { useI18n } from '../../i18n/index.js';

/** Names the type of a topic as the dialog that creates one does. */
export function useTopicType() {
  const { kinds, messageTypes } = useI18n().t.topics;
  const ofMessages = (type = 'NORMAL') => new Map(Object.entries(messageTypes)).get(type) ?? type;
  return {
    ofMessages,
    ofTopic: ({ kind, brokers }: TopicDetail) => (kind === 'normal' ? ofMessages(brokers[0]?.messageType) : kinds[kind]),
  };
}
