import {
  appendProperty,
  COPIED_FORWARD,
  encodeRecord,
  PROPERTIES_SIZE_MAX,
  PropertyName,
  printProperties,
  propertyOf,
  recordSize,
  TRANS_CHECK_MAX_TIME_TOPIC,
  TRANS_HALF_TOPIC,
  type MessageExt,
  withTransactionType,
} from '../../protocol/index.js';
import type { MessageDraft } from '../../store/index.js';
import { draftOf } from '../sending/draft-of.js';

/** All half messages are in one queue, and their op messages in the queue of the same number. As Java: TransactionalMessageBridge. */
export const HALF_QUEUE = 0;
/** Bytes that the broker adds to the properties of a half message when it checks the transaction. */
const OWN_PROPERTIES_SIZE = 128;
const HALF_PROPERTIES_SIZE_MAX = PROPERTIES_SIZE_MAX - OWN_PROPERTIES_SIZE;
/** When a broker first stored the half message. Only its copies have this property. */
const FIRST_STORE_TIME = 'TRAN_FIRST_STORE_TIME';
/** When the producer was last asked. Only a copy that was written between two checks has this property. */
const LAST_CHECK_TIME = 'TRAN_CHECK_TIME';
const NUMBER = /^-?\d{1,15}$/;
const SECOND_MS = 1000;

/** Why the message cannot be a half message; undefined when it can. */
export function halfProblem({ properties }: MessageDraft): string | undefined {
  if (propertyOf(properties, PropertyName.PGROUP) === undefined) return 'a transactional message must specify its producer group';
  // Avoids counting the bytes of short texts, which are the common case.
  if (properties.length * 3 <= HALF_PROPERTIES_SIZE_MAX || Buffer.byteLength(properties) <= HALF_PROPERTIES_SIZE_MAX) return undefined;
  return `the properties of a transactional message must not exceed ${HALF_PROPERTIES_SIZE_MAX} bytes, including those that the broker adds`;
}

/** The half message for the message of a producer. As Java: TransactionalMessageBridge.parseHalfMessageInner. */
export function halfOf(draft: MessageDraft): MessageDraft {
  const uniqueKey = propertyOf(draft.properties, PropertyName.UNIQ_KEY);
  let { properties } = draft;
  if (uniqueKey !== undefined) properties = appendProperty(properties, PropertyName.TRANSACTION_ID, uniqueKey);
  properties = appendProperty(properties, PropertyName.REAL_TOPIC, draft.topic);
  properties = appendProperty(properties, PropertyName.REAL_QID, String(draft.queueId));
  return { ...draft, topic: TRANS_HALF_TOPIC, queueId: HALF_QUEUE, sysFlag: withTransactionType(draft.sysFlag, 'none'), properties };
}

/** The producer group of a half message, and the topic and queue that it was sent to. */
export interface HalfTarget {
  readonly group: string;
  readonly topic: string;
  readonly queueId: number;
}

/** Undefined for a half message that no transaction can end. */
export function halfTargetOf({ properties }: MessageExt): HalfTarget | undefined {
  const group = properties.get(PropertyName.PGROUP);
  const topic = properties.get(PropertyName.REAL_TOPIC);
  const queueText = properties.get(PropertyName.REAL_QID) ?? '';
  if (group === undefined || topic === undefined || !/^\d{1,9}$/.test(queueText)) return undefined;
  return { group, topic, queueId: Number(queueText) };
}

/** The message that consumers see. As Java: EndTransactionProcessor.endMessageTransaction (5.4 and later). */
export function committedOf(half: MessageExt, target: HalfTarget): MessageDraft {
  const properties = new Map(half.properties);
  properties.delete(PropertyName.REAL_TOPIC);
  properties.delete(PropertyName.REAL_QID);
  properties.delete(FIRST_STORE_TIME);
  properties.delete(COPIED_FORWARD);
  properties.delete(LAST_CHECK_TIME);
  return draftOf(half, {
    topic: target.topic,
    queueId: target.queueId,
    properties,
    sysFlag: withTransactionType(half.sysFlag, 'commit'),
    preparedTransactionOffset: half.physicalOffset,
  });
}

/**
 * A copy of a half message for the end of the queue, written before the broker asks the producer. As Java:
 * TransactionalMessageBridge.renewHalfMessageInner.
 */
