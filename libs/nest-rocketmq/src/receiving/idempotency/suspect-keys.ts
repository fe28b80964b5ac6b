// A key such as `order-undefined` usually stands for many messages, although a correct key may have an optional part. So the content is stored with
// such a key, and only a message that has this content is skipped.
import type { ReceivedMessage } from 'rocketmq-core/client';
import { sha256 } from '../../common/sha256.js';
import { outboxContentOf } from '../../listener/message-ids.js';
import { RejectException } from '../../listener/outcome.js';
import { contentOf } from './fingerprint.js';
import type { IdempotencyEntry } from './idempotency-store.js';

/** What JavaScript makes of a missing field or of an object in a text. Random ids and words can contain `NaN` or `null`, so no letter may be next to them. */
const MISSING_VALUE = /^$|undefined|(?<![a-zA-Z])(?:NaN|null)(?![a-zA-Z])|\[object \w+\]|Invalid Date/;
const ID_DIGEST_LENGTH = 4;

export const isSuspectKey = (key: unknown): boolean => typeof key === 'string' && MISSING_VALUE.test(key);

/**
 * A digest of topic, tag and body. For a message from the outbox, a digest of its id follows, because its copies have other bodies if an interceptor
 * encrypts them, or if their sender has handled the cause again.
 */
export function suspectFingerprintOf(message: ReceivedMessage): string {
  const { messageId, topic, tags, body, properties } = message;
  const id = outboxContentOf(message, properties) === 'original' ? sha256('base64url', messageId).slice(0, ID_DIGEST_LENGTH) : '';
  return contentOf(sha256('base64url', JSON.stringify([topic, tags]), body)) + id;
}

/** @param stored the fingerprint of the message that has used the key @throws RejectException */
export function assertCopy({ key, fingerprint = '' }: IdempotencyEntry, stored = ''): void {
  const content = contentOf(fingerprint);
  const id = fingerprint.slice(content.length);
  if (contentOf(stored) === content || (id !== '' && stored.slice(content.length) === id)) return;
  throw new RejectException(
    `the idempotency key ${JSON.stringify(key)} seems to contain a missing value, and was used by a message ${stored === '' ? 'whose content is not known' : 'with other content'}. ` +
      'Correct the key function, which receives the payload before any pipe has run, and resend this message. ' +
      "If the key is correct, add 'doubtful-duplicate' to the connection's option silencedWarnings",
  );
}
