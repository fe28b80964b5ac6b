// Turns a stored message into that of an SDK. As Java: GrpcConverter.buildMessage.
import { hash } from 'node:crypto';
import {
  compressionType,
  decompress,
  defaultFrameLimits,
  formatHost,
  formatIp,
  isCompressed,
  isReservedProperty,
  offsetMessageId,
  PropertyName,
  shardingKeyOf,
  type MessageExt,
} from 'rocketmq-core/internal/protocol';
import { DigestType, Encoding, MessageType } from '../wire/enums.js';
import type { Encodable } from '../wire/schema.js';
import { timeOf, withinCalendar } from '../wire/times.js';
import { messageTypeOf, TRACEPARENT } from './message-type.js';

/** The size of the largest remoting frame, which is also the largest body that our producers compress. */
const UNPACKED_SIZE_MAX = defaultFrameLimits.frameSizeMax;

type Properties = MessageExt['properties'];

interface Delivery {
  readonly topic: Encodable<'Resource'>;
  readonly receiptHandle?: string;
  readonly attempt?: number;
}

/** The body is always unpacked: no SDK reads LZ4 or Zstandard, and Node's fails on zlib. @throws ProtocolViolation when that fails */
export function deliveredMessageOf(message: MessageExt, delivery: Delivery): Encodable<'Message'> & { readonly body: Buffer } {
  const { properties, sysFlag } = message;
  const body = isCompressed(sysFlag) ? decompress(message.body, compressionType(sysFlag) ?? 'zlib', UNPACKED_SIZE_MAX) : message.body;
  const deliveryMs = numberIn(properties, PropertyName.TIMER_DELIVER_MS);
  const systemProperties: Encodable<'SystemProperties'> = {
    tag: properties.get(PropertyName.TAGS),
    keys: properties.get(PropertyName.KEYS)?.split(' ').filter(Boolean),
    messageId: properties.get(PropertyName.UNIQ_KEY) ?? offsetMessageId(message.storeHost, message.physicalOffset),
    // The SDKs spell a CRC32 in three ways, and agree on MD5.
    bodyDigest: { type: DigestType.MD5, checksum: hash('md5', body).toUpperCase() },
    bodyEncoding: Encoding.IDENTITY,
    messageType: MessageType[messageTypeOf(properties)],
    bornTimestamp: timeOf(withinCalendar(message.bornTimestamp)),
    bornHost: properties.get(PropertyName.BORN_HOST) ?? formatIp(message.bornHost.ip),
    storeTimestamp: timeOf(message.storeTimestamp),
    storeHost: formatHost(message.storeHost),
    deliveryTimestamp: deliveryMs === undefined ? undefined : timeOf(withinCalendar(deliveryMs)),
    receiptHandle: delivery.receiptHandle,
    queueId: message.queueId,
    queueOffset: message.queueOffset,
    deliveryAttempt: delivery.attempt ?? message.reconsumeTimes + 1,
    messageGroup: shardingKeyOf(properties),
    traceContext: properties.get(PropertyName.TRACE_CONTEXT) ?? properties.get(TRACEPARENT),
    deadLetterQueue: originOf(properties),
    priority: numberIn(properties, PropertyName.PRIORITY),
  };
  return { topic: delivery.topic, userProperties: userPropertiesOf(properties), systemProperties, body };
}

function numberIn(properties: Properties, name: string): number | undefined {
  const value = Number(properties.get(name));
  return Number.isSafeInteger(value) ? value : undefined;
}

function originOf(properties: Properties): Encodable<'DeadLetterQueue'> | undefined {
  const topic = properties.get(PropertyName.DLQ_ORIGIN_TOPIC);
  return topic === undefined ? undefined : { topic, messageId: properties.get(PropertyName.DLQ_ORIGIN_MESSAGE_ID) };
}

function userPropertiesOf(properties: Properties): Record<string, string> {
  const own = Object.create(null) as Record<string, string>;
  for (const [name, value] of properties) if (!isReservedProperty(name)) own[name] = value;
  return own;
}
