// The text form of Java's Properties: `key=value` rows, `#` and `!` comments, backslash escapes, continued lines.
import { MIB, ProtocolViolation } from '../../base/index.js';

/** All settings of Apache's broker take about 20 KiB. */
const PEER_TEXT_MAX = MIB;

/** Reads the settings that a peer has sent. The last of several rows with one key wins. As Java: Properties.load. @throws ProtocolViolation */
export function readPropertiesText(text: string): Map<string, string> {
  if (text.length > PEER_TEXT_MAX) throw new ProtocolViolation(`the settings exceed the limit of ${PEER_TEXT_MAX} characters`);
  return new Map(readPropertiesRows(text).map(({ key, value }) => [key, value]));
}

export interface PropertiesRow {
  /** Of its first line, from 1. */
  readonly line: number;
  readonly key: string;
  readonly value: string;
}

/** @param tidy changes a row, with its continued lines joined, before it is split into key and value */
export function readPropertiesRows(text: string, tidy = (row: string) => row): PropertiesRow[] {
  return logicalLines(text).map(({ line, row }) => {
    const { key, value } = splitRow(tidy(row));
    return { line, key: unescape(key), value: unescape(value) };
  });
}

/** Rows in the order of the map, without the time stamp comment that Java adds. */
export function printPropertiesText(properties: ReadonlyMap<string, string>): string {
  let text = '';
  for (const [key, value] of properties) text += `${escape(key, true)}=${escape(value, false)}\n`;
  return text;
}

const BLANK = /[ \t\f]/;

/** Lines without comments and indentation. A line that ends with an odd number of backslashes continues on the next line. */
function logicalLines(text: string): { readonly line: number; readonly row: string }[] {
  const rows: { line: number; row: string }[] = [];
  let isOpen = false;
  for (const [index, raw] of text.split(/\r\n|\r|\n/).entries()) {
    const part = raw.replace(/^[ \t\f]+/, '');
    if (!isOpen && (part === '' || part.startsWith('#') || part.startsWith('!'))) continue;
    const last = isOpen ? rows.at(-1) : undefined;
    isOpen = (/\\*$/.exec(part)?.[0].length ?? 0) % 2 === 1;
    const content = isOpen ? part.slice(0, -1) : part;
    if (last === undefined) rows.push({ line: index + 1, row: content });
    else last.row += content;
  }
  return rows;
}

function splitRow(line: string): { key: string; value: string } {
  let end = 0;
  while (end < line.length && !isSeparator(line.charAt(end))) end += line.charAt(end) === '\\' ? 2 : 1;
  end = Math.min(end, line.length);
  let start = end;
  while (BLANK.test(line.charAt(start))) start += 1;
  if (line.charAt(start) === '=' || line.charAt(start) === ':') start += 1;
  while (BLANK.test(line.charAt(start))) start += 1;
  return { key: line.slice(0, end), value: line.slice(start) };
}

const isSeparator = (char: string) => char === '=' || char === ':' || BLANK.test(char);

const ESCAPED: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };

function unescape(text: string): string {
  return text.replace(/\\(?:u([0-9a-fA-F]{4})|([^]))/g, (_, hex: string | undefined, char: string | undefined) => {
    if (hex !== undefined) return String.fromCharCode(parseInt(hex, 16));
    return char === undefined ? '' : (ESCAPED[char] ?? char);
  });
}

function escape(text: string, isKey: boolean): string {
  return text.replace(/[\\=:#!\t\n\r\f ]|[^\x20-\x7e]/g, (char, at: number) => {
    if (char === ' ') return isKey || at === 0 ? '\\ ' : ' ';
    const letter = Object.keys(ESCAPED).find((one) => ESCAPED[one] === char);
    if (letter !== undefined) return `\\${letter}`;
    return char >= ' ' && char <= '~' ? `\\${char}` : `\\u${char.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
  });
}
