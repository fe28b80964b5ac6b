import { oneLine } from '../base/index.js';

/** Clients choose much of the text in a log, and a request can have 16 MiB. These limits count characters. */
const TEXT_LENGTH_MAX = 16_384;
const FIELDS_LENGTH_MAX = 65_536;
/** What a value costs apart from its text. */
const VALUE_LENGTH = 8;
const DEPTH_MAX = 8;
const CUT = '[truncated]';

type Fields = Readonly<Record<string, unknown>>;

const clipped = (text: string): string => (text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}${CUT}` : text);

const isPlainObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && Object.prototype.toString.call(value) === '[object Object]' && !('toJSON' in value);

/** The message on one line, and the fields within the size limit of a line. */
export function boundedEntry(message: string, fields: Fields | undefined): [message: string, fields: Fields | undefined] {
  let left = FIELDS_LENGTH_MAX;
  function* entriesOf(entries: Iterable<[string | number, unknown]>, depth: number): Iterable<[string, unknown]> {
    for (const [key, value] of entries) {
      const name = oneLine(clipped(String(key)));
      if (left <= 0 || depth > DEPTH_MAX) {
        yield [name, CUT];
        return;
      }
      left -= name.length + VALUE_LENGTH;
      yield [name, bounded(value, depth + 1)];
    }
  }
  function bounded(value: unknown, depth: number): unknown {
    if (Array.isArray(value)) return Array.from(entriesOf(value.entries(), depth), ([, item]) => item);
    if (isPlainObject(value)) return Object.fromEntries(entriesOf(Object.entries(value), depth));
    if (typeof value !== 'string') return value;
    left -= Math.min(value.length, TEXT_LENGTH_MAX);
    return clipped(value);
  }
  return [oneLine(clipped(message)), bounded(fields, 0) as Fields | undefined];
}
