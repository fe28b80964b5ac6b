// Runs the steps with their output, then prints the failed tests, the minutes and counts of each and, as the last line, the totals.
// Usage: node scripts/ci.mjs [step ...]                what continuous integration runs
//        node scripts/ci.mjs --changed [step ...]      only the steps whose inputs differ from those of their last green run here
//        node scripts/ci.mjs --long [step ...]         the long set
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { run } from './ci/run.mjs';
import { ciSteps, longSteps, tooling } from './ci/steps.mjs';
import { digestOf } from './ci/work-tree.mjs';

const { values: flags, positionals: wanted } = parseArgs({
  options: { long: { type: 'boolean' }, changed: { type: 'boolean' } },
  allowPositionals: true,
});
const table = flags.long ? longSteps : ciSteps;
const unknown = wanted.filter((name) => !Object.hasOwn(table, name));
if (unknown.length > 0) {
  console.error(`there is no ${unknown.join(', ')}; there are ${Object.keys(table).join(', ')}`);
  process.exit(64);
}
Object.assign(process.env, flags.long ? { TEST_LONG: '1' } : { TEST_SIZE: 'ci' });

// Jest closes each run with "Tests: 1 failed, 2 passed, 3 total"; a step without that line counts as one test.
function count({ code, output }) {
  const lines = [...output.matchAll(/^Tests:\s+(.*)$/gm)].map(([, line]) => line);
  if (lines.length === 0) return { passed: code === 0 ? 1 : 0, failed: code === 0 ? 0 : 1 };
  const sumOf = (word) => lines.reduce((sum, line) => sum + Number(new RegExp(`(\\d+) ${word}`).exec(line)?.[1] ?? 0), 0);
  const failed = sumOf('failed');
  return { passed: sumOf('passed'), failed: code !== 0 && failed === 0 ? 1 : failed };
}

const STAMPS = '.cache/green';
const total = { passed: 0, failed: 0 };
const rows = new Map();
const failures = new Set();
/** `nice` takes one program, while a step is a line for the shell. */
const atLowestPriority = (command) => `nice -n 19 sh -c '${command.replaceAll("'", "'\\''")}'`;
const minutesOf = (seconds) => (seconds / 60).toFixed(1);

/** Undefined for a step of the long set, and outside a repository. */
const stampOf = ({ inputs }) => (inputs && existsSync('.git') ? `${process.version} ${digestOf(tooling)} ${digestOf(inputs)}` : undefined);

async function runStep([name, step]) {
  const [file, stamp] = [`${STAMPS}/${name}`, stampOf(step)];
  if (flags.changed && existsSync(file) && readFileSync(file, 'utf8') === stamp) return void rows.set(name, 'unchanged');
  if (stamp !== undefined) rmSync(file, { force: true });
  const title = `\n=== ${name}: ${step.command}`;
  if (!step.isBackground) console.log(title);
  const ended = await (step.isBackground ? run(atLowestPriority(step.command)) : run(step.command, (text) => process.stdout.write(text)));
  if (step.isBackground) console.log(`${title}\n${ended.output}`);
  console.log(`=== ${name} took ${minutesOf(ended.seconds)} min`);
  const { passed, failed } = count(ended);
  total.passed += passed;
  total.failed += failed;
  for (const [line] of ended.output.matchAll(/^( {2}● (?!Console$)|To repeat: ).*/gm)) failures.add(`${name}: ${line.trim()}`);
  const figures = `${minutesOf(ended.seconds).padStart(5)} min  ${passed} passed, ${failed} failed`;
  rows.set(name, step.isBackground ? `${figures}, in the background` : figures);
  // A file that was edited during the run may not have been tested.
  if (failed > 0 || stamp === undefined || stamp !== stampOf(step)) return;
  mkdirSync(STAMPS, { recursive: true });
  writeFileSync(file, stamp);
}

const steps = Object.entries(table).filter(([name]) => wanted.length === 0 || wanted.includes(name));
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
console.log(`\n${steps.map(([name]) => `${name.padEnd(10)} ${rows.get(name)}`).join('\n')}`);
console.log(`${'all'.padEnd(10)} ${minutesOf((performance.now() - began) / 1000).padStart(5)} min\n`);
console.log(`${total.passed} passed, ${total.failed} failed`);
process.exitCode = total.failed === 0 && (total.passed > 0 || flags.changed) ? 0 : 1;
