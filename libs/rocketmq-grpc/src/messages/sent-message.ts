// Turns a message of an SDK into that of a remoting send. The limits and the codes of refusals are those of Apache's SendMessageActivity.
import { unzipSync } from 'node:zlib';
import { KIB, messageOf } from 'rocketmq-core/internal/base';
import { isReservedProperty, PropertyName } from 'rocketmq-core/internal/protocol';
import { Code, Encoding, MessageType } from '../wire/enums.js';
import type { Decoded } from '../wire/schema.js';
import { refuse } from '../wire/status.js';
import { millisOf, withinCalendar } from '../wire/times.js';
import { TRACEPARENT } from './message-type.js';

const USER_PROPERTIES_MAX = 128;
const USER_PROPERTIES_SIZE_MAX = 16 * KIB;
const MESSAGE_GROUP_SIZE_MAX = 63;
const RECOVERY_MS_MAX = 3_600_000;
/** Two of the control characters separate stored properties. */
const CONTROL = /\p{Cc}/u;
const W3C_TRACE_CONTEXT = /^[\da-f]{2}-[\da-f]{32}-[\da-f]{16}-[\da-f]{2}$/;

type System = Decoded<'SystemProperties'>;
type Properties = Map<string, string>;

export interface SentMessage {
  readonly messageId: string;
  readonly body: Buffer;
  readonly bornTimestamp: number;
  readonly properties: ReadonlyMap<string, string>;
}

interface SendTerms {
  readonly topic: string;
  /** For a message that names no host. */
  readonly clientAddress: string;
  readonly nowMs: number;
  readonly bodySizeMax: number;
  readonly delayMsMax: number;
}

/** @throws Refusal */
export function sentMessageOf(message: Decoded<'Message'>, terms: SendTerms): SentMessage {
  const body = bodyOf(message, terms.bodySizeMax);
  const system = message.systemProperties ?? refuse(Code.ILLEGAL_MESSAGE_ID, 'the message has no id');
  const properties = userPropertiesOf(message.userProperties, system);
  const messageId = checked(system.messageId, Code.ILLEGAL_MESSAGE_ID, 'the message id');
  const bornTimestamp = withinCalendar(millisOf(system.bornTimestamp) ?? terms.nowMs);
  properties.set(PropertyName.UNIQ_KEY, messageId);
  addTimes(properties, system, terms);
  addOrder(properties, system);
  if (system.traceContext) {
    properties.set(PropertyName.TRACE_CONTEXT, checked(system.traceContext, Code.BAD_REQUEST, 'the trace context'));
    if (!properties.has(TRACEPARENT) && W3C_TRACE_CONTEXT.test(system.traceContext)) properties.set(TRACEPARENT, system.traceContext);
  }
  properties.set(PropertyName.PGROUP, terms.topic);
  properties.set(PropertyName.BORN_HOST, checked(system.bornHost.trim() || terms.clientAddress, Code.BAD_REQUEST, 'the bornHost field'));
  properties.set(PropertyName.BORN_TIMESTAMP, String(bornTimestamp));
  return { messageId, body, bornTimestamp, properties };
}

function checked(text: string, code: number, what: string): string {
  if (text.trim() === '') refuse(code, `${what} is blank`);
  if (text.length > USER_PROPERTIES_SIZE_MAX)
    refuse(Code.MESSAGE_PROPERTIES_TOO_LARGE, `${what} is longer than ${USER_PROPERTIES_SIZE_MAX} characters`);
  return CONTROL.test(text) ? refuse(code, `${what} contains a control character`) : text;
}

function bodyOf({ body, systemProperties }: Decoded<'Message'>, sizeMax: number): Buffer {
  const plain = body.length > 0 && systemProperties?.bodyEncoding === Encoding.GZIP ? unpacked(body, sizeMax) : body;
  if (plain === undefined || plain.length > sizeMax)
    refuse(Code.MESSAGE_BODY_TOO_LARGE, `the body exceeds ${sizeMax} bytes (maxMessageSize)`);
  return plain.length > 0 ? plain : refuse(Code.MESSAGE_BODY_EMPTY, 'the body is empty');
}

