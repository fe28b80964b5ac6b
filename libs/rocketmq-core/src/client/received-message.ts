import { inspect } from 'node:util';
import { isProtocolViolation, ProtocolViolation } from '../base/index.js';
import {
  compressionType,
  decompress,
  formatHost,
  InspectedRecord,
  isCompressed,
  isDlqTopic,
  isRetryTopic,
  type MessageExt,
  type MessageQueue,
  offsetMessageId,
  PropertyName,
} from '../protocol/index.js';
import { lazyObject } from './lazy-object.js';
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
  if (type === undefined) throw new ProtocolViolation('the compression type of the body is not known');
  return decompress(message.body, type, sizeMax);
}

export function keysOf(properties: ReadonlyMap<string, string>): readonly string[] {
  const text = properties.get(PropertyName.KEYS);
  return text === undefined ? [] : text.split(' ').filter((key) => key !== '');
}

/** Reads a single property without parsing the others. */
export const propertyIn = (message: MessageExt, name: string): string | undefined =>
  message instanceof InspectedRecord ? message.property(name) : message.properties.get(name);

// A process may load two copies of this package. Global symbols let each copy use the messages of the other.
const hasOwn = Symbol.for('rocketmq-core.received.has-property');
const ownAttempt = Symbol.for('rocketmq-core.received.attempt');

/** Whether a received message has a property. Unlike `properties`, does not build a map of all properties. */
export const hasProperty = (message: Pick<ReceivedMessage, 'properties'>, name: string): boolean =>
  (message as Partial<Received>)[hasOwn]?.(name) ?? message.properties.has(name);

/** The property UNIQ_KEY, or the offset id. */
export function messageIdOf(message: MessageExt): string {
  return propertyIn(message, PropertyName.UNIQ_KEY) ?? offsetMessageId(message.storeHost, message.physicalOffset);
}

/** The topic that a message was first sent to. As Java: resetRetryAndNamespace. */
export function originalTopic(message: MessageExt): string {
  return (isRetryTopic(message.topic) ? message.properties.get(PropertyName.RETRY_TOPIC) : undefined) ?? message.topic;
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
  return lazyObject(new Received(pulled, queue));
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

// Most listeners read two or three fields. Computing all of them for each message would be expensive.
class Received implements ReceivedMessage {
  readonly reconsumeTimes: number;
  private readonly message: MessageExt;
  private readonly bounds: PulledMessage['bounds'];
  private readonly unpacked: Buffer | undefined;
  private ownProperties: Map<string, string> | undefined;

  constructor(
    { message, bounds, localFailures }: PulledMessage,
    readonly queue: MessageQueue,
  ) {
    this.message = message;
    this.bounds = bounds;
    this.reconsumeTimes = message.reconsumeTimes + localFailures;
    // Decompressed here and not when it is read, so that a message with an unreadable body is never delivered.
    this.unpacked = isCompressed(message.sysFlag) ? plainBody(message) : undefined;
  }

  [hasOwn](name: string): boolean {
    return this.ownProperties === undefined ? propertyIn(this.message, name) !== undefined : this.ownProperties.has(name);
  }

  get [ownAttempt](): number {
    return 1 + this.reconsumeTimes - (isDlqTopic(this.queue.topic) ? this.message.reconsumeTimes : 0);
  }

  get messageId(): string {
    return messageIdOf(this.message);
  }
  get offsetMessageId(): string {
    return offsetMessageId(this.message.storeHost, this.message.physicalOffset);
  }
  get topic(): string {
    return originalTopic(this.message);
  }
  get body(): Buffer {
    return this.unpacked ?? this.message.body;
  }
  get tags(): string | undefined {
    return propertyIn(this.message, PropertyName.TAGS);
  }
  get keys(): readonly string[] {
    return keysOf(this.message.properties);
  }
  /** A copy. When the message is handed back, it has the original properties, whatever the listener changed. */
  get properties(): ReadonlyMap<string, string> {
    return (this.ownProperties ??= this.copyProperties());
  }
  get flag(): number {
    return this.message.flag;
  }
  get sysFlag(): number {
    return this.message.sysFlag;
  }
  get queueOffset(): number {
    return this.message.queueOffset;
  }
  get physicalOffset(): number {
    return this.message.physicalOffset;
  }
  get storeSize(): number {
    return this.message.storeSize;
  }
  get bornTimestamp(): number {
    return this.message.bornTimestamp;
  }
  get bornHost(): string {
    return formatHost(this.message.bornHost);
  }
  get storeTimestamp(): number {
    return this.message.storeTimestamp;
  }
  get storeHost(): string {
    return formatHost(this.message.storeHost);
  }
  get transactionId(): string | undefined {
    const { properties } = this.message;
    return properties.get(PropertyName.TRAN_MSG) === 'true' ? properties.get(PropertyName.UNIQ_KEY) : undefined;
  }

  /** All fields as a plain object, for logs, JSON and copies. */
  toJSON(): ReceivedMessage {
    return {
      messageId: this.messageId,
      offsetMessageId: this.offsetMessageId,
      topic: this.topic,
      body: this.body,
      tags: this.tags,
      keys: this.keys,
      properties: this.properties,
      flag: this.flag,
      sysFlag: this.sysFlag,
      queue: this.queue,
      queueOffset: this.queueOffset,
      physicalOffset: this.physicalOffset,
      storeSize: this.storeSize,
      bornTimestamp: this.bornTimestamp,
      bornHost: this.bornHost,
      storeTimestamp: this.storeTimestamp,
      storeHost: this.storeHost,
      reconsumeTimes: this.reconsumeTimes,
      transactionId: this.transactionId,
    };
  }

  [inspect.custom](): ReceivedMessage {
    return this.toJSON();
  }

  private copyProperties(): Map<string, string> {
    const properties = new Map(this.message.properties);
    if (this.bounds === undefined) return properties;
    properties.set(PropertyName.MIN_OFFSET, String(this.bounds.minOffset));
    return properties.set(PropertyName.MAX_OFFSET, String(this.bounds.maxOffset));
  }
}
