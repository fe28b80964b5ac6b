import { groupName } from '../input-text.js';
import { checkedLimit, checkedSubscriptions, type ConsumeFromWhere, type PushConsumerOptions, startSettings } from './consumer-options.js';
import { checkPoppedTopics, invisibleTime, type InvisibleTimeOption } from './pop-options.js';
import { switchOption } from './ranges.js';

/** Settings of a simple consumer. */
export interface SimpleConsumerOptions
  extends InvisibleTimeOption, Pick<PushConsumerOptions, 'group' | 'subscriptions' | 'consumeFromWhere' | 'consumeTimestamp'> {
  /**
   * Whether a queue hands out no further message until those that it has handed out are acknowledged or visible again; default false. All members of
   * a group must have the same setting.
   */
  readonly orderly?: boolean;
  /**
   * How often a message that is not acknowledged is delivered again before it becomes a dead letter, -1 to 2147483647; default -1: `retryMaxTimes` of
   * the group on the broker decides, which is 16 unless it was changed.
   */
  readonly maxReconsumeTimes?: number;
}

export interface SimpleConsumerSettings extends Pick<PushConsumerOptions, 'group' | 'subscriptions'> {
  readonly consumeFromWhere: ConsumeFromWhere;
  readonly consumeTimestamp: number | undefined;
  readonly invisibleTimeMs: number;
  readonly orderly: boolean;
  readonly maxReconsumeTimes: number | undefined;
}

/** @throws InvalidInput */
export function resolveSimpleOptions(options: SimpleConsumerOptions): SimpleConsumerSettings {
  const subscriptions = checkedSubscriptions(options.subscriptions);
  checkPoppedTopics(subscriptions.keys());
  return {
    group: groupName(options.group),
    subscriptions,
    ...startSettings(options),
    invisibleTimeMs: invisibleTime(options),
    orderly: switchOption('orderly', options.orderly, false),
    maxReconsumeTimes: checkedLimit(options.maxReconsumeTimes),
  };
}
