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
  const { settings, redelivery } = parts;
  const next = nextDelivery(settings, failuresOf(failed) + 1, failed, await redelivery.limitOf(failed));
  if (leased.isHandedBack) return true;
  leased.isHandedBack = true;
  // Apache's retry copy does not name its first topic, and neither would a dead letter that the broker makes of it.
  const lacksOrigin = leased.lease.handle.retryFlag !== 0 && !failed.message.properties.has(PropertyName.RETRY_TOPIC);
  if (next.kind === 'retry' && (lacksOrigin || !isFilteredAgain(failed, parts))) {
    const outcome = await delay(leased, next.afterMs, parts);
    if (outcome === 'unanswered') leased.isHandedBack = false;
    // The retry topic of the group has the longest delay level for a time beyond the broker's timer.
    if (outcome !== 'too long' || lacksOrigin) return leased.isHandedBack;
  }
  const isCopied = await (lacksOrigin ? redelivery.giveUp(failed) : redelivery.handBack(failed));
  // The original is acknowledged once it has a copy, and stays leased until then.
  leased.isHandedBack = false;
  return isCopied;
}

/** @returns `settled` also when a repetition would not help */
async function delay({ lease }: LeasedMessage, delayMs: number, parts: PopRetryParts): Promise<'settled' | 'unanswered' | 'too long'> {
  try {
    await parts.leaseCalls.change(lease, delayMs);
    return 'settled';
  } catch (error) {
    const about = { group: parts.settings.group, messageId: messageIdOf(lease.message), error: messageOf(error) };
    parts.logger.log(levelOfRepeated(error), 'failed to set the retry delay of a message', about);
    if (isOperationFailed(error) && error.retriable) return 'unanswered';
    return isTimeRefused(error) ? 'too long' : 'settled';
  }
}

const isTimeRefused = (error: unknown): boolean => isCallRefused(error) && !isLeaseGone(error) && !error.retriable;

/** Apache applies the filter of each POP to the retries too, so a deployment could make them vanish. The retry topic of the group has no filter. */
const isFilteredAgain = ({ queue, message }: FailedMessage, { peers, subscribed }: PopRetryParts): boolean =>
  !peers.at(queue.brokerName).survey.isBrokerAware &&
  subscribed.some(({ topic, expression }) => topic === message.topic && expression !== '*');
