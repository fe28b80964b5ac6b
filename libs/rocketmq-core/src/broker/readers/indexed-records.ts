import { decodeRecord, type MessageExt } from '../../protocol/index.js';
import type { MessageStore } from '../../store/index.js';

/** Callers ask about the latest copies of a message, so the newest records are enough. */
const RECORDS_MAX = 32;

/** The newest records of a topic with a UNIQ_KEY. @throws OperationFailed `io` */
export async function indexedRecords(topic: string, key: string, store: Pick<MessageStore, 'queryByKey'>): Promise<MessageExt[]> {
  const query = { topic, key, type: 'unique', maxNum: RECORDS_MAX, beginMs: 0, endMs: Number.MAX_SAFE_INTEGER } as const;
  return (await store.queryByKey(query)).records.map((record) => decodeRecord(record));
}
