import { type MessageExt, PropertyName, TRANS_HALF_TOPIC } from '../../protocol/index.js';
import type { MessageStore } from '../../store/index.js';
import { indexedRecords } from '../readers/indexed-records.js';
import { halfTargetOf } from '../transactions/half-message.js';
import type { PendingQueue, StoredQueue } from './pending-queue.js';

/** An abandoned transaction is pending until the index has a later half message or a later record with its id. Clients decide in the same way. */
export function abandonedTransactions(stored: StoredQueue, store: Pick<MessageStore, 'queryByKey'>): PendingQueue {
  const isPending = async (message: MessageExt) => {
    const key = message.properties.get(PropertyName.UNIQ_KEY);
    if (key === undefined || halfTargetOf(message) === undefined) return false;
    const isLater = ({ physicalOffset }: MessageExt) => physicalOffset > message.physicalOffset;
    if ((await indexedRecords(TRANS_HALF_TOPIC, key, store)).some(isLater)) return false;
    return !(await indexedRecords(stored.topic, key, store)).some(isLater);
  };
  return { stored, candidatesIn: (span) => [span], isPending };
}
