import { isProtocolViolation, ProtocolViolation, young } from '../base/index.js';
import {
  compressionType,
  decompress,
  formatHost,
  parseOffsetMessageId,
  InspectedRecord,
  isCompressed,
  isDlqTopic,
  isRetryTopic,
  type MessageExt,
  type MessageQueue,
  offsetMessageId,
  PropertyName,
  shardingKeyOf,
} from '../protocol/index.js';
import type { ReceivedMessage } from './message-types.js';

/** A message with what is known from its pull. */
export interface PulledMessage {
  readonly message: MessageExt;
  /** First offset and end of the queue, as the broker reported them with the pull. Undefined when the message was not pulled. */
  readonly bounds: { readonly minOffset: number; readonly maxOffset: number } | undefined;
  /** Failed deliveries in this process that the broker does not know of, because the message could not be handed back. */
  readonly localFailures: number;
}

/** Size limit of a decompressed body, bytes: far above the limits of producers, and low enough to protect the process. */
const BODY_SIZE_MAX = 64 * 1024 * 1024;

/** @throws ProtocolViolation when the body cannot be decompressed */
export function plainBody(message: Pick<MessageExt, 'body' | 'sysFlag'>, sizeMax = BODY_SIZE_MAX): Buffer {
  if (!isCompressed(message.sysFlag)) return message.body;
  const type = compressionType(message.sysFlag);
  if (type === undefined) throw new ProtocolViolation('the body has an unknown compression type');
  return decompress(message.body, type, sizeMax);
}

export function keysOf(properties: ReadonlyMap<string, string>): readonly string[] {
  const text = properties.get(PropertyName.KEYS);
  if (text === undefined || text === '') return [];
  // Most messages have one key, and `split` is a call into native code.
  return text.includes(' ') ? text.split(' ').filter((key) => key !== '') : young([text]);
}

/** Reads a single property without parsing the others. */
export const propertyIn = (message: MessageExt, name: string): string | undefined =>
  message instanceof InspectedRecord ? message.property(name) : message.properties.get(name);

// A process may load two copies of this package. A global symbol lets each copy use the messages of the other.
const ownAttempt = Symbol.for('rocketmq-core.received.attempt');

/** The property UNIQ_KEY, or the offset id. */
export function messageIdOf(message: MessageExt): string {
  return propertyIn(message, PropertyName.UNIQ_KEY) ?? offsetMessageId(message.storeHost, message.physicalOffset);
}

/** The topic that a message was first sent to. As Java: resetRetryAndNamespace. */
export function originalTopic(message: MessageExt): string {
  const { topic } = message;
  return (isRetryTopic(topic) ? message.properties.get(PropertyName.RETRY_TOPIC) : undefined) ?? topic;
}

/** Failures in the group that consumes the message. The count of a dead letter belongs to another group. */
export const failuresOf = ({ message, localFailures }: Pick<PulledMessage, 'message' | 'localFailures'>): number =>
  localFailures + (isDlqTopic(message.topic) ? 0 : message.reconsumeTimes);

/**
 * The number of a delivery to its group; 1 is the first. This is `reconsumeTimes` + 1, except for dead letters: their `reconsumeTimes` counts the
 * failures that made them dead letters.
 * @param message a message that was created for a test needs no `queue`
 */
export function attemptOf(message: Pick<ReceivedMessage, 'reconsumeTimes'> & Partial<Pick<ReceivedMessage, 'queue'>>): number {
  const attempt = (message as Partial<Received>)[ownAttempt];
  if (attempt !== undefined) return attempt;
  return message.queue !== undefined && isDlqTopic(message.queue.topic) ? 1 : message.reconsumeTimes + 1;
}

/**
 * Creates the message for a listener. It stays valid for as long as the application keeps it, and keeps the broker's answer to the pull in memory.
 * @throws ProtocolViolation when the body cannot be decompressed
 */
export function receivedMessage(pulled: PulledMessage, queue: MessageQueue): ReceivedMessage {
  return new Received(pulled, queue);
}

/** A message for inspection. A body that cannot be decompressed stays as it is stored, so that it does not fail a whole page. */
export function storedMessage(message: MessageExt, queue: MessageQueue): ReceivedMessage {
  const received = (from: MessageExt) => receivedMessage({ message: from, bounds: undefined, localFailures: 0 }, queue);
  try {
    return received(message);
  } catch (error) {
    if (!isProtocolViolation(error)) throw error;
    return received(Object.create(message, { sysFlag: { value: 0 } }) as MessageExt);
  }
}

