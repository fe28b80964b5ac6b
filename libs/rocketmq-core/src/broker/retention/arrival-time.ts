import { decodeRecord, firstRecordOf, isDlqTopic } from '../../protocol/index.js';
import type { MessageStore } from '../../store/index.js';

/** When a message was stored, which for the copy of a dead letter is the time of its first record. @returns -1 when it does not exist */
export async function arrivalTimeAt(
  store: Pick<MessageStore, 'storeTimeAt' | 'entriesOf' | 'findRecord'>,
  { topic, queueId, queueOffset }: { readonly topic: string; readonly queueId: number; readonly queueOffset: number },
): Promise<number> {
  const storeTimestamp = await store.storeTimeAt(topic, queueId, queueOffset);
  if (storeTimestamp < 0 || !isDlqTopic(topic)) return storeTimestamp;
  const [entry] = await store.entriesOf(topic, queueId, { from: queueOffset, countMax: 1 });
  const record = entry && (await store.findRecord(entry.physicalOffset));
  return record === undefined ? storeTimestamp : firstRecordOf(decodeRecord(record)).storeTimestamp;
}
