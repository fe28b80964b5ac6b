// Keeps the newest report of each measurement in results.md, and makes the summary and the chart from them.
// Usage: node bench/results.mjs      makes summary and chart again, for example after a merge
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatted } from '../tools/checks/formatted.mjs';
import { chartOf } from './results/chart.mjs';
import { summaryOf, summaryTable } from './results/summary.mjs';
import { withoutWorkingNotes } from './results/tables.mjs';

const SUMMARY = /(?<=<!-- summary -->)[^]*(?=<!-- end of summary -->)/;

/** The sections by the names that `--save` takes. Any other name is its own heading. */
const headings = new Map([
  ['servers', 'Servers and clients'],
  ['servers and clients', 'Servers and clients'],
  ['workloads', 'Workloads'],
  ['reads', 'Backlog and filters'],
  ['nest', 'Nest applications'],
  ['chain', 'Chains of transactions'],
  ['chain-setups', 'Chains at low load and with a distant database'],
  ['pace', 'Pace of listeners'],
  ['backlog', 'Memory of a backlog'],
  ['database', 'Idempotency and outbox'],
  ['joining', 'Savepoints and isolation levels'],
  ['replication', 'Replication'],
  ['growth', 'Growth'],
  ['audit', 'Audit'],
]);

function rewrite(folder, newSections) {
  const path = join(folder, 'results.md');
  const [intro, ...saved] = readFileSync(path, 'utf8').split(/^## /m);
  const sections = new Map([...saved.map((text) => /(.*)([^]*)/.exec(text).slice(1)), ...newSections]);
  const summary = summaryOf(sections);
  const parts = [
    intro.replace(SUMMARY, `\n\n${summaryTable(summary)}\n\n`),
    ...[...sections].map(([heading, text]) => `## ${heading}\n${text}`),
  ];
  writeFileSync(path, formatted('bench/results.md', parts.join('\n\n')));
  if (SUMMARY.test(intro)) writeFileSync(join(folder, 'results.svg'), chartOf(summary));
}

/** `report` is Markdown that begins with a heading of the first level. */
export function save(name, report, folder = import.meta.dirname) {
  const { version } = JSON.parse(readFileSync(join(import.meta.dirname, '../package.json'), 'utf8'));
  const body = withoutWorkingNotes(report.slice(report.indexOf('\n'))).replaceAll(/^## /gm, '### ');
  rewrite(folder, [[headings.get(name) ?? name, `Version ${version}, ${new Date().toISOString().slice(0, 10)}. ${body.trim()}`]]);
}

if (process.argv[1] === import.meta.filename) rewrite(import.meta.dirname, []);
