import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { searchEnvironment } from './jest-search.mjs';
import { itWith } from '../libs/rocketmq-core/test/kit/conditions.js';

describe('the size and the seed of a run', () => {
  let root;
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'jest-search-'));
    writeFileSync(join(root, 'CHANGELOG.md'), 'one');
  });
  afterEach(() => rmSync(root, { recursive: true }));

  const git = (...args) => execFileSync('git', ['-c', 'user.name=t', '-c', 'user.email=t@example.com', ...args], { cwd: root });
  const seedInCi = () => searchEnvironment({ TEST_SIZE: 'ci' }, root).TEST_SEED;

  it('are quick and 1 by default', () => {
    expect(searchEnvironment({}, root)).toEqual({ TEST_SIZE: 'quick', TEST_SEED: '1' });
  });

  it('follow TEST_LONG and TEST_SEED', () => {
    expect(searchEnvironment({ TEST_LONG: '1', TEST_SIZE: 'ci', TEST_SEED: '7' }, root)).toEqual({ TEST_SIZE: 'long', TEST_SEED: '7' });
  });

  itWith('git')('take a seed of its own for each commit', () => {
    git('init', '-q');
    git('commit', '-q', '--no-gpg-sign', '--allow-empty', '-m', 'first');
    const first = seedInCi();
    expect(seedInCi()).toBe(first);
    git('commit', '-q', '--no-gpg-sign', '--allow-empty', '-m', 'second');
    expect(seedInCi()).not.toBe(first);
  });

  it('take the seed from the changelog without a repository', () => {
    const first = seedInCi();
    expect(seedInCi()).toBe(first);
    writeFileSync(join(root, 'CHANGELOG.md'), 'two');
    expect(seedInCi()).not.toBe(first);
  });

  it.each([{ TEST_SIZE: 'huge' }, { TEST_SEED: '-1' }, { TEST_SEED: '1000000000' }, { TEST_FACTOR: '0.5' }])('refuse %j', (env) => {
    const [[name, value]] = Object.entries(env);
    expect(() => searchEnvironment(env, root)).toThrow(`${name} is "${value}"`);
  });
});
