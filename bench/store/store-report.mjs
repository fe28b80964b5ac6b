// Prints the rows of all parts as one table.
import { loadavg } from 'node:os';
import { table, whole } from '../report.mjs';

const titles = { append: 'Appends', reads: 'Reads', behind: 'Consumers that are far behind', recovery: 'Recovery', queues: 'Many queues' };

function show(value, digits) {
  if (value === undefined) return '';
  return digits === undefined && value >= 100 ? whole(value) : value.toFixed(digits ?? 1);
}

/** A goal is a ratio (`least`, `most`) or a value (`atLeast`, `atMost`). */
function goalOf({ value, ratio, least, most, atLeast, atMost }) {
  const mark = (isMet) => (isMet ? '✓' : '✗');
  if (least !== undefined) return `≥ ${least} ${mark(ratio >= least)}`;
  if (most !== undefined) return `≤ ${most} ${mark(ratio <= most)}`;
  if (atLeast !== undefined) return `≥ ${atLeast} (value) ${mark(value >= atLeast)}`;
  return atMost === undefined ? '' : `≤ ${atMost} (value) ${mark(value <= atMost)}`;
}

const limitOf = (row) => (row.raw === undefined ? '' : `${show(row.raw, row.digits)} ${row.of}`);
const isDetail = (row) => row.title.startsWith('… ') && goalOf(row) === '';
const detail = (row) => `${row.title.slice(2)} ${show(row.value, row.digits)}${row.raw === undefined ? '' : ` (${limitOf(row)})`}`;

/** A row with the details that follow it, which have no goal of their own, in its last cell. */
function cells(row, details) {
  const ratio = row.ratio === undefined ? '' : row.ratio.toFixed(2);
  return [row.title, show(row.value, row.digits), limitOf(row), ratio, goalOf(row), details.map(detail).join('; ')];
}

function cellsOf(rows) {
  const groups = [];
  for (const row of rows) {
    if (isDetail(row) && groups.length > 0) groups.at(-1).details.push(row);
    else groups.push({ row, details: [] });
  }
  return groups.map(({ row, details }) => cells(row, details));
}

/** Leaves out the columns that no row fills. */
function tableOf(rows) {
  const lines = cellsOf(rows);
  const filled = (line) => line.filter((_, column) => lines.some((other) => other[column] !== ''));
  return table(filled(['', 'store', 'baseline', 'ratio', 'goal', 'details']), lines.map(filled));
}

export function storeReport(sections, where) {
  const tables = sections.flatMap(({ part, rows }) => [`## ${titles[part]}`, '', ...tableOf(rows), '']);
  const load = `load average ${loadavg()
    .map((one) => one.toFixed(1))
    .join(', ')} at the end`;
  return [`# ${new Date().toISOString().slice(0, 10)}, store`, '', `${where}, ${load}`, '', ...tables].join('\n');
}
