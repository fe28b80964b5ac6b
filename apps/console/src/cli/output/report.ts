import { printable, printableJson } from './printable.js';
import { padded, tableLines, widest } from './table.js';

/**
 * What a command found or did, as plain data. `--json` prints it as it is. Otherwise its shape decides the layout: an object or a Map becomes lines
 * of names and values, a list of flat objects a table, and a list of texts one line each.
 */
export type Report = object;

/** A list of nested records that are too large to be in memory together. Each is created when it is printed, and the output is that of an array. */
export class LargeList {
  private constructor(
    readonly length: number,
    readonly records: Iterable<object>,
  ) {}

  static of<T>(items: readonly T[], recordOf: (item: T) => object): Report {
    function* records() {
      for (const item of items) yield recordOf(item);
    }
    return items.length === 0 ? [] : new LargeList(items.length, records());
  }
}

const INDENT = '  ';
const DECIMALS_MAX = 4;

const isList = (value: unknown): value is readonly unknown[] => Array.isArray(value);
const isRecord = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !isList(value) && !(value instanceof Date);
const fieldsOf = (record: object): [string, unknown][] =>
  record instanceof Map ? [...record].map(([name, value]) => [String(name), value]) : Object.entries(record);
const isNested = (value: unknown): value is object => isRecord(value) || (isList(value) && value.some(isRecord));

/** @param width of the terminal; Infinity for a pipe or a file */
export function reportLines(report: Report, width: number): string[] {
  if (!isList(report)) return recordLines(report, width);
  if (report.length === 0 || !report.every(isRecord)) return report.map(cellText);
  return asTable(report, width) ?? report.flatMap((record) => ['', ...recordLines(record, width)]).slice(1);
}

export function reportLine(report: Report, names: readonly string[]): string {
  const fields = new Map(fieldsOf(report));
  return names.flatMap((name) => (fields.has(name) ? cellText(fields.get(name)) : [])).join('  ');
}

/** The terminal wraps long values itself, so that an id or a body can be copied in one piece. */
function recordLines(record: object, width: number): string[] {
  const fields = fieldsOf(record).map(([name, value]) => [`${printable(name)}:`, value] as const);
  const labelWidth = Math.min(widest(fields.map(([label]) => label)), Math.floor(width / 2));
  return fields.flatMap(([label, value]) =>
    isNested(value)
      ? [label, ...reportLines(value, width - INDENT.length).map((line) => line && INDENT + line)]
      : `${padded(label, labelWidth)} ${cellText(value)}`,
  );
}

function asTable(records: readonly object[], width: number): string[] | undefined {
  const rows = records.map((record) => new Map(fieldsOf(record)));
  if (rows.some((row) => [...row.values()].some(isNested))) return undefined;
  const columns = [...new Set(rows.flatMap((row) => [...row.keys()]))].map((name) => ({
    // Without blanks, so that awk counts the same fields in the heading as in a row.
    heading: printable(name.replaceAll(/(?<=[a-z\d])(?=[A-Z])/g, '_').toUpperCase()),
    cells: rows.map((row) => cellText(row.get(name))),
    isNumeric: rows.some((row) => typeof row.get(name) === 'number'),
  }));
  return tableLines(columns, width);
}

function cellText(value: unknown): string {
  if (value === undefined || value === '') return '-';
  if (typeof value === 'string') return printable(value);
  if (typeof value === 'number') return String(Number(value.toFixed(DECIMALS_MAX)));
  if (value instanceof Date) return localTime(value);
  return isList(value) ? value.map(cellText).join(',') || '-' : printableJson(value);
}

/** A form that the options for times accept. Clients choose some timestamps, so they may be outside of what a Date can hold. */
export function localTime(date: Date): string {
  const shifted = new Date(date.getTime() - date.getTimezoneOffset() * 60_000);
  return Number.isNaN(shifted.getTime()) ? '-' : shifted.toISOString().slice(0, -1);
}

/** The local time with its offset from UTC, as in `2026-03-01T08:00:00.000+01:00`. */
export function zonedTime(date: Date): string {
  const minutes = -date.getTimezoneOffset();
  const offset = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return `${localTime(date)}${minutes < 0 ? '-' : '+'}${offset}`;
}
