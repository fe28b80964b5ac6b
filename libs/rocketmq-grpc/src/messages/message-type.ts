import { PropertyName } from 'rocketmq-core/protocol';
import type { MessageType } from '../wire/enums.js';

const delays = [PropertyName.TIMER_DELIVER_MS, PropertyName.TIMER_DELAY_MS, PropertyName.TIMER_DELAY_SEC, PropertyName.DELAY];

/** As Java: TopicMessageType.parseFromMessageProperty. */
export function messageTypeOf(properties: ReadonlyMap<string, string>): keyof typeof MessageType {
  if (properties.get(PropertyName.TRAN_MSG) === 'true') return 'TRANSACTION';
  if (delays.some((name) => properties.has(name))) return 'DELAY';
  if (properties.has(PropertyName.SHARDING_KEY)) return 'FIFO';
  return properties.has(PropertyName.PRIORITY) ? 'PRIORITY' : 'NORMAL';
}

/** The property in which OpenTelemetry, and so the Nest transport, passes a trace on. The SDKs have the field `trace_context` for it. */
export const TRACEPARENT = 'traceparent';