export function renewedOf(half: MessageExt, changes: ReadonlyMap<string, string>): MessageDraft {
  const properties = new Map([...half.properties, ...changes, [FIRST_STORE_TIME, String(beginOf(half))]]);
  // A copy without a check must not begin the pause again, or a busy broker would never ask.
  if (changes.has(PropertyName.TRANSACTION_CHECK_TIMES)) properties.delete(LAST_CHECK_TIME);
  else if (checkTimesOf(half) > 0) properties.set(LAST_CHECK_TIME, String(lastCheckOf(half)));
  return draftOf(half, { topic: TRANS_HALF_TOPIC, queueId: HALF_QUEUE, properties, waitForStore: true });
}

/** As Java: DefaultTransactionalMessageCheckListener.toMessageExtBrokerInner. */
export const discardedOf = (half: MessageExt): MessageDraft =>
  draftOf(half, { topic: TRANS_CHECK_MAX_TIME_TOPIC, queueId: 0, waitForStore: true });

/**
 * Puts a half message that was given up back into its queue, and counts its checks from 0 again. As Java:
 * AdminBrokerProcessor.resumeCheckHalfMessage.
 */
export function resumedOf(half: MessageExt): MessageDraft {
  return renewedOf(half, new Map([[PropertyName.TRANSACTION_CHECK_TIMES, '0']]));
}

/** How often the broker asked the producer. */
export function checkTimesOf({ properties }: MessageExt): number {
  const text = properties.get(PropertyName.TRANSACTION_CHECK_TIMES) ?? '';
  return NUMBER.test(text) ? Math.max(0, Number(text)) : 0;
}

/** When the transaction began, by the broker's clock. Java uses the birth time, which comes from the producer's clock. */
export const beginOf = (half: MessageExt): number => earlierTimeOf(half, FIRST_STORE_TIME);

/** When the broker last asked the producer, if it has done so. */
export const lastCheckOf = (half: MessageExt): number => earlierTimeOf(half, LAST_CHECK_TIME);

/** The time in a property, or the store time if that is earlier, as it is after the clock was set back. */
function earlierTimeOf({ properties, storeTimestamp }: MessageExt, name: string): number {
  const text = properties.get(name) ?? '';
  return NUMBER.test(text) ? Math.min(Number(text), storeTimestamp) : storeTimestamp;
}

/** Queue offset of the copy that the producer knows, if the half message was moved without asking the producer. */
export function preparedOffsetOf({ properties }: MessageExt): number | undefined {
  const text = properties.get(PropertyName.TRAN_PREPARED_QUEUE_OFFSET) ?? '';
  return NUMBER.test(text) ? Number(text) : undefined;
}

/**
 * How long after its beginning a transaction is not checked. As Java:
 * TransactionalMessageServiceImpl.getImmunityTime.
 */
export function immunityMs({ properties }: MessageExt, transactionTimeoutMs: number): number {
  const text = properties.get(PropertyName.CHECK_IMMUNITY_TIME_IN_SECONDS) ?? '';
  const seconds = NUMBER.test(text) ? Number(text) : -1;
  return seconds === -1 ? transactionTimeoutMs : seconds * SECOND_MS;
}

/**
 * How long after its beginning a producer may end a transaction without a check; never less than the time before the first check.
 * Undefined when the message does not set a time. As Java: TransactionalMessageUtil.getImmunityTime.
 */
export function endableForMs({ properties }: MessageExt, transactionTimeoutMs: number): number | undefined {
  const text = properties.get(PropertyName.CHECK_IMMUNITY_TIME_IN_SECONDS);
  if (text === undefined) return undefined;
  return Math.max(NUMBER.test(text) ? Number(text) * SECOND_MS : 0, transactionTimeoutMs);
}

/**
 * The record that a check sends to the producer: with the original topic and queue, and the offsets of the half message. As Java: sendCheckMessage.
 */
export function askedRecord(half: MessageExt, { topic, queueId }: HalfTarget): Buffer {
  const content = { ...half, topic, queueId, properties: printProperties(half.properties) };
  const record = Buffer.allocUnsafe(recordSize(content));
  encodeRecord(record, 0, content, half);
  return record;
}
