// What all reports share.
import { execFileSync } from 'node:child_process';
import { cpus, release, totalmem } from 'node:os';

export const median = (values) => {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  return sorted.length % 2 === 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
};

function medians(results) {
  const [first] = results;
  if (typeof first !== 'object' || first === null) return typeof first === 'number' ? median(results) : first;
  const of = (key) => medians(results.map((result) => result[key]));
  return Array.isArray(first) ? first.map((_, at) => of(at)) : Object.fromEntries(Object.keys(first).map((key) => [key, of(key)]));
}

/** Repeats a measurement. @returns a result in which each number is the median of the rounds */
export async function inRounds(rounds, measure) {
  const results = [];
  while (results.length < rounds) results.push(await measure());
  return medians(results);
}

export const whole = (value) => Math.round(value).toLocaleString('en-US');
export const fixed = (value) => value.toFixed(value < 10 ? 2 : 1);

/** The median, and the range that shows how noisy the run was. */
export const ranged = (values, show = fixed) => `${show(median(values))} (${show(Math.min(...values))}–${show(Math.max(...values))})`;

export function hardware() {
  return `${cpus().length} × ${cpus()[0]?.model ?? '?'}, ${Math.round(totalmem() / 2 ** 30)} GiB, ${process.platform} ${release()}, Node ${process.version}`;
}

export function machine() {
  const java = execFileSync('java', ['--version'], { encoding: 'utf8' }).split('\n')[0];
  return `${hardware()}, ${java}`;
}

/** Prints a Markdown table with titles on the left and figures on the right. */
export function table(head, rows) {
  const line = (row) => `| ${row.join(' | ')} |`;
  return [line(head), line(head.map((_, at) => (at === 0 ? '---' : '---:'))), ...rows.map(line)];
}