/** Some SDKs mean gzip by GZIP and others zlib. Remoting clients read only zlib. @returns undefined beyond the limit */
function unpacked(body: Buffer, sizeMax: number): Buffer | undefined {
  try {
    return unzipSync(body, { maxOutputLength: sizeMax + 1 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') return undefined;
    return refuse(Code.MESSAGE_CORRUPTED, `failed to decompress the body: ${messageOf(error)}`);
  }
}

/** With tag and keys, which count towards the same limit. */
function userPropertiesOf(given: Readonly<Record<string, string>>, { tag, keys }: System): Properties {
  const entries = Object.entries(given);
  if (entries.length > USER_PROPERTIES_MAX)
    refuse(Code.MESSAGE_PROPERTIES_TOO_LARGE, `the message has more than ${USER_PROPERTIES_MAX} properties`);
  const properties: Properties = new Map();
  let size = keys.reduce((sum, key) => sum + Buffer.byteLength(checked(key, Code.ILLEGAL_MESSAGE_KEY, 'a key')), 0);
  for (const [name, value] of entries) {
    checkProperty(name, value);
    size += Buffer.byteLength(name) + Buffer.byteLength(value);
    if (name !== '' && value !== '') properties.set(name, value);
  }
  if (tag) {
    if (tag.includes('|')) refuse(Code.ILLEGAL_MESSAGE_TAG, 'the message tag must not contain the character |');
    properties.set(PropertyName.TAGS, checked(tag, Code.ILLEGAL_MESSAGE_TAG, 'the tag'));
    size += Buffer.byteLength(tag);
  }
  if (size > USER_PROPERTIES_SIZE_MAX)
    refuse(
      Code.MESSAGE_PROPERTIES_TOO_LARGE,
      `the properties, tag and keys total ${size} bytes, but at most ${USER_PROPERTIES_SIZE_MAX} are allowed`,
    );
  return keys.length > 0 ? properties.set(PropertyName.KEYS, keys.join(' ')) : properties;
}

function checkProperty(name: string, value: string): void {
  if (isReservedProperty(name)) refuse(Code.ILLEGAL_MESSAGE_PROPERTY_KEY, `the property ${name} is reserved`);
  if (CONTROL.test(name) || CONTROL.test(value))
    refuse(Code.ILLEGAL_MESSAGE_PROPERTY_KEY, `the property ${JSON.stringify(name.slice(0, 64))} contains a control character`);
}

function addTimes(properties: Properties, system: System, { nowMs, delayMsMax }: SendTerms): void {
  if (system.messageType === MessageType.TRANSACTION) {
    const recoveryMs = millisOf(system.orphanedTransactionRecoveryDuration) ?? -1;
    if (recoveryMs > RECOVERY_MS_MAX) refuse(Code.BAD_REQUEST, 'the delay before the first transaction check must not exceed one hour');
    properties.set(PropertyName.TRAN_MSG, 'true');
    if (recoveryMs >= 0) properties.set(PropertyName.CHECK_IMMUNITY_TIME_IN_SECONDS, String(Math.floor(recoveryMs / 1000)));
  }
  const deliveryMs = millisOf(system.deliveryTimestamp);
  if (deliveryMs === undefined) return;
  if (deliveryMs - nowMs > delayMsMax)
    refuse(Code.ILLEGAL_DELIVERY_TIME, `the delivery time is more than ${delayMsMax / 1000} s in the future (timerMaxDelaySec)`);
  properties.set(PropertyName.TIMER_DELIVER_MS, String(withinCalendar(deliveryMs)));
}

function addOrder(properties: Properties, { messageGroup, priority, liteTopic }: System): void {
  if (liteTopic) refuse(/^[\w-]{1,64}$/.test(liteTopic) ? Code.NOT_IMPLEMENTED : Code.ILLEGAL_LITE_TOPIC, 'lite topics are not supported');
  if (priority !== null)
    properties.set(PropertyName.PRIORITY, priority >= 0 ? String(priority) : refuse(Code.BAD_REQUEST, 'the priority must not be negative'));
  if (!messageGroup) return;
  if (Buffer.byteLength(messageGroup) > MESSAGE_GROUP_SIZE_MAX)
    refuse(Code.ILLEGAL_MESSAGE_GROUP, `the message group exceeds ${MESSAGE_GROUP_SIZE_MAX} bytes`);
  properties.set(PropertyName.SHARDING_KEY, checked(messageGroup, Code.ILLEGAL_MESSAGE_GROUP, 'the message group'));
}
