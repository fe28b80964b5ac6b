import { javaHashCode, PropertyName, type MessageExt } from '../../protocol/index.js';
import type { TimerEntry } from '../../store/index.js';
import { isRecall } from './timer-recalls.js';

/** When a message in the timer's topic is due, ms; NaN when the property is missing. */
export const outMsOfMessage = (message: MessageExt): number => Number(message.properties.get(PropertyName.TIMER_OUT_MS) ?? NaN);

export const realTopicOf = (message: MessageExt): string => message.properties.get(PropertyName.REAL_TOPIC) ?? '';

export const entryOf = (message: MessageExt, writeTimeMs: number): TimerEntry => ({
  outMs: outMsOfMessage(message),
  writeTimeMs,
  isDelete: isRecall(message),
  physicalOffset: message.physicalOffset,
  size: message.storeSize,
  topicHash: javaHashCode(realTopicOf(message)),
});
