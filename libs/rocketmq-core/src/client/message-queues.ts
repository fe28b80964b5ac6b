import type { MessageQueue } from '../protocol/index.js';

export { compareQueues, compareText } from '../protocol/index.js';

/** The key of a queue in a Map. */
export const queueKey = (queue: MessageQueue): string => `${queue.topic}\n${queue.brokerName}\n${queue.queueId}`;

/** `topic@broker:id`, for logs and error messages. */
export const queueText = (queue: MessageQueue): string => `${queue.topic}@${queue.brokerName}:${queue.queueId}`;

export function byBroker(queues: readonly MessageQueue[]): ReadonlyMap<string, readonly MessageQueue[]> {
  const groups = new Map<string, MessageQueue[]>();
  for (const queue of queues) {
    const group = groups.get(queue.brokerName);
    if (group === undefined) groups.set(queue.brokerName, [queue]);
    else group.push(queue);
  }
  return groups;
}
