import { PropertyName, propertyOf, TIMER_TOPIC, withProperties } from '../../protocol/index.js';
import type { Random } from '../../runtime/index.js';
import type { AppendRefusal, MessageDraft } from '../../store/index.js';
import type { Redirect } from '../sending/message-writer.js';

interface TimerSettings {
  readonly timerWheelEnable: boolean;
  readonly timerPrecisionMs: number;
  readonly timerMaxDelaySec: number;
  readonly timerCongestNumEachSlot: number;
}

/** The properties by which a producer sets a delivery time. The first that a message has counts. */
const timerRequests = [
  { name: PropertyName.TIMER_DELAY_SEC, deliverMs: (value: number, nowMs: number) => nowMs + value * 1000 },
  { name: PropertyName.TIMER_DELAY_MS, deliverMs: (value: number, nowMs: number) => nowMs + value },
  { name: PropertyName.TIMER_DELIVER_MS, deliverMs: (value: number) => value },
] as const;

/** The last tick that ends before the message may be delivered. As Java: HookUtils.transformTimerMessage. */
export function tickBefore(deliverMs: number, precisionMs: number): number {
  const rest = deliverMs % precisionMs;
  return rest === 0 ? deliverMs - precisionMs : deliverMs - rest;
}

/**
 * Puts a message with a delivery time into the timer's topic. As Java: HookUtils.handleScheduleMessage.
 * @param isCongested whether the tick of that time already holds too many messages
 */
export function timerRedirect(settings: TimerSettings, now: () => number, isCongested: (outMs: number) => boolean): Redirect {
  return (draft) => {
    const { properties } = draft;
    // A message with TIMER_OUT_MS has been in the timer before: the timer delivers it now, or a consumer has sent it back.
    if (draft.topic === TIMER_TOPIC || propertyOf(properties, PropertyName.TIMER_OUT_MS) !== undefined) return undefined;
    const request = timerRequests.find(({ name }) => propertyOf(properties, name) !== undefined);
    if (request === undefined) return undefined;
    if (!settings.timerWheelEnable) return disabled;
    const value = propertyOf(properties, request.name) ?? '';
    const nowMs = now();
    const deliverMs = /^[+-]?\d{1,15}$/.test(value) ? request.deliverMs(Number(value), nowMs) : NaN;
    if (!Number.isSafeInteger(deliverMs) || deliverMs - nowMs > settings.timerMaxDelaySec * 1000) return illegal(settings);
    // An overdue message is stored as an ordinary one. An overdue recall is refused, because it is not a message for consumers.
    if (deliverMs <= nowMs) return propertyOf(properties, PropertyName.TIMER_DEL_UNIQKEY) === undefined ? undefined : illegal(settings);
    const outMs = tickBefore(deliverMs, settings.timerPrecisionMs);
    return isCongested(outMs) ? congested(settings) : inTimer(draft, outMs);
  };
}

export function inTimer(draft: MessageDraft, outMs: number): MessageDraft {
  const properties = withProperties(draft.properties, [
    [PropertyName.TIMER_OUT_MS, String(outMs)],
    [PropertyName.REAL_TOPIC, draft.topic],
    [PropertyName.REAL_QID, String(draft.queueId)],
  ]);
  return { ...draft, topic: TIMER_TOPIC, queueId: 0, properties };
}

const disabled: AppendRefusal = { kind: 'timer-refused', reason: 'accurate timer message is not enabled, timerWheelEnable is false' };

const illegal = ({ timerMaxDelaySec }: TimerSettings): AppendRefusal => ({
  kind: 'message-illegal',
  reason:
    `timer message illegal, the delay time should not be bigger than the max delay ${timerMaxDelaySec * 1000}ms; ` +
    'or if set del msg, the delay time should be bigger than the current time',
});

const congested = ({ timerCongestNumEachSlot: limit }: TimerSettings): AppendRefusal => ({
  kind: 'timer-refused',
  reason:
    `timer message is under flow control, max num limit is ${limit * 2} or the current value is greater than ${limit} ` +
    `and less than ${limit * 2}, trigger random flow control`,
});

const UNLIMITED = 0x7fffffff;

/**
 * Whether a tick refuses another message. A tick accepts all messages up to the limit and none from twice the limit on; in between the chance of a
 * refusal rises with the count. As Java: TimerMessageStore.isReject, where that chance falls instead.
 * @param countAt messages that are due in the tick of a time
 */
export function congestion(
  settings: Pick<TimerSettings, 'timerCongestNumEachSlot'>,
  random: Random,
  countAt: (timeMs: number) => number,
): (outMs: number) => boolean {
  return (outMs) => {
    const limit = settings.timerCongestNumEachSlot;
    if (limit >= UNLIMITED) return false;
    const count = countAt(outMs);
    if (count <= limit) return false;
    return count >= limit * 2 || random.below(limit) < count - limit;
  };
}
