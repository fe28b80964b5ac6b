import dayjs from 'dayjs';

const TIME = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::\d\d(?:\.\d{3})?)?))? ?(Z|[+-]\d\d:\d\d)?$/;

/** The one format of tables and fields: the browser's local time, followed by its offset from UTC. */
export const printTime = (ms: number): string => dayjs(ms).format('YYYY-MM-DD HH:mm:ss.SSS Z');

export const timePlaceholder = (): string => dayjs().format('[YYYY-MM-DD HH:mm:ss] Z');

/** Turns the full-width digits and signs of a Chinese keyboard into ASCII. */
const plain = (text: string): string => text.normalize('NFKC').trim();

/**
 * Reads what `printTime` writes. Only the date is required, and the zone defaults to the browser's.
 * @param edge whether a date alone means the start or the end of that day
 * @returns undefined for other text
 */
export function parseTime(text = '', edge: 'start' | 'end' = 'start'): number | undefined {
  const [, day, clock = edge === 'start' ? '00:00' : '23:59:59.999', zone = ''] = TIME.exec(plain(text)) ?? [];
  // Dates roll over, so February 30 would be read as a day in March.
  if (day === undefined || dayjs(day).format('YYYY-MM-DD') !== day) return undefined;
  const ms = Date.parse(`${day}T${clock}${zone}`);
  return ms >= 0 ? ms : undefined;
}

const units = [
  [/^(ms|毫秒)$/, 1],
  [/^(s|secs?|seconds?|秒)$/, 1000],
  [/^(m|mins?|minutes?|分钟?)$/, 60_000],
  [/^(h|hours?|小时)$/, 3_600_000],
  [/^(d|days?|天)$/, 86_400_000],
] as const;

/** Reads a duration such as `30m` or `1h 30m`. A number alone means seconds. @returns milliseconds, or undefined for other text */
export function parseDuration(text = ''): number | undefined {
  const words = plain(text)
    .toLowerCase()
    .replace(/^[\d.]+$/, '$&s');
  const parts = [...words.matchAll(/(\d{1,9}(?:\.\d+)?) *(\p{L}+) */guy)];
  if (parts.length === 0 || parts.map(([part]) => part).join('') !== words) return undefined;
  const ms = parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (units.find(([names]) => names.test(unit))?.[1] ?? NaN), 0);
  return Number.isNaN(ms) ? undefined : Math.round(ms);
}
