import { hash } from 'node:crypto';
import type { ReceivedMessage } from 'rocketmq-core/client';
import type { RocketMQConnection } from '../../connection/rocketmq.connection.js';
import { warnUnlessSilenced } from '../../common/heuristic-warnings.js';
import { CAUSE_ID, CAUSE_KEY, ROOT_ID } from '../../listener/cause.js';
import type { RocketMQContext } from '../../listener/rocketmq.context.js';
import { hasRepeatableId, OUTBOX_ID, outboxContentOf } from '../../listener/message-ids.js';
import { writeEntry } from '../../telemetry/log-entry.js';
import { contentOf, ownPropertiesOf } from './fingerprint.js';
import type { IdempotencyEntry } from './idempotency-store.js';
import { isById } from './message-keys.js';

const SKIPPED = 'a message was skipped, because it has already been handled';
const OTHER_PROPERTIES =
  'a message was skipped as a duplicate of an earlier one with the same id, although their properties differ. If they are different messages, set the key option of @Idempotent';
const OTHER_CONTENT =
  'a message was skipped as a repeat of an earlier one, although their content differs. Its sender has handled the same cause again, ' +
  'so check that only timestamps or generated ids have changed';

/** The reasons to doubt that a skipped message was a duplicate. */
const DOUBTS = {
  followUp:
    'it was sent as a result of the message that used this key. If the listener reschedules its work, add the number of the round to the key, or remove the key option',
  otherContent:
    'its content differs from that of an earlier message with this key. If they are different messages, make the key option tell them apart. ' +
    'The key function receives the payload before any pipe has run',
  otherLabels:
    'its keys or properties differ from those of an earlier message with the same id and body. If they are different messages, make the key option tell them apart',
};
type Doubt = keyof typeof DOUBTS;

/** A listener remembers at least this many keys, and at most twice as many. */
const REMEMBERED_MIN = 2500;

interface Seen {
  readonly messageId: string;
  readonly destination: string;
  readonly body: string;
  /** A digest of the keys and the application's properties. */
  readonly labels: string;
}

const digestOf = (data: string | Uint8Array) => hash('sha256', data, 'base64url');

function seenOf({ messageId, topic, tags = '', keys, body, properties }: ReceivedMessage): Seen {
  // A repeated `sendBatch` call gets another random sharding key.
  const labels = [...keys, ...ownPropertiesOf(properties).filter(([name]) => name !== 'queueKey')];
  return {
    messageId,
    destination: `${topic} ${tags}`,
    body: digestOf(body),
    labels: labels.length === 0 ? '' : digestOf(JSON.stringify(labels)),
  };
}

/** Messages with one id that the store tells apart are remembered separately. */
const placeOf = ({ key, fingerprint }: IdempotencyEntry) => (fingerprint === undefined ? key : `${contentOf(fingerprint)}/${key}`);

/** Identifies a key in a message that its listener sends. It is a digest, because a key may be long or confidential. */
export const keyMarkOf = (entry: IdempotencyEntry | undefined): string | undefined =>
  entry && digestOf(JSON.stringify([entry.group, entry.key])).slice(0, 12);

/** Counts and logs a message that an idempotent listener has skipped. */
function logDuplicate(
  { observers, repeatedLog, options }: RocketMQConnection,
  delivery: RocketMQContext,
  key: string,
  differs: boolean,
): void {
  observers.duplicateSkipped({ context: delivery, differs });
  const { topic, messageId, properties } = delivery.getMessage();
  const [context, fields] = [delivery.getListener(), { key, topic, messageId }];
  if (!differs) repeatedLog.write({ context, level: 'log', kind: SKIPPED, text: SKIPPED, fields });
  else if (hasRepeatableId(messageId, properties))
    // These entries have no limit, because any of them may be the one whose difference matters.
    writeEntry(
      { context, level: 'warn', text: OTHER_CONTENT, fields: { ...fields, causeId: properties.get(CAUSE_ID) } },
      options.logFormat,
    );
  else repeatedLog.write({ context, level: 'warn', kind: OTHER_PROPERTIES, text: OTHER_PROPERTIES, fields });
}

/**
 * Reports the messages that one listener skips. Only the application knows whether two messages with one key are the same event, so the key
 * decides, and each reason for doubt is logged once. Contents are compared in memory: a wrong key keeps colliding, so some process sees both.
 */
export class Duplicates {
  private recent = new Map<string, Seen>();
  private earlier = new Map<string, Seen>();
  private readonly reported = new Set<Doubt>();

  constructor(private readonly connection: RocketMQConnection) {}

  noteHandled(entry: IdempotencyEntry | undefined, message: ReceivedMessage): void {
    if (entry !== undefined && ignoresContent(entry, message)) this.remember(entry, message);
  }

  /** @param differs whether the store has found that the message differs from the handled one */
  report(delivery: RocketMQContext, entry: IdempotencyEntry, differs: boolean): void {
    const message = delivery.getMessage();
    logDuplicate(this.connection, delivery, entry.key, differs);
    const isCompared = delivery.callState.response?.recorder?.digest !== undefined;
    const doubt = !differs && !isCompared && ignoresContent(entry, message) ? this.doubtAbout(entry, message) : undefined;
    if (doubt === undefined || this.reported.has(doubt)) return;
    this.reported.add(doubt);
    const text = `${delivery.getListener()} skipped message ${message.messageId} as a duplicate of the key ${JSON.stringify(entry.key)}, but ${DOUBTS[doubt]}`;
    warnUnlessSilenced(this.connection.options, 'doubtful-duplicate', 'Idempotent', text);
  }

  private doubtAbout(entry: IdempotencyEntry, message: ReceivedMessage): Doubt | undefined {
    const { properties } = message;
    if (properties.get(CAUSE_KEY) === keyMarkOf(entry)) return 'followUp';
    const seen = this.recent.get(placeOf(entry)) ?? this.earlier.get(placeOf(entry));
    if (seen === undefined) {
      this.remember(entry, message);
      return undefined;
    }
    if ([properties.get(CAUSE_ID), properties.get(ROOT_ID)].includes(seen.messageId)) return 'followUp';
    const { messageId, destination, body, labels } = seenOf(message);
    const hasSameId = seen.messageId === messageId;
    if (seen.destination !== destination) return 'otherContent';
    if (seen.body === body) return hasSameId && seen.labels !== labels ? 'otherLabels' : undefined;
    // A copy from the outbox has another body if an interceptor encrypts it, or if its sender has handled the cause again.
    return hasSameId && outboxContentOf(message, properties) === 'original' ? undefined : 'otherContent';
  }

  private remember(entry: IdempotencyEntry, message: ReceivedMessage): void {
    if (this.recent.size >= REMEMBERED_MIN) [this.earlier, this.recent] = [this.recent, new Map<string, Seen>()];
    this.recent.set(placeOf(entry), seenOf(message));
  }
}

/** Whether the store would take a message with other content or properties for a copy, without any proof that it is one. */
function ignoresContent(entry: IdempotencyEntry, message: ReceivedMessage): boolean {
  return !isById(entry) || message.properties.has(OUTBOX_ID);
}
