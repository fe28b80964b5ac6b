// Runs the steps with their output, then prints the failed tests, the minutes and counts of each and, as the last line, the totals.
// Usage: node scripts/ci.mjs [option ...] [step ...]
//        --long             runs the long set instead of continuous integration
//        --changed          omits the steps that have passed here with the same inputs, and so resumes an interrupted run
//        --since <commit>   also omits the steps whose inputs are the same as in that commit
//        --list             prints the steps that would run
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { runTimed } from './ci/run.mjs';
import { ciSteps, longSteps, tooling } from './ci/steps.mjs';
import { differsFrom, digestOf, isCommit } from './ci/work-tree.mjs';

const { values: flags, positionals: wanted } = parseArgs({
  options: { long: { type: 'boolean' }, changed: { type: 'boolean' }, since: { type: 'string' }, list: { type: 'boolean' } },
  allowPositionals: true,
});
const table = flags.long ? longSteps : ciSteps;
const unknown = wanted.filter((name) => !Object.hasOwn(table, name));
if (unknown.length > 0) {
  console.error(`there is no ${unknown.join(', ')}; there are ${Object.keys(table).join(', ')}`);
  process.exit(64);
}
if (flags.since !== undefined && !isCommit(flags.since)) {
  console.error(`--since needs a commit of this repository, but it was given "${flags.since}"`);
  process.exit(64);
}
const isResuming = flags.changed || flags.since !== undefined;
Object.assign(process.env, flags.long ? { TEST_LONG: '1', TEST_SIZE: 'long' } : { TEST_SIZE: 'ci' });

// Jest closes each run with "Tests: 1 failed, 2 passed, 3 total"; a step without that line counts as one test.
function count({ code, output }) {
  const lines = [...output.matchAll(/^Tests:\s+(.*)$/gm)].map(([, line]) => line);
  if (lines.length === 0) return { passed: code === 0 ? 1 : 0, failed: code === 0 ? 0 : 1 };
  const sumOf = (word) => lines.reduce((sum, line) => sum + Number(new RegExp(`(\\d+) ${word}`).exec(line)?.[1] ?? 0), 0);
  const failed = sumOf('failed');
  return { passed: sumOf('passed'), failed: code !== 0 && failed === 0 ? 1 : failed };
}

/** The result of each step's last run, with its wall and CPU time. */
const RESULTS = `.cache/steps/${flags.long ? 'long' : 'ci'}`;
const total = { passed: 0, failed: 0, cpuSeconds: 0 };
const rows = new Map();
const failures = new Set();
/** `nice` takes one program, while a step is a line for the shell. */
const atLowestPriority = (command) => `nice -n 19 sh -c '${command.replaceAll("'", "'\\''")}'`;
const minutesOf = (seconds) => (seconds / 60).toFixed(1).padStart(5);
const timesOf = ({ seconds, cpuSeconds }) => `${minutesOf(seconds)} min ${minutesOf(cpuSeconds)} CPU min`;
const resultFileOf = (name) => `${RESULTS}/${name}.json`;

/** Undefined outside a repository. */
const stampOf = ({ command, inputs }) =>
  existsSync('.git') ? `${process.version} ${command} ${digestOf([tooling, ...inputs])}` : undefined;

function reasonToOmit(name, step) {
  if (flags.since !== undefined && !differsFrom(flags.since, [tooling, ...step.inputs])) return 'not affected';
  if (!isResuming || !existsSync(resultFileOf(name))) return undefined;
  const { stamp } = JSON.parse(readFileSync(resultFileOf(name), 'utf8'));
  return stamp !== undefined && stamp === stampOf(step) ? 'unchanged since it passed' : undefined;
}

async function runStep([name, step]) {
  const [file, stamp] = [resultFileOf(name), stampOf(step)];
  rmSync(file, { force: true });
  const title = `\n=== ${name}: ${step.command}`;
  if (!step.isBackground) console.log(title);
  const ended = await (step.isBackground
    ? runTimed(atLowestPriority(step.command), `${file}.times`)
    : runTimed(step.command, `${file}.times`, (text) => process.stdout.write(text)));
  if (step.isBackground) console.log(`${title}\n${ended.output}`);
  console.log(`=== ${name} took ${timesOf(ended)}`);
  const result = { ...count(ended), seconds: ended.seconds, cpuSeconds: ended.cpuSeconds };
  for (const key of Object.keys(total)) total[key] += result[key];
  for (const [line] of ended.output.matchAll(/^( {2}● (?!Console$)|To repeat: ).*/gm)) failures.add(`${name}: ${line.trim()}`);
  rows.set(name, `${timesOf(ended)}  ${result.passed} passed, ${result.failed} failed${step.isBackground ? ', in the background' : ''}`);
  // A file that was edited during the run may not have been tested.
  const isGreen = result.failed === 0 && stamp === stampOf(step);
  writeFileSync(file, JSON.stringify({ ...result, stamp: isGreen ? stamp : undefined }));
}

const selected = Object.entries(table).filter(([name]) => wanted.length === 0 || wanted.includes(name));
for (const [name, step] of selected) rows.set(name, reasonToOmit(name, step));
const steps = selected.filter(([name]) => rows.get(name) === undefined);
if (flags.list) {
  for (const [name] of steps) console.log(name);
  process.exit(0);
}
mkdirSync(RESULTS, { recursive: true });
const began = performance.now();
const background = [];
for (const entry of steps) {
  const [, { isBackground, isAlone }] = entry;
  if (isAlone) await Promise.all(background);
  if (isBackground) background.push(runStep(entry));
  else await runStep(entry);
}
await Promise.all(background);
for (const line of failures) console.log(line);
rows.set('all', timesOf({ ...total, seconds: (performance.now() - began) / 1000 }));
console.log(`\n${[...rows].map(([name, row]) => `${name.padEnd(14)} ${row}`).join('\n')}\n`);
console.log(`${total.passed} passed, ${total.failed} failed`);
process.exitCode = total.failed === 0 && (total.passed > 0 || isResuming) ? 0 : 1;
