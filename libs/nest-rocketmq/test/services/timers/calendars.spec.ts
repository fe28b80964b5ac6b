import { ifLong } from '../../../../rocketmq-core/test/kit/sizes.js';
import { calendarOf, nextTick, type Calendar } from '../../../src/database/timers/calendar.js';
import { calendarOracle, ticksOf, type CronCalendar } from './calendar-oracle.js';

const HOUR_MS = 3_600_000;

let oracle: Awaited<ReturnType<typeof calendarOracle>>;
beforeAll(async () => {
  oracle = await calendarOracle();
});

function differences(calendars: readonly CronCalendar[], fromMs: number, toMs: number) {
  const shown = (ticks: readonly number[]) => ticks.map((tick) => new Date(tick).toISOString().slice(5, 16)).join(' ');
  return calendars.flatMap((given) => {
    const calendar = calendarOf(given, 0) as Calendar;
    const actual = shown(ticksOf((_, afterMs) => nextTick(calendar, afterMs), given, fromMs, toMs));
    const expected = shown(oracle(given, fromMs, toMs));
    return actual === expected ? [] : `${given.cron}: ${actual} instead of ${expected}`;
  });
}

describe('a cron expression means what it does in @nestjs/schedule and BullMQ', () => {
  // The libraries give no reference for two repeated hours: in Havana their result depends on where they begin, and on Lord Howe one throws.
  it.each<[string, string, number]>([
    ['Europe/Berlin', '2027-03-28T01:00Z', 2],
    ['Europe/Berlin', '2027-10-31T01:00Z', 2],
    ['Australia/Sydney', '2027-10-02T16:00Z', 2],
    ...ifLong<[string, string, number]>(
      ['Australia/Sydney', '2027-04-03T16:00Z', 2],
      ['America/New_York', '2027-03-14T07:00Z', 2],
      ['America/New_York', '2027-11-07T06:00Z', 1],
      ['Europe/London', '2027-03-28T01:00Z', 1],
      ['America/Santiago', '2027-09-05T04:00Z', 0],
      ['America/Santiago', '2027-04-04T03:00Z', 23],
      ['America/Havana', '2027-03-14T05:00Z', 0],
      ['Australia/Lord_Howe', '2027-10-02T15:30Z', 2],
    ),
  ])('in %s at %s', (timeZone, change, hour) => {
    const hours = [`${hour}`, `${hour},14`, `${hour},${(hour + 1) % 24}`, `${(hour + 23) % 24},${hour}`, '*/2', '1-23/2', '0-23', '*'];
    const calendars = hours.flatMap((field) =>
      ['0', '30', '*/30', '15,45'].map((minutes) => ({ cron: `${minutes} ${field} * * *`, timeZone })),
    );
    expect(differences(calendars, Date.parse(change) - 2 * HOUR_MS, Date.parse(change) + 3 * HOUR_MS)).toEqual([]);
  });

  it('with steps, aliases and offsets', () => {
    const expressions = [
      '0 9 * * 1/2',
      '0 9 * * mon/3',
      '0 9 * * 2/2',
      '0 9 * * 5-7',
      '*/90 9 * * *',
      '0 9 */2 * 1',
      '@weekdays',
      '@weekends',
    ];
    const calendars = expressions.flatMap((cron) => ['UTC', 'UTC+8'].map((timeZone) => ({ cron, timeZone })));
    expect(differences(calendars, Date.UTC(2027, 0, 1), Date.UTC(2027, 0, 15))).toEqual([]);
  });
});
