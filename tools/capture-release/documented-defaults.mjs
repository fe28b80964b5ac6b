// The defaults that the tables of the manual state. They also cover the options whose values a program cannot read back.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { oneOf } from './shapes.mjs';

const TABLE = /^(?:\|.*\n)+/gm;
const CODE = /(?<=`)[^`\s,][^`]*(?=`)/g;
/** Code and numbers with their units. The other words of a cell may be rewritten. */
const VALUE = /`[^`]+`|\d[\d,.]*(?: (?:m?s|minutes?|hours?|days?|[KMG]iB)\b)?/g;

/** The servers print their own settings, which the capture records. */
const isPageOfPrograms = (path) => /^(nest|reference\/(client|nest))\/.*\.md$/.test(path);

function defaultsIn(table) {
  const [head, , ...rows] = table.match(/.+/g).map((row) => row.split(/(?<!\\)\|/).map((cell) => cell.trim()));
  const column = head.indexOf('Default');
  if (column === -1) return [];
  return rows.flatMap((cells) => (cells[1].match(CODE) ?? []).map((name) => [name, cells[column].match(VALUE)?.join(' ')]));
}

/** @returns the defaults by option, not by page, because pages move */
export function documentedDefaults(clone) {
  const docs = join(clone, 'docs');
  const pages = readdirSync(docs, { recursive: true }).filter(isPageOfPrograms).sort();
  const tables = pages.flatMap((page) => readFileSync(join(docs, page), 'utf8').match(TABLE) ?? []);
  const defaults = {};
  for (const [name, value] of tables.flatMap(defaultsIn)) if (value !== undefined) (defaults[name] ??= []).push(value);
  return Object.fromEntries(Object.entries(defaults).map(([name, values]) => [name, oneOf(values)]));
}
