import { calendarOf, nextTick, type Calendar } from './calendar.js';

function ticks(calendar: Calendar, after: string, count: number): string[] {
  let tick = Date.parse(after);
  return Array.from({ length: count }, () => new Date((tick = Number(nextTick(calendar, tick)))).toISOString().slice(5, 16));
}

const inBerlin = (cron: string) => ({ cron, timeZone: 'Europe/Berlin' });

describe('a calendar', () => {
  it('fires a daily tick that the start of daylight saving time skips as soon as the gap ends', () => {
    expect(ticks(inBerlin('30 2 * * *'), '2027-03-27T00:00Z', 3)).toEqual(['03-27T01:30', '03-28T01:00', '03-29T00:30']);
  });

  it('fires a daily tick once in the hour that the end of daylight saving time repeats', () => {
    expect(ticks(inBerlin('30 2 * * *'), '2027-10-30T00:00Z', 3)).toEqual(['10-30T00:30', '10-31T00:30', '11-01T01:30']);
    expect(ticks(inBerlin('30 2 * * *'), '2027-10-31T01:10Z', 1)).toEqual(['11-01T01:30']);
  });

  it.each(['03-28', '10-31'])('keeps an hourly schedule hourly through the change on %s', (day) => {
    const hours = ['00', '01', '02', '03'].map((hour) => `${day}T${hour}:15`);
    expect(ticks(inBerlin('15 * * * *'), `2027-${day}T00:00Z`, 4)).toEqual(hours);
  });

  it('reads a cron expression in UTC by default, and accepts seconds and the steps of other libraries', () => {
    expect(ticks(calendarOf({ cron: '0 0/20 9 * * MON-FRI' }, 0) as Calendar, '2027-01-08T09:30Z', 2)).toEqual([
      '01-08T09:40',
      '01-11T09:00',
    ]);
  });

  it.each([
    ['0 9 ? * MON', '01-11T09:00'],
    ['0 9 1-31 * *', '01-09T09:00'],
    ['0 9 1-31 * 0-6', '01-09T09:00'],
    ['0 9 L * *', '01-31T09:00'],
    ['0 9 * * 1#3', '01-18T09:00'],
    ['@monthly', '02-01T00:00'],
  ])('accepts %s', (cron, first) => {
    expect(ticks(calendarOf({ cron }, 0) as Calendar, '2027-01-08T09:30Z', 1)).toEqual([first]);
  });

  it('fires a tick in a gap that ends at midnight', () => {
    expect(ticks({ cron: '0 23 * * *', timeZone: 'America/Nuuk' }, '2027-03-27T12:00Z', 2)).toEqual(['03-28T01:00', '03-29T00:00']);
  });

  it('counts an interval from its first tick', () => {
    const calendar = { everyMs: 3_600_000, from: Date.parse('2027-01-08T10:07Z') };
    expect([ticks(calendar, '2027-01-01T00:00Z', 2), ticks(calendar, '2027-02-01T00:07Z', 1)]).toEqual([
      ['01-08T10:07', '01-08T11:07'],
      ['02-01T01:07'],
    ]);
  });

  it.each([
    [{ cron: 'daily' }, 'is invalid'],
    [{ cron: '' }, 'is invalid'],
    [{ cron: '0 0 30 2 *' }, 'matches no date'],
    [{ cron: '0 0 * * *', timeZone: 'Mars/Olympus' }, 'Mars/Olympus is invalid'],
    [{ cron: '0 0 * * *', everyMs: 1000 }, 'not both'],
    [{ everyMs: 1000, timeZone: 'UTC' }, 'only to a cron expression'],
    [{ everyMs: 0 }, 'everyMs'],
    [{ cron: '0 0 9 ? * 2-6 *' }, 'more than six fields'],
    [{ cron: '0 12 * * ? *' }, 'only the two fields for the day'],
    [{ cron: '0 9 */1 * 1' }, 'full range'],
    [{ cron: '0 9 1 * 1-7' }, 'full range'],
    [{ cron: `${'1,'.repeat(500)}1 * * * *` }, 'more than 1000 characters'],
    [{ everyMs: 1000, endDate: 1 }, 'no option endDate'],
  ])('refuses %j', (schedule, reason) => {
    expect(() => calendarOf(schedule, 0)).toThrow(reason);
  });
});
