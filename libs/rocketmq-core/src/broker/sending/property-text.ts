import {
  appendProperty,
  KnownProperty,
  parseProperties,
  printProperties,
  PropertyBytes,
  PropertyName,
  PropertyReader,
  propertySet,
  type ReadBytes,
} from '../../protocol/index.js';

/** The properties of a sent message that concern the broker, and the text that it stores. */
export interface SendProperties {
  /** Always has UNIQ_KEY. */
  readonly stored: PropertyBytes;
  /** Property WAIT: false answers before flush and replication. */
  readonly waitForStore: boolean;
  /** Undefined when the message has none. */
  readonly priority: number | undefined;
  /** Whether the message has a delay or a delivery time. */
  readonly delayed: boolean;
  /** Whether it is a half message. */
  readonly transactional: boolean;
  readonly type: MessageType;
}

/** The type of a message in metrics. As Java: BrokerMetricsManager.getMessageType. */
export type MessageType = 'normal' | 'fifo' | 'delay' | 'transaction';

const { UNIQ_KEY, WAIT, PRIORITY, SHARDING_KEY, TRAN_MSG, DELAY } = KnownProperty;
const RESERVED = propertySet(KnownProperty.POP_CK, KnownProperty.MSG_REGION, KnownProperty.TRACE_ON, KnownProperty.CLUSTER);
const TIMED = propertySet(
  KnownProperty.TIMER_DELAY_SEC,
  KnownProperty.TIMER_DELAY_MS,
  KnownProperty.TIMER_DELIVER_MS,
  KnownProperty.TIMER_DEL_UNIQKEY,
);

/**
 * Sets MSG_REGION, TRACE_ON and CLUSTER, adds UNIQ_KEY when it is missing and drops POP_CK. As Java: AbstractSendMessageProcessor.buildMsgContext,
 * SendMessageProcessor.clearReservedProperties and sendMessage.
 */
export function propertyStamper(fixed: ReadonlyMap<string, string>, newUniqueKey: () => string): ReadBytes<SendProperties> {
  const reader = new PropertyReader(PropertyBytes.of(printProperties(fixed)));
  const rewritten = (sent: PropertyBytes) => {
    const properties = parseProperties(sent.scannedText);
    properties.delete(PropertyName.POP_CK);
    properties.set(PropertyName.UNIQ_KEY, sent.get(UNIQ_KEY) ?? newUniqueKey());
    for (const [name, value] of fixed) properties.set(name, value);
    return PropertyBytes.of(printProperties(properties));
  };
  return (bytes, from, to, isEscaped) => {
    const sent = reader.read(bytes, from, to, isEscaped);
    if (sent.hasInvalidItem || sent.hasAny(RESERVED)) return meaningOf(rewritten(sent));
    return meaningOf(sent.has(UNIQ_KEY) ? sent : reader.readText(appendProperty(sent.scannedText, UNIQ_KEY.name, newUniqueKey())));
  };
}

function meaningOf(stored: PropertyBytes): SendProperties {
  const delayed = isDelayed(stored);
  const transactional = stored.isTrue(TRAN_MSG);
  const type = typeOf({ transactional, ordered: stored.has(SHARDING_KEY), delayed });
  // As Java: only a message without delay, transaction and order can have a priority.
  const priority = type === 'normal' ? priorityOf(stored.get(PRIORITY)) : undefined;
  return { stored, waitForStore: !stored.has(WAIT) || stored.isTrue(WAIT), priority, delayed, transactional, type };
}

function typeOf({ transactional, ordered, delayed }: Record<'transactional' | 'ordered' | 'delayed', boolean>): MessageType {
  if (transactional) return 'transaction';
  if (ordered) return 'fifo';
  return delayed ? 'delay' : 'normal';
}

const isDelayed = (properties: PropertyBytes) => properties.hasAny(TIMED) || Number(properties.get(DELAY) ?? 0) > 0;

const priorityOf = (text: string | undefined) => (text !== undefined && /^\d{1,9}$/.test(text) ? Number(text) : undefined);

/** Whether a message of a batch has a delay or is transactional, which only single messages can be. */
export const asksForMore = (properties: PropertyBytes): boolean => isDelayed(properties) || properties.isTrue(TRAN_MSG);
