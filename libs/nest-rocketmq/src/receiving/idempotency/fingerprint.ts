// A message id does not prove that two messages are copies: Java's producer gives a `Message` object its id once, and keeps it when the application
// changes the object and sends it again.
import type { ReceivedMessage } from 'rocketmq-core/client';
import { CAUSE_ID } from '../../listener/cause.js';
import { hasRepeatableId, OUTBOX_ID, outboxContentOf } from '../../listener/message-ids.js';
import { sha256 } from '../../common/sha256.js';

/** Together with a random token, both parts must fit into the column `owner` of MySQL's table. */
const CONTENT_LENGTH = 16;
const PROPERTIES_LENGTH = 4;

/** Properties that differ between copies. RocketMQ's own have upper-case names; then follow those of our clients and of common tracers. */
const VARYING_PROPERTY =
  /^([^a-z]*|retryReason|deadLetter\w+|redrivenFrom|movedLetter|fromGrpcClient|trace(parent|state)|baggage|b3|[xX]-[bB]3-.*|sw8.*|uber-trace-id|sentry-trace|x-datadog-.*)$/;

/**
 * Returns a digest of topic, tag, keys and body, followed by a digest of the application's properties. Only the first part decides whether a message
 * is handled, because a send hook may give each attempt of one send other properties. For a message with a repeatable id, the keys and
 * the body belong to the second part, because a repeat may contain a new timestamp or generated id.
 * @param properties the properties of the message, passed separately because its getter rebuilds them on each access
 */
export function fingerprintOf(message: ReceivedMessage, properties: ReceivedMessage['properties']): string {
  const { topic, tags, keys, body } = message;
  // The outbox never reuses an id, while a send interceptor that encrypts gives each of its copies another body.
  const isFromOutbox = properties.has(OUTBOX_ID) && outboxContentOf(message, properties) !== 'changed';
  const content = sha256('base64url', JSON.stringify([topic, tags, isFromOutbox ? [] : keys]), isFromOutbox ? '' : body);
  return content.slice(0, CONTENT_LENGTH) + detailsOf(message, properties, isFromOutbox).slice(0, PROPERTIES_LENGTH);
}

/** Returns the properties that the application has set, in a fixed order. */
export const ownPropertiesOf = (properties: ReceivedMessage['properties']): [string, string][] =>
  [...properties].filter(([name]) => !VARYING_PROPERTY.test(name)).sort();

function detailsOf({ messageId, keys, body }: ReceivedMessage, properties: ReceivedMessage['properties'], isFromOutbox: boolean): string {
  const isRepeatable = isFromOutbox && hasRepeatableId(messageId, properties);
  if (!isRepeatable && isFromOutbox) return '';
  // The outbox gives the messages of a `sendBatch` call a random sharding key.
  const own = ownPropertiesOf(properties).filter(([name]) => !(isRepeatable && name === 'queueKey'));
  if (isRepeatable) return sha256('base64url', JSON.stringify([own, keys, properties.get(CAUSE_ID)]), body);
  return own.length === 0 ? '' : sha256('base64url', JSON.stringify(own));
}

/** The part of a fingerprint that all copies of a message have in common. */
export const contentOf = (fingerprint: string): string => fingerprint.slice(0, CONTENT_LENGTH);
