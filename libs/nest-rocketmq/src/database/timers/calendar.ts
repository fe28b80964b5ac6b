import { Cron } from 'croner';
import { InvalidInput } from 'rocketmq-core/client';
import { messageOf } from 'rocketmq-core/internal/base';
import { numberOption } from 'rocketmq-core/internal/client';
import { refuseUnknownOptions } from '../../common/unknown-options.js';
import type { Schedule } from '../../listener/listener-options.js';
import { checkedExpression, portableZone } from './cron-expression.js';
import { CronTicks } from './cron-ticks.js';

/** The ticks of an interval are `from` plus its multiples. */
export type Calendar = { readonly cron: string; readonly timeZone: string } | { readonly everyMs: number; readonly from: number };

/** The last time that a Date can hold. */
export const TIME_MAX = 8.64e15;
/** Croner knows no later year. */
const CRON_MAX = Date.UTC(10_000, 0);
const SHOWN_LENGTH = 100;

/** The names that BullMQ and other libraries use. */
const MEANT = { pattern: 'cron', tz: 'timeZone', timezone: 'timeZone', utcOffset: 'timeZone', every: 'everyMs' };

/** @returns the first tick after the time, or undefined if there is none */
export function nextTick(calendar: Calendar, afterMs: number): number | undefined {
  if ('cron' in calendar) {
    const { cron, timeZone } = calendar;
    // Croner also accepts a single date and time.
    if (cron.includes(':')) return new Cron(cron, { timezone: timeZone }).nextRun(new Date(afterMs))?.getTime();
    return afterMs < CRON_MAX ? new CronTicks(cron, timeZone).after(afterMs) : undefined;
  }
  const { everyMs, from } = calendar;
  const tick = afterMs < from ? from : from + (Math.floor((afterMs - from) / everyMs) + 1) * everyMs;
  return tick > TIME_MAX ? undefined : tick;
}

/**
 * @param from a tick of an interval
 * @param otherOptions the further names that the options may have
 * @returns undefined if the options have no schedule
 * @throws InvalidInput
 */
export function calendarOf(schedule: Schedule, from: number, otherOptions: readonly string[] = []): Calendar | undefined {
  const { cron, timeZone, everyMs } = schedule;
  refuseUnknownOptions(
    otherOptions.length === 0 ? 'a schedule' : 'a timer',
    schedule,
    ['cron', 'timeZone', 'everyMs', ...otherOptions],
    MEANT,
  );
  if (cron !== undefined && everyMs !== undefined) throw new InvalidInput('cron', 'a schedule has either cron or everyMs, but not both');
  if (cron === undefined && timeZone !== undefined) throw new InvalidInput('timeZone', 'timeZone applies only to a cron expression');
  if (everyMs !== undefined) return { everyMs: Math.ceil(Math.min(numberOption('everyMs', everyMs, TIME_MAX), TIME_MAX)), from };
  return cron === undefined ? undefined : cronCalendarOf(String(cron).trim(), String(timeZone ?? '') || 'UTC');
}

/** @throws InvalidInput */
function cronCalendarOf(expression: string, zone: string): Calendar {
  const subject = `the schedule "${expression.slice(0, SHOWN_LENGTH)}" in the time zone ${zone.slice(0, SHOWN_LENGTH)}`;
  try {
    const calendar = { cron: checkedExpression(expression), timeZone: portableZone(zone) };
    if (nextTick(calendar, 0) !== undefined) return calendar;
  } catch (error) {
    throw new InvalidInput('cron', `${subject} is invalid: ${messageOf(error)}`);
  }
  throw new InvalidInput('cron', `${subject} matches no date`);
}
