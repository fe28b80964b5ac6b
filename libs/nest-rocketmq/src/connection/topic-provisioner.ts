import type { TopicSettings } from 'rocketmq-core/client';
import { MissingTopicsError } from '../errors.js';
import type { RocketMQConnection } from './rocketmq.connection.js';

// Brokers create the topics of dead letters and retries themselves.
const isOfTheBroker = (topic: string) => topic.startsWith('%');

/**
 * Checks or creates the topics of the listeners and of the `topics` option, as `ensureTopics` says. Existing topics do not change.
 * @throws MissingTopicsError, and any error of the cluster
 */
export async function provisionTopics(connection: RocketMQConnection, ofListeners: readonly string[]): Promise<void> {
  const { ensureTopics = 'off', topics = [] } = connection.options;
  if (ensureTopics === 'off') return;
  const wanted = new Map<string, TopicSettings>(ofListeners.filter((topic) => !isOfTheBroker(topic)).map((topic) => [topic, { topic }]));
  for (const one of topics) {
    const settings = typeof one === 'object' ? one : { topic: String(one) };
    wanted.set(settings.topic, settings);
  }
  const admin = connection.unwrap().admin().topics;
  const missing: TopicSettings[] = [];
  for (const settings of wanted.values()) if ((await admin.route(settings.topic)) === undefined) missing.push(settings);
  if (ensureTopics === 'check') {
    if (missing.length > 0)
      throw new MissingTopicsError(
        missing.map(({ topic }) => topic),
        connection.name,
      );
    return;
  }
  for (const settings of missing) await admin.createOrUpdate(settings);
}
