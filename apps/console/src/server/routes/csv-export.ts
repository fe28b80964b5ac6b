import { stringify } from 'csv-stringify/sync';
import type { ReceivedMessage } from 'rocketmq-core/client';
import { complete, noticedProblems } from '../api-error.js';
import type { ClusterView } from '../cluster/cluster-view.js';
import { type Found, isText } from './message-rows.js';

const PAGE_ROWS = 500;
const PAGES_MAX = 20;
/** In bytes. The row that crosses the limit is the last one. */
const SIZE_MAX = 16 * 1024 * 1024;
const TRUNCATED = 'The export was truncated at its size limit. Narrow the search to export older messages.';

export type Columns<T> = Readonly<Record<string, (item: T) => Cell>>;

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

const encodingOf = (body: Buffer) => (isText(body) ? 'utf8' : 'base64');

type Cell = string | number | undefined;

const FORMAT = { quoted_string: true, eof: false } as const;
/** Doubling the quotes of a text takes many times its length in memory, so a long one is encoded in pieces. */
const PIECE_LENGTH = 16_384;
const PIECES = new RegExp(`[^]{1,${PIECE_LENGTH}}`, 'gu');

const isLong = (cell: Cell): cell is string => typeof cell === 'string' && cell.length > PIECE_LENGTH;

/** A spreadsheet runs a cell that starts like a formula, even in quotes. `escape_formulas` misses leading spaces, which an import may trim. */
const cellsText = (cells: readonly Cell[], whole?: string): string =>
  stringify([cells], {
    ...FORMAT,
    escape_formulas: true,
    cast: { string: (text) => (/^\s+[=+@-]/.test(whole ?? text) ? `'${text}` : text) },
  });

function cellBytes(cell: Cell): Buffer[] {
  if (!isLong(cell)) return [Buffer.from(cellsText([cell]))];
  const pieces = Array.from(cell.matchAll(PIECES), ([piece], at) =>
    Buffer.from((at === 0 ? cellsText([piece], cell) : stringify([[piece]], FORMAT).slice(1)).slice(0, -1)),
  );
  return [...pieces, Buffer.from('"')];
}

function rowBytes(cells: readonly Cell[]): Buffer[] {
  if (!cells.some(isLong)) return [Buffer.from(`${cellsText(cells)}\r\n`)];
  return cells.flatMap((cell, at) => [...cellBytes(cell), Buffer.from(at < cells.length - 1 ? ',' : '\r\n')]);
}

/** A spreadsheet reads these as numbers, even in quotes, and then drops leading zeros and shows or keeps only the first digits. */
const FRAGILE_NUMBER = /^(\d{12,}|0\d+|\d+e\d+)$/i;

const asText = (cell: Cell) => (typeof cell === 'string' && FRAGILE_NUMBER.test(cell) ? `'${cell}` : cell);

/** The newest results of a search. Fails when a broker does, because the file would look complete. Last rows say what else is missing. */
export async function exportCsv<T>(
  { brokers }: ClusterView,
  columns: Columns<T>,
  search: (page: { limit: number; cursor?: string }) => Promise<Found<T>>,
  isForSpreadsheet = false,
): Promise<Buffer> {
  // Excel needs the byte order mark to read UTF-8.
  const file = [Buffer.from('\uFEFF'), ...rowBytes(Object.keys(columns))];
  let size = 0;
  let isCut = false;
  let cursor: string | undefined;
  const notices = new Set<string>();
  for (let page = 0; page < PAGES_MAX && size < SIZE_MAX; page++) {
    const found: Found<T> = complete(await search({ limit: PAGE_ROWS, cursor }));
    for (const item of found.items) {
      isCut = size >= SIZE_MAX;
      if (isCut) break;
      for (const bytes of rowBytes(Object.values(columns).map((cell) => (isForSpreadsheet ? asText(cell(item)) : cell(item))))) {
        file.push(bytes);
        size += bytes.length;
      }
    }
    for (const { message } of noticedProblems(found)) notices.add(`The export may be incomplete: ${message}.`);
    cursor = found.cursor;
    if (cursor === undefined) break;
  }
  const notes = (await brokers.departedSets()).map(
    ({ source, message }) => `The export does not include messages from ${source}: ${message}.`,
  );
  notes.push(...notices);
  if (isCut || cursor !== undefined) notes.push(TRUNCATED);
  const noteRows = notes.flatMap((note) => rowBytes(Object.keys(columns).map((_, column) => (column === 0 ? note : undefined))));
  return Buffer.concat([...file, ...noteRows]);
}
