import { isUtf8 } from 'node:buffer';
import { stringify } from 'csv-stringify/sync';
import type { ReceivedMessage } from 'rocketmq-core/client';
import { complete } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import type { Found } from './message-rows.js';

const PAGE_ROWS = 500;
const PAGES_MAX = 20;
const LENGTH_MAX = 16 * 1024 * 1024;
const TRUNCATED = 'The export was truncated at its size limit. Narrow the search to export older messages.';

export type Columns<T> = Readonly<Record<string, (item: T) => string | number | undefined>>;

export const messageColumns = <T>(messageOf: (item: T) => ReceivedMessage): Columns<T> => ({
  storedAt: (item) => new Date(messageOf(item).storeTimestamp).toISOString(),
  topic: (item) => messageOf(item).topic,
  messageId: (item) => messageOf(item).messageId,
  tag: (item) => messageOf(item).tags,
  keys: (item) => messageOf(item).keys.join(' '),
  reconsumeTimes: (item) => messageOf(item).reconsumeTimes,
  properties: (item) => JSON.stringify(Object.fromEntries(messageOf(item).properties)),
  bodyEncoding: (item) => encodingOf(messageOf(item).body),
  body: (item) => messageOf(item).body.toString(encodingOf(messageOf(item).body)),
});

const encodingOf = (body: Buffer) => (isUtf8(body) && !body.includes(0) ? 'utf8' : 'base64');

/** A spreadsheet runs a cell that starts like a formula, even in quotes. `escape_formulas` misses leading spaces, which an import may trim. */
const lines = (rows: unknown[][]): string =>
  stringify(rows, {
    quoted_string: true,
    escape_formulas: true,
    record_delimiter: 'windows',
    cast: { string: (text) => (/^\s+[=+@-]/.test(text) ? `'${text}` : text) },
  });

/** A spreadsheet reads these as numbers, even in quotes, and then drops leading zeros and shows or keeps only the first digits. */
const FRAGILE_NUMBER = /^(\d{12,}|0\d+|\d+e\d+)$/i;

const asText = (cell: string | number | undefined) => (typeof cell === 'string' && FRAGILE_NUMBER.test(cell) ? `'${cell}` : cell);

/** The newest results of a search. Fails when a broker does, because the file would look complete. Last rows say what else is missing. */
export async function exportCsv<T>(
  { brokers }: ClusterView,
  columns: Columns<T>,
  search: (page: { limit: number; cursor?: string }) => Promise<Found<T>>,
  isForSpreadsheet = false,
): Promise<string> {
  // Excel needs the byte order mark to read UTF-8.
  let csv = `\uFEFF${lines([Object.keys(columns)])}`;
  let cursor: string | undefined;
  for (let page = 0; page < PAGES_MAX && csv.length < LENGTH_MAX; page++) {
    const found: Found<T> = complete(await search({ limit: PAGE_ROWS, cursor }));
    csv += lines(found.items.map((item) => Object.values(columns).map((cell) => (isForSpreadsheet ? asText(cell(item)) : cell(item)))));
    cursor = found.cursor;
    if (cursor === undefined) break;
  }
  const notes = (await brokers.departedSets()).map(
    ({ source, message }) => `The export does not include messages from ${source}: ${message}.`,
  );
  if (cursor !== undefined) notes.push(TRUNCATED);
  return csv + lines(notes.map((note) => Object.keys(columns).map((_, column) => (column === 0 ? note : undefined))));
}
