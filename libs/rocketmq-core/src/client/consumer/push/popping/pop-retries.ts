import { isOperationFailed, messageOf } from '../../../../base/index.js';
import { PropertyName } from '../../../../protocol/index.js';
import type { Logger } from '../../../../runtime/index.js';
import type { PushConsumerSettings } from '../../../config/consumer-options.js';
import { isCallRefused, levelOfRepeated } from '../../../errors.js';
import { failuresOf, messageIdOf } from '../../../received-message.js';
import type { GroupPeers } from '../../members/group-peers.js';
import { isLeaseGone, type LeaseCalls } from '../../pop/lease-calls.js';
import type { Subscription } from '../../subscription-table.js';
import type { LeasedMessage } from './leased-queue.js';
import { nextDelivery } from '../delivery/next-delivery.js';
import type { FailedMessage, Redelivery } from '../delivery/redelivery.js';
import type { Failure } from '../delivery/verdicts.js';

export interface PopRetryParts {
  readonly settings: PushConsumerSettings;
  readonly leaseCalls: Pick<LeaseCalls, 'change'>;
  readonly redelivery: Pick<Redelivery, 'handBack' | 'giveUp' | 'limitOf'>;
  readonly subscribed: readonly Subscription[];
  readonly peers: Pick<GroupPeers, 'at'>;
  readonly logger: Logger;
}

/**
 * Has a popped message delivered again, or makes it a dead letter. A retry is a change of its invisible time, so that any member may get it. Whatever
 * fails here, the message is not acknowledged without a copy, and comes again at its deadline.
 * @returns false when the message is still held, so that the hand-back can be repeated
 */
export async function retryPopped(leased: LeasedMessage, failed: FailedMessage & Failure, parts: PopRetryParts): Promise<boolean> {
  const { settings, leaseCalls, redelivery, logger } = parts;
  const next = nextDelivery(settings, failuresOf(failed) + 1, failed, await redelivery.limitOf(failed));
  if (leased.isHandedBack) return true;
  leased.isHandedBack = true;
  // Apache's retry copy does not name its first topic, and neither would a dead letter that the broker makes of it.
  const lacksOrigin = leased.lease.handle.retryFlag !== 0 && !failed.message.properties.has(PropertyName.RETRY_TOPIC);
  if (next.kind === 'retry' && (lacksOrigin || !isFilteredAgain(failed, parts))) {
    try {
      await leaseCalls.change(leased.lease, next.afterMs);
      return true;
    } catch (error) {
      const about = { group: settings.group, messageId: messageIdOf(failed.message), error: messageOf(error) };
      logger.log(levelOfRepeated(error), 'failed to set the retry delay of a message', about);
      if (isOperationFailed(error) && error.retriable) return (leased.isHandedBack = false);
      // A time beyond the broker's timer is refused. The retry topic of the group then has the longest delay level for it.
      if (!isTimeRefused(error)) return true;
    }
  }
  if (lacksOrigin && next.kind === 'retry') return true;
  const isCopied = await (lacksOrigin ? redelivery.giveUp(failed) : redelivery.handBack(failed));
  // The original is acknowledged once it has a copy, and stays leased until then.
  leased.isHandedBack = false;
  return isCopied;
}

const isTimeRefused = (error: unknown): boolean => isCallRefused(error) && !isLeaseGone(error) && !error.retriable;

/** Apache applies the filter of each POP to the retries too, so a deployment could make them vanish. The retry topic of the group has no filter. */
const isFilteredAgain = ({ queue, message }: FailedMessage, { peers, subscribed }: PopRetryParts): boolean =>
  !peers.at(queue.brokerName).survey.isBrokerAware &&
  subscribed.some(({ topic, expression }) => topic === message.topic && expression !== '*');
