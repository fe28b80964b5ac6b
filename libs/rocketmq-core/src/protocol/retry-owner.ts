import { PropertyName } from './message/property-name.js';
import { retryTopic } from './names.js';

/** `%RETRY%shop_mail` is the retry topic of the group `shop_mail`, and also has the retries of the group `shop` that pops `mail`. */
export function isPopRetryOfOtherGroup(storedTopic: string, property: (name: string) => string | undefined): boolean {
  const owner = property(PropertyName.ORIGIN_GROUP);
  if (owner === undefined) return false;
  const prefix = `${retryTopic(owner)}_`;
  // Apache's copies do not name their topic.
  const topic = property(PropertyName.RETRY_TOPIC) ?? storedTopic.slice(prefix.length);
  return storedTopic === prefix + topic;
}
