import { ACCEPTS_CHECKS, appendProperty, PropertyName, propertyOf, REPLY_CHECK, replyTopic, RESENT_REQUEST } from '../../protocol/index.js';
import { InvalidInput } from '../errors.js';
import type { OutgoingMessage, ReceivedMessage, ReplyAddress } from '../message-types.js';

/** Value of MSG_TYPE. As Java: MixAll.REPLY_MESSAGE_FLAG. */
const REPLY = 'reply';

type Properties = readonly (readonly [name: string, value: string])[];

/** The properties of a request. As Java: DefaultMQProducerImpl.prepareSendRequest. */
export function requestProperties({ correlationId, clientId }: ReplyAddress, timeoutMs: number): Properties {
  return [
    [PropertyName.CORRELATION_ID, correlationId],
    [PropertyName.REPLY_TO_CLIENT, clientId],
    [PropertyName.TTL, String(Math.ceil(timeoutMs))],
    [ACCEPTS_CHECKS, correlationId],
  ];
}

/** Marks a request that an earlier attempt may have stored. Its listener would otherwise take the second copy for a new request. */
export const asResent = (properties: string): string =>
  propertyOf(properties, ACCEPTS_CHECKS) === undefined ? properties : appendProperty(properties, RESENT_REQUEST, 'true');

/** The properties of a reply. */
export function replyProperties({ correlationId, clientId, ttl }: ReplyAddress): Properties {
  return [
    [PropertyName.MSG_TYPE, REPLY],
    [PropertyName.CORRELATION_ID, correlationId],
    [PropertyName.REPLY_TO_CLIENT, clientId],
    ...(ttl === undefined ? [] : ([[PropertyName.TTL, ttl]] as const)),
  ];
}

export interface WaitingRequester {
  readonly clientId: string;
  /** The timeout of its request, and so the longest time for which it may still wait. */
  readonly timeoutMs: number;
  /** Whether it registers again as soon as its broker is back, as the clients of this library do. */
  readonly reconnects: boolean;
}

/** The longest delay of a timer. */
const TIMEOUT_MAX_MS = 2 ** 31 - 1;

/** @returns undefined unless the message is a reply that is worth repeating. A check is not, because its failure is an answer too */
export function requesterOf({ replyTo, properties }: OutgoingMessage): WaitingRequester | undefined {
  if (replyTo === undefined || (properties instanceof Map ? properties.has(REPLY_CHECK) : REPLY_CHECK in (properties ?? {})))
    return undefined;
  const timeoutMs = Number(replyTo.ttl);
  const { clientId, reconnects = false } = replyTo;
  return timeoutMs > 0 ? { clientId, reconnects, timeoutMs: Math.min(timeoutMs, TIMEOUT_MAX_MS) } : undefined;
}

/** Whether the message is a request, so that its sender expects a reply. */
export function expectsReply({ properties }: Pick<ReceivedMessage, 'properties'>): boolean {
  return (
    properties.has(PropertyName.CORRELATION_ID) && properties.has(PropertyName.REPLY_TO_CLIENT) && properties.has(PropertyName.CLUSTER)
  );
}

/**
 * Creates the reply to `request`. Any producer of the same cluster can send it. As Java: MessageUtil.createReplyMessage.
 * @param body at least one byte
 * @throws InvalidInput when the message is not a request
 */
export function createReply(
  { properties }: Pick<ReceivedMessage, 'properties'>,
  body: OutgoingMessage['body'],
  more: Pick<OutgoingMessage, 'tags' | 'keys' | 'properties' | 'flag'> = {},
): OutgoingMessage {
  const known = (name: string): string => {
    const value = properties.get(name);
    if (value === undefined) throw new InvalidInput('request', `the message is not a request: it has no ${name} property`);
    return value;
  };
  const topic = replyTopic(known(PropertyName.CLUSTER));
  const replyTo = {
    correlationId: known(PropertyName.CORRELATION_ID),
    clientId: known(PropertyName.REPLY_TO_CLIENT),
    ttl: properties.get(PropertyName.TTL),
    reconnects: properties.get(ACCEPTS_CHECKS) === known(PropertyName.CORRELATION_ID),
  };
  return { ...more, topic, body, replyTo };
}
