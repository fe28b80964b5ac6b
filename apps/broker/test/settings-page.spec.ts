/** @jest-environment <rootDir>/tools/jest/environment.mjs */
// Holds the tables of docs/reference/settings.md equal to those of both programs. Set UPDATE_DOCS=1 to write the page.
// A comment in the page names the rows of each table: `<!-- settings of the broker: first to last, another -->`.
import { jest } from '@jest/globals';
import { readFileSync, writeFileSync } from 'node:fs';
import * as os from 'node:os';
import { join } from 'node:path';
import { formatted } from '../../../tools/checks/formatted.mjs';
import type { SettingTable } from 'rocketmq-core/internal/base';

// Some defaults follow the machine. The page has those of a large one.
jest.unstable_mockModule('node:os', () => ({ ...os, homedir: () => '~', totalmem: () => 2 ** 40 }));
jest.spyOn(process, 'constrainedMemory').mockReturnValue(0);
const broker: SettingTable = (await import('rocketmq-server/internal/broker')).brokerAppSettings;
const namesrv: SettingTable = (await import('../../namesrv/src/namesrv-app.js')).namesrvAppSettings;

type Setting = SettingTable[string];

const page = join(import.meta.dirname, '../../../docs/reference/settings.md');
const TABLE = /(<!-- settings of (the broker|the name server|both servers): (.*) -->)[^]*?(<!-- end of settings -->)/g;

function keysOf(ranges: string, table: SettingTable): string[] {
  const keys = Object.keys(table);
  return ranges.split(', ').flatMap((range) => {
    const [first = '', last = first] = range.split(' to ');
    if (!keys.includes(first) || !keys.includes(last))
      throw new Error(`docs/reference/settings.md names ${range}, which the server does not have`);
    return keys.slice(keys.indexOf(first), keys.indexOf(last) + 1);
  });
}

/** Tries the limits, because `accepts` does not name those to which a setting corrects a number. */
function rangeOf(setting: Setting): string {
  const tried = [Number.MIN_SAFE_INTEGER, 0, 1, Number.MAX_SAFE_INTEGER, ...(setting.accepts.match(/-?\d+/g) ?? [])];
  const values = tried.flatMap((value) => (setting.parse(String(value)) as number | undefined) ?? []);
  const [min, max] = [Math.min(...values), Math.max(...values)];
  if (min === Number.MIN_SAFE_INTEGER) return 'a whole number';
  return max === Number.MAX_SAFE_INTEGER ? `${min} or more` : `${min} to ${max}`;
}

/** The values that the introduction of the page implies. */
const USUAL_VALUES = ['text', 'true or false', '1 or more'];

function valuesOf(setting: Setting): string {
  if (typeof setting.fallback === 'number') return rangeOf(setting);
  return setting.accepts.startsWith('{') ? `\`${setting.accepts}\`` : setting.accepts.replace(/^one of |,$/g, '');
}

function defaultOf(setting: Setting): string {
  const { unit = '' } = setting;
  const text = setting.print(setting.fallback);
  if (text === '') return 'empty';
  const mebibytes = Number(text) / 2 ** 20;
  const inMebibytes = unit === 'bytes' && mebibytes > 0 && Number.isInteger(mebibytes) ? ` (${mebibytes} MiB)` : '';
  const followsMemory = Object.getOwnPropertyDescriptor(setting, 'fallback')?.get !== undefined;
  return `\`${text}\` ${unit}`.trim() + inMebibytes + (followsMemory ? ', less on a small machine' : '');
}

function meaningOf(setting: Setting): string {
  const values = USUAL_VALUES.includes(valuesOf(setting)) ? '' : ` (${valuesOf(setting)})`;
  return setting.doc.replaceAll('*', '\\*') + values + (setting.changeable === true ? ' **Live.**' : '');
}

/** @param ofNamesrv the row of the name server, for a setting of both servers */
function rowOf(key: string, setting: Setting, ofNamesrv = setting): string {
  const cells = [defaultOf, meaningOf].map((cell) =>
    cell(setting) === cell(ofNamesrv) ? cell(setting) : `Broker: ${cell(setting)}<br>Name server: ${cell(ofNamesrv)}`,
  );
  return `| \`${key}\` | ${cells.join(' | ')} |`;
}

it('docs/reference/settings.md lists every setting of both programs once, as their tables describe it', () => {
  const listed = { broker: [] as string[], namesrv: [] as string[] };
  const made = readFileSync(page, 'utf8').replace(TABLE, (...[, begin, server, ranges, end]: [string, string, string, string, string]) => {
    const table = server === 'the name server' ? namesrv : broker;
    const keys = keysOf(ranges, table);
    if (server !== 'the name server') listed.broker.push(...keys);
    if (server !== 'the broker') listed.namesrv.push(...keys);
    const rows = keys.map((key) => rowOf(key, table[key] as Setting, server === 'both servers' ? namesrv[key] : undefined));
    return [begin, '', '| Setting | Default | Meaning |', '| - | - | - |', ...rows, '', end].join('\n');
  });
  expect(listed.broker.sort()).toEqual(Object.keys(broker).sort());
  expect(listed.namesrv.sort()).toEqual(Object.keys(namesrv).sort());
  const expected = formatted(page, made);
  if (process.env.UPDATE_DOCS === '1') writeFileSync(page, expected);
  expect(readFileSync(page, 'utf8')).toBe(expected);
});
