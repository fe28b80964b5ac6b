// Checks that each spec is run by the gate that its name promises. Jest itself lists the files for every call in the table of steps, so a
// pattern or a project that leaves a file out is noticed.
// Prints each violation; exit code 1 when there is one.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { gates, variablesOfGate } from '../ci/steps.mjs';
import { gateViolations, listingsOf } from './gate-coverage.mjs';

const linesOf = (command, args, env) => execFileSync(command, args, { env, encoding: 'utf8' }).match(/.+/g) ?? [];

function specsOf(gate) {
  const env = { ...process.env, ...variablesOfGate(gate) };
  const listings = new Set(Object.values(gates[gate]).flatMap(({ command }) => listingsOf(command)));
  return new Set([...listings].flatMap((listing) => linesOf('sh', ['-c', listing], env)).map((path) => relative('.', path)));
}

const specs = linesOf('git', ['ls-files', '--cached', '--others', '--exclude-standard', '*.spec.*', '*.test.*']).filter(existsSync);
assert(specs.length > 0, 'git lists no spec');
const violations = gateViolations(specs, Object.fromEntries(Object.keys(gates).map((gate) => [gate, specsOf(gate)])));
console.log(violations.length > 0 ? violations.join('\n') : `each of the ${specs.length} spec files is run by its gate`);
process.exitCode = violations.length > 0 ? 1 : 0;
