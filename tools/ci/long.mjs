// Runs specs at their largest size and with new seeds, one after the other, until the time is up.
// Usage: node tools/ci/long.mjs <minutes> [pattern for the paths of specs]
import { execFileSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { run, testCountsOf } from './run.mjs';

/** Leaves time to end the last spec and to print the totals. */
const RESERVE_MS = 3000;

const [minutes, pattern = '', ...surplus] = process.argv.slice(2);
if (!(Number(minutes) > 0 && Number(minutes) <= 10_000) || surplus.length > 0) {
  console.error('usage: npm run test:long -- <minutes, up to 10000> [pattern for the paths of specs]');
  process.exit(64);
}
const stop = new AbortController();
const deadline = setTimeout(() => stop.abort(), minutes * 60_000 - RESERVE_MS);
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stop.abort());
Object.assign(process.env, { TEST_SIZE: 'long', TEST_MINUTES: minutes });

const print = (text) => process.stdout.write(text);
const list = (...args) =>
  execFileSync('npm', ['run', '--silent', 'jest', '--', '--listTests', ...args], { encoding: 'utf8' }).match(/.+/g) ?? [];

/** Yields the items in a random order, and each of them once before any is repeated. */
function* rounds(items) {
  for (;;) for (const left = [...items]; left.length > 0;) yield left.splice(randomInt(left.length), 1)[0];
}

const built = await run('npm run --silent build', print, stop.signal);
if (built.code !== 0) {
  console.error(stop.signal.aborted ? 'the time was up before the build had finished' : 'the build failed');
  process.exit(1);
}
const sized = [...list('--findRelatedTests', 'libs/rocketmq-core/test/kit/sizes.ts'), ...list('long.spec')];
const specs = [...new Set(sized)].map((path) => relative('.', path)).filter((path) => new RegExp(pattern).test(path));
if (specs.length === 0) {
  console.error(`no spec whose volume can grow matches "${pattern}"`);
  process.exit(64);
}
// The searches are few, but only they try new cases for as long as they run, so they get every second turn.
const searches = specs.filter((path) => /\bsearches\.\w/.test(readFileSync(path, 'utf8')));
const kinds = [searches, specs.filter((path) => !searches.includes(path))].filter(({ length }) => length > 0).map(rounds);

const total = { passed: 0, failed: 0 };
const rows = [];
while (!stop.signal.aborted) {
  const spec = kinds[rows.length % kinds.length].next().value;
  const ended = await run(`npm run --silent jest -- --runTestsByPath ${spec}`, print, stop.signal);
  const isCutOff = stop.signal.aborted && ended.code === null;
  const { passed, failed } = isCutOff ? { passed: 0, failed: ended.output.match(/^Failed: /gm)?.length ?? 0 } : testCountsOf(ended);
  total.passed += passed;
  total.failed += failed;
  const seed = /TEST_SEED=\d+/.exec(ended.output)?.[0] ?? 'no seed';
  rows.push(`${spec}, ${seed}: ${isCutOff ? 'unfinished' : `${passed} passed`}, ${failed} failed`);
}
clearTimeout(deadline);
console.log(`\n${rows.join('\n')}\n\n${total.passed} passed, ${total.failed} failed`);
process.exitCode = total.failed === 0 && total.passed > 0 ? 0 : 1;
