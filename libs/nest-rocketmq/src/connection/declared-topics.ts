import type { TopicSettings } from 'rocketmq-core/client';
import type { ListenerSettings } from '../listener/listener-options.js';
import type { RocketMQConnectionOptions } from '../rocketmq.options.js';
import { declaredTypes } from '../topics/define-topics.js';

type Declaration = Exclude<NonNullable<RocketMQConnectionOptions['topics']>[number], string>;

/** Brokers create the topics of dead letters and retries themselves. */
const isOfTheBroker = (topic: string): boolean => topic.startsWith('%');

/** The entries of the option `topics`, and those that features have added. A configuration file may give a name as a number. */
export const sentTopics = (
  { topics }: RocketMQConnectionOptions,
  added: RocketMQConnectionOptions['topics'] = [],
): readonly Declaration[] => [...(topics ?? []), ...added].map((one) => (typeof one === 'object' ? one : { topic: String(one) }));

/**
 * The topics of the listeners and those that the application sends to, each once and with the settings for its creation.
 * @throws InvalidInput when a topic is declared with two types
 */
export function declaredTopics(listeners: readonly ListenerSettings[], sent: readonly Declaration[]): readonly TopicSettings[] {
  const consumed = listeners.flatMap(({ topics, topicType: type }) =>
    topics.filter((topic) => !isOfTheBroker(topic)).map((topic): Declaration => ({ topic, ...(type && { type }) })),
  );
  const all = [...consumed, ...sent];
  const types = declaredTypes(all);
  const merged = new Map<string, TopicSettings>();
  for (const one of all) merged.set(one.topic, { ...merged.get(one.topic), ...one });
  return [...merged.values()].map((settings) => {
    const type = types.get(settings.topic)?.toUpperCase();
    return type === undefined ? settings : { ...settings, attributes: new Map([...(settings.attributes ?? []), ['+message.type', type]]) };
  });
}
