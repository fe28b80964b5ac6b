import { parseDuration, parseTime, printTime } from '../web/src/i18n/times.js';

const instant = Date.UTC(2026, 2, 1, 8, 30, 15, 250);

it('prints a time with its zone, and reads it back', () => {
  expect(printTime(instant)).toMatch(/^2026-\d\d-\d\d \d\d:\d\d:15\.250 [+-]\d\d:\d\d$/);
  expect(parseTime(printTime(instant))).toBe(instant);
});

it.each([
  ['2026-03-01 16:30:15.250 +08:00', instant],
  ['2026-03-01T08:30:15.250Z', instant],
  [' 2026-03-01 08:30 ', new Date(2026, 2, 1, 8, 30).getTime()],
  ['2026-03-01', new Date(2026, 2, 1).getTime()],
])('reads the time "%s"', (text, ms) => expect(parseTime(text)).toBe(ms));

it.each(['', '03/01/2026', '2026-02-30', '2026-03-01 25:00', '1772353815'])('refuses the time "%s"', (text) =>
  expect(parseTime(text)).toBeUndefined(),
);

it('reads a date as the end of its day if it ends a range', () => {
  expect(parseTime('２０２６－０３－０１', 'end')).toBe(new Date(2026, 2, 2).getTime() - 1);
  expect(parseTime('2026-03-01 08:30', 'end')).toBe(new Date(2026, 2, 1, 8, 30).getTime());
});

it.each([
  ['30', 30_000],
  ['３０', 30_000],
  ['30m', 1_800_000],
  [' 1H 30 min ', 5_400_000],
  ['1.5h', 5_400_000],
  ['2天30分钟', 174_600_000],
])('reads the duration "%s"', (text, ms) => expect(parseDuration(text)).toBe(ms));

it.each(['', 'soon', '-5', '1h30', '3 months', '1,5h', '1.2.3'])('refuses the duration "%s"', (text) =>
  expect(parseDuration(text)).toBeUndefined(),
);
