import { CronPattern } from 'croner';

/** An expression that lists every value of every field is half as long. */
const LENGTH_MAX = 1000;

/** `sloppyRanges` accepts `0/5`, as @nestjs/schedule, BullMQ and Spring do. */
export const SYNTAX = { sloppyRanges: true } as const;

/** The aliases that @nestjs/schedule and BullMQ know, and croner lacks. */
const ALIASES: Readonly<Record<string, string>> = {
  '@secondly': '* * * * * *',
  '@minutely': '* * * * *',
  '@weekdays': '0 0 * * 1-5',
  '@weekends': '0 0 * * 0,6',
};

/** From the second to the day of the week. */
const FIELDS = [
  { first: 0, count: 60 },
  { first: 0, count: 60 },
  { first: 0, count: 24 },
  { first: 1, count: 31 },
  { first: 1, count: 12 },
  { first: 0, count: 7 },
] as const;
const DAY_OF_MONTH = 3;
const DAY_OF_WEEK = 5;
const WEEKDAYS = ['SUN', 'MON', 'TUE', 'WED', 'THU', 'FRI', 'SAT'];
/** In croner's table of weekdays, the value for every week of a month. */
const EVERY_WEEK = 63;

/** The other libraries accept a step that is larger than its field, and continue a step of weekdays up to 7, which is Sunday. */
function withPortableStep(item: string, field: number): string {
  const [, start, end, digits] = /^(\*|\w+)(-\w+)?\/(\d+)$/.exec(item) ?? [];
  const range = FIELDS[field];
  if (start === undefined || range === undefined) return item;
  const step = Number(digits);
  if (step > range.count) return start === '*' ? String(range.first) : start;
  const day = /^\d$/.test(start) ? Number(start) : WEEKDAYS.indexOf(start.toUpperCase());
  const reachesSunday = field === DAY_OF_WEEK && end === undefined && day > 0 && day < 7 && (7 - day) % step === 0;
  return reachesSunday ? `${day}-7/${step}` : item;
}

/** @nestjs/schedule reads a full range as `*`, whereas BullMQ then ticks every day. */
function hasAmbiguousDays({ day, dayOfWeek, starDOM, starDOW, useAndLogic }: CronPattern): boolean {
  const hasAllDays = day.every(Boolean);
  const hasAllWeekdays = dayOfWeek.every((weeks) => weeks === EVERY_WEEK);
  return !useAndLogic && !starDOM && !starDOW && hasAllDays !== hasAllWeekdays;
}

/**
 * Rewrites an expression so that croner reads it as the libraries of @nestjs/schedule and BullMQ do.
 * @throws Error for an invalid expression, and for one whose meaning depends on its dialect
 */
export function checkedExpression(given: string): string {
  if (given.length > LENGTH_MAX) throw new Error(`it has more than ${LENGTH_MAX} characters`);
  if (given.startsWith('@')) return ALIASES[given.toLowerCase()] ?? given;
  const fields = given.split(/\s+/);
  if (fields.length > FIELDS.length) throw new Error('it has more than six fields. Remove the year, and write the weekdays as names');
  if (fields.length < FIELDS.length - 1) return given;
  const skipped = FIELDS.length - fields.length;
  if (fields.some((text, at) => text.includes('?') && at + skipped !== DAY_OF_MONTH && at + skipped !== DAY_OF_WEEK))
    throw new Error('only the two fields for the day may be ?. An expression with six fields begins with the second, and has no year');
  const portable = fields.map((text, at) => text.replace(/[^,]+/g, (item) => withPortableStep(item, at + skipped))).join(' ');
  if (hasAmbiguousDays(new CronPattern(portable, undefined, SYNTAX)))
    throw new Error('one field for the day has a full range, while the other is restricted. Replace that range with *');
  return portable === fields.join(' ') ? given : portable;
}

/** The other libraries accept an offset in the form `UTC+8`. */
export function portableZone(zone: string): string {
  const [, sign, hours = '', minutes = '00'] = /^UTC([+-])(\d\d?)(?::(\d\d))?$/i.exec(zone) ?? [];
  return sign === undefined ? zone : `${sign}${hours.padStart(2, '0')}:${minutes}`;
}