/** As `storedMessage`, but the body is decompressed at each access and never kept. A response of 12 MiB can expand to gigabytes. */
export function lazyMessage(message: MessageExt, queue: MessageQueue): ReceivedMessage {
  const { sysFlag } = message;
  if (!isCompressed(sysFlag)) return storedMessage(message, queue);
  return {
    ...storedMessage(Object.create(message, { sysFlag: { value: 0 } }) as MessageExt, queue),
    sysFlag,
    get body() {
      return storedMessage(message, queue).body;
    },
  };
}

/**
 * Every field is an own value, so that a spread, `structuredClone` and `postMessage` copy it. Getters of the prototype are lost in a copy, a proxy
 * cannot be cloned, and defining getters on each instance takes as long as computing the values.
 */
class Received implements ReceivedMessage {
  readonly messageId: string;
  readonly offsetMessageId: string;
  readonly topic: string;
  readonly body: Buffer;
  readonly tags: string | undefined;
  readonly keys: readonly string[];
  readonly properties: ReadonlyMap<string, string>;
  readonly flag: number;
  readonly sysFlag: number;
  readonly queue: MessageQueue;
  readonly queueOffset: number;
  readonly physicalOffset: number;
  readonly storeSize: number;
  readonly bornTimestamp: number;
  readonly bornHost: string;
  readonly storeTimestamp: number;
  readonly storeHost: string;
  readonly reconsumeTimes: number;
  readonly transactionId: string | undefined;
  readonly #attempt: number;

  constructor({ message, bounds, localFailures }: PulledMessage, queue: MessageQueue) {
    const { physicalOffset, reconsumeTimes } = message;
    const origin = originOf(message);
    const properties = copyProperties(message, bounds);
    const uniqueKey = properties.get(PropertyName.UNIQ_KEY);
    this.offsetMessageId = origin.offsetMessageId;
    this.messageId = uniqueKey ?? this.offsetMessageId;
    this.topic = originalTopic(message);
    this.body = plainBody(message);
    this.tags = properties.get(PropertyName.TAGS);
    this.keys = keysOf(properties);
    this.properties = properties;
    this.flag = message.flag;
    this.sysFlag = message.sysFlag;
    this.queue = queue;
    this.queueOffset = message.queueOffset;
    this.physicalOffset = physicalOffset;
    this.storeSize = message.storeSize;
    this.bornTimestamp = message.bornTimestamp;
    this.bornHost = origin.bornHost;
    this.storeTimestamp = message.storeTimestamp;
    this.storeHost = origin.storeHost;
    this.reconsumeTimes = reconsumeTimes + localFailures;
    this.transactionId = properties.get(PropertyName.TRAN_MSG) === 'true' ? uniqueKey : undefined;
    this.#attempt = 1 + localFailures + (isDlqTopic(queue.topic) ? 0 : reconsumeTimes);
  }

  /** Undefined in a copy that has this prototype. */
  get [ownAttempt](): number | undefined {
    return #attempt in this ? this.#attempt : undefined;
  }
}

function originOf(message: MessageExt): Pick<ReceivedMessage, 'bornHost' | 'storeHost' | 'offsetMessageId'> {
  if (message instanceof InspectedRecord) return message.origin();
  const { bornHost, storeHost, physicalOffset } = message;
  return { bornHost: formatHost(bornHost), storeHost: formatHost(storeHost), offsetMessageId: offsetMessageId(storeHost, physicalOffset) };
}

/** A copy: when the message is handed back, it has the original properties, whatever the listener changed. */
function copyProperties(message: MessageExt, bounds: PulledMessage['bounds']): Map<string, string> {
  const properties = message instanceof InspectedRecord ? message.copyProperties() : new Map(message.properties);
  if (bounds === undefined) return properties;
  return properties.set(PropertyName.MIN_OFFSET, String(bounds.minOffset)).set(PropertyName.MAX_OFFSET, String(bounds.maxOffset));
}

/** `host:port` of the broker that has stored a message. Undefined when the text is not an offset id. */
export function storeHostOf(offsetId: string): string | undefined {
  const parsed = parseOffsetMessageId(offsetId);
  return parsed && formatHost(parsed.host);
}

/** The key by which a message is ordered. Does not parse all properties, which would stay in memory while the message waits. */
export const orderKeyOf = (message: MessageExt): string => shardingKeyOf({ get: (name) => propertyIn(message, name) }) ?? '';
