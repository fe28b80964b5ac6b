// The size and the seed of a run of Jest, which `libs/rocketmq-core/test/kit/sizes.ts` turns into the volume of each search.
// As a reporter, this module prints the seed of a long run, and the command that repeats a failed file.
import { randomInt } from 'node:crypto';
import { relative } from 'node:path';

const SIZES = ['quick', 'ci', 'long'];
/** Searches add counts to the seed, and generators take 32 bits. */
const SEED_LIMIT = 1_000_000_000;

/** @returns `TEST_SIZE` and `TEST_SEED` for the tests: those of `env`, or else the defaults */
export function searchEnvironment(env) {
  const size = env.TEST_SIZE || 'quick';
  if (!SIZES.includes(size)) throw new RangeError(`TEST_SIZE is "${size}"; the sizes are ${SIZES.join(', ')}`);
  const seed = env.TEST_SEED || String(size === 'long' ? randomInt(SEED_LIMIT) : 1);
  if (!/^\d+$/.test(seed) || Number(seed) >= SEED_LIMIT) {
    throw new RangeError(`TEST_SEED is "${seed}"; a seed is a whole number from 0 to ${SEED_LIMIT - 1}`);
  }
  if (!/^[1-9]\d*$/.test(env.TEST_FACTOR ?? '1')) throw new RangeError(`TEST_FACTOR is "${env.TEST_FACTOR}"; it is a whole number from 1`);
  return { TEST_SIZE: size, TEST_SEED: seed };
}

export default class RepeatReporter {
  constructor({ rootDir }) {
    this.rootDir = rootDir;
  }

  onRunStart() {
    if (process.env.TEST_SIZE === 'long') process.stderr.write(`This run uses TEST_SEED=${process.env.TEST_SEED}.\n`);
  }

  /** Jest prints failures at the end of their file, which a long run may not reach in its time. */
  onTestCaseResult(_test, { status, fullName, failureMessages }) {
    if (status === 'failed' && process.env.TEST_MINUTES !== undefined)
      process.stderr.write(`Failed: ${fullName}\n${failureMessages.join('\n')}\n`);
  }

  onRunComplete(_contexts, { testResults }) {
    const names = Object.keys(process.env).filter((name) => /^(TEST_\w+|SEEDS?|(POSTGRES|MYSQL|MONGODB)_VERSION)$/.test(name));
    const variables = names.map((name) => `${name}=${process.env[name]}`).join(' ');
    for (const { testFilePath, numFailingTests, testExecError } of testResults) {
      if (numFailingTests === 0 && !testExecError) continue;
      const file = relative(this.rootDir, testFilePath);
      process.stderr.write(`To repeat: ${variables} npm run jest -- ${file}\n`);
    }
  }
}
