// Keeps the report of a measurement in results.md: one section for each name, the newest only.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';

const path = join(import.meta.dirname, 'results.md');

/** `report` is Markdown that begins with a heading of the first level. */
export async function save(name, report) {
  const [intro, ...sections] = readFileSync(path, 'utf8').split(/^(?=## )/m);
  const date = new Date().toISOString().slice(0, 10);
  const body = report.slice(report.indexOf('\n')).replace(/^## /gm, '### ');
  const section = `## ${name}, ${date}\n${body}\n\n`;
  const at = sections.findIndex((one) => one.startsWith(`## ${name}, `));
  if (at === -1) sections.push(section);
  else sections[at] = section;
  writeFileSync(path, await format(intro + sections.join(''), { ...(await resolveConfig(path)), parser: 'markdown' }));
}
