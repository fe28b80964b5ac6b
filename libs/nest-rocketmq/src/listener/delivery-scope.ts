import { sharedStorage } from '../common/async-storages.js';
import type { RocketMQContext } from './rocketmq.context.js';

/** Code that a handler calls finds its delivery here. */
const scope = () => sharedStorage<RocketMQContext>('delivery');

export function inDelivery<T>(context: RocketMQContext, run: () => T): T {
  return scope().run(context, run);
}

/** The RocketMQContext of the message that the calling code handles. Undefined outside of a handler. */
export function currentDelivery(): RocketMQContext | undefined {
  return scope().getStore();
}

/** Fields that identify the current message in a log line. */
export interface DeliveryLogFields {
  readonly topic: string;
  readonly messageId: string;
  readonly keys: readonly string[];
  readonly tag: string | undefined;
  readonly group: string;
  readonly listener: string;
  readonly attempt: number;
}

/**
 * The log fields of the message that the calling code handles, for example `pino({ mixin: () => deliveryLogFields() ?? {} })`. Undefined outside of a
 * handler.
 */
export function deliveryLogFields(): DeliveryLogFields | undefined {
  const context = currentDelivery();
  return context === undefined ? undefined : logFieldsOf(context);
}

function logFieldsOf(context: RocketMQContext): DeliveryLogFields {
  return {
    topic: context.getTopic(),
    messageId: context.getMessage().messageId,
    keys: context.getKeys(),
    tag: context.getTag(),
    group: context.getGroup(),
    listener: context.getListener(),
    attempt: context.getAttempt(),
  };
}
