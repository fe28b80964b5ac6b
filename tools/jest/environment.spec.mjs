import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const SPEC = `
const nextTurn = () => new Promise(setImmediate);
it('passes first', nextTurn);
it('leaves a rejection unhandled', async () => {
  Promise.reject(new Error('unhandled'));
  await nextTurn();
});
it('throws in a callback', () => new Promise((resolve) => {
  setImmediate(() => { throw new Error('thrown'); });
  setImmediate(() => setImmediate(resolve));
}));
it('misses an assertion', async () => {
  expect.hasAssertions();
  await nextTurn();
});
it('passes last', nextTurn);
`;

describe('the environment of the tests', () => {
  it('fails exactly the sequential tests that leave an error behind or miss an assertion', () => {
    const rootDir = mkdtempSync(join(tmpdir(), 'jest-environment-'));
    writeFileSync(join(rootDir, 'sequential.spec.js'), SPEC);
    const config = JSON.stringify({ rootDir, transform: {}, testEnvironment: resolve('tools/jest/environment.mjs') });
    const { stdout } = spawnSync(process.execPath, ['node_modules/jest/bin/jest.js', '--json', '--config', config], { encoding: 'utf8' });
    rmSync(rootDir, { recursive: true });
    const [{ assertionResults }] = JSON.parse(stdout).testResults;
    expect(assertionResults.map(({ title, status }) => `${title}: ${status}`)).toEqual([
      'passes first: passed',
      'leaves a rejection unhandled: failed',
      'throws in a callback: failed',
      'misses an assertion: failed',
      'passes last: passed',
    ]);
  });
});
