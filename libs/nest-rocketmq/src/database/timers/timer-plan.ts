import { InvalidInput } from 'rocketmq-core/client';
import { numberOption } from 'rocketmq-core/internal/client';
import type { Schedule } from '../../listener/listener-options.js';
import { parseDestination } from '../../sending/destination.js';
import type { MessageOptions } from '../../sending/message-options.js';
import type { Draft } from '../../sending/outgoing.js';
import { calendarOf, nextTick, TIME_MAX, type Calendar } from './calendar.js';
import { progressFrom, tickAhead } from './progress.js';
import type { StoredTimer } from './timer-store.js';

/** When a new timer fires, and what it sends. */
export interface TimerPlan {
  /** The time of the call. */
  readonly nowMs: number;
  readonly dueAt: number;
  readonly calendar: Calendar | undefined;
  /** The time that the caller has named. */
  readonly firstAt: number | undefined;
  /** Whether that time was given as a delay, and so differs from call to call. */
  readonly isDelayed: boolean;
  readonly draft: Draft;
}

const OPTIONS = Object.keys({
  cause: 0,
  codec: 0,
  delayLevel: 0,
  delayMs: 0,
  deliverAt: 0,
  flag: 0,
  keepExisting: 0,
  keys: 0,
  messageId: 0,
  part: 0,
  priority: 0,
  properties: 0,
  selector: 0,
  shardingKey: 0,
  signal: 0,
  tag: 0,
  timeoutMs: 0,
  transaction: 0,
  waitStoreMsgOK: 0,
} satisfies Record<keyof MessageOptions | 'keepExisting' | 'transaction', 0>);

/** A time in seconds, when read as milliseconds, is earlier. */
const DATE_MIN = Date.UTC(1973, 0);
const ISO_TIME = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:?\d\d)$/i;

/** `Date` guesses the meaning of any other text, and moves 30 February into March. */
function isIsoTime(text: string): boolean {
  const day = ISO_TIME.exec(text)?.[1];
  return day !== undefined && new Date(day).getUTCDate() === Number(day.slice(-2));
}

/** @param deliverAt may be anything, for a caller without types @throws InvalidInput */
function dateOf(deliverAt: Date | number | string): number {
  if (typeof deliverAt === 'string' && !isIsoTime(deliverAt))
    throw new InvalidInput('deliverAt', 'as a string, the time of a timer must be ISO 8601 with an offset, such as 2030-03-01T09:00:00Z');
  const time = new Date(deliverAt).getTime();
  if (time >= DATE_MIN) return time;
  throw new InvalidInput('deliverAt', 'the time of a timer must be a valid date from 1973 on. A number counts milliseconds, not seconds');
}

/** @throws InvalidInput */
function timeOf({ delayMs, deliverAt }: MessageOptions, nowMs: number): number | undefined {
  if (delayMs !== undefined && deliverAt !== undefined)
    throw new InvalidInput('delayMs', 'a timer has either delayMs or deliverAt, but not both');
  if (deliverAt !== undefined) return dateOf(deliverAt);
  if (delayMs === undefined) return undefined;
  const time = Math.ceil(nowMs + numberOption('delayMs', delayMs, NaN, -Infinity));
  if (time >= 0 && time <= TIME_MAX) return time;
  throw new InvalidInput('delayMs', 'the time of a timer must be a valid date');
}

/** Separates the time of a timer from the options of its message. @throws InvalidInput */
export function planOf({ options, ...draft }: Draft, nowMs: number): TimerPlan {
  const { delayMs: _delayMs, deliverAt: _deliverAt, ...others } = options;
  for (const option of ['delayLevel', 'selector'] as const)
    if (options[option] !== undefined) throw new InvalidInput(option, `a timer does not support the option ${option}`);
  const firstAt = timeOf(options, nowMs);
  const calendar = calendarOf(options as Schedule, firstAt ?? nowMs, OPTIONS);
  if (calendar !== undefined && options.messageId !== undefined)
    throw new InvalidInput('messageId', 'the ticks of a repeating timer cannot share one messageId');
  // With a schedule, the time is the earliest at which it fires.
  const dueAt = calendar === undefined ? firstAt : nextTick(calendar, firstAt === undefined ? nowMs : Math.max(firstAt, nowMs) - 1);
  if (dueAt === undefined)
    throw new InvalidInput('delayMs', 'a timer needs delayMs, deliverAt, or a cron or everyMs that has a future tick');
  // Apache's proxy accepts only delayed messages for a topic of that type.
  const delay = parseDestination(draft.destination).type === 'delay' && { deliverAt: dueAt };
  return {
    nowMs,
    dueAt,
    calendar,
    firstAt,
    isDelayed: options.delayMs !== undefined,
    draft: { ...draft, options: { ...others, ...delay } },
  };
}

const isSameInterval = (a: Calendar, b: Calendar) => 'everyMs' in a && 'everyMs' in b && a.everyMs === b.everyMs;

/** Setting a repeating timer again, as at each startup, neither moves an interval, nor loses a tick that is due, nor repeats one. */
export function timesAfter(old: StoredTimer | undefined, plan: TimerPlan): Omit<StoredTimer, 'name' | 'message'> {
  const { calendar: given, dueAt: first, nowMs } = plan;
  if (given === undefined) return { dueAt: first };
  if (old?.calendar === undefined) return { calendar: given, dueAt: first, ...(plan.firstAt === undefined && progressFrom(nowMs)) };
  const isUnchanged = isSameInterval(given, old.calendar);
  const firstAt = isUnchanged && plan.isDelayed ? undefined : plan.firstAt;
  return continued(old, isUnchanged && firstAt === undefined ? old.calendar : given, firstAt, nowMs);
}

function continued(old: StoredTimer, calendar: Calendar, firstAt: number | undefined, nowMs: number): ReturnType<typeof timesAfter> {
  const { dueAt: formerAt = Infinity, firedUntil = 0, merged } = old;
  const next =
    firstAt === undefined
      ? tickAhead(calendar, { firedUntil: Math.max(firedUntil, nowMs), merged }, nowMs)
      : nextTick(calendar, Math.max(firedUntil, firstAt - 1, nowMs - 1));
  const isTickMissed = Math.max(formerAt, firstAt ?? 0) <= nowMs;
  return { calendar, firedUntil, merged, dueAt: isTickMissed ? formerAt : (next ?? TIME_MAX) };
}
