import type { MessageStore } from '../../store/index.js';

/**
 * Corrects the position of a reader: a group, a delay level, the timer or the transaction checks. A position beyond the end was reached in
 * messages that are gone, and says nothing about those that the queue has now. Java continues at the end then, and skips them.
 * @returns the position if it lies within the queue, otherwise the start of the queue
 */
export function positionInQueue(
  position: number,
  store: Pick<MessageStore, 'minQueueOffset' | 'nextQueueOffset'>,
  { topic, queueId }: { readonly topic: string; readonly queueId: number },
): number {
  const start = store.minQueueOffset(topic, queueId);
  return position >= start && position <= store.nextQueueOffset(topic, queueId) ? position : start;
}
