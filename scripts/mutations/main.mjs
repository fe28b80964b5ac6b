// Checks that `npm test` notices when one central function in each source folder of the libraries throws. A first run, in which nothing is broken,
// must pass and records the specs that call each function. Each function is then broken in turn, and one of those specs must fail.
// Usage: node scripts/mutations/main.mjs [pattern]      the pattern selects files of central-functions.json
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { filesUnder, isSource, namesIn } from '../build/tree.mjs';
import { run } from '../ci/run.mjs';
import { functionsIn } from './functions.cjs';

const central = JSON.parse(readFileSync(join(import.meta.dirname, 'central-functions.json'), 'utf8'));
const scratch = mkdtempSync(join(tmpdir(), 'mutations-'));
const JEST = 'node --experimental-vm-modules node_modules/jest/bin/jest.js --config scripts/mutations/jest.config.mjs';
const functionsOf = (file) => functionsIn(readFileSync(file, 'utf8'));

function checkList() {
  const listed = new Set(Object.keys(central).map(dirname));
  const sources = namesIn('libs').flatMap((name) =>
    ['src', 'testing', 'schematics'].flatMap((part) => filesUnder(join('libs', name, part))),
  );
  const unlisted = sources.filter((file) => isSource(file) && !listed.has(dirname(file)) && functionsOf(file).length > 0);
  assert.deepEqual([...new Set(unlisted.map(dirname))], [], 'these folders need an entry in central-functions.json');
  for (const [file, wanted] of Object.entries(central))
    assert(
      functionsOf(file).some(({ name }) => name === wanted),
      `${file} has no function named ${wanted}`,
    );
}

/** @returns the result of the run, and a function that lists the specs which have called the central function of a file */
async function runJest(args, mutated = '') {
  const log = join(mkdtempSync(join(scratch, 'run-')), 'calls');
  writeFileSync(log, '');
  const result = await run(`TEST_LONG= TEST_SIZE=quick MUTATION_CALLS="${log}" MUTATED_FILE=${mutated} ${JEST} ${args}`);
  const calls = (readFileSync(log, 'utf8').match(/.+/g) ?? []).map((line) => JSON.parse(line));
  return { ...result, callersOf: (file) => calls.filter(([called]) => called === file).map(([, spec]) => spec) };
}

/** @returns a function that lists the specs for a file: those in its own folder first, and the quicker before the slower */
async function findRelatedSpecs() {
  const report = join(scratch, 'report.json');
  const { code, output, callersOf } = await runJest(`--json --outputFile="${report}"`);
  assert.equal(code, 0, `the quick tests fail although nothing is broken:\n${output}`);
  const durations = new Map(JSON.parse(readFileSync(report, 'utf8')).testResults.map((one) => [one.name, one.endTime - one.startTime]));
  return (file) => {
    const isBeside = (spec) => dirname(spec).endsWith(dirname(file));
    return callersOf(file).sort((a, b) => isBeside(b) - isBeside(a) || durations.get(a) - durations.get(b));
  };
}

async function firstFailure(file, specs) {
  for (const spec of specs) {
    const { code, output, callersOf } = await runJest(`--runInBand --forceExit --testTimeout=30000 --runTestsByPath "${spec}"`, file);
    const reason = /^First failure: (.*)/m.exec(output)?.[1] ?? 'outside a test';
    if (code !== 0 && callersOf(file).length > 0) return `${relative('.', spec)} fails (${reason})`;
  }
  return undefined;
}

try {
  checkList();
  const waiting = Object.keys(central).filter((file) => new RegExp(process.argv[2] ?? '').test(file));
  assert(waiting.length > 0, `no file matches ${process.argv[2]}`);
  const specsFor = await findRelatedSpecs();
  const total = { passed: 0, failed: 0 };
  const worker = async () => {
    for (let file = waiting.shift(); file !== undefined; file = waiting.shift()) {
      const failure = await firstFailure(file, specsFor(file));
      total[failure === undefined ? 'failed' : 'passed'] += 1;
      console.log(failure === undefined ? `  ● no quick test notices that ${central[file]} in ${file} throws` : `${file}: ${failure}`);
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, worker));
  console.log(`Tests: ${total.failed} failed, ${total.passed} passed`);
  process.exitCode = total.failed === 0 ? 0 : 1;
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
