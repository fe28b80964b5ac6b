import { isOperationFailed, messageOf, OperationFailed } from '../../base/index.js';
import { type MessageQueue, ResponseCode } from '../../protocol/index.js';
import type { Logger } from '../../runtime/index.js';
import { isCallRefused } from '../errors.js';
import type { ConsumerMembership } from '../instance/membership.js';
import { queueText } from '../message-queues.js';
import { type FirstQueues, storeStart, type StoreStartParts } from './start-position.js';

interface TopicStartParts extends StoreStartParts {
  readonly firstQueues: FirstQueues;
  readonly membership: Pick<ConsumerMembership, 'renewAt'>;
  readonly logger: Logger;
}

interface Attempt {
  readonly queue: MessageQueue;
  readonly isReplayed: boolean;
  readonly error?: unknown;
}

const isUnanswered = ({ error }: Attempt): boolean => isOperationFailed(error) && ['connection', 'timeout'].includes(error.reason);

/** Apache stores no offset until a heartbeat has created the group (ConsumerManageProcessor.updateConsumerOffset). */
const brokerWithoutGroup = ({ error }: Attempt): string | undefined =>
  isCallRefused(error) && error.responseCode === ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST ? error.address : undefined;

/**
 * Stores where a group starts in the queues of one topic. A broker that is down does not prevent the start while another one responds, because an
 * application must be able to restart during the outage of one broker.
 * @returns the queues whose existing messages the group will receive, although it has asked for the end
 * @throws OperationFailed when no broker of the topic responds, or one has not finished the heartbeat that creates the group
 */
export async function storeTopicStart(queues: readonly MessageQueue[], parts: TopicStartParts): Promise<readonly MessageQueue[]> {
  const { group, firstQueues, membership, logger } = parts;
  const attempt = (queue: MessageQueue): Promise<Attempt> =>
    storeStart(queue, parts).then(
      (isReplayed) => ({ queue, isReplayed }),
      (error: unknown) => ({ queue, isReplayed: false, error }),
    );
  const first = await Promise.all(queues.map(attempt));
  for (const address of new Set(first.flatMap((one) => brokerWithoutGroup(one) ?? []))) {
    // A refusal is an answer too. The running consumer reports it as a problem.
    const isAnswered = await membership.renewAt(address).catch(() => true);
    if (!isAnswered) throw new OperationFailed('timeout', `broker ${address} has not created the group ${group} in time`);
  }
  const attempts = await Promise.all(first.map(async (one) => (brokerWithoutGroup(one) === undefined ? one : attempt(one.queue))));
  for (const { queue, error } of attempts) {
    if (error === undefined) continue;
    firstQueues.noteMissed(queue);
    logger.log('debug', 'failed to store the start offset of a queue', { group, queue: queueText(queue), error: messageOf(error) });
  }
  const [any] = attempts;
  if (any !== undefined && attempts.every(isUnanswered)) {
    const text = `failed to store where the group ${group} starts in ${any.queue.topic}: ${messageOf(any.error)}`;
    throw new OperationFailed('connection', text, { cause: any.error });
  }
  return attempts.filter(({ isReplayed }) => isReplayed).map(({ queue }) => queue);
}
