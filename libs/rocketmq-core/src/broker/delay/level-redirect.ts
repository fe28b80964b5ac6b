import { PropertyName, propertyOf, removeProperty, SCHEDULE_TOPIC, withProperties } from '../../protocol/index.js';
import type { MessageDraft } from '../../store/index.js';
import type { Redirect } from '../sending/message-writer.js';
import { inTimer } from './timer-redirect.js';

/** The queue of a delay level. As Java: ScheduleMessageService.delayLevel2QueueId. */
export const queueOfLevel = (level: number): number => level - 1;
export const levelOfQueue = (queueId: number): number => queueId + 1;

/** A delay level wins over a delivery time, so these properties are removed. */
const timerProperties = [PropertyName.TIMER_DELIVER_MS, PropertyName.TIMER_DELAY_SEC, PropertyName.TIMER_DELAY_MS] as const;

/**
 * A message with a delay level waits in the queue of its level. As Java: HookUtils.transformDelayLevelMessage.
 * @param levelMax the highest level; higher values get this one
 * @param timerTickOf the tick in which a message is due, for a level whose messages wait in the timer instead
 */
export function levelRedirect(levelMax: number, timerTickOf?: (level: number) => number | undefined): Redirect {
  return (draft) => {
    const value = propertyOf(draft.properties, PropertyName.DELAY);
    if (value === undefined) return undefined;
    if (!/^[+-]?\d{1,10}$/.test(value))
      return { kind: 'message-illegal', reason: `delay level ${JSON.stringify(value.slice(0, 20))} is not a number` };
    const level = Math.min(Number(value), levelMax);
    if (level <= 0) return undefined;
    const outMs = timerTickOf?.(level);
    return outMs === undefined ? inLevel(draft, level) : inTimer(withoutDelays(draft), outMs);
  };
}

// Apache would delay a message again that leaves its timer with a level.
function withoutDelays(draft: MessageDraft): MessageDraft {
  const names = [...timerProperties, PropertyName.DELAY, PropertyName.TIMER_DEL_UNIQKEY];
  return { ...draft, properties: names.reduce(removeProperty, draft.properties) };
}

function inLevel(draft: MessageDraft, level: number): MessageDraft {
  const properties = withProperties(timerProperties.reduce(removeProperty, draft.properties), [
    [PropertyName.DELAY, String(level)],
    [PropertyName.REAL_TOPIC, draft.topic],
    [PropertyName.REAL_QID, String(draft.queueId)],
  ]);
  return { ...draft, topic: SCHEDULE_TOPIC, queueId: queueOfLevel(level), properties };
}
