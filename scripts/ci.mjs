// Runs the suites with their output, then prints the minutes and counts of each and, as the last line, the totals.
// Usage: node scripts/ci.mjs [suite ...]             what continuous integration runs
//        node scripts/ci.mjs --long [suite ...]      the long sets, which take hours
import { run } from './run.mjs';

const jest = (project, more = '') => `npm run --silent jest -- --selectProjects ${project} ${more}`.trimEnd();

// The searches need only processor time, so they use what the other suites leave while they wait.
const BACKGROUND = 'searches';
const searches = 'TEST_SIZE=ci nice -n 19 npm run --silent jest:searches -- --runInBand && nice -n 19 npm run --silent test:planted';

// The fastest checks come first, so that failures show early.
const short = {
  [BACKGROUND]: `node scripts/prepare.mjs install && ${searches}`,
  test: 'npm test',
  faults: 'TEST_SIZE=ci npm run --silent test:faults',
  failover: 'node scripts/check-failover-times.mjs',
  check: 'npm run --silent check',
  build: 'npm run --silent build',
  browser: 'npm run --silent test:browser',
  packages: 'node scripts/check-packages.mjs',
  start: 'node scripts/check-start.mjs',
  cluster: 'node scripts/check-cluster.mjs failover',
  interop: 'npm run --silent test:interop',
  services: 'npm run --silent test:services',
  root: 'TEST_SIZE=ci npm run --silent test:root',
  outage: 'node bench/failover.mjs --only ours --runs 1 --slow-runs 0 --margin 2',
};

// `scenarios` runs them again with Apache's default times instead of short ones.
const long = {
  searches: 'TEST_LONG=1 npm run --silent jest:searches',
  faults: 'TEST_LONG=1 npm run --silent test:faults',
  failover: 'node scripts/check-failover-times.mjs --long',
  interop: 'TEST_LONG=1 npm run --silent test:interop',
  scenarios: `TEST_DEFAULTS=1 ${jest('interop', '--runInBand scenarios')}`,
  packages: 'TEST_LONG=1 node scripts/check-packages.mjs',
  cluster: 'node scripts/prepare.mjs build && node scripts/check-cluster.mjs',
  services: 'TEST_LONG=1 npm run --silent test:services',
  root: 'TEST_LONG=1 npm run --silent test:root',
  outage: 'node scripts/prepare.mjs build && node bench/failover.mjs --only ours --runs 20 --slow-runs 1',
};

const isLong = process.argv.includes('--long');
const suites = isLong ? long : short;
const wanted = process.argv.slice(2).filter((argument) => argument !== '--long');
const unknown = wanted.filter((name) => !Object.hasOwn(suites, name));
if (unknown.length > 0) {
  console.error(`there is no ${unknown.join(', ')}; there are ${Object.keys(suites).join(', ')}`);
  process.exit(64);
}

// Jest closes each run with "Tests: 1 failed, 2 passed, 3 total"; a suite without that line counts as one test.
function count({ code, output }) {
  const lines = [...output.matchAll(/^Tests:\s+(.*)$/gm)].map(([, line]) => line);
  if (lines.length === 0) return { passed: code === 0 ? 1 : 0, failed: code === 0 ? 0 : 1 };
  const sumOf = (word) => lines.reduce((sum, line) => sum + Number(new RegExp(`(\\d+) ${word}`).exec(line)?.[1] ?? 0), 0);
  const failed = sumOf('failed');
  return { passed: sumOf('passed'), failed: code !== 0 && failed === 0 ? 1 : failed };
}

const total = { passed: 0, failed: 0 };
const rows = [];

function record(name, ended) {
  const { passed, failed } = count(ended);
  const minutes = (ended.seconds / 60).toFixed(1);
  total.passed += passed;
  total.failed += failed;
  rows.push(`${name.padEnd(10)} ${minutes.padStart(6)} min  ${passed} passed, ${failed} failed`);
  console.log(`=== ${name} took ${minutes} min`);
}

const chosen = Object.keys(suites).filter((name) => wanted.length === 0 || wanted.includes(name));
const announce = (name) => console.log(`\n=== ${name}: ${suites[name]}`);
const began = performance.now();
const background = !isLong && chosen.includes(BACKGROUND) ? run(suites[BACKGROUND]) : undefined;
for (const name of chosen.filter((one) => isLong || one !== BACKGROUND)) {
  announce(name);
  record(name, await run(suites[name], (text) => process.stdout.write(text)));
}
if (background !== undefined) {
  announce(BACKGROUND);
  const ended = await background;
  process.stdout.write(ended.output);
  record(BACKGROUND, ended);
  rows.push(`${BACKGROUND} ran beside the others; all took ${((performance.now() - began) / 60_000).toFixed(1)} min`);
}
console.log(`\n${rows.join('\n')}\n`);
console.log(`${total.passed} passed, ${total.failed} failed`);
process.exitCode = total.failed === 0 && total.passed > 0 ? 0 : 1;
