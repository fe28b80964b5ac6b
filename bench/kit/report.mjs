// What all reports share.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpus, release, totalmem } from 'node:os';

const RESAMPLES = 1000;

export const percentile = (values, share) => Float64Array.from(values).sort()[Math.floor(values.length * share)] ?? NaN;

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

/** Draws as many turns as there are, with replacement. The same seed draws the same rounds for every contestant. */
function resampled(turns, seed) {
  const random = createHash('shake128', { outputLength: 4 * turns.length })
    .update(`${seed}`)
    .digest();
  return turns.map((_, at) => turns[random.readUInt32BE(4 * at) % turns.length]);
}

/**
 * Prints a statistic of the turns of one or two contestants, with the 95% confidence interval of a percentile bootstrap.
 * The results use parentheses after a figure for nothing else.
 */
export function withInterval(statistic, contestants, show) {
  const samples = Array.from({ length: RESAMPLES }, (_, seed) => statistic(...contestants.map((turns) => resampled(turns, seed))));
  return `${show(statistic(...contestants))} (${show(percentile(samples, 0.025))}–${show(percentile(samples, 0.975))})`;
}

/** Prints the median of the rounds, with its confidence interval. A single round has no interval. */
export const ranged = (values, show = fixed) => (values.length === 1 ? show(values[0]) : withInterval(median, [values], show));

/** @param flush the `flushDiskType` of all brokers of the run. A report without it names the modes itself. */
export function hardware(flush) {
  return `${cpus().length} × ${cpus()[0]?.model ?? '?'}, ${Math.round(totalmem() / 2 ** 30)} GiB, ${process.platform} ${release()}, Node ${process.version}${flush === undefined ? '' : `, brokers with ${flush}`}`;
}

export function machine(flush) {
  const java = execFileSync('java', ['--version'], { encoding: 'utf8' }).split('\n')[0];
  return `${hardware()}, ${java}${flush === undefined ? '' : `, brokers with ${flush}`}`;
}

/** Prints a Markdown table with titles on the left and figures on the right. */
export function table(head, rows) {
  const line = (row) => `| ${row.join(' | ')} |`;
  return [line(head), line(head.map((_, at) => (at === 0 ? '---' : '---:'))), ...rows.map(line)];
}
