import { InvalidInput } from 'rocketmq-core/client';
import { PRODUCER_GROUP, type RocketMQConnectionOptions } from '../../rocketmq.options.js';

/** RocketMQTesting names the default group on behalf of an application that has none, so that name does not count. */
export const hasOwnGroup = ({ producer, transactions }: RocketMQConnectionOptions): boolean =>
  transactions?.group !== undefined || (producer?.group ?? PRODUCER_GROUP) !== PRODUCER_GROUP;

/** @throws InvalidInput */
export function assertOwnGroup(options: RocketMQConnectionOptions): void {
  if (hasOwnGroup(options)) return;
  const reason =
    'with the default group, the broker may send a transaction check to another service, which has no record of the transaction';
  throw new InvalidInput('group', `a transactional send requires producer.group in the RocketMQModule options: ${reason}`);
}
