// Checks that each spec is run by the gate that its name promises. Jest itself lists the files for every call in the table of steps, so a
// pattern or a project that leaves a file out is noticed. It also checks that each step declares the files that it uses.
// Prints each violation; exit code 1 when there is one.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { gates, variablesOfGate } from '../ci/steps.mjs';
import { workTreeFiles } from '../ci/work-tree.mjs';
import { gateViolations, listingsOf } from './gate-coverage.mjs';
import { filesNamedIn, inputViolations } from './step-inputs.mjs';

const files = new Set(workTreeFiles());
const listings = new Map();
const namedFiles = new Map();

function listed(listing, gate) {
  const env = { ...process.env, ...variablesOfGate(gate) };
  const lines = execFileSync('sh', ['-c', listing], { env, encoding: 'utf8' }).match(/.+/g) ?? [];
  // Jest also prints the names of the selected projects.
  return lines.map((line) => relative('.', line)).filter((path) => files.has(path));
}

const specsOf = ({ command }, gate) =>
  listingsOf(command).flatMap((listing) => listings.getOrInsertComputed(`${gate} ${listing}`, () => listed(listing, gate)));
const programsOf = ({ command }) => command.split(' ').filter((word) => files.has(word));
const namedBy = (path) => namedFiles.getOrInsertComputed(path, () => filesNamedIn(path, readFileSync(path, 'utf8'), files));

const violations = [];
const specsOfGates = {};
for (const [gate, steps] of Object.entries(gates)) {
  specsOfGates[gate] = new Set(Object.values(steps).flatMap((step) => specsOf(step, gate)));
  for (const [name, step] of Object.entries(steps)) {
    const entries = [...specsOf(step, gate), ...programsOf(step)];
    violations.push(...inputViolations(`${gate}: ${name}`, step, entries, namedBy));
  }
}

const specs = [...files].filter((path) => /\.(spec|test)\./.test(path));
assert(specs.length > 0, 'git lists no spec');
violations.push(...gateViolations(specs, specsOfGates));
console.log(violations.length > 0 ? violations.join('\n') : `each of the ${specs.length} spec files is run by its gate`);
process.exitCode = violations.length > 0 ? 1 : 0;
