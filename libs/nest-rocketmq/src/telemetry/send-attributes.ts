import type { Clock, OutgoingMessage } from 'rocketmq-core/client';
import { Messaging, operationAttributes } from './messaging-attributes.js';
import type { Sending, SendKind } from './send-hooks.js';
import type { SpanSettings } from './tracing-api.js';

type Attributes = SpanSettings['attributes'];

/** The attributes that are known before a send. */
export function sendAttributes({ kind, messages, shardingKey }: Sending, clock: Pick<Clock, 'now'>): Attributes {
  const [first] = messages;
  const operation = operationAttributes(kind, 'send', first?.topic ?? '');
  if (kind === 'batch' || first === undefined) return { ...operation, [Messaging.MESSAGE_COUNT]: messages.length };
  const { tags, keys = [] } = first;
  const allKeys = typeof keys === 'string' ? keys.split(' ') : [...keys];
  return {
    ...operation,
    ...(tags !== undefined && { [Messaging.TAG]: tags }),
    ...(allKeys.length > 0 && { [Messaging.KEYS]: allKeys }),
    ...(shardingKey !== undefined && { [Messaging.TYPE]: 'fifo', [Messaging.MESSAGE_GROUP]: shardingKey }),
    ...typeAttributes(kind, first, clock),
  };
}

function typeAttributes(kind: SendKind, message: OutgoingMessage, clock: Pick<Clock, 'now'>): Attributes {
  if (kind === 'transaction') return { [Messaging.TYPE]: 'transaction' };
  const { delayTimeLevel } = message;
  if (delayTimeLevel !== undefined) return { [Messaging.TYPE]: 'delay', [Messaging.DELAY_LEVEL]: delayTimeLevel };
  const deliverAtMs = deliveryTime(message, clock);
  return deliverAtMs === undefined ? {} : { [Messaging.TYPE]: 'delay', [Messaging.DELIVERY_TIMESTAMP]: deliverAtMs };
}

/** @returns milliseconds since the epoch; undefined without a delay */
function deliveryTime({ deliverAt, delaySec, delayMs }: OutgoingMessage, clock: Pick<Clock, 'now'>): number | undefined {
  if (deliverAt !== undefined) return deliverAt instanceof Date ? deliverAt.getTime() : deliverAt;
  const delay = delayMs ?? (delaySec === undefined ? undefined : delaySec * 1000);
  return delay === undefined ? undefined : clock.now() + delay;
}

export function propertiesOf({ properties = {} }: OutgoingMessage): Record<string, string> {
  return properties instanceof Map ? Object.fromEntries(properties as Map<string, string>) : (properties as Record<string, string>);
}
