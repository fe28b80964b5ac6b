// The meaning of a cron expression, as the manual defines it by other libraries.
import { Cron } from 'croner';
import { join } from 'node:path';
import { installed } from '../database/installed.js';
import { nodeRequire } from '../../kit/node-require.js';

export interface CronCalendar {
  readonly cron: string;
  readonly timeZone: string;
}

type Next = (calendar: CronCalendar, afterMs: number) => number | undefined;

interface OfNest {
  readonly CronTime: new (cron: string, zone: string) => { getNextDateFrom(after: unknown, zone: string): { toMillis(): number } };
}

interface OfBullMQ {
  readonly CronExpressionParser: { parse(cron: string, options: { currentDate: number; tz: string }): { next(): { getTime(): number } } };
}

/** The other libraries handle a change of the clocks only if they come from a time before it. */
const LEAD_MS = 6 * 3_600_000;

/** The ticks after `fromMs`, up to and including `toMs`. */
export function ticksOf(next: Next, calendar: CronCalendar, fromMs: number, toMs: number): number[] {
  const ticks: number[] = [];
  for (let afterMs = fromMs - LEAD_MS; ;) {
    const tick = next(calendar, afterMs) ?? Infinity;
    // In a repeated hour of the southern hemisphere, `cron` can go back in time.
    if (tick > toMs || tick <= afterMs) break;
    if (tick > fromMs) ticks.push(tick);
    afterMs = tick;
  }
  return ticks;
}

/** @returns a function for the expected ticks of a period that has at most one change of the clocks */
export async function calendarOracle() {
  const load = nodeRequire(join(await installed('calendars'), 'package.json'));
  const { CronTime } = load('cron') as OfNest;
  const { CronExpressionParser } = load('cron-parser') as OfBullMQ;
  // `cron` does not recognize the `Date` of Jest.
  const { DateTime } = load('luxon') as { DateTime: { fromMillis(time: number): unknown } };
  const ofNest: Next = ({ cron, timeZone }, after) =>
    new CronTime(cron, timeZone).getNextDateFrom(DateTime.fromMillis(after), timeZone).toMillis();
  const ofBullMQ: Next = ({ cron, timeZone: tz }, after) => CronExpressionParser.parse(cron, { currentDate: after, tz }).next().getTime();
  const ofCroner: Next = ({ cron, timeZone: timezone }, after) =>
    new Cron(cron, { timezone, sloppyRanges: true }).nextRun(new Date(after))?.getTime();
  return (calendar: CronCalendar, fromMs: number, toMs: number): number[] => {
    const nest = ticksOf(ofNest, calendar, fromMs, toMs);
    const bullMQ = ticksOf(ofBullMQ, calendar, fromMs, toMs);
    if (nest.join() === bullMQ.join()) return nest;
    const croner = ticksOf(ofCroner, calendar, fromMs, toMs);
    // Both make up for a skipped time, and differ only in the minute. That tick fires at the end of the gap.
    return nest.length === bullMQ.length && croner.length < nest.length ? nest : croner;
  };
}
