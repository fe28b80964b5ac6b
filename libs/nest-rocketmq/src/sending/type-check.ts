import { InvalidInput } from 'rocketmq-core/client';
import type { TopicType } from '../topics/topic-type.js';
import type { ParsedDestination } from './destination.js';
import { isDelayed, type DelayOptions, type MessageOptions } from './message-options.js';

type Without<Name extends keyof MessageOptions> = { readonly [Key in Name]?: undefined };
type SomeDelay = { [Key in keyof DelayOptions]-?: Required<Pick<DelayOptions, Key>> }[keyof DelayOptions];

/** The last argument of a send to a topic of each type. */
interface OptionsByType<Options> {
  normal: [options?: Options & Without<keyof DelayOptions | 'priority'>];
  fifo: [options: Options & { readonly shardingKey: string } & Without<keyof DelayOptions | 'priority' | 'selector'>];
  delay: [options: Options & SomeDelay & Without<'priority'>];
  priority: [options: Options & { readonly priority: number } & Without<keyof DelayOptions | 'shardingKey' | 'selector'>];
  transaction: [aTransactionTopicNeedsSendInTransaction: never];
}

/** The options of a send that is not transactional, as the type of its topic demands them. An undeclared type is `any`. */
export type OptionsFor<Type extends TopicType, Options = MessageOptions> = unknown extends Type
  ? [options?: Options]
  : OptionsByType<Options>[Type];

const remedies: Readonly<Record<TopicType, string>> = {
  normal: 'send it without a delay, priority or transaction',
  fifo: 'send it with a shardingKey, and without a delay or transaction',
  delay: 'send it with delayMs, deliverAt or delayLevel, and without a transaction',
  transaction: 'send it with sendInTransaction',
  priority: 'send it with a priority, and without a delay or transaction',
};

/** In the order of Java's TopicMessageType.parseFromMessageProperty. */
function typeOf(options: MessageOptions, declared: TopicType, isTransactional: boolean): TopicType {
  if (isTransactional) return 'transaction';
  if (isDelayed(options)) return 'delay';
  if (declared === 'fifo' && options.shardingKey !== undefined) return 'fifo';
  return options.priority === undefined ? 'normal' : 'priority';
}

/** The compiler sees neither the options of a record nor the sends of a ClientProxy. @throws InvalidInput */
export function assertFits({ topic, type }: ParsedDestination, options: MessageOptions, isTransactional: boolean): void {
  if (type === undefined) return;
  const actual = typeOf(options, type, isTransactional);
  if (actual !== type)
    throw new InvalidInput(
      'topic',
      `topic ${topic} has the type ${type}, but the message has the type ${actual}: ${remedies[type]}, or use another topic`,
    );
}
