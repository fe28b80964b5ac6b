import { PropertyName, TIMER_TOPIC, type MessageExt } from '../../protocol/index.js';
import type { MessageStore } from '../../store/index.js';
import { indexedRecords } from '../readers/indexed-records.js';

export const isRecall = (message: MessageExt): boolean => message.properties.has(PropertyName.TIMER_DEL_UNIQKEY);

const inTopicOf = ({ properties }: MessageExt, key: string): string => `${properties.get(PropertyName.REAL_TOPIC)} ${key}`;

/** Identifies the message that a recall cancels. Producers choose their ids, so a recall applies only to the topic that it was sent to. */
export const targetOf = (recall: MessageExt): string => inTopicOf(recall, recall.properties.get(PropertyName.TIMER_DEL_UNIQKEY) ?? '');

/** @param recalled the targets of recalls. Releases before 5.4 write topic and key, later ones only the key. Both forms count */
export function isRecalled(message: MessageExt, recalled: ReadonlySet<string>): boolean {
  const key = recalled.size === 0 ? undefined : message.properties.get(PropertyName.UNIQ_KEY);
  if (key === undefined) return false;
  return [key, `${message.properties.get(PropertyName.REAL_TOPIC)}+${key}`].some((form) => recalled.has(inTopicOf(message, form)));
}

/** Looks for a recall without the wheel. The index has it under the UNIQ_KEY of its message. @throws OperationFailed `io` */
export async function hasIndexedRecall(message: MessageExt, store: Pick<MessageStore, 'queryByKey'>): Promise<boolean> {
  const key = message.properties.get(PropertyName.UNIQ_KEY);
  if (key === undefined || isRecall(message)) return false;
  const outMs = message.properties.get(PropertyName.TIMER_OUT_MS);
  const ofSameTick = (await indexedRecords(TIMER_TOPIC, key, store)).filter(
    ({ properties }) => properties.get(PropertyName.TIMER_OUT_MS) === outMs,
  );
  return isRecalled(message, new Set(ofSameTick.filter(isRecall).map(targetOf)));
}

/** Whether the timer would deliver any of the messages that wait in it. @throws OperationFailed `io` */
export async function hasPendingTimer(waiting: () => AsyncIterable<MessageExt>): Promise<boolean> {
  const recalled = new Set<string>();
  for await (const message of waiting()) if (isRecall(message)) recalled.add(targetOf(message));
  for await (const message of waiting()) if (!isRecall(message) && !isRecalled(message, recalled)) return true;
  return false;
}
